package main

import (
	"strings"

	"github.com/charmbracelet/x/ansi"
	"github.com/spf13/cobra"
)

// helpWidth is the width of the help texts.
const helpWidth = 100

func helpCommand() *cobra.Command {
	c := withFlags(&cobra.Command{
		Use:   "help [COMMAND]",
		Short: "List the commands, or explain one",
		RunE: running(func(inv *invocation) error {
			c, rest, err := inv.command.Root().Find(inv.args)
			switch {
			case err != nil:
				return err
			case c.HasSubCommands() && len(rest) > 0:
				return noCommand(c, rest)
			}
			if c.Long != "" { // without Long, cobra prints Short
				c.Long = wrapped(c.Short + ".\n\n" + c.Long)
			}
			return c.Help()
		}),
	})
	c.ValidArgsFunction = func(c *cobra.Command, args []string, _ string) (names []string, _ cobra.ShellCompDirective) {
		if group, _, err := c.Root().Find(args); err == nil {
			for _, sub := range group.Commands() {
				if !sub.Hidden {
					names = append(names, cobra.CompletionWithDesc(sub.Name(), sub.Short))
				}
			}
		}
		return names, cobra.ShellCompDirectiveNoFileComp
	}
	return c
}

// wrapped breaks lines at spaces only. Wordwrap would also break inside --flag.
func wrapped(text string) string {
	const unbroken = "\u2011" // a hyphen at which no line ends
	text = ansi.Wordwrap(strings.ReplaceAll(text, "-", unbroken), helpWidth, "")
	return strings.ReplaceAll(text, unbroken, "-")
}

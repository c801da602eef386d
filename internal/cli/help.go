package cli

import (
	"cmp"
	"io"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"kstate/internal/util/term"
)

// kstate prints its help itself instead of using cobra's templates. That lets it wrap text to the
// terminal, list exit codes, and explain shared flags once, in a help topic.

const (
	helpPipeWidth = 80 // the width of the help if the output is not a terminal
	maxLabelWidth = 26 // the widest left column of a list
)

func helpCommand() *cobra.Command {
	return withFlags(&cobra.Command{
		Use:               "help [COMMAND]",
		Short:             "List commands, or show help for a command or topic",
		ValidArgsFunction: completeHelp,
		RunE:              handler(runHelp),
	})
}

func runHelp(inv *invocation) error {
	p := newHelpPrinter(inv.console.out)
	root := inv.command.Root()

	for _, topic := range helpTopics() {
		if slices.Equal(inv.args, []string{topic.name}) {
			p.printTopic(&topic, root)
			return p.Flush()
		}
	}

	c, rest, err := root.Find(inv.args)
	if err != nil {
		return err
	}
	if c.HasSubCommands() && len(rest) > 0 {
		return unknownCommandError(c, rest)
	}
	p.printCommand(c)
	return p.Flush()
}

// completeHelp completes the names of commands and, as the first argument, those of help topics.
func completeHelp(c *cobra.Command, args []string, _ string) ([]string, cobra.ShellCompDirective) {
	var names []string
	if group, _, err := c.Root().Find(args); err == nil {
		for _, sub := range group.Commands() {
			names = append(names, cobra.CompletionWithDesc(sub.Name(), sub.Short))
		}
	}
	if len(args) == 0 {
		for _, topic := range helpTopics() {
			names = append(names, cobra.CompletionWithDesc(topic.name, topic.summary))
		}
	}
	return names, cobra.ShellCompDirectiveNoFileComp
}

// A helpPrinter prints help text. It wraps lines even when writing to a pipe, because the pipe
// usually leads to a pager.
type helpPrinter struct{ *term.Printer }

func newHelpPrinter(w io.Writer) helpPrinter {
	if p := term.NewPrinter(w); p.OnTerminal() {
		return helpPrinter{p}
	}
	return helpPrinter{term.NewPrinter(&term.Terminal{Writer: w, Width: helpPipeWidth})}
}

// printCommand prints the help page of a command or a group of commands.
func (p helpPrinter) printCommand(c *cobra.Command) {
	p.printText(c.Short + ".")
	p.Section("Usage:")
	p.Line(term.Plain.Of("  " + synopsis(c)))
	if c.Example != "" {
		p.Section("Examples:")
		for line := range strings.SplitSeq(c.Example, "\n") {
			p.Fields(term.Plain.Of(line)) // not wrapped, so that it can be copied
		}
	}
	if c.Long != "" {
		p.printText("\n" + c.Long)
	}
	if c.HasSubCommands() {
		p.printSubcommands(c)
		return
	}

	// The flags that a help topic explains are only named, at the end of the page.
	ownFlags := flagsOf(c)
	var sharedByTopic []helpEntry
	for _, topic := range helpTopics() {
		var sharedNames []string
		ownFlags, sharedNames = splitShared(ownFlags, topic.flags)
		if len(sharedNames) > 0 {
			sharedByTopic = append(sharedByTopic, helpEntry{topic.name, strings.Join(sharedNames, " ")})
		}
	}

	p.printList("Flags:", flagEntries(ownFlags))
	p.printList("Exit codes:", exitEntries(c))
	for _, shared := range sharedByTopic {
		p.Section("Shared flags (see kstate help %s):", shared.label)
		p.Item(term.Plain.Of("  "), term.Plain.Of(shared.text))
	}
}

// printSubcommands lists c's subcommands. The root lists them in sections, followed by the help topics.
func (p helpPrinter) printSubcommands(c *cobra.Command) {
	bySection := map[string][]helpEntry{}
	for _, sub := range c.Commands() {
		bySection[sub.GroupID] = append(bySection[sub.GroupID], helpEntry{sub.Name(), sub.Short})
	}
	if c.HasParent() {
		p.printList("Commands:", bySection[""]) // only top-level commands have a section
		return
	}

	for _, section := range c.Groups() {
		p.printList(section.Title, bySection[section.ID])
	}

	var topics []helpEntry
	for _, topic := range helpTopics() {
		topics = append(topics, helpEntry{topic.name, topic.summary})
	}
	p.printList("Help topics (kstate help TOPIC):", topics)
}

func (p helpPrinter) printTopic(topic *helpTopic, root *cobra.Command) {
	p.printText(topic.summary + ".\n\n" + topic.text)
	p.printList("Flags:", flagEntries(topic.flags))
	if topic.lists != nil {
		topic.lists(p, root)
	}
}

// printText prints paragraphs. When a list item or an indented line is wrapped, its continuation is
// indented, whereas a paragraph continues at the left margin.
func (p helpPrinter) printText(text string) {
	for line := range strings.SplitSeq(text, "\n") {
		if strings.HasPrefix(line, "- ") || strings.HasPrefix(line, " ") {
			p.Line(term.Plain.Of(line))
		} else {
			p.Item(term.Span{}, term.Plain.Of(line))
		}
	}
}

// printList prints a title and two columns, or nothing if there are no entries.
func (p helpPrinter) printList(title string, entries []helpEntry) {
	if len(entries) == 0 {
		return
	}

	width := 0
	for _, e := range entries {
		width = max(width, min(len(e.label), maxLabelWidth))
	}

	p.Section("%s", title)
	for _, e := range entries {
		label := e.label
		if len(label) > width { // it gets a line of its own
			p.Line(term.Strong.Of("  " + label))
			label = ""
		}
		p.Item(term.Strong.Sprintf("  %-*s  ", width, label), term.Plain.Of(e.text))
	}
}

// A helpEntry is one row of a two-column list in the help.
type helpEntry struct{ label, text string }

func flagEntries(list []*pflag.Flag) []helpEntry {
	var entries []helpEntry
	for _, f := range list {
		if !f.Hidden {
			placeholder, usage := pflag.UnquoteUsage(f)
			entries = append(entries, helpEntry{strings.TrimSpace("--" + f.Name + " " + placeholder), usage})
		}
	}
	return entries
}

// exitEntries lists the exit codes that a command can have. For the root, it lists all of them.
func exitEntries(c *cobra.Command) []helpEntry {
	connectsToCluster := takesFlag(c, jaasFlag)

	var entries []helpEntry
	for _, general := range exitMeanings {
		code := strconv.Itoa(general.code)
		specific := c.Annotations[code]

		// Not every command can have these two codes. They are otherwise listed only if c describes them.
		appliesByDefault := true
		switch general.code {
		case exitFound:
			appliesByDefault = false
		case exitUnknown:
			appliesByDefault = connectsToCluster
		}

		if appliesByDefault || specific != "" || !c.HasParent() {
			entries = append(entries, helpEntry{code, cmp.Or(specific, general.meaning)})
		}
	}
	return entries
}

// splitShared separates the flags that a help topic explains from a command's own. A flag with the
// same name but another description counts as the command's own.
func splitShared(all, topicFlags []*pflag.Flag) (own []*pflag.Flag, sharedNames []string) {
	for _, f := range all {
		isSame := func(other *pflag.Flag) bool { return other.Name == f.Name && other.Usage == f.Usage }
		if slices.ContainsFunc(topicFlags, isSame) {
			sharedNames = append(sharedNames, "--"+f.Name)
		} else {
			own = append(own, f)
		}
	}
	return own, sharedNames
}

// flagsOf returns the flags that a command acts on.
func flagsOf(c *cobra.Command) (list []*pflag.Flag) {
	c.Flags().VisitAll(func(f *pflag.Flag) { list = append(list, f) })
	return slices.DeleteFunc(list, isUnusedFlag)
}

func synopsis(c *cobra.Command) string {
	if c.HasSubCommands() {
		return c.CommandPath() + " COMMAND [flags]"
	}
	return c.UseLine()
}

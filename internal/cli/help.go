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

const (
	pipeWidth  = 80 // of the help, if there is no terminal
	labelWidth = 26 // at most, of the left column of a list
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
	p, root := newHelpPrinter(inv.console.out), inv.command.Root()
	for _, topic := range helpTopics() {
		if slices.Equal(inv.args, []string{topic.name}) {
			p.topic(&topic, root)
			return p.Flush()
		}
	}
	c, rest, err := root.Find(inv.args)
	switch {
	case err != nil:
		return err
	case c.HasSubCommands() && len(rest) > 0:
		return unknownCommandError(c, rest)
	}
	p.command(c)
	return p.Flush()
}

func completeHelp(c *cobra.Command, args []string, _ string) (names []string, _ cobra.ShellCompDirective) {
	if group, _, err := c.Root().Find(args); err == nil {
		for _, sub := range shownCommands(group) {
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

// An helpEntry is one row of a two-column list in the help.
type helpEntry struct{ label, text string }

func flagEntries(list flags) (entries []helpEntry) {
	for _, f := range list {
		if !f.Hidden {
			kind, usage := pflag.UnquoteUsage(f)
			entries = append(entries, helpEntry{strings.TrimSpace("--" + f.Name + " " + kind), usage})
		}
	}
	return entries
}

// exitEntries are the exit codes that a command can have.
func exitEntries(c *cobra.Command) (entries []helpEntry) {
	for _, e := range exitMeanings {
		code := strconv.Itoa(e.code)
		own := c.Annotations[code]
		usual := e.code != exitFound && (e.code != exitUnknown || c.Flags().Lookup("jaas") != nil)
		if own != "" || usual || !c.HasParent() {
			entries = append(entries, helpEntry{code, cmp.Or(own, e.meaning)})
		}
	}
	return entries
}

func flagsOf(c *cobra.Command) (list flags) {
	c.Flags().VisitAll(func(f *pflag.Flag) { list = append(list, f) })
	return list
}

// splitShared separates the flags that a group explains. One that means something else in a command stays its own.
func splitShared(all, group flags) (own flags, shared []string) {
	for _, f := range all {
		if slices.ContainsFunc(group, func(g *pflag.Flag) bool { return g.Name == f.Name && g.Usage == f.Usage }) {
			shared = append(shared, "--"+f.Name)
		} else {
			own = append(own, f)
		}
	}
	return own, shared
}

// A helpPrinter prints help text. It wraps lines even when writing to a pipe, because the pipe
// usually leads to a pager.
type helpPrinter struct{ *term.Printer }

func newHelpPrinter(w io.Writer) helpPrinter {
	if p := term.NewPrinter(w); p.OnTerminal() {
		return helpPrinter{p}
	}
	return helpPrinter{term.NewPrinter(&term.Terminal{Writer: w, Width: pipeWidth})}
}

func (p helpPrinter) command(c *cobra.Command) {
	p.text(c.Short + ".")
	p.Section("Usage:")
	p.Line(term.Plain.Of("  " + synopsis(c)))
	if c.Example != "" {
		p.Section("Examples:")
		for line := range strings.SplitSeq(c.Example, "\n") {
			p.Fields(term.Plain.Of(line)) // not wrapped, so that it can be copied
		}
	}
	if c.Long != "" {
		p.text("\n" + c.Long)
	}
	if c.HasSubCommands() {
		p.subcommands(c)
		return
	}
	own, shared := flagsOf(c), []helpEntry{}
	for _, topic := range helpTopics() {
		var names []string
		if own, names = splitShared(own, topic.flags); names != nil {
			shared = append(shared, helpEntry{topic.name, strings.Join(names, " ")})
		}
	}
	p.list("Flags:", flagEntries(own))
	p.list("Exit codes:", exitEntries(c))
	for _, e := range shared {
		p.Section("Shared flags (see kstate help %s):", e.label)
		p.Item(term.Plain.Of("  "), term.Plain.Of(e.text))
	}
}

func synopsis(c *cobra.Command) string {
	if c.HasSubCommands() {
		return c.CommandPath() + " COMMAND [flags]"
	}
	return c.UseLine()
}

func (p helpPrinter) subcommands(c *cobra.Command) {
	byGroup := map[string][]helpEntry{}
	for _, sub := range shownCommands(c) {
		byGroup[sub.GroupID] = append(byGroup[sub.GroupID], helpEntry{sub.Name(), sub.Short})
	}
	if c.HasParent() {
		p.list("Commands:", byGroup[""])
		return
	}
	for _, g := range c.Groups() {
		p.list(g.Title, byGroup[g.ID])
	}
	var topics []helpEntry
	for _, topic := range helpTopics() {
		topics = append(topics, helpEntry{topic.name, topic.summary})
	}
	p.list("Help topics (kstate help TOPIC):", topics)
}

func (p helpPrinter) topic(t *helpTopic, root *cobra.Command) {
	p.text(t.summary + ".\n\n" + t.text)
	p.list("Flags:", flagEntries(t.flags))
	if t.lists != nil {
		t.lists(p, root)
	}
}

func (p helpPrinter) text(text string) {
	for line := range strings.SplitSeq(text, "\n") {
		if strings.HasPrefix(line, "- ") || strings.HasPrefix(line, " ") {
			p.Line(term.Plain.Of(line))
		} else {
			p.Item(term.Span{}, term.Plain.Of(line))
		}
	}
}

func (p helpPrinter) list(title string, entries []helpEntry) {
	if len(entries) == 0 {
		return
	}
	p.Section("%s", title)
	width := 0
	for _, e := range entries {
		width = max(width, min(len(e.label), labelWidth))
	}
	for _, e := range entries {
		if len(e.label) > width {
			p.Line(term.Strong.Of("  " + e.label))
			e.label = ""
		}
		p.Item(term.Strong.Sprintf("  %-*s  ", width, e.label), term.Plain.Of(e.text))
	}
}

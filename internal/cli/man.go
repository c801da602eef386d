package cli

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// Cobra's own generator would bring a Markdown and a YAML library into the binary, and read names such as
// __consumer_offsets as emphasis.

func manCommand() *cobra.Command {
	return withFlags(&cobra.Command{
		Use:     "man DIR",
		Short:   "Write the man pages to a directory",
		Long:    "Each command has its own page. The deb and rpm packages already include the man pages.",
		Example: `  kstate man ~/.local/share/man/man1`,
		RunE: handler(func(inv *invocation) error {
			if len(inv.args) != 1 {
				return inv.usageErrorf("specify one directory")
			}
			if err := os.MkdirAll(inv.args[0], 0o755); err != nil {
				return err
			}
			return writeManPages(inv.args[0], inv.command.Root())
		}),
	})
}

func writeManPages(dir string, c *cobra.Command) error {
	for _, sub := range shownCommands(c) {
		if err := writeManPages(dir, sub); err != nil {
			return err
		}
	}
	return os.WriteFile(filepath.Join(dir, manName(c)+".1"), []byte(manPage(c)), 0o644)
}

func shownCommands(c *cobra.Command) (shown []*cobra.Command) {
	for _, sub := range c.Commands() {
		if !sub.Hidden {
			shown = append(shown, sub)
		}
	}
	return shown
}

func manName(c *cobra.Command) string { return strings.ReplaceAll(c.CommandPath(), " ", "-") }

// manPage is the help of a command, in roff.
func manPage(c *cobra.Command) string {
	var b strings.Builder
	fmt.Fprintf(&b, ".TH %s 1 \"\" \"kstate %s\" \"kstate manual\"\n.nh\n.ad l\n", roff(strings.ToUpper(manName(c))), release)
	fmt.Fprintf(&b, ".SH NAME\n%s \\- %s\n", roff(manName(c)), roff(c.Short))
	fmt.Fprintf(&b, ".SH SYNOPSIS\n.B %s\n", roff(synopsis(c)))
	if c.Long != "" {
		fmt.Fprintf(&b, ".SH DESCRIPTION\n%s\n", strings.ReplaceAll(roff(c.Long), "\n\n", "\n.PP\n"))
	}
	if c.HasSubCommands() {
		b.WriteString(".SH COMMANDS\n")
	}
	for _, sub := range shownCommands(c) {
		fmt.Fprintf(&b, ".TP\n.BR %s (1)\n%s\n", roff(manName(sub)), roff(sub.Short))
	}
	if c.HasAvailableFlags() {
		b.WriteString(".SH OPTIONS\n")
	}
	c.Flags().VisitAll(func(f *pflag.Flag) {
		kind, usage := pflag.UnquoteUsage(f)
		fmt.Fprintf(&b, ".TP\n\\fB%s\\fR \\fI%s\\fR\n%s\n", roff("--"+f.Name), roff(kind), roff(usage))
	})
	b.WriteString(".SH EXIT STATUS\n")
	for _, e := range exitEntries(c) {
		fmt.Fprintf(&b, ".TP\n.B %s\n%s\n", e.label, roff(e.text))
	}
	if c.Example != "" {
		fmt.Fprintf(&b, ".SH EXAMPLES\n.nf\n%s\n.fi\n", roff(c.Example))
	}
	if c.HasParent() {
		fmt.Fprintf(&b, ".SH SEE ALSO\n.BR %s (1)\n", roff(manName(c.Parent())))
		return b.String()
	}
	b.WriteString(".SH ENVIRONMENT\nThese variables provide defaults for the connection flags.\n")
	for _, f := range append(contextFlag(""), connectionFlags()...) {
		fmt.Fprintf(&b, ".TP\n.B %s\n%s\n", envVarName(f.Name), roff("--"+f.Name))
	}
	return b.String()
}

var roffEscapes = strings.NewReplacer(`\`, `\e`, "-", `\-`, `"`, `\(dq`, "'", `\(aq`, "~", `\(ti`, "\n.", "\n\\&.")

// roff escapes a text, so that it is printed as it is, and can be pasted into a shell.
func roff(text string) string { return roffEscapes.Replace("\n" + text)[1:] }

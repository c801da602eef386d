package cli

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// kstate generates its man pages itself. Cobra's generator would add a Markdown and a YAML library
// to the binary, and would read names such as __consumer_offsets as emphasis.

func manCommand() *cobra.Command {
	return withFlags(&cobra.Command{
		Use:     "man DIR",
		Short:   "Write the man pages to a directory",
		Long:    "Each command has its own page. The deb and rpm packages already include the man pages.",
		Example: `  kstate man ~/.local/share/man/man1`,
		RunE:    handler(runMan),
	})
}

func runMan(inv *invocation) error {
	if len(inv.args) != 1 {
		return inv.usageErrorf("specify one directory")
	}

	dir := inv.args[0]
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return err
	}
	return writeManPages(dir, inv.command.Root())
}

// writeManPages writes the pages of a command and of all its subcommands.
func writeManPages(dir string, c *cobra.Command) error {
	for _, sub := range c.Commands() {
		if err := writeManPages(dir, sub); err != nil {
			return err
		}
	}
	return os.WriteFile(filepath.Join(dir, manName(c)+".1"), []byte(manPage(c)), 0o644)
}

// manName returns the name of a command's page, such as "kstate-topics-list".
func manName(c *cobra.Command) string { return strings.ReplaceAll(c.CommandPath(), " ", "-") }

// manPage returns a command's help in roff. It uses these macros:
//
//	.TH       the title               .B, .BR    bold, and alternating bold and roman
//	.SH       a section heading       .nf, .fi   stop and resume filling lines
//	.PP       a new paragraph         .nh        no hyphenation
//	.TP       an item with a label    .ad l      no justification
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
	for _, sub := range c.Commands() {
		fmt.Fprintf(&b, ".TP\n.BR %s (1)\n%s\n", roff(manName(sub)), roff(sub.Short))
	}

	if c.HasAvailableFlags() {
		b.WriteString(".SH OPTIONS\n")
	}
	for _, f := range flagsOf(c) {
		placeholder, usage := pflag.UnquoteUsage(f)
		fmt.Fprintf(&b, ".TP\n\\fB%s\\fR \\fI%s\\fR\n%s\n", roff("--"+f.Name), roff(placeholder), roff(usage))
	}

	b.WriteString(".SH EXIT STATUS\n")
	for _, e := range exitEntries(c) {
		fmt.Fprintf(&b, ".TP\n.B %s\n%s\n", e.label, roff(e.text))
	}

	if c.Example != "" {
		fmt.Fprintf(&b, ".SH EXAMPLES\n.nf\n%s\n.fi\n", roff(c.Example))
	}

	// The root's page ends with the environment variables. The others refer to their parent.
	if c.HasParent() {
		fmt.Fprintf(&b, ".SH SEE ALSO\n.BR %s (1)\n", roff(manName(c.Parent())))
		return b.String()
	}
	b.WriteString(".SH ENVIRONMENT\nThese variables provide defaults for the connection flags.\n")
	for _, f := range joinFlags(contextFlag, connectionFlags) {
		fmt.Fprintf(&b, ".TP\n.B %s\n%s\n", envVarName(f), roff("--"+f.Name()))
	}
	return b.String()
}

var roffEscapes = strings.NewReplacer(
	`\`, `\e`,
	// roff would replace these characters with typographic ones.
	"-", `\-`,
	`"`, `\(dq`,
	"'", `\(aq`,
	"~", `\(ti`,
	// A dot at the start of a line would begin a macro.
	"\n.", "\n\\&.",
)

// roff escapes text so that it is printed unchanged and can be pasted into a shell.
func roff(text string) string {
	// The temporary newline lets the rule for a dot apply to the first line too.
	escaped := roffEscapes.Replace("\n" + text)
	return strings.TrimPrefix(escaped, "\n")
}

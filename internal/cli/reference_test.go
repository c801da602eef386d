package cli

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"kstate/internal/testkit/clitest"
)

const generated = "<!-- Made by go test ./internal/cli -run TestTheReferenceIsUpToDate -update -->\n"

func TestTheReferenceIsUpToDate(t *testing.T) {
	for page, have := range map[string]string{"docs/cli.md": commandReference(commands()), "docs/json.md": outputReference(t)} {
		if *clitest.Update {
			if err := os.WriteFile(clitest.ProjectRoot+page, []byte(have), 0o644); err != nil {
				t.Fatal(err)
			}
		}
		if have != string(clitest.Contents(t, clitest.ProjectRoot+page)) {
			t.Errorf("%s is out of date: go test ./internal/cli -run %s -update", page, t.Name())
		}
	}
}

func documentedCommands(c *cobra.Command) []*cobra.Command {
	return slices.DeleteFunc(leafCommands(c), func(c *cobra.Command) bool { return c.Hidden })
}

// flagGroups are the help topics with flags. Unlike the help, the page does not repeat those of changes.
func flagGroups() (groups []helpTopic) {
	for _, topic := range helpTopics() {
		if topic.name == "changes" {
			topic.flags, _ = splitShared(slices.Concat(changeFlags(), paceFlags(), controllerRequestFlags()), slices.Concat(sourceFlags(), jsonFlags()))
		}
		if topic.flags != nil {
			groups = append(groups, topic)
		}
	}
	return append(groups, helpTopic{name: "output", text: "See [JSON, metrics and exit codes](json.md).", flags: jsonFlags()})
}

// commandReference generates docs/cli.md.
func commandReference(root *cobra.Command) string {
	var b strings.Builder
	b.WriteString("# Command line\n\n" + generated + "\nFlags are written `--name VALUE` or `--name=VALUE`, before or after the arguments. Everything after `--` is an argument. " +
		"A duration takes a unit, as in `500ms`, `30s` or `5m`. A list may end with a comma. [Exit codes](json.md#exit-codes) are listed by command.\n")
	for _, g := range root.Groups() {
		fmt.Fprintf(&b, "\n| %s | |\n|---|---|\n", strings.TrimSuffix(g.Title, ":"))
		for _, c := range documentedCommands(root) {
			if c.GroupID == g.ID || c.Parent().GroupID == g.ID {
				fmt.Fprintf(&b, "| [`%s`](#%s) | %s |\n", c.CommandPath(), manName(c), cell(c.Short))
			}
		}
	}
	for _, group := range flagGroups() {
		fmt.Fprintf(&b, "\n## Shared flags: %s\n\n%s\n", group.name, group.text)
		writeTable(&b, "flag | meaning", flagEntries(group.flags))
	}
	for _, c := range documentedCommands(root) {
		writeReference(&b, c)
	}
	return b.String()
}

func writeReference(b *strings.Builder, c *cobra.Command) {
	fmt.Fprintf(b, "\n## %s\n\n%s.\n\n`%s`\n", c.CommandPath(), c.Short, c.UseLine())
	if c.Example != "" {
		fmt.Fprintf(b, "\n```sh\n%s\n```\n", strings.ReplaceAll(strings.TrimPrefix(c.Example, "  "), "\n  ", "\n"))
	}
	if c.Long != "" {
		fmt.Fprintf(b, "\n%s\n", strings.TrimSuffix(c.Long, planAndConfirmHelp))
	}
	own, links := flagsOf(c), []string{}
	for _, group := range flagGroups() {
		var names []string
		if own, names = splitShared(own, group.flags); names != nil {
			links = append(links, fmt.Sprintf("[%s](#shared-flags-%[1]s)", group.name))
		}
	}
	writeTable(b, "flag | meaning", flagEntries(own))
	if len(links) > 0 {
		fmt.Fprintf(b, "\nShared flags: %s.\n", strings.Join(links, ", "))
	}
}

func writeTable(b *strings.Builder, header string, entries []helpEntry) {
	if len(entries) > 0 {
		fmt.Fprintf(b, "\n| %s |\n|---|---|\n", header)
	}
	for _, e := range entries {
		fmt.Fprintf(b, "| `%s` | %s |\n", cell(e.label), cell(e.text))
	}
}

// cell escapes characters that would end a cell of a table.
func cell(s string) string { return strings.ReplaceAll(s, "|", `\|`) }

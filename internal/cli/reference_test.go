package cli

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"kstate/internal/testkit/clitest"
)

// Two pages of the documentation are generated from the code. This file generates docs/cli.md from
// the commands' help, and reference_json_test.go generates docs/json.md.

const generatedNotice = "<!-- Made by go test ./internal/cli -run TestTheReferenceIsUpToDate -update -->\n"

// The committed pages must match the generated ones. With -update, the test rewrites them first.
func TestTheReferenceIsUpToDate(t *testing.T) {
	pages := []struct{ name, want string }{
		{"docs/cli.md", commandReference(commands())},
		{"docs/json.md", outputReference(t)},
	}
	for _, page := range pages {
		path := clitest.ProjectRoot + page.name
		if *clitest.Update {
			if err := os.WriteFile(path, []byte(page.want), 0o644); err != nil {
				t.Fatal(err)
			}
		}
		if mustReadFile(t, path) != page.want {
			t.Errorf("%s is out of date: go test ./internal/cli -run %s -update", page.name, t.Name())
		}
	}
}

const commandReferenceIntro = "# Command line\n\n" + generatedNotice + "\n" +
	"Flags are written `--name VALUE` or `--name=VALUE`, before or after the arguments. " +
	"Everything after `--` is an argument. " +
	"A duration takes a unit, as in `500ms`, `30s` or `5m`. A list may end with a comma. " +
	"[Exit codes](json.md#exit-codes) are listed by command.\n"

// commandReference returns the text of docs/cli.md: an index of the commands, the flags that several
// of them share, and a section for each command.
func commandReference(root *cobra.Command) string {
	var page strings.Builder
	page.WriteString(commandReferenceIntro)
	writeCommandIndex(&page, root)

	for _, group := range sharedFlagGroups() {
		fmt.Fprintf(&page, "\n## Shared flags: %s\n\n%s\n", group.name, group.text)
		writeMarkdownTable(&page, "flag | meaning", flagEntries(group.flags))
	}

	for _, command := range leafCommands(root) {
		writeCommandHelp(&page, command)
		writeCommandFlags(&page, command)
	}
	return page.String()
}

// writeCommandIndex writes a table of links for each group of commands.
func writeCommandIndex(page *strings.Builder, root *cobra.Command) {
	for _, group := range root.Groups() {
		fmt.Fprintf(page, "\n| %s | |\n|---|---|\n", strings.TrimSuffix(group.Title, ":"))
		for _, c := range leafCommands(root) {
			if c.GroupID == group.ID || c.Parent().GroupID == group.ID {
				fmt.Fprintf(page, "| [`%s`](#%s) | %s |\n", c.CommandPath(), manName(c), escapeTableCell(c.Short))
			}
		}
	}
}

// writeCommandHelp writes a command's heading, usage, examples and description.
func writeCommandHelp(page *strings.Builder, c *cobra.Command) {
	fmt.Fprintf(page, "\n## %s\n\n%s.\n\n`%s`\n", c.CommandPath(), c.Short, c.UseLine())
	if c.Example != "" {
		unindented := strings.ReplaceAll(strings.TrimPrefix(c.Example, "  "), "\n  ", "\n")
		fmt.Fprintf(page, "\n```sh\n%s\n```\n", unindented)
	}
	if c.Long != "" {
		// Leave out the closing text that many commands share.
		own := strings.TrimSuffix(strings.TrimSuffix(c.Long, planAndConfirmHelp), batchingHelp)
		fmt.Fprintf(page, "\n%s\n", own)
	}
}

// writeCommandFlags writes a table of the command's own flags, and links to the shared ones.
func writeCommandFlags(page *strings.Builder, c *cobra.Command) {
	ownFlags := flagsOf(c)
	var links []string
	for _, group := range sharedFlagGroups() {
		var shared []string
		ownFlags, shared = splitShared(ownFlags, group.flags)
		if len(shared) > 0 {
			links = append(links, fmt.Sprintf("[%s](#shared-flags-%s)", group.name, group.name))
		}
	}

	writeMarkdownTable(page, "flag | meaning", flagEntries(ownFlags))
	if len(links) > 0 {
		fmt.Fprintf(page, "\nShared flags: %s.\n", strings.Join(links, ", "))
	}
}

// sharedFlagGroups returns the groups of flags that the page describes only once: the help topics that
// have flags, and the output flags.
func sharedFlagGroups() (groups []helpTopic) {
	for _, topic := range helpTopics() {
		if topic.name == "changes" {
			// The page lists the flags of changes here, except for those that another group has.
			all := newPFlags(changeFlags, paceFlags, controllerRequestFlags)
			inOtherGroups := newPFlags(sourceFlags, jsonFlags)
			topic.flags, _ = splitShared(all, inOtherGroups)
		}
		if topic.flags != nil {
			groups = append(groups, topic)
		}
	}

	output := helpTopic{
		name:  "output",
		text:  "See [JSON, metrics and exit codes](json.md).",
		flags: newPFlags(jsonFlags),
	}
	return append(groups, output)
}

// writeMarkdownTable writes a table of two columns, or nothing if there are no rows.
func writeMarkdownTable(page *strings.Builder, header string, rows []helpEntry) {
	if len(rows) == 0 {
		return
	}
	fmt.Fprintf(page, "\n| %s |\n|---|---|\n", header)
	for _, row := range rows {
		fmt.Fprintf(page, "| `%s` | %s |\n", escapeTableCell(row.label), escapeTableCell(row.text))
	}
}

func escapeTableCell(s string) string { return strings.ReplaceAll(s, "|", `\|`) }

package main

import (
	"flag"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

var update = flag.Bool("update", false, "rewrite docs/cli.md")

func TestTheReferenceIsUpToDate(t *testing.T) {
	const path = "../../docs/cli.md"
	have := reference(commands())
	if *update {
		if err := os.WriteFile(path, []byte(have), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	want, err := os.ReadFile(path)
	if err != nil || have != string(want) {
		t.Errorf("docs/cli.md is not what the table of commands says (%v): go test ./cmd/kstate -update", err)
	}
}

// reference generates docs/cli.md.
func reference(root *cobra.Command) string {
	var index, details strings.Builder
	var describe func(c *cobra.Command)
	describe = func(c *cobra.Command) {
		if c.HasSubCommands() {
			for _, sub := range c.Commands() {
				describe(sub)
			}
			return
		}
		fmt.Fprintf(&index, "| [`%s`](#%s) | %s |\n", c.CommandPath(), strings.ReplaceAll(c.CommandPath(), " ", "-"), cell(c.Short))
		writeReference(&details, c)
	}
	for _, g := range root.Groups() {
		fmt.Fprintf(&index, "\n| %s | |\n|---|---|\n", strings.TrimSuffix(g.Title, ":"))
		for _, c := range root.Commands() {
			if c.GroupID == g.ID {
				describe(c)
			}
		}
	}
	var codes strings.Builder
	for _, e := range exitMeanings {
		fmt.Fprintf(&codes, "| %d | %s |\n", e.code, e.meaning)
	}
	var zookeeper strings.Builder
	for _, f := range zookeeperFlags() {
		writeFlag(&zookeeper, f)
	}
	var past strings.Builder
	for _, f := range pastFlags() {
		writeFlag(&past, f)
	}
	return "# Command line\n\nThis page is generated: `go test ./cmd/kstate -update`.\n" + index.String() +
		"\nFlags are written `--name VALUE` or `--name=VALUE`, before or after the arguments. Everything after `--` is an argument.\n\n" +
		"| exit code | |\n|---|---|\n" + codes.String() +
		"\n## ZooKeeper flags\n\nEvery command that reads a live cluster takes these. They may also come from [the environment or a context](contexts.md).\n\n| flag | |\n|---|---|\n" + zookeeper.String() +
		"\n## Flags for the past\n\nEvery command that can also read a file takes these:\n\n| flag | |\n|---|---|\n" + past.String() + details.String()
}

func writeReference(b *strings.Builder, c *cobra.Command) {
	fmt.Fprintf(b, "\n## %s\n\n%s.\n\n`%s`\n", c.CommandPath(), c.Short, c.UseLine())
	if c.Long != "" {
		fmt.Fprintf(b, "\n%s\n", c.Long)
	}
	if c.Example != "" {
		fmt.Fprintf(b, "\n```sh\n%s\n```\n", strings.ReplaceAll(strings.TrimPrefix(c.Example, "  "), "\n  ", "\n"))
	}
	if c.HasFlags() {
		b.WriteString("\n| flag | |\n|---|---|\n")
	}
	live := c.Flags().Lookup("zookeeper") != nil
	if live {
		b.WriteString("| `--zookeeper ...` | the live cluster: see [ZooKeeper flags](#zookeeper-flags) |\n")
	}
	common := zookeeperFlags()
	if c.Flags().Lookup("at") != nil {
		b.WriteString("| `--zookeeper-data DIR ...` | ZooKeeper's own files, without a server: see [Flags for the past](#flags-for-the-past) |\n")
		common = append(common, pastFlags()...)
	}
	c.Flags().VisitAll(func(f *pflag.Flag) {
		if !live || !slices.ContainsFunc(common, func(z *pflag.Flag) bool { return z.Name == f.Name }) {
			writeFlag(b, f)
		}
	})
}

func writeFlag(b *strings.Builder, f *pflag.Flag) {
	kind, usage := pflag.UnquoteUsage(f)
	fmt.Fprintf(b, "| `%s` | %s |\n", cell(strings.TrimSpace("--"+f.Name+" "+kind)), cell(usage))
}

// cell escapes characters that would end a cell of a table.
func cell(s string) string { return strings.ReplaceAll(s, "|", `\|`) }

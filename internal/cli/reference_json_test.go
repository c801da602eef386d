package cli

import (
	"bytes"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	"kstate/internal/testkit/clitest"
)

// This file generates docs/json.md for TestTheReferenceIsUpToDate. Exit codes, error codes and metrics
// come from tables in the code, and the examples from running kstate. reference_fields_test.go generates
// the sections on JSON fields.

// The fixed text of the page.
const (
	outputReferenceIntro = "# JSON, metrics and exit codes\n\n" + generatedNotice + "\n" +
		"These names are [stable](compatibility.md). " +
		"A release may add fields and codes, so scripts should tolerate unknown ones.\n"

	examplesIntro = "\n## Examples\n\n" +
		"These commands read an [example cluster](examples/README.md) " +
		"in which broker 3 is down and is blocking a topic's deletion.\n"

	errorCodesIntro = "\n## Error codes\n\n" +
		"With `--json`, a failed command prints the fields `error` (the message) and `code` " +
		"along with any partial result. " +
		"`watch`, `replay`, `history` and `run` print JSON lines, " +
		"and report a failure in a final line whose `type` is `error`. " +
		"Finding a problem does not count as a failure. " +
		"Neither does a failed expectation in `run` or a line with a `doubt` field.\n"

	metricsIntro = "\n## Metrics\n\n" +
		"`kstate check --format prometheus` prints these gauges. " +
		"A count that cannot be determined is omitted rather than reported as 0. " +
		"A failed check prints only `kstate_up 0`, and 0 for `kstate_healthy` or `kstate_may_stop_broker`.\n"

	jsonFieldsIntro = "\n## JSON fields\n\n" +
		"A field that does not apply may be missing or null. " +
		"`[]` stands for each element of an array, and `NAME` for a variable key, such as `orders-0`.\n"
)

// outputReference returns the text of docs/json.md.
func outputReference(t *testing.T) string {
	var page strings.Builder
	page.WriteString(outputReferenceIntro)

	page.WriteString("\n## Exit codes\n")
	writeMarkdownTable(&page, "code | general meaning", exitEntries(commands()))
	writeMarkdownTable(&page, "command | exit codes", exitCodeRows())

	page.WriteString(errorCodesIntro)
	writeMarkdownTable(&page, "code | meaning", errorEntries())

	page.WriteString(metricsIntro)
	writeMarkdownTable(&page, "metric | meaning", metricRows())

	page.WriteString(examplesIntro)
	writeJSONExamples(t, &page)

	page.WriteString(jsonFieldsIntro)
	writeFieldSections(t, &page)
	return page.String()
}

// writeJSONExamples runs kstate on the example cluster and writes each command with its output.
func writeJSONExamples(t *testing.T, page *strings.Builder) {
	line, output := runOnExampleTree(t, "check", exitFound)
	writeJSONExample(page, "[`check`](#check) reports whether the cluster is healthy:", line, output)

	// The whole audit is too long for an example.
	line, output = runOnExampleTree(t, "audit", exitFound)
	writeJSONExample(page, "[`audit`](#audit) lists each [finding](#finding) with its [remedies](#remedy):",
		line+" | jq '.problems[0]'", firstProblemOf(t, output))

	line, output = runOnExampleTree(t, "controller move --dry-run", exitOK)
	writeJSONExample(page, "A dry run prints the [plan](#changes) and writes nothing:", line, output)
}

// runOnExampleTree runs a command with --json. It returns the command line and the output as they
// would appear in the project's root directory.
func runOnExampleTree(t *testing.T, command string, wantExit int) (line, output string) {
	const tree = "docs/examples/tree.json"
	result := runKstate(t, command+" --json --tree", clitest.ProjectRoot+tree).wantExit(wantExit)

	line = "kstate " + command + " --json --tree " + tree
	output = strings.ReplaceAll(result.stdout, clitest.ProjectRoot+tree, tree)
	return line, output
}

// firstProblemOf returns what jq '.problems[0]' prints for an audit, so that the test doesn't need jq.
func firstProblemOf(t *testing.T, auditJSON string) string {
	problems := decodeJSON[struct{ Problems []json.RawMessage }](t, auditJSON).Problems
	if len(problems) == 0 {
		t.Fatalf("the example audit has no problems:\n%s", auditJSON)
	}

	var indented bytes.Buffer
	if err := json.Indent(&indented, problems[0], "", "  "); err != nil {
		t.Fatal(err)
	}
	return indented.String() + "\n"
}

func writeJSONExample(page *strings.Builder, intro, line, output string) {
	fmt.Fprintf(page, "\n%s\n\n```console\n$ %s\n%s```\n", intro, line, output)
}

// exitCodeRows lists the exit codes of each command. Commands with the same codes share a row.
func exitCodeRows() (rows []helpEntry) {
	var distinctCodes []string // in the order of the commands
	commandsByCodes := map[string][]string{}
	for _, command := range leafCommands(commands()) {
		codes := formatExitCodes(exitEntries(command))
		if !slices.Contains(distinctCodes, codes) {
			distinctCodes = append(distinctCodes, codes)
		}
		commandsByCodes[codes] = append(commandsByCodes[codes], commandName(command))
	}

	// writeMarkdownTable puts backticks around the label, which makes it `state`, `export`.
	for _, codes := range distinctCodes {
		rows = append(rows, helpEntry{label: strings.Join(commandsByCodes[codes], "`, `"), text: codes})
	}
	return append(rows, helpEntry{label: "check --format nagios", text: formatExitCodes(nagiosEntries)})
}

// formatExitCodes returns a table cell with one line for each code.
func formatExitCodes(codes []helpEntry) string {
	var lines []string
	for _, code := range codes {
		lines = append(lines, "**"+code.label+"** "+code.text)
	}
	return strings.Join(lines, "<br>")
}

func metricRows() (rows []helpEntry) {
	for _, gauge := range gauges {
		name := gauge.name
		if len(gauge.labels) > 0 {
			name += "{" + strings.Join(gauge.labels, ",") + "}"
		}
		rows = append(rows, helpEntry{label: name, text: gauge.help})
	}
	return rows
}

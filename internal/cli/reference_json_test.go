package cli

import (
	"slices"
	"strings"
	"testing"
)

// This file generates docs/json.md for TestTheReferenceIsUpToDate. Exit codes, error codes and metrics
// come from tables in the code. reference_fields_test.go generates the sections on JSON fields.

// The fixed text of the page.
const (
	outputReferenceIntro = "# JSON, metrics and exit codes\n\n" + generatedNotice + "\n" +
		"These names are [stable](compatibility.md). " +
		"A release may add fields and codes, so scripts should tolerate unknown ones.\n"

	errorCodesIntro = "\n## Error codes\n\n" +
		"With `--json`, a failed command prints the fields `error` (the message) and `code` along with any partial result. " +
		"`watch`, `replay`, `history` and `run` print JSON lines, and report a failure in a final line whose `type` is `error`. " +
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

	page.WriteString(jsonFieldsIntro)
	writeFieldSections(t, &page)
	return page.String()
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

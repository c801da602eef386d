package cli

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// This file generates docs/json.md for TestTheReferenceIsUpToDate. Exit codes, error codes and metrics
// come from tables in the code. The JSON fields come from two files:
//
//	testdata/promised/fields.txt  their types, as in "state --json: .brokers[].leads number"
//	testdata/field_meanings.txt   their meanings, in the forms listed at parseMeanings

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
	sections := parsePromisedFields(t)
	generalMeanings := parseMeanings(t, sections)
	for _, title := range slices.Sorted(maps.Keys(sections)) {
		writeFieldSection(&page, title, sections[title], generalMeanings)
	}
	return page.String()
}

// exitCodeRows lists the exit codes of each command. Commands with the same codes share a row.
func exitCodeRows() (rows []helpEntry) {
	for _, command := range documentedCommands(commands()) {
		codes := formatExitCodes(exitEntries(command))
		i := slices.IndexFunc(rows, func(row helpEntry) bool { return row.text == codes })
		if i >= 0 {
			rows[i].label += "`, `" + commandName(command) // writeMarkdownTable adds the outer backticks
		} else {
			rows = append(rows, helpEntry{label: commandName(command), text: codes})
		}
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

// A fieldSection describes the JSON output of a command, or an object that several outputs share.
type fieldSection struct {
	intro    string
	types    map[string]string // by path, such as "brokers[].leads"
	meanings map[string]string // by path
}

// promisedFieldRewrites turn the lines of fields.txt into "SECTION: .PATH TYPE", so that each kind of
// object is described once. They apply in this order.
var promisedFieldRewrites = []struct{ pattern, replacement string }{
	// Drop the outputs that have no section, and the error code, which is described above the fields.
	{`^(a journal|sim --json|check --format prometheus): .*|^.*: \.code string`, ""},

	// Name the sections. The commands that change a cluster share one.
	{`^(.* --dry-run|topics create) --json:`, "Changes:"},
	{`^the audit log`, "Audit log"},
	{` --json:`, ":"},

	// Replace variable keys, such as the test clusters' topics and broker IDs, with NAME.
	{`\.(orders-\d|orders|broken|\d+|min\.insync\.replicas)\b`, ".NAME"},
	{`\.flags\.zookeeper`, ".flags.NAME"},

	// Give remedies and findings their own sections. A remedy's "else" is another remedy.
	{`^.*\.(advice|fix)\[\]\.`, "Remedy: ."},
	{`^Remedy: \.else\..*`, "Remedy: .else object"},
	{`^.*\.problems\[\]\.`, "Finding: ."},

	// List the fields of a failover's steps together with those of the failover itself.
	{`^failover: \.steps\[\]\.`, "failover: ."},
}

// rewrittenField matches "SECTION: .PATH TYPE".
var rewrittenField = regexp.MustCompile(`(?m)^(.*): \.(\S+) (\w+)$`)

// parsePromisedFields returns the sections by title, with the types from fields.txt.
func parsePromisedFields(t *testing.T) map[string]*fieldSection {
	text := mustReadFile(t, promisedDir+"fields.txt")
	for _, rewrite := range promisedFieldRewrites {
		text = regexp.MustCompile("(?m)"+rewrite.pattern).ReplaceAllString(text, rewrite.replacement)
	}

	sections := map[string]*fieldSection{}
	for _, match := range rewrittenField.FindAllStringSubmatch(text, -1) {
		title, path, fieldType := match[1], match[2], match[3]
		if sections[title] == nil {
			sections[title] = &fieldSection{types: map[string]string{}, meanings: map[string]string{}}
		}
		types := sections[title].types

		// An array may have two lines, ".isr array" and ".isr[] number". The page shows "number[]".
		if arrayPath, isElement := strings.CutSuffix(path, "[]"); isElement {
			types[arrayPath] = fieldType + "[]"
		} else if types[path] == "" {
			types[path] = fieldType
		}
	}
	return sections
}

// parseMeanings adds the contents of field_meanings.txt to sections, and returns the general meanings
// by field name. A line of that file has one of these forms:
//
//	*: NAME = text             the general meaning of fields with that name
//	SECTION = text             the introduction of a section
//	SECTION: PATH = text       the meaning of a field in fields.txt
//	SECTION: PATH TYPE = text  an optional field that fields.txt lacks
func parseMeanings(t *testing.T, sections map[string]*fieldSection) (general map[string]string) {
	general = map[string]string{}
	for line := range strings.Lines(mustReadFile(t, "testdata/field_meanings.txt")) {
		line = strings.TrimSpace(line)
		if line == "" || strings.HasPrefix(line, "#") {
			continue
		}
		key, text, _ := strings.Cut(line, " = ")
		title, field, _ := strings.Cut(key, ": ")
		path, fieldType, hasType := strings.Cut(field, " ")

		section := sections[title]
		switch {
		case title == "*":
			general[path] = text
		case section == nil:
			t.Errorf("field_meanings.txt explains %s, but fields.txt has no such output", key)
		case path == "":
			section.intro = text
		case hasType:
			section.types[path] = fieldType
			section.meanings[path] = text
		case section.types[path] == "":
			t.Errorf("field_meanings.txt explains %s, but fields.txt has no such field", key)
		default:
			section.meanings[path] = text
		}
	}
	return general
}

// writeFieldSection writes a section's table. A field without a meaning of its own gets the general
// meaning for the last name in its path.
func writeFieldSection(page *strings.Builder, title string, section *fieldSection, generalMeanings map[string]string) {
	fmt.Fprintf(page, "\n### %s\n", title)
	if section.intro != "" {
		fmt.Fprintf(page, "\n%s\n", section.intro)
	}

	page.WriteString("\n| field | type | meaning |\n|---|---|---|\n")
	for _, path := range slices.Sorted(maps.Keys(section.types)) {
		meaning, found := section.meanings[path]
		if !found {
			name := path[strings.LastIndex(path, ".")+1:]
			meaning = generalMeanings[name]
		}
		fmt.Fprintf(page, "| `%s` | %s | %s |\n", path, section.types[path], meaning)
	}
}

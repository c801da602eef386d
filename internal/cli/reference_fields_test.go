package cli

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// This file generates the sections on JSON fields in docs/json.md, from two files:
//
//	testdata/promised/fields.txt  their types, as in "state --json: .brokers[].leads number"
//	testdata/field_meanings.txt   their meanings, in the forms listed at meaningLine

func writeFieldSections(t *testing.T, page *strings.Builder) {
	sections := parsePromisedFields(t)
	generalMeanings := map[string]string{} // by field name
	for _, meaning := range parseMeaningLines(t) {
		if meaning.title == "*" {
			generalMeanings[meaning.path] = meaning.text
		} else {
			addMeaning(t, sections, meaning)
		}
	}

	for _, title := range slices.Sorted(maps.Keys(sections)) {
		writeFieldSection(page, title, sections[title], generalMeanings)
	}
}

// A fieldSection describes the JSON output of a command, or an object that several outputs share.
type fieldSection struct {
	intro    string
	types    map[string]string // by path, such as "brokers[].leads"
	meanings map[string]string // by path
}

// A promisedField is a line of fields.txt: "OUTPUT: PATH TYPE".
type promisedField struct {
	output    string // such as "state --json"
	path      string // such as ".brokers[].leads"
	fieldType string
}

func parsePromisedField(line string) promisedField {
	output, rest, _ := strings.Cut(strings.TrimSpace(line), ": ")
	path, fieldType, _ := strings.Cut(rest, " ")
	return promisedField{output: output, path: path, fieldType: fieldType}
}

// isListed reports whether the page lists the field.
func (f promisedField) isListed() bool {
	hasNoSection := slices.Contains([]string{"a journal", "check --format prometheus"}, f.output)
	isErrorCode := f.path == ".code" && f.fieldType == "string" // it has a table of its own
	return !hasNoSection && !isErrorCode
}

// sectionTitle returns the section for an output. The commands that change a cluster share one.
func sectionTitle(output string) string {
	switch {
	case strings.HasSuffix(output, " --dry-run --json"), output == "topics create --json":
		return "Changes"
	case output == "the audit log":
		return "Audit log"
	}
	return strings.TrimSuffix(output, " --json")
}

// pathRewrites are applied in order to "SECTION: PATH TYPE", to give each field its place on the page.
var pathRewrites = []struct {
	pattern     *regexp.Regexp
	replacement string
}{
	// Some keys are the test clusters' partitions, topics, IDs, configs and flags:
	// ".partitions.orders-0.leader" becomes ".partitions.NAME.leader".
	{regexp.MustCompile(`\.(orders-\d|orders|broken|\d+|min\.insync\.replicas)\b`), ".NAME"},
	{regexp.MustCompile(`\.flags\.zookeeper`), ".flags.NAME"},

	// Remedies and findings appear in several outputs, so they have sections of their own:
	// "audit: .problems[].fix[].kind" becomes "Remedy: .kind".
	{regexp.MustCompile(`^.*?\.(fix|advice)\[\]\.`), "Remedy: ."},
	{regexp.MustCompile(`^.*?\.problems\[\]\.`), "Finding: ."},

	// So do partitions.
	{regexp.MustCompile(`^audit: \.partitions\.NAME\.`), "Partition: ."},
	{regexp.MustCompile(`^(state: |topics describe: \.topics\[\])\.partitions\[\]\.`), "Partition: ."},

	// A remedy's "else" is another remedy, so its fields aren't listed again.
	{regexp.MustCompile(`^Remedy: \.else\..*`), "Remedy: .else object"},

	// A step has the same fields as the whole failover.
	{regexp.MustCompile(`^failover: \.steps\[\]\.`), "failover: ."},
}

// placeOnPage returns the section in which the page lists the field, and its path and type there.
func (f promisedField) placeOnPage() (title, path, fieldType string) {
	line := fmt.Sprintf("%s: %s %s", sectionTitle(f.output), f.path, f.fieldType)
	for _, rewrite := range pathRewrites {
		line = rewrite.pattern.ReplaceAllString(line, rewrite.replacement)
	}
	placed := parsePromisedField(line)
	return placed.output, strings.TrimPrefix(placed.path, "."), placed.fieldType
}

// parsePromisedFields returns the sections by title, with the types from fields.txt.
func parsePromisedFields(t *testing.T) map[string]*fieldSection {
	sections := map[string]*fieldSection{}
	for line := range strings.Lines(mustReadFile(t, promisedDir+"fields.txt")) {
		field := parsePromisedField(line)
		if !field.isListed() {
			continue
		}
		title, path, fieldType := field.placeOnPage()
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

// A meaningLine is a line of field_meanings.txt, in one of these forms:
//
//	*: NAME = text           the general meaning of fields with that name
//	TITLE = text             the introduction of a section
//	TITLE: PATH = text       the meaning of a field in fields.txt
//	TITLE: PATH TYPE = text  an optional field that fields.txt lacks
//
// The parts that a form lacks are empty.
type meaningLine struct{ title, path, fieldType, text string }

func parseMeaningLines(t *testing.T) (meanings []meaningLine) {
	for line := range strings.Lines(mustReadFile(t, "testdata/field_meanings.txt")) {
		line = strings.TrimSpace(line)
		if line == "" || strings.HasPrefix(line, "#") {
			continue
		}
		key, text, _ := strings.Cut(line, " = ")
		field := parsePromisedField(key) // the key has the syntax of fields.txt
		meanings = append(meanings, meaningLine{
			title: field.output, path: field.path, fieldType: field.fieldType, text: text,
		})
	}
	return meanings
}

// addMeaning adds a line of field_meanings.txt to its section.
func addMeaning(t *testing.T, sections map[string]*fieldSection, meaning meaningLine) {
	section := sections[meaning.title]
	isIntro := meaning.path == ""
	isOptionalField := meaning.fieldType != ""

	switch {
	case section == nil:
		t.Errorf("field_meanings.txt explains %s, but fields.txt has no such output", meaning.title)
	case isIntro:
		section.intro = meaning.text
	case isOptionalField:
		section.types[meaning.path] = meaning.fieldType
		section.meanings[meaning.path] = meaning.text
	case section.types[meaning.path] == "":
		t.Errorf("field_meanings.txt explains %s: %s, but fields.txt has no such field", meaning.title, meaning.path)
	default:
		section.meanings[meaning.path] = meaning.text
	}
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

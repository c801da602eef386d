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
//	testdata/field_meanings.txt   their meanings, in the forms listed at addMeanings

func writeFieldSections(t *testing.T, page *strings.Builder) {
	sections := parsePromisedFields(t)
	generalMeanings := addMeanings(t, sections)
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
	hasNoSection := slices.Contains([]string{"a journal", "sim --json", "check --format prometheus"}, f.output)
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

// variableKey matches the keys that depend on the test clusters: their partitions, topics, IDs and configs.
var variableKey = regexp.MustCompile(`\.(orders-\d|orders|broken|\d+|min\.insync\.replicas)\b`)

// withoutVariableKeys turns ".partitions.orders-0.leader" into ".partitions.NAME.leader".
func withoutVariableKeys(path string) string {
	path = variableKey.ReplaceAllString(path, ".NAME")
	return strings.ReplaceAll(path, ".flags.zookeeper", ".flags.NAME")
}

// sharedObjects have their own sections, so that each is described once. For example,
// ".problems[].fix[].kind" is the field "kind" of a Remedy. A finding contains remedies, so it comes last.
var sharedObjects = []struct{ array, title string }{
	{".fix[].", "Remedy"},
	{".advice[].", "Remedy"},
	{".problems[].", "Finding"},
}

// placeOnPage returns the section in which the page lists the field, and its path within that section.
func (f promisedField) placeOnPage() (title, path string) {
	path = withoutVariableKeys(f.path)
	for _, object := range sharedObjects {
		if _, pathInObject, found := strings.Cut(path, object.array); found {
			return object.title, pathInObject
		}
	}

	title = sectionTitle(f.output)
	if title == "failover" {
		path = strings.Replace(path, ".steps[].", ".", 1) // a step has the same fields as the whole failover
	}
	return title, strings.TrimPrefix(path, ".")
}

// parsePromisedFields returns the sections by title, with the types from fields.txt.
func parsePromisedFields(t *testing.T) map[string]*fieldSection {
	sections := map[string]*fieldSection{}
	for line := range strings.Lines(mustReadFile(t, promisedDir+"fields.txt")) {
		field := parsePromisedField(line)
		if !field.isListed() {
			continue
		}
		title, path := field.placeOnPage()
		fieldType := field.fieldType

		// A remedy's "else" is another remedy, so its fields aren't listed again.
		if title == "Remedy" && strings.HasPrefix(path, "else.") {
			path = "else"
			fieldType = "object"
		}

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

// addMeanings adds the contents of field_meanings.txt to sections, and returns the general meanings
// by field name. A line of that file has one of these forms:
//
//	*: NAME = text             the general meaning of fields with that name
//	SECTION = text             the introduction of a section
//	SECTION: PATH = text       the meaning of a field in fields.txt
//	SECTION: PATH TYPE = text  an optional field that fields.txt lacks
func addMeanings(t *testing.T, sections map[string]*fieldSection) (general map[string]string) {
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

package cli

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"

	"kstate/internal/testkit/clitest"
)

// outputReference generates docs/json.md.
func outputReference(t *testing.T) string {
	var b strings.Builder
	b.WriteString("# JSON, metrics and exit codes\n\n" + generated +
		"\nThese names are [stable](compatibility.md). A release may add fields and codes, so scripts should tolerate unknown ones.\n\n## Exit codes\n")
	writeTable(&b, "code | general meaning", exitEntries(commands()))
	writeTable(&b, "command | exit codes", exitsByCommand())
	b.WriteString("\n## Error codes\n\nWith `--json`, a failed command prints the fields `error` (the message) and `code` along with any partial result. " +
		"`watch`, `replay`, `history` and `run` print JSON lines, and report a failure in a final line whose `type` is `error`. " +
		"Finding a problem does not count as a failure. Neither does a failed expectation in `run` or a line with a `doubt` field.\n")
	writeTable(&b, "code | meaning", errorEntries())
	b.WriteString("\n## Metrics\n\n`kstate check --format prometheus` prints these gauges. A count that cannot be determined is omitted rather than reported as 0. " +
		"A failed check prints only `kstate_up 0`, and 0 for `kstate_healthy` or `kstate_may_stop_broker`.\n")
	var metrics []helpEntry
	for _, g := range gauges {
		metrics = append(metrics, helpEntry{strings.TrimSuffix(g.name+"{"+strings.Join(g.labels, ",")+"}", "{}"), g.help})
	}
	writeTable(&b, "metric | meaning", metrics)
	b.WriteString("\n## JSON fields\n\nA field that does not apply may be missing or null. `[]` stands for each element of an array, and `NAME` for a variable key, such as `orders-0`.\n")
	writeFields(t, &b)
	return b.String()
}

// exitsByCommand has one row for all commands with the same codes.
func exitsByCommand() (rows []helpEntry) {
	joined := func(entries []helpEntry) string {
		var lines []string
		for _, e := range entries {
			lines = append(lines, "**"+e.label+"** "+e.text)
		}
		return strings.Join(lines, "<br>")
	}
	for _, c := range documentedCommands(commands()) {
		text := joined(exitEntries(c))
		if i := slices.IndexFunc(rows, func(e helpEntry) bool { return e.text == text }); i >= 0 {
			rows[i].label += "`, `" + commandName(c)
		} else {
			rows = append(rows, helpEntry{commandName(c), text})
		}
	}
	return append(rows, helpEntry{"check --format nagios", joined(nagiosEntries)})
}

// foldings rewrite lines of the promised list, so that each shape is described once.
var foldings = []struct{ from, to string }{
	{`^(a journal|sim --json|check --format prometheus): .*|^.*: \.code string`, ""},
	{`^(.* --dry-run|topics create) --json:`, "Changes:"},
	{`^the audit log`, "Audit log"},
	{` --json:`, ":"},
	{`\.(orders-\d|orders|broken|\d+|min\.insync\.replicas)\b`, ".NAME"},
	{`\.flags\.zookeeper`, ".flags.NAME"},
	{`^.*\.(advice|fix)\[\]\.`, "Remedy: ."},
	{`^Remedy: \.else\..*`, "Remedy: .else object"},
	{`^.*\.problems\[\]\.`, "Finding: ."},
	{`^failover: \.steps\[\]\.`, "failover: ."},
}

// promisedTypes are the types of the promised fields, by output and path.
func promisedTypes(t *testing.T) map[string]map[string]string {
	text := string(clitest.Contents(t, promisedDir+"fields.txt"))
	for _, f := range foldings {
		text = regexp.MustCompile("(?m)"+f.from).ReplaceAllString(text, f.to)
	}
	types := map[string]map[string]string{}
	for _, m := range regexp.MustCompile(`(?m)^(.*): \.(\S+) (\w+)$`).FindAllStringSubmatch(text, -1) {
		output, kind := m[1], m[3]
		path, element := strings.CutSuffix(m[2], "[]")
		if element {
			kind += "[]"
		}
		if types[output] == nil {
			types[output] = map[string]string{}
		}
		if element || types[output][path] == "" {
			types[output][path] = kind
		}
	}
	return types
}

// writeFields joins the promised fields with testdata/field_meanings.txt.
func writeFields(t *testing.T, b *strings.Builder) {
	types, meanings := promisedTypes(t), map[string]string{}
	for line := range strings.Lines(string(clitest.Contents(t, "testdata/field_meanings.txt"))) {
		key, meaning, _ := strings.Cut(strings.TrimSpace(line), " = ")
		if strings.HasPrefix(key, "#") {
			continue
		}
		output, field, _ := strings.Cut(key, ": ")
		path, kind, typed := strings.Cut(field, " ")
		if typed {
			types[output][path] = kind
		} else if output != "*" && path != "" && types[output][path] == "" {
			t.Errorf("field_meanings.txt explains %s, which is no promised field", key)
		}
		meanings[output+": "+path] = meaning
	}
	for _, output := range slices.Sorted(maps.Keys(types)) {
		fmt.Fprintf(b, "\n### %s\n", output)
		if intro := meanings[output+": "]; intro != "" {
			fmt.Fprintf(b, "\n%s\n", intro)
		}
		b.WriteString("\n| field | type | meaning |\n|---|---|---|\n")
		for _, path := range slices.Sorted(maps.Keys(types[output])) {
			meaning, own := meanings[output+": "+path]
			if !own {
				meaning = meanings["*: "+path[strings.LastIndex(path, ".")+1:]]
			}
			fmt.Fprintf(b, "| `%s` | %s | %s |\n", path, types[output][path], meaning)
		}
	}
}

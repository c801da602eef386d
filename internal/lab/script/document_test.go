package script

import (
	"maps"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// These tests keep docs/scenarios.md in step with the parser. Its tables have a row for each form of
// statement, with a description and an example:
//
//	| `session TIME` | the timeout of ZooKeeper sessions (20s) | `session 6s` |

type docRow struct{ form, example string }

var docRowPattern = regexp.MustCompile("(?m)^\\| `([^`]+)` \\| .* \\| `([^`]+)` \\|$")

func readDoc(t testing.TB) string {
	text, err := os.ReadFile("../../../docs/scenarios.md")
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

func readDocRows(t testing.TB) []docRow {
	var rows []docRow
	for _, match := range docRowPattern.FindAllStringSubmatch(readDoc(t), -1) {
		rows = append(rows, docRow{form: match[1], example: match[2]})
	}
	if len(rows) < 50 {
		t.Fatalf("got %d table rows from docs/scenarios.md, want at least 50", len(rows))
	}
	return rows
}

func TestDocCoversEveryKeyword(t *testing.T) {
	rows := readDocRows(t)
	keywords := slices.Concat(
		headerKeywords,
		slices.Sorted(maps.Keys(controlParsers)),
		slices.Sorted(maps.Keys(actionParsers)),
		slices.Sorted(maps.Keys(conditionParsers)),
	)

	for _, keyword := range keywords {
		if strings.HasSuffix(keyword, ":") {
			continue // a section heading, such as "start:"
		}
		documented := slices.ContainsFunc(rows, func(row docRow) bool {
			return strings.HasPrefix(row.form, keyword) || strings.HasPrefix(row.example, keyword)
		})
		if !documented {
			t.Errorf("docs/scenarios.md has no row for %q", keyword)
		}
	}
}

func TestDocExamplesParseAndPrintUnchanged(t *testing.T) {
	for _, row := range readDocRows(t) {
		// An example belongs either to the header or to a section.
		scenario, headerErr := Parse("", row.example)
		if headerErr != nil {
			var sectionErr error
			scenario, sectionErr = Parse("", "start:\n"+row.example)
			if sectionErr != nil {
				t.Errorf("%q does not parse\nin the header: %v\nafter start: %v", row.example, headerErr, sectionErr)
				continue
			}
		}

		if printed := scenario.String(); !strings.Contains(printed, row.example) {
			t.Errorf("String: got\n%s\nwant it to contain %q", printed, row.example)
		}
	}
}

func TestDocQuotesShippedScenario(t *testing.T) {
	text, _ := Text("deletion-dead-broker")
	if !strings.Contains(readDoc(t), "```kstate\n"+text+"```\n") {
		t.Error("the example in docs/scenarios.md differs from the shipped scenario deletion-dead-broker")
	}
}

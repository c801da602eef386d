package script

import (
	"maps"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// word is one row of the tables in docs/scenarios.md: a form of the language, and an
// example.
type word struct{ form, example string }

func document(t testing.TB) string {
	text, err := os.ReadFile("../../../docs/scenarios.md")
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// documented returns all these rows.
func documented(t testing.TB) (out []word) {
	row := regexp.MustCompile("(?m)^\\| `([^`]+)` \\| .* \\| `([^`]+)` \\|$")
	for _, m := range row.FindAllStringSubmatch(document(t), -1) {
		out = append(out, word{m[1], m[2]})
	}
	if len(out) < 50 {
		t.Fatalf("docs/scenarios.md has only %d rows of the form: form, what it does, example", len(out))
	}
	return out
}

// docs/scenarios.md must describe every word of the language, and Parse must understand
// every example there.
func TestDocument(t *testing.T) {
	words := documented(t)
	for _, list := range [][]string{headerKeywords, slices.Sorted(maps.Keys(controlParsers)), slices.Sorted(maps.Keys(actionParsers)), slices.Sorted(maps.Keys(conditionParsers))} {
		for _, want := range list {
			if !strings.HasSuffix(want, ":") && !slices.ContainsFunc(words, func(w word) bool { return strings.HasPrefix(w.example, want) || strings.HasPrefix(w.form, want) }) {
				t.Errorf("docs/scenarios.md has no row for %s", want)
			}
		}
	}
	for _, w := range words {
		_, head := Parse("", w.example)
		_, part := Parse("", "start:\n"+w.example)
		if head != nil && part != nil {
			t.Errorf("%s: %v; %v", w.example, head, part)
		}
	}
	example, _ := Text("deletion-dead-broker")
	if !strings.Contains(document(t), "```kstate\n"+example+"```\n") {
		t.Error("the example in docs/scenarios.md is not the shipped scenario deletion-dead-broker")
	}
}

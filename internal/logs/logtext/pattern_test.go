package logtext

import (
	"math/rand/v2"
	"reflect"
	"strings"
	"testing"

	"kstate/internal/testkit/rounds"
)

func TestAWordIsFoundAtEveryPlace(t *testing.T) {
	words := []string{"esigned", "Loaded ", "] Truncating to offset "}
	var list []Rule[int]
	for _, word := range words {
		list = append(list, Rule[int]{Word: word})
	}
	rules := NewRules(list)
	for _, word := range words {
		for before := range 8 {
			text := strings.Repeat("?", before) + word
			if !rules.Mention(text) || rules.Mention(text[:before+3]) {
				t.Errorf("%q", text)
			}
		}
	}
}

func TestAFormatMatchesAsItsExpression(t *testing.T) {
	pieces := []string{"a", "b.c", "_", "-", "-", "1", "23", ",", "[", "]", " from ", "a-1", "[a,1]", " "}
	r, groups := rand.New(rand.NewPCG(1, 2)), strings.NewReplacer("%d", `(\d+)`, "%w", `(\w+)`, "%p", PartitionName)
	for _, source := range []string{"%p", "%p from %w", "%d from %p", " from %p "} {
		fast, plain, found := Format(source), Expression("^"+groups.Replace(source)), 0
		for range rounds.Of(20_000, 1_000_000) {
			text := ""
			for range r.IntN(7) {
				text += pieces[r.IntN(len(pieces))]
			}
			if got, want := fast(text), plain(text); !reflect.DeepEqual(got, want) {
				t.Fatalf("%q in %q: %q, want %q", source, text, got, want)
			} else if got != nil {
				found++
			}
		}
		if found == 0 {
			t.Errorf("%q has matched nothing", source)
		}
	}
}

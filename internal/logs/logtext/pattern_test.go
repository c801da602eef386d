package logtext

import (
	"math/rand/v2"
	"reflect"
	"strings"
	"testing"

	"kstate/internal/testkit/rounds"
)

// Rules looks up a line in chunks of four bytes, so a word's offset must not matter.
func TestMentionFindsWordAtEveryOffset(t *testing.T) {
	words := []string{"esigned", "Loaded ", "] Truncating to offset "}
	var list []Rule[int]
	for _, word := range words {
		list = append(list, Rule[int]{Word: word})
	}
	index := NewRules(list)

	for _, word := range words {
		for offset := range 8 {
			padding := strings.Repeat("?", offset)
			if whole := padding + word; !index.Mention(whole) {
				t.Errorf("Mention(%q) = false, want true", whole)
			}
			if partial := padding + word[:3]; index.Mention(partial) {
				t.Errorf("Mention(%q) = true, want false", partial)
			}
		}
	}
}

func TestFormatMatchesLikeEquivalentRegexp(t *testing.T) {
	verbsToGroups := strings.NewReplacer("%d", `(\d+)`, "%w", `(\w+)`, "%p", PartitionName)
	random := rand.New(rand.NewPCG(1, 2))

	for _, format := range []string{"%p", "%p from %w", "%d from %p", " from %p "} {
		matchFormat := Format(format)
		matchRegexp := Expression("^" + verbsToGroups.Replace(format))

		matches := 0
		for range rounds.Of(20_000, 1_000_000) {
			text := randomText(random)
			got := matchFormat(text)
			if want := matchRegexp(text); !reflect.DeepEqual(got, want) {
				t.Fatalf("Format(%q)(%q) = %q, want %q", format, text, got, want)
			}
			if got != nil {
				matches++
			}
		}
		if matches == 0 {
			t.Errorf("Format(%q) matched none of the random texts, want some for a meaningful comparison", format)
		}
	}
}

var textPieces = []string{"a", "b.c", "_", "-", "-", "1", "23", ",", "[", "]", " from ", "a-1", "[a,1]", " "}

// randomText joins up to six of textPieces.
func randomText(random *rand.Rand) string {
	var text string
	for range random.IntN(7) {
		text += textPieces[random.IntN(len(textPieces))]
	}
	return text
}

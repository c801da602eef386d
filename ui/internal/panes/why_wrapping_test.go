package panes

import (
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"testing"

	"kstate/internal/testkit/rounds"
	"kstate/internal/util/shell"
	"kstate/internal/util/text"
	"kstate/model/finding"
	"kstate/ui/internal/canvas"
)

// These tests draw the Why pane with random text at random widths, and check that wrapping doesn't
// damage a remedy's warnings or commands. renderWhy (see why_test.go) returns the words on the
// screen as one line, so a sentence matches wherever it was wrapped.

// randomWords returns 1 to 12 numbered words, such as "www0" and "w1", with fewer than maxLetters letters each.
func randomWords(r *rand.Rand, maxLetters int) []string {
	var list []string
	for i := range 1 + r.IntN(12) {
		list = append(list, strings.Repeat("w", r.IntN(maxLetters))+text.Itoa(i))
	}
	return list
}

func randomSentence(r *rand.Rand) string { return strings.Join(randomWords(r, 30), " ") }

func randomWidth(r *rand.Rand) int { return 58 + r.IntN(140) }

// randomHarmfulRemedy returns a remedy with a condition, two side effects, and one or two steps.
func randomHarmfulRemedy(r *rand.Rand) finding.Remedy {
	remedy := newLossyRemedy()
	remedy.If = "if " + randomSentence(r)
	remedy.Do = remedy.If + ", do it"
	remedy.SideEffects = finding.Clauses{randomSentence(r), randomSentence(r)}
	remedy.Harm = finding.Harm(1 + r.IntN(3)) // HarmsWrites, LosesRecords or LosesAll
	remedy.Order[1].Do = randomSentence(r)
	remedy.Order = remedy.Order[r.IntN(2):]
	return remedy
}

func TestWhyNeverCutsConditionOrSideEffects(t *testing.T) {
	for seed := range rounds.Of(200, 2000) {
		r := rand.New(rand.NewPCG(uint64(seed), 1))
		remedy := randomHarmfulRemedy(r)
		sideEffects := strings.Join(remedy.SideEffects, " and ")

		var why Why
		for _, state := range []string{"closed", "open"} {
			screen := renderWhy(&why, newExplanation(startBroker3, remedy), randomWidth(r), 60)
			for _, want := range []string{remedy.If, sideEffects} {
				if !strings.Contains(screen, want) {
					t.Fatalf("seed %d, remedy %s: got %q, want it to contain %q", seed, state, screen, want)
				}
			}
			why.Toggle(remedy.ID())
		}
	}
}

func TestWhyWrapsCommandOnlyBetweenArguments(t *testing.T) {
	const commandStyle = jsonWord
	for seed := range rounds.Of(200, 2000) {
		// Mix long words with quoted arguments that contain spaces.
		r := rand.New(rand.NewPCG(uint64(seed), 2))
		args := append(randomWords(r, 90), `'{"a": "b  c"}'`, `'it'\''s so'`, `"x \" y"`)
		r.Shuffle(len(args), reflect.Swapper(args))
		command := strings.Join(args, " ")

		remedy := finding.Remedy{Do: "run"}
		for _, arg := range args {
			remedy.Command = append(remedy.Command, shell.Unquoted(arg))
		}

		var why Why
		screen := renderWhy(&why, newExplanation(remedy), randomWidth(r), 30)

		rows := textsInStyle(&why, commandStyle)
		wrapped := strings.Join(rows, "\n")
		for _, arg := range args {
			if !strings.Contains(wrapped, arg) {
				t.Fatalf("seed %d: got rows %q, want one to contain %s", seed, rows, arg)
			}
		}
		if got := strings.Join(rows, " "); got != command {
			t.Fatalf("seed %d: displayed command = %q, want %q", seed, got, command)
		}
		if got, want := why.Commands(), []string{command}; !slices.Equal(got, want) {
			t.Fatalf("seed %d: Commands() = %q, want %q", seed, got, want)
		}

		// An argument that is wider than the screen is cut, so the pane must say how to get the rest.
		const hint = "y copies the whole command"
		if strings.Contains(screen, canvas.Ellipsis) && !strings.Contains(screen, hint) {
			t.Fatalf("seed %d: got %q, want the hint %q", seed, screen, hint)
		}
	}
}

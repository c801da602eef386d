package finding

import (
	"slices"
	"testing"

	"kstate/internal/util/shell"
)

// Text appends the flags that identify the cluster to kstate's own commands, but not to other tools'.
func TestRemedyTextAddsFlagsOnlyToKstateCommands(t *testing.T) {
	remedy := Remedy{
		If: "if so",
		Order: []Action{
			{Do: "a", Command: shell.Literals("kstate", "a", "--bootstrap-server", "b1:9092")},
			{Do: "b"},
			{Do: "c", Command: shell.Literals("c.sh", "--bootstrap-server", "b1:9092")},
		},
		SideEffects: Clauses{"it costs"},
		Caveat:      Clauses{"it assumes"},
	}

	got := remedy.Text(shell.Literals("--zookeeper", "z"))

	const want = "if so, a: kstate a --bootstrap-server b1:9092 --zookeeper z; then b; " +
		"then c: c.sh --bootstrap-server b1:9092; it costs; it assumes"
	if got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestClausesAreOneStringInJSON(t *testing.T) {
	remedy := Remedy{Do: "do it", SideEffects: Clauses{"a", "b < c"}, Caveat: Clauses{}}

	wantJSON(t, remedy, `{"tested":false,"do":"do it","price":"a; b < c"}`)
}

func TestClausesSkipOnlyEmptyAndRepeatedOnes(t *testing.T) {
	got := Clauses{"at-0 will be offline"}.With("", "t-0 will be offline", "at-0 will be offline")

	if want := (Clauses{"at-0 will be offline", "t-0 will be offline"}); !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestEachClauseGetsOneLineWhateverItsPunctuation(t *testing.T) {
	remedy := Remedy{Do: "do it", Harm: LosesRecords, SideEffects: Clauses{"a; b", "c"}, Caveat: Clauses{"d; e"}}

	var got []string
	for _, line := range new(RemedyWriter).Details(&remedy) {
		got = append(got, line.Text)
	}

	if want := []string{"DATA LOSS: a; b", "and c", "(d; e)"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

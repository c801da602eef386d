package finding

import (
	"slices"
	"testing"

	"kstate/internal/util/shell"
)

func TestCommandLineAddsClusterFlagsOnlyToKstateCommands(t *testing.T) {
	tests := []struct{ program, want string }{
		{"kstate", "kstate --bootstrap-server b1:9092 --zookeeper z"},
		{"c.sh", "c.sh --bootstrap-server b1:9092"},
	}
	for _, tt := range tests {
		action := Action{Command: shell.Literals(tt.program, "--bootstrap-server", "b1:9092")}

		if got := action.CommandLine(shell.Literals("--zookeeper", "z")).String(); got != tt.want {
			t.Errorf("got %q, want %q", got, tt.want)
		}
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

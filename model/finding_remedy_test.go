package model

import (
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
		Price:  "it costs",
		Caveat: "it assumes",
	}

	got := remedy.Text(shell.Literals("--zookeeper", "z"))

	const want = "if so, a: kstate a --bootstrap-server b1:9092 --zookeeper z; then b; " +
		"then c: c.sh --bootstrap-server b1:9092; it costs; it assumes"
	if got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

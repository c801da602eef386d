package cli

import "testing"

// kstate elect drain and balance save the replica order in a file, which is needed to undo them.
// Other commands must refuse to overwrite such a file.
func TestOutDoesNotReplaceSavedReplicaOrder(t *testing.T) {
	savedOrder := mustReadFile(t, "../../internal/ops/order/testdata/format-1.json")
	file := writeTempFile(t, "plan.json", savedOrder)

	for _, command := range []string{"reassign --replace-broker 3", "export", "bundle"} {
		got := runKstate(t, command, "--tree", "testdata/promised/healthy.json", "--out", file)

		got.wantExit(exitError).wantInStderr("kstate elect restore needs that file")
		if mustReadFile(t, file) != savedOrder {
			t.Fatalf("%s overwrote the saved order", command)
		}
	}
}

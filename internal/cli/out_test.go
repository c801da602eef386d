package cli

import (
	"bytes"
	"os"
	"path/filepath"
	"testing"

	"kstate/internal/testkit/clitest"
)

func TestOutDoesNotReplaceSavedReplicaOrder(t *testing.T) {
	saved, err := os.ReadFile("../../internal/ops/order/testdata/format-1.json")
	if err != nil {
		t.Fatal(err)
	}
	file := filepath.Join(t.TempDir(), "plan.json")
	if err := os.WriteFile(file, saved, 0o600); err != nil {
		t.Fatal(err)
	}
	for _, command := range [][]string{{"reassign", "--replace-broker", "3"}, {"export"}, {"bundle"}} {
		args := append(command, "--tree", "testdata/promised/healthy.json", "--out", file)
		clitest.Kstate(t, args...).Check(t, exitError, "", "kstate elect restore needs that file")
		if now, _ := os.ReadFile(file); !bytes.Equal(now, saved) {
			t.Fatalf("%s has replaced it", command[0])
		}
	}
}

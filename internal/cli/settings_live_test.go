package cli

import (
	"os"
	"path/filepath"
	"slices"
	"testing"

	"kstate/internal/cluster/observe"
	. "kstate/internal/testkit/clitest"
	"kstate/internal/testkit/labtest"
)

// eachWayToGive runs a test with a setting in --properties, and again with it in --override.
func eachWayToGive(t *testing.T, setting string, test func(t *testing.T, flags ...string)) {
	file := filepath.Join(t.TempDir(), "server.properties")
	if err := os.WriteFile(file, []byte("broker.id=1000\n"+setting+"\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	for flag, value := range map[string]string{"properties": file, "override": setting} {
		t.Run(flag, func(t *testing.T) {
			t.Parallel()
			test(t, "--"+flag, value)
		})
	}
}

// By Kafka's default, the deletion in this tree would wait for a broker.
func TestWatchJudgesByTheGivenSettings(t *testing.T) {
	t.Parallel()
	eachWayToGive(t, "delete.topic.enable=false", func(t *testing.T, flags ...string) {
		address := serve(t, labtest.LoadTree(t, Testdata+"promised/stuck.json"))
		events := runBeside(t, append([]string{"watch", "--zookeeper", address}, flags...)...)
		events.await(Timeout, "that the setting blocks the deletion", func(e observe.Event) bool {
			return e.Type == observe.DeletionEvent && slices.Equal(e.BlockedBy, []string{"config:delete.topic.enable"})
		})
	})
}

// By Kafka's default, two replicas in sync are enough: see TestCommandsJudgeByTheGivenSettings.
func TestScreensJudgeByTheGivenSettings(t *testing.T) {
	t.Parallel()
	for mode, own := range map[string]func(t *testing.T) []string{
		"admin":   func(t *testing.T) []string { return []string{"--audit-log", filepath.Join(t.TempDir(), "audit.log")} },
		"control": func(t *testing.T) []string { return []string{"--listener", "127.0.0.1:" + freePort(t)} },
	} {
		t.Run(mode, func(t *testing.T) {
			t.Parallel()
			eachWayToGive(t, "min.insync.replicas=3", func(t *testing.T, flags ...string) {
				address := serve(t, labtest.LoadTree(t, treeFile(t, "two-of-three-in-sync")))
				p := OpenPane(t, 120, 30, slices.Concat([]string{mode, "--zookeeper", address}, own(t), flags)...)
				p.Await(Timeout, "the finding", Holding("1 refuses acks=all", refusesProducers))
			})
		})
	}
}

package cli

import (
	"path/filepath"
	"slices"
	"testing"

	"kstate/internal/cluster/observe"
	. "kstate/internal/testkit/clitest"
	"kstate/internal/testkit/labtest"
)

// By Kafka's default, the deletion in this tree would wait for a broker.
func TestWatchJudgesByTheGivenSettings(t *testing.T) {
	t.Parallel()
	EachWayToGive(t, "delete.topic.enable=false", func(t *testing.T, flags ...string) {
		address := Serve(t, labtest.LoadTree(t, Testdata+"promised/stuck.json"))
		events := RunBeside(t, append([]string{"watch", "--zookeeper", address}, flags...)...)
		events.Await(Timeout, "that the setting blocks the deletion", func(e observe.Event) bool {
			return e.Type == observe.DeletionEvent && slices.Equal(e.BlockedBy, []string{"config:delete.topic.enable"})
		})
	})
}

// By Kafka's default, two replicas in sync are enough: see TestCommandsJudgeByTheGivenSettings.
func TestScreensJudgeByTheGivenSettings(t *testing.T) {
	t.Parallel()
	for mode, own := range map[string]func(t *testing.T) []string{
		"admin":   func(t *testing.T) []string { return []string{"--audit-log", filepath.Join(t.TempDir(), "audit.log")} },
		"control": func(t *testing.T) []string { return []string{"--listener", "127.0.0.1:" + FreePort(t)} },
	} {
		t.Run(mode, func(t *testing.T) {
			t.Parallel()
			EachWayToGive(t, "min.insync.replicas=3", func(t *testing.T, flags ...string) {
				address := Serve(t, labtest.LoadTree(t, TreeFile(t, "two-of-three-in-sync")))
				p := OpenPane(t, 120, 30, slices.Concat([]string{mode, "--zookeeper", address}, own(t), flags)...)
				p.Await(Timeout, "the finding", Holding("1 refuses acks=all", RefusesProducers))
			})
		})
	}
}

package cli

import (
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

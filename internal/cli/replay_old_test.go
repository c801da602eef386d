package cli

import (
	"fmt"
	"strings"
	"testing"

	"kstate/internal/testkit/clitest"
)

func TestReplayKeepsReassignmentsListedByOldController(t *testing.T) {
	log := string(clitest.Contents(t, "testdata/answers/831-abandoned-move-is-over.log"))
	for listed, isPending := range map[string]bool{
		"Map(orders-1 -> Buffer(1, 2))":                                false,
		"Map(orders-1 -> Buffer(1, 2), visits-0 -> Buffer(2, 9))":      true,
		"Map([visits,0] -> ReassignedPartitionsContext(List(2),null))": true,
		"Map(orders-1 -> Buffer(1, 2),":                                true, // the list is cut off
	} {
		o := clitest.KstateWith(t, strings.Replace(log, "Map()", listed, 1), "replay", "-")
		if !strings.Contains(o.Out, "Summary") || strings.Contains(o.Out, "the reassignment of visits-0") != isPending {
			t.Errorf("%s: %s%s", listed, o.Out, o.Err)
		}
	}
}

func TestReplayTellsLateStateFromRecreatedTopic(t *testing.T) {
	line := func(at string, leader, epoch int, isr string) string {
		return fmt.Sprintf("[2021-03-01 %s,000] TRACE [Broker id=1] Cached leader info PartitionState(controllerEpoch=1, leader=%d, leaderEpoch=%d, "+
			"isr=[%s], zkVersion=%[3]d, replicas=[2, 1], offlineReplicas=[]) for partition orders-0 in response to UpdateMetadata request "+
			"sent by controller 1 epoch 1 with correlation id 3 (state.change.logger)\n", at, leader, epoch, isr)
	}
	for name, c := range map[string]struct {
		between   string
		isUnclean bool
	}{
		"a late copy":                 {line("10:00:01", 2, 0, "2, 1"), true},
		"a new topic":                 {line("11:00:00", 2, 0, "2, 1"), false},
		"a second leader of an epoch": {line("10:00:01", 1, 1, "2, 1"), false},
	} {
		o := clitest.KstateWith(t, line("10:00:00", 2, 1, "2")+c.between+line("12:00:00", 1, 2, "1"), "replay", "-")
		if !strings.Contains(o.Out, "Summary") || strings.Contains(o.Out, "DATA LOSS") != c.isUnclean {
			t.Errorf("%s: %s%s", name, o.Out, o.Err)
		}
	}
}

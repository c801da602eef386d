package cli

import (
	"fmt"
	"strings"
	"testing"
)

// These tests run kstate replay on the logs of old Kafka releases. Each also looks for the heading
// "Summary", so that a replay which fails can't pass for one that found nothing.

// In the stored log, a reassignment of visits-0 starts, and then a new controller logs "Partitions
// being reassigned: Map()". The reassignment is over if that list is complete and lacks visits-0.
func TestReplayKeepsReassignmentsListedByOldController(t *testing.T) {
	const pending = "the reassignment of visits-0"
	storedLog := mustReadFile(t, "testdata/answers/831-abandoned-move-is-over.log")
	tests := []struct {
		name        string
		list        string // replaces Map()
		wantPending bool
	}{
		{"not listed", "Map(orders-1 -> Buffer(1, 2))", false},
		{"listed", "Map(orders-1 -> Buffer(1, 2), visits-0 -> Buffer(2, 9))", true},
		{"listed in an older notation", "Map([visits,0] -> ReassignedPartitionsContext(List(2),null))", true},
		{"list is cut off", "Map(orders-1 -> Buffer(1, 2),", true},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			log := strings.Replace(storedLog, "Map()", tt.list, 1)

			got := runWithStdin(t, log, "replay -").wantInStdout("Summary")

			if tt.wantPending {
				got.wantInStdout(pending)
			} else {
				got.wantNotInStdout(pending)
			}
		})
	}
}

// Between the first and the last state below, broker 1 becomes the leader from outside the ISR, which
// loses data. Each case logs another state in between, with broker 1 in the ISR. If that is only a late
// copy of an old state, the loss stands. If it shows that the topic was recreated, nothing was lost.
func TestReplayTellsLateStateFromRecreatedTopic(t *testing.T) {
	first := cachedState{at: "10:00:00", leader: 2, leaderEpoch: 1, isr: "2"}
	last := cachedState{at: "12:00:00", leader: 1, leaderEpoch: 2, isr: "1"}
	tests := []struct {
		name         string
		between      cachedState
		wantDataLoss bool
	}{
		{
			name:         "epoch 0 a second later is a late copy",
			between:      cachedState{at: "10:00:01", leader: 2, leaderEpoch: 0, isr: "2, 1"},
			wantDataLoss: true,
		},
		{
			name:    "epoch 0 an hour later is a new topic",
			between: cachedState{at: "11:00:00", leader: 2, leaderEpoch: 0, isr: "2, 1"},
		},
		{
			name:    "another leader in the same epoch is a new topic",
			between: cachedState{at: "10:00:01", leader: 1, leaderEpoch: 1, isr: "2, 1"},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			log := first.logLine() + tt.between.logLine() + last.logLine()

			got := runWithStdin(t, log, "replay -").wantInStdout("Summary")

			if tt.wantDataLoss {
				got.wantInStdout("DATA LOSS")
			} else {
				got.wantNotInStdout("DATA LOSS")
			}
		})
	}
}

// A cachedState is a state of orders-0 that broker 1 received in an UpdateMetadata request.
type cachedState struct {
	at                  string // the time of day
	leader, leaderEpoch int
	isr                 string
}

// logLine returns the broker's line in state-change.log. Its zkVersion equals the leader epoch.
func (s cachedState) logLine() string {
	const format = "[2021-03-01 %s,000] TRACE [Broker id=1] Cached leader info PartitionState(controllerEpoch=1, " +
		"leader=%d, leaderEpoch=%d, isr=[%s], zkVersion=%d, replicas=[2, 1], offlineReplicas=[]) " +
		"for partition orders-0 in response to UpdateMetadata request " +
		"sent by controller 1 epoch 1 with correlation id 3 (state.change.logger)\n"
	return fmt.Sprintf(format, s.at, s.leader, s.leaderEpoch, s.isr, s.leaderEpoch)
}

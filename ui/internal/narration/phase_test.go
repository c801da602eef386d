package narration

import (
	"slices"
	"testing"

	"kstate/model"
	"kstate/model/znode"
)

// These tests check the two sentences about a phase: the "Next" one, shown before it runs, and the
// "Last" one, shown afterwards. The steps are defined in steps_test.go.

// checkSentences pauses before and after the phase, and checks the sentence at each point.
func checkSentences(t *testing.T, earlier, phase steps, wantNext, wantLast string) {
	t.Helper()
	before := newPausedNarrator(model.PhaseGrain, earlier, append(phase, logLine))
	checkText(t, before.NextSentence(Imperative, 100).Text, wantNext)

	after := newPausedNarrator(model.PhaseGrain, slices.Concat(earlier, phase), steps{logLine})
	checkText(t, after.LastSentence().Text, wantLast)
}

func TestSentencesOfTransitions(t *testing.T) {
	removeReplica := func(tp model.TopicPartition) model.Step {
		return moveReplica(tp, model.ReplicaDeletionSuccessful, model.NonExistentReplica)
	}
	tests := []struct {
		name               string
		phase              steps
		wantNext, wantLast string
	}{
		{
			name:     "partition goes offline",
			phase:    steps{partitionOffline},
			wantNext: "Take clicks-0 offline",
			wantLast: "Took clicks-0 offline",
		},
		{
			name:     "partition is removed",
			phase:    steps{removePartition},
			wantNext: "Remove orders-0: this erases the consumers' committed offsets",
			wantLast: "Removed orders-0",
		},
		{
			name:     "replica deletion starts",
			phase:    steps{startDeletion},
			wantNext: "Ask broker 1 to delete replica orders-0",
			wantLast: "Asked broker 1 to delete replica orders-0",
		},
		{
			name:     "replica deletion succeeds",
			phase:    steps{moveReplica(orders0, model.ReplicaDeletionStarted, model.ReplicaDeletionSuccessful)},
			wantNext: "Record that broker 1 deleted replica orders-0",
			wantLast: "Broker 1 deleted replica orders-0",
		},
		{
			name:     "one replica is removed",
			phase:    steps{removeReplica(orders0)},
			wantNext: "Remove replica orders-0 on broker 1 from memory",
			wantLast: "Removed replica orders-0 on broker 1 from memory",
		},
		{
			name:     "two replicas are removed",
			phase:    steps{removeReplica(orders0), removeReplica(model.TP("orders", 1))},
			wantNext: "Remove 2 replicas from memory",
			wantLast: "Removed 2 replicas from memory",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			checkSentences(t, nil, tt.phase, tt.wantNext, tt.wantLast)
		})
	}
}

func TestSentencesOfElections(t *testing.T) {
	tests := []struct {
		name               string
		decisions          steps
		wantNext, wantLast string
	}{
		{
			name:      "clean",
			decisions: steps{cleanElection},
			wantNext:  "Elect broker 1 for clicks-0 (strategy: offline): leader epoch 4 → 5, ISR 1",
			wantLast:  "Elected broker 1 for clicks-0 (strategy: offline)",
		},
		{
			name:      "unclean",
			decisions: steps{uncleanElection},
			wantNext:  "Elect broker 1 for clicks-0 (strategy: unclean): leader epoch 4 → 5, ISR 1",
			wantLast:  "Elected broker 1 for clicks-0 (strategy: unclean)",
		},
		{
			name:      "one clean and one unclean",
			decisions: steps{cleanElection, electUncleanly(clicks1)},
			wantNext:  "Elect leaders for 2 partitions (strategy: offline), 1 uncleanly",
			wantLast:  "Elected leaders for 2 partitions (strategy: offline), 1 uncleanly",
		},
		{
			name:      "one clean and one without a leader",
			decisions: steps{cleanElection, elect(clicks1, model.NoLeader)},
			wantNext:  "Elect a leader for 1 partition; no eligible leader for 1 more",
			wantLast:  "Elected a leader for 1 partition; no eligible leader for 1 more",
		},
		{
			name:      "one unclean and one without a leader",
			decisions: steps{uncleanElection, elect(clicks1, model.NoLeader)},
			wantNext:  "Elect a leader for 1 partition uncleanly; no eligible leader for 1 more",
			wantLast:  "Elected a leader for 1 partition uncleanly; no eligible leader for 1 more",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			checkSentences(t, tt.decisions, steps{writeState, partitionOnline}, tt.wantNext, tt.wantLast)
		})
	}
}

func TestSentencesOfWritesAndRequests(t *testing.T) {
	// An Intent says what a write changes: an assignment (from Was to Is), or an ISR.
	writeWithIntent := func(intent model.Intent) model.Step {
		intent.First = clicks0
		return &model.Call{Ops: writeState.Ops, Intent: &intent}
	}
	replicas := func(ids ...int32) *model.ReplicaAssignment { return &model.ReplicaAssignment{Replicas: ids} }
	reassigning := &model.ReplicaAssignment{Replicas: []int32{3, 2, 1}, Adding: []int32{3}, Removing: []int32{1}}

	tests := []struct {
		name               string
		step               model.Step
		wantNext, wantLast string
	}{
		{
			name:     "reassignment starts",
			step:     writeWithIntent(model.Intent{Was: replicas(1, 2), Is: reassigning}),
			wantNext: "Add broker 3 to clicks-0 to replace broker 1",
			wantLast: "Added broker 3 to clicks-0 to replace broker 1",
		},
		{
			name:     "reassignment ends",
			step:     writeWithIntent(model.Intent{Was: reassigning, Is: replicas(3, 2)}),
			wantNext: "Remove broker 1 from clicks-0, leaving replicas 3,2",
			wantLast: "Removed broker 1 from clicks-0, leaving replicas 3,2",
		},
		{
			name:     "replicas are reordered",
			step:     writeWithIntent(model.Intent{Was: replicas(1, 2), Is: replicas(2, 1)}),
			wantNext: "Put broker 2 first for clicks-0: replicas 1,2 → 2,1",
			wantLast: "Put broker 2 first for clicks-0: replicas 1,2 → 2,1",
		},
		{
			name:     "ISR expands",
			step:     writeWithIntent(model.Intent{ISRs: []model.ISRChange{{Broker: 2}}}),
			wantNext: "Expand the ISR of clicks-0: broker 2 has caught up",
			wantLast: "Expanded the ISR of clicks-0: broker 2 has caught up",
		},
		{
			name:     "ISR shrinks",
			step:     writeWithIntent(model.Intent{ISRs: []model.ISRChange{{Broker: 2, Left: true}}}),
			wantNext: "Shrink the ISR of clicks-0: broker 2 has fallen behind",
			wantLast: "Shrank the ISR of clicks-0: broker 2 has fallen behind",
		},
		{
			name:     "write without an intent",
			step:     zkCall(model.OpSet, znode.TopicPath("clicks")),
			wantNext: "Write the assignment for clicks",
			wantLast: "Wrote the assignment for clicks",
		},
		{
			name:     "UpdateMetadata",
			step:     sendMetadata,
			wantNext: "Tell broker 1 which brokers are up",
			wantLast: "Told broker 1 which brokers are up",
		},
		{
			name:     "StopReplica",
			step:     sendStop("clicks"),
			wantNext: "Tell broker 1 to stop 1 replica",
			wantLast: "Told broker 1 to stop 1 replica",
		},
		{
			name:     "ControlledShutdown response",
			step:     &model.Reply{Response: &model.ControlledShutdownResponse{}},
			wantNext: "Answer the shutdown request: approved",
			wantLast: "Answered the shutdown request: approved",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			checkSentences(t, nil, steps{tt.step}, tt.wantNext, tt.wantLast)
		})
	}
}

func TestPhaseBriefNamesBrokersIfTheyFit(t *testing.T) {
	phase := newPausedNarrator(model.PhaseGrain, nil, steps{startDeletion}).NextPhase()
	wantByWidth := map[int]string{
		40: "1 replica → DeletionStarted, broker 1",
		30: "1 replica → DeletionStarted",
	}
	for width, want := range wantByWidth {
		if got := PhaseBrief(&phase, Imperative, "orders", width); got != want {
			t.Errorf("in %d columns: got %q, want %q", width, got, want)
		}
	}
}

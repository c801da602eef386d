package panes

import (
	"testing"

	"kstate/internal/testkit/sample"
	"kstate/model"
	"kstate/model/frame"
	"kstate/model/history"
	"kstate/ui/internal/narration"
)

// newStopReplicaStep returns a step that tells brokers 1 and 2 to delete their replicas of three partitions.
func newStopReplicaStep() *narration.ShownStep {
	callStack := &model.CallStack{ // innermost first
		"ControllerBrokerRequestBatch.sendRequestsToBrokers",
		"ZkReplicaStateMachine.handleStateChanges",
		"TopicDeletionManager.onTopicDeletion",
		"KafkaController.processTopicDeletion",
		"KafkaController.process",
	}
	request := &model.StopReplicaRequest{}
	for n := range int32(3) {
		request.Entries = append(request.Entries, model.StopReplicaEntry{TopicPartition: model.TP("orders", n), Delete: true})
	}

	step := &narration.ShownStep{Source: narration.StepSource{Tense: narration.Imperative}}
	for _, broker := range []int32{1, 2} {
		step.Add(&history.Record{Step: &model.Send{Broker: broker, Request: request}, CallStack: callStack})
	}
	return step
}

func TestSendsPane(t *testing.T) {
	step := newStopReplicaStep()
	draw := func(a area) { DrawSends(a, sample.LabFrame(), step) }

	checkScreen(t, render(52, 8, draw), `
─ Sends ────────────────────────────────────────────
 StopReplica delete=true to 1,2
   orders-0
   orders-1
   orders-2`)

	// The ISR reports that the step runs through take no room from its own requests.
	step.ISRReports = 3
	checkScreen(t, render(52, 5, draw), `
─ Sends ────────────────────────────────────────────
 StopReplica delete=true to 1,2
   orders-0
   orders-1
   orders-2`)

	// Partitions that don't fit are counted.
	checkScreen(t, render(52, 4, draw), `
─ Sends ────────────────────────────────────────────
 StopReplica delete=true to 1,2
   orders-0
   3 partitions each`)
}

func TestStepSummaryShortensToFit(t *testing.T) {
	wantByWidth := map[int]string{
		80: "TopicDeletionManager.onTopicDeletion: no writes; StopReplica delete=true to 1,2",
		60: "onTopicDeletion: no writes; StopReplica delete=true to 1,2",
		50: "onTopicDeletion: no writes; StopReplica delete=true",
	}
	for width, want := range wantByWidth {
		if got := StepSummaryLine(sample.LabFrame(), newStopReplicaStep(), width).Text(); got != want {
			t.Errorf("in %d columns: got %q, want %q", width, got, want)
		}
	}
}

func TestEventQueue(t *testing.T) {
	tests := []struct {
		name  string
		frame *frame.Frame
		want  string
	}{
		{
			name:  "idle",
			frame: sample.LabFrame(),
			want: `
─ Event queue ─ 0 waiting ──────────────
   no event is running`,
		},
		{
			name:  "busy",
			frame: sample.DeletionFrame(),
			want: `
─ Event queue ─ 5 waiting ──────────────
 ► TopicDeletionStopReplicaResponseRece…
   BrokerChange
   TopicDeletion
   and 3 more`,
		},
		{
			name: "repeats",
			frame: &frame.Frame{QueueLen: 4, Queue: []model.QueuedEvent{
				{Event: &model.UpdateMetadataResponseReceived{Broker: 1}},
				{Event: &model.UpdateMetadataResponseReceived{Broker: 2}},
				{Event: &model.PartitionModifications{Topic: "orders"}},
				{Event: &model.UpdateMetadataResponseReceived{Broker: 3}},
			}},
			want: `
─ Event queue ─ 4 waiting ──────────────
   no event is running
   UpdateMetadataResponseReceived x2
   PartitionModifications(orders)
   UpdateMetadataResponseReceived`,
		},
		{
			name:  "observed",
			frame: &frame.Frame{Mode: frame.ObserveMode},
			want: `
─ Event queue ──────────────────────────
 only the controller can see it`,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			got := render(40, 6, func(a area) { DrawEventQueue(a, tt.frame) })
			checkScreen(t, got, tt.want)
		})
	}
}

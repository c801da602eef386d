package panes

import (
	"slices"
	"testing"

	"kstate/engine"
	"kstate/model"
	"kstate/ui/internal/narration"
)

// A breakpoint on an election's method can fire only if the engine has that method.
func TestElectionMethodsExistInEngine(t *testing.T) {
	for _, strategy := range model.Strategies {
		if !slices.Contains(engine.Methods(), ElectionMethods[strategy]) {
			t.Errorf("%s: the engine has no method %q", strategy, ElectionMethods[strategy])
		}
	}
}

// The deciding method, marked ►, is the innermost one that explains why a step is taken. It stays
// visible as the pane shrinks.
func TestStackKeepsDecidingMethod(t *testing.T) {
	draw := func(a area) { DrawStack(a, newStopReplicaStep()) }

	checkScreen(t, render(40, 10, draw), `
─ Call stack ─ next step ───────────────
 KafkaController
   processTopicDeletion
 TopicDeletionManager
 ► onTopicDeletion
 ZkReplicaStateMachine
   handleStateChanges
 ControllerBrokerRequestBatch
   sendRequestsToBrokers`)

	checkScreen(t, render(40, 5, draw), `
─ Call stack ─ next step ───────────────
 TopicDeletionManager (+2 calls)
 ► onTopicDeletion
 ZkReplicaStateMachine
   handleStateChanges`)

	checkScreen(t, render(40, 3, draw), `
─ Call stack ─ next step ───────────────
 TopicDeletionManager (+3 calls)
 ► onTopicDeletion`)
}

func TestDecidingMethod(t *testing.T) {
	tests := []struct {
		name  string
		stack model.CallStack // innermost first
		want  string
	}{
		{
			name:  "innermost method decides",
			stack: model.CallStack{"Election.leaderForOffline", "KafkaController.onBrokerFailure"},
			want:  "Election.leaderForOffline",
		},
		{
			name:  "innermost method only sends",
			stack: model.CallStack{"KafkaController.sendUpdateMetadataRequest", "KafkaController.onBrokerFailure"},
			want:  "KafkaController.onBrokerFailure",
		},
		{
			name:  "innermost method only writes",
			stack: model.CallStack{"KafkaZkClient.updateLeaderAndIsr", "ZkPartitionStateMachine.elect", "KafkaController.process"},
			want:  "ZkPartitionStateMachine.elect",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			if got := DecidingMethod(tt.stack); got != tt.want {
				t.Errorf("DecidingMethod(%v) = %s, want %s", tt.stack, got, tt.want)
			}
		})
	}
}

func TestEmptyStackHasNoLines(t *testing.T) {
	step := &narration.ShownStep{}
	step.CallStack = &model.CallStack{}

	if got := StackLines(*step.CallStack, step, 40); got != nil {
		t.Errorf("got lines %v, want none", got)
	}
}

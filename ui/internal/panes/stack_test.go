package panes

import (
	"slices"
	"testing"

	"kstate/engine"
	"kstate/model"
	"kstate/ui/internal/narration"
)

func TestBreakpointsKnowTheMethodOfEachStrategy(t *testing.T) {
	for _, strategy := range model.Strategies {
		if !slices.Contains(engine.Methods(), ElectionMethods[strategy]) {
			t.Errorf("%s: the engine has no method %q", strategy, ElectionMethods[strategy])
		}
	}
}

func TestStackKeepsTheDecidingMethod(t *testing.T) {
	draw := func(a area) { DrawStack(a, stoppingStep()) }
	checkPicture(t, "with room", pictureOf(40, 10, draw), `
─ Call stack ─ next step ───────────────
 KafkaController
   processTopicDeletion
 TopicDeletionManager
 ► onTopicDeletion
 ZkReplicaStateMachine
   handleStateChanges
 ControllerBrokerRequestBatch
   sendRequestsToBrokers`)
	checkPicture(t, "five rows", pictureOf(40, 5, draw), `
─ Call stack ─ next step ───────────────
 TopicDeletionManager (+2 calls)
 ► onTopicDeletion
 ZkReplicaStateMachine
   handleStateChanges`)
	checkPicture(t, "three rows", pictureOf(40, 3, draw), `
─ Call stack ─ next step ───────────────
 TopicDeletionManager (+3 calls)
 ► onTopicDeletion`)
}

func TestDecidingMethod(t *testing.T) {
	for want, stack := range map[string]model.Origin{
		"Election.leaderForOffline":       {"Election.leaderForOffline", "KafkaController.onBrokerFailure"},
		"KafkaController.onBrokerFailure": {"KafkaController.sendUpdateMetadataRequest", "KafkaController.onBrokerFailure"},
		"ZkPartitionStateMachine.elect":   {"KafkaZkClient.updateLeaderAndIsr", "ZkPartitionStateMachine.elect", "KafkaController.process"},
	} {
		if got := DecidingMethod(stack); got != want {
			t.Errorf("of %v: got %s, want %s", stack, got, want)
		}
	}
}

func TestAnEmptyStackHasNoRows(t *testing.T) {
	s := &narration.ShownStep{}
	s.Origin = &model.Origin{}
	if lines := StackLines(*s.Origin, s, 40); lines != nil {
		t.Errorf("got %v", lines)
	}
}

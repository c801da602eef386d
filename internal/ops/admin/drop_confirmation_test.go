package admin

import (
	"testing"

	"kstate/model"
)

// When kstate is the controller and is paused, the operator may abandon the pending step. That causes a
// failover, and the new controller deletes any topic that is marked for deletion: here, topic u. If the
// paused controller would delete u anyway, "y" confirms the plan. Otherwise the operator must type "abandon".
//
// A model.Frame describes the paused controller: its memory, its current event, and the events behind it.
func TestDropAsksForYOnlyIfDeletionHappensAnyway(t *testing.T) {
	t.Run("deletion is queued", func(t *testing.T) {
		paused := model.Frame{
			View:  controllerMemory(t),
			Event: deletionEvent(),
			Queue: queueWithDeletion(),
		}

		checkAsksForY(t, planAbandonment(t, paused, markedForDeletion("u")))
	})

	t.Run("paused event has read the marker", func(t *testing.T) {
		memory := controllerMemory(t).Thaw()
		memory.QueueTopicDeletion("u")
		paused := model.Frame{
			View:  memory.Freeze(),
			Event: deletionEvent(),
		}

		checkAsksForY(t, planAbandonment(t, paused, markedForDeletion("u")))
	})

	t.Run("deletion is behind a reassignment of another topic", func(t *testing.T) {
		paused := model.Frame{
			View:  controllerMemory(t),
			Event: reassignmentEvent("t"),
			Queue: queueWithDeletion(),
		}

		checkAsksForY(t, planAbandonment(t, paused, markedForDeletion("u")))
	})

	t.Run("no event will read the marker", func(t *testing.T) {
		paused := model.Frame{
			View:  controllerMemory(t),
			Event: deletionEvent(),
		}

		checkAsksForAbandon(t, planAbandonment(t, paused, markedForDeletion("u")))
	})

	t.Run("topic is ineligible for deletion", func(t *testing.T) {
		memory := controllerMemory(t).Thaw()
		memory.QueueTopicDeletion("u")
		memory.MarkIneligible("u", model.ReplicaDeletionFailed)
		paused := model.Frame{
			View:  memory.Freeze(),
			Queue: queueWithDeletion(),
		}

		checkAsksForAbandon(t, planAbandonment(t, paused, markedForDeletion("u")))
	})

	t.Run("replica is offline", func(t *testing.T) {
		paused := model.Frame{
			View:  controllerMemory(t, brokerDown(3)),
			Queue: queueWithDeletion(),
		}

		checkAsksForAbandon(t, planAbandonment(t, paused, markedForDeletion("u")))
	})

	t.Run("topic is being reassigned", func(t *testing.T) {
		const addingBroker1 = `{"partitions":{"0":[3,1]},"topic_id":"AAAAAAAAAAAAAAAAAAAAAw",` +
			`"adding_replicas":{"0":[1]},"removing_replicas":{},"version":3}`
		paused := model.Frame{
			View:  controllerMemory(t, znodes{"/brokers/topics/u": addingBroker1}),
			Queue: queueWithDeletion(),
		}

		checkAsksForAbandon(t, planAbandonment(t, paused, markedForDeletion("u")))
	})

	t.Run("deletion is behind a reassignment of the same topic", func(t *testing.T) {
		paused := model.Frame{
			View:  controllerMemory(t),
			Event: reassignmentEvent("u"),
			Queue: queueWithDeletion(),
		}

		checkAsksForAbandon(t, planAbandonment(t, paused, markedForDeletion("u")))
	})

	t.Run("deletion is behind a reassignment by znode", func(t *testing.T) {
		paused := model.Frame{
			View:  controllerMemory(t),
			Event: &model.QueuedEvent{Event: &model.ZkPartitionReassignment{}},
			Queue: queueWithDeletion(),
		}

		checkAsksForAbandon(t, planAbandonment(t, paused, markedForDeletion("u")))
	})

	t.Run("drop also deletes another topic", func(t *testing.T) {
		memory := controllerMemory(t).Thaw()
		memory.QueueTopicDeletion("u")
		paused := model.Frame{
			View:  memory.Freeze(),
			Event: deletionEvent(),
		}

		checkAsksForAbandon(t, planAbandonment(t, paused, markedForDeletion("u"), markedForDeletion("t")))
	})
}

// planAbandonment plans to abandon the paused controller's election, in testCluster with the changes.
func planAbandonment(t *testing.T, paused model.Frame, changes ...znodes) *model.Plan {
	snap := withUncleanElection(testCluster(changes...).Snapshot(), "false")
	paused.Request = &model.HeldRequest{What: "the election"}
	return planDropStep(t, snap, paused, model.DropStep{Abandon: true})
}

// controllerMemory returns the state of a controller that has read testCluster with the changes.
func controllerMemory(t *testing.T, changes ...znodes) *model.View {
	snap := withUncleanElection(testCluster(changes...).Snapshot(), "false")
	return decodeSnapshot(t.Context(), snap).cluster.View()
}

func deletionEvent() *model.QueuedEvent {
	return &model.QueuedEvent{Seq: 1, Event: &model.TopicDeletion{}}
}

func queueWithDeletion() []model.QueuedEvent {
	return []model.QueuedEvent{{Seq: 2, Event: &model.TopicDeletion{}}}
}

// reassignmentEvent returns the event for a request to move partition 0 of a topic to broker 1.
func reassignmentEvent(topic string) *model.QueuedEvent {
	targets := []model.ReassignmentTarget{{TopicPartition: model.TP(topic, 0), Target: []int32{1}}}
	request := &model.AlterPartitionReassignments{Partitions: targets}
	return &model.QueuedEvent{Event: &model.ApiPartitionReassignment{Request: request}}
}

func checkAsksForY(t *testing.T, plan *model.Plan) {
	t.Helper()
	checkDataLossPrompt(t, plan, "y", "A pending request will delete u whether you abandon or continue.")
}

func checkAsksForAbandon(t *testing.T, plan *model.Plan) {
	t.Helper()
	checkDataLossPrompt(t, plan, "abandon", "This can cause data loss.")
}

func checkDataLossPrompt(t *testing.T, plan *model.Plan, wantWord, wantRiskText string) {
	t.Helper()
	checkRisk(t, plan.Risk, model.MayLoseData)
	if got := plan.Asks(); got != wantWord {
		t.Errorf("Asks() = %q, want %q", got, wantWord)
	}
	if got := plan.RiskText(); got != wantRiskText {
		t.Errorf("RiskText() = %q, want %q", got, wantRiskText)
	}
}

package admin

import (
	"testing"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/frame"
)

// When kstate is the controller and is paused, the operator may drop the pending step. That
// causes a failover, and the new controller deletes any topic that is marked for deletion: here, topic u
// of testCluster (see cluster_test.go). If the paused controller would delete u anyway, "y" confirms the
// plan. Otherwise the operator must type "abandon".

// A dataLossPrompt is the word that confirms a plan, and the warning that comes with it.
type dataLossPrompt struct{ word, warning string }

var (
	asksForY       = dataLossPrompt{"y", "A pending request will delete u whether you abandon or continue."}
	asksForAbandon = dataLossPrompt{"abandon", "This can cause data loss."}
)

func TestDropAsksForYOnlyIfDeletionHappensAnyway(t *testing.T) {
	// A TopicDeletion event begins by reading the deletion markers. A queued event will therefore see the
	// marker of u. An event that has begun has seen it only if the controller's memory says so.
	begunDeletion := &model.QueuedEvent{Seq: 1, Event: &model.TopicDeletion{}}
	queuedDeletion := []model.QueuedEvent{{Seq: 2, Event: &model.TopicDeletion{}}}

	uAddsBroker1 := znodes{"/brokers/topics/u": `{"partitions":{"0":[3,1]},"topic_id":"AAAAAAAAAAAAAAAAAAAAAw",` +
		`"adding_replicas":{"0":[1]},"removing_replicas":{},"version":3}`}

	tests := []struct {
		name       string
		memory     *model.View         // of the paused controller
		current    *model.QueuedEvent  // the event in which it is paused, if any
		queue      []model.QueuedEvent // the events behind that
		alsoMarked znodes              // deletion markers besides that of u
		want       dataLossPrompt
	}{
		{
			name:    "deletion is queued",
			memory:  controllerMemory(t),
			current: begunDeletion,
			queue:   queuedDeletion,
			want:    asksForY,
		},
		{
			name:    "paused event has read the marker",
			memory:  memoryDeletingU(t),
			current: begunDeletion,
			want:    asksForY,
		},
		{
			name:    "deletion is behind a reassignment of another topic",
			memory:  controllerMemory(t),
			current: reassignmentEvent("t"),
			queue:   queuedDeletion,
			want:    asksForY,
		},
		{
			name:    "paused event has missed the marker, and no other will read it",
			memory:  controllerMemory(t),
			current: begunDeletion,
			want:    asksForAbandon,
		},
		{
			name:   "topic is ineligible for deletion",
			memory: memoryUnableToDeleteU(t),
			queue:  queuedDeletion,
			want:   asksForAbandon,
		},
		{
			name:   "replica is offline",
			memory: controllerMemory(t, brokerDown(3)),
			queue:  queuedDeletion,
			want:   asksForAbandon,
		},
		{
			name:   "topic is being reassigned",
			memory: controllerMemory(t, uAddsBroker1),
			queue:  queuedDeletion,
			want:   asksForAbandon,
		},
		{
			name:    "deletion is behind a reassignment of the same topic",
			memory:  controllerMemory(t),
			current: reassignmentEvent("u"),
			queue:   queuedDeletion,
			want:    asksForAbandon,
		},
		{
			name:    "deletion is behind a reassignment by znode, which may concern u",
			memory:  controllerMemory(t),
			current: &model.QueuedEvent{Event: &model.ZkPartitionReassignment{}},
			queue:   queuedDeletion,
			want:    asksForAbandon,
		},
		{
			name:       "failover also deletes another topic",
			memory:     memoryDeletingU(t),
			current:    begunDeletion,
			alsoMarked: markedForDeletion("t"),
			want:       asksForAbandon,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			snap := snapshotWithKnownConfig(markedForDeletion("u"), tt.alsoMarked)
			toAbandon := &frame.HeldRequest{What: "the election"} // any request will do
			paused := frame.Frame{View: tt.memory, Event: tt.current,
				Queue: tt.queue, Pause: frame.Pause{Request: toAbandon}}

			plan := planDropStep(t, snap, paused, command.DropStep{Abandon: true})

			checkRisk(t, plan.Risk, command.MayLoseData)
			got := dataLossPrompt{word: plan.Asks(), warning: plan.RiskText()}
			if got != tt.want {
				t.Errorf("got the prompt %q, want %q", got, tt.want)
			}
		})
	}
}

// snapshotWithKnownConfig returns testCluster with the changes. Unclean elections are known to be disabled,
// so that they add no risk of their own.
func snapshotWithKnownConfig(changes ...znodes) *state.Snapshot {
	return withUncleanElection(testCluster(changes...).Snapshot(), "false")
}

// controllerMemory returns the state of a controller that has read testCluster with the changes.
func controllerMemory(t *testing.T, changes ...znodes) *model.View {
	return decodeSnapshot(t.Context(), snapshotWithKnownConfig(changes...)).cluster.View()
}

// memoryDeletingU returns the state of a controller that has read the deletion marker of u.
func memoryDeletingU(t *testing.T) *model.View {
	memory := controllerMemory(t).Thaw()
	memory.QueueTopicDeletion("u")
	return memory.Freeze()
}

// memoryUnableToDeleteU is like memoryDeletingU, but a broker has failed to delete its replica.
func memoryUnableToDeleteU(t *testing.T) *model.View {
	memory := memoryDeletingU(t).Thaw()
	memory.MarkIneligible("u", model.ReplicaDeletionFailed)
	return memory.Freeze()
}

// reassignmentEvent returns the event for a request to move partition 0 of a topic to broker 1.
func reassignmentEvent(topic string) *model.QueuedEvent {
	targets := []model.ReassignmentTarget{{TopicPartition: model.TP(topic, 0), Target: []int32{1}}}
	request := &model.AlterPartitionReassignments{Partitions: targets}
	return &model.QueuedEvent{Event: &model.ApiPartitionReassignment{Request: request}}
}

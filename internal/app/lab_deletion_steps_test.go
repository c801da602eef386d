package app_test

import (
	"fmt"
	"slices"
	"testing"

	"kstate/internal/lab"
	"kstate/internal/testkit/labtest"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/frame"
)

// An operator who steps through the deletion of a topic must see every state of its partitions and
// replicas. The topic orders has three partitions, each on brokers 1 to 3 (see lab_deletion_test.go).
func TestSteppingThroughDeletionShowsEveryState(t *testing.T) {
	t.Parallel()
	l := labtest.Start(t, lab.Options{Brokers: 3})
	l.AwaitDefaultTopics()
	deletions := watchOrdersDeletions(l)

	l.Pause()
	l.Do(command.DeleteTopic{Topic: "orders"})
	frames := stepUntilOrdersIsGone(l)

	for n := range int32(ordersPartitions) {
		tp := model.TP("orders", n)
		checkEqual(t, fmt.Sprint("states of ", tp), partitionStatesIn(frames, tp), []model.PartitionState{
			model.OnlinePartition,
			model.OfflinePartition,
			model.NonExistentPartition,
		})
		for _, id := range []int32{1, 2, 3} {
			replica := model.Replica{TopicPartition: tp, Broker: id}
			checkEqual(t, fmt.Sprint("states of ", replica), replicaStatesIn(frames, replica), []model.ReplicaState{
				model.OnlineReplica,
				model.OfflineReplica,
				model.ReplicaDeletionStarted,
				model.ReplicaDeletionSuccessful,
				model.NonExistentReplica,
			})
		}
	}
	checkDeletionSets(t, frames)
	checkEqual(t, "deleted znodes", deletions.List(), ordersZnodes())

	l.Continue()
	l.AwaitOnline(otherPartitions, otherReplicas)
}

// stepUntilOrdersIsGone steps a paused controller, and returns the frame before each step and the frame
// after the last one.
func stepUntilOrdersIsGone(l *labtest.Lab) []frame.Frame {
	const maxSteps = 2000
	var frames []frame.Frame
	for range maxSteps {
		frames = append(frames, l.AwaitPendingStep())
		after := l.Step(model.IOGrain) // stops at each transition, deletion mark and I/O
		if !after.View.KnowsTopic("orders") {
			return append(frames, after)
		}
	}
	l.T.Fatalf("the deletion has not ended after %d steps", maxSteps)
	return nil
}

// partitionStatesIn returns the states that a partition passes through while the controller knows it.
func partitionStatesIn(frames []frame.Frame, tp model.TopicPartition) []model.PartitionState {
	var states []model.PartitionState
	for _, f := range frames {
		if state := f.View.PartitionState(tp); state != model.NoPartitionState {
			states = append(states, state)
		}
	}
	return slices.Compact(states)
}

// replicaStatesIn returns the states that a replica passes through.
func replicaStatesIn(frames []frame.Frame, replica model.Replica) []model.ReplicaState {
	var states []model.ReplicaState
	for _, f := range frames {
		state := f.View.ReplicaState(replica)
		if state == model.NoReplicaState {
			state = model.NonExistentReplica // the controller forgets a replica in that state
		}
		states = append(states, state)
	}
	return slices.Compact(states)
}

// checkDeletionSets checks how the topic enters and leaves the controller's sets of topics being deleted.
func checkDeletionSets(t *testing.T, frames []frame.Frame) {
	beforeSteps := frames[:len(frames)-1]
	showsStarted := func(f frame.Frame) bool { return f.View.TopicsWithDeletionStarted.Has("orders") }
	if !slices.ContainsFunc(beforeSteps, showsStarted) {
		t.Error("no frame shows orders in topicsWithDeletionStarted")
	}

	var changes []string
	for _, shown := range beforeSteps {
		mark, changesSet := shown.PendingStep.(*model.Mark) // At is the next step
		if changesSet {
			changes = append(changes, mark.String())
		}
	}
	wantChanges := []string{"+topicsToBeDeleted", "+topicsWithDeletionStarted", "-topicsToBeDeleted"}
	if len(changes) != len(wantChanges) {
		t.Fatalf("changes of the deletion sets: got %q, want %q", changes, wantChanges)
	}
	for i, want := range wantChanges {
		checkContains(t, fmt.Sprint("change ", i), changes[i], want)
	}
}

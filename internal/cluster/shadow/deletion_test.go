package shadow

// Most of a topic deletion leaves no trace in ZooKeeper, so the tracker has to assume it. These tests
// check those assumptions. The rig and the notation of transitions are explained in rig_test.go.
// Its checkFollows runs an action, and compares the tracker's transitions with the controller's.

import (
	"maps"
	"slices"
	"testing"
	"time"

	"kstate/engine"
	"kstate/model"
	"kstate/model/znode"
)

func TestUnseenDeletionStepsAreMarkedAsInferred(t *testing.T) {
	rig := newRig(t, 1, 2, 3)
	rig.createTopic("t", []int32{1, 2}, []int32{2, 3})
	rig.attachTracker()

	rig.checkFollows("t is deleted", func() { rig.requestDeletion("t") })

	rig.checkReportedAsObserved("t-0@1 OnlineReplica>OfflineReplica") // this one writes the state znode
	rig.checkReportedAsInferred("t-0 OnlinePartition>OfflinePartition")
	rig.checkReportedAsInferred("t-0@1 OfflineReplica>ReplicaDeletionStarted")
	rig.checkReportedAsInferred("t-0@1 ReplicaDeletionStarted>ReplicaDeletionSuccessful")
	rig.checkReportedAsInferred("t-1@3 ReplicaDeletionSuccessful>NonExistentReplica")
}

// The tracker assumes that brokers confirm a deletion, but only for 15 seconds.
func TestAssumedConfirmationIsRetractedIfTopicRemains(t *testing.T) {
	rig := newRig(t, 1, 2)
	rig.createTopic("t", []int32{1, 2})
	rig.attachTracker()
	rig.ignoresStopReplica[2] = true

	// After 10 seconds, the assumption is neither reported nor retracted.
	rig.requestDeletion("t")
	rig.elapse(10 * time.Second)
	checkEqual(t, "notices after 10 s", len(rig.output.Notices), 0)
	const confirmation = "t-0@2 ReplicaDeletionStarted>ReplicaDeletionSuccessful"
	checkEqual(t, "confirmation reported after 10 s", slices.Contains(rig.reported, confirmation), false)

	// After 20 seconds it has been retracted. The tracker can't tell which broker is at fault.
	rig.elapse(10 * time.Second)
	checkEqual(t, "notices after 20 s", len(rig.output.Notices), 1)
	rig.checkNotice("deletion of t,")
	rig.checkNoDivergence()
	rig.elapse(10 * time.Second)
	replicasByState := inferredReplicaCounts(rig, "t")
	checkEqual(t, "replicas in ReplicaDeletionStarted", replicasByState[model.ReplicaDeletionStarted], 2)

	// Broker 2 responds at last, and the deletion finishes.
	rig.resetResults()
	rig.ignoresStopReplica[2] = false
	confirmReplicaDeletion(rig, 2, model.TP("t", 0))
	rig.elapse(2 * time.Second)
	for _, replica := range []string{"t-0@1", "t-0@2"} {
		rig.checkReported(replica + " ReplicaDeletionStarted>ReplicaDeletionSuccessful")
		rig.checkReported(replica + " ReplicaDeletionSuccessful>NonExistentReplica")
	}
}

// inferredReplicaCounts returns how many of a topic's replicas the tracker believes to be in each state.
func inferredReplicaCounts(rig *testRig, topic string) [8]int {
	checkEqual(rig.t, "following", rig.tracker.status().Following, true)
	return rig.tracker.run.engine.View().Topic(topic).ReplicaCounts
}

// confirmReplicaDeletion gives the controller a broker's successful response to the StopReplica
// request that deletes its replica of tp.
func confirmReplicaDeletion(rig *testRig, broker int32, tp model.TopicPartition) {
	deleteReplica := model.StopReplicaEntry{TopicPartition: tp, Delete: true}
	rig.world.Push(&model.Responded{
		Broker:   broker,
		Request:  &model.StopReplicaRequest{Callback: true, Entries: []model.StopReplicaEntry{deleteReplica}},
		Response: model.ControlResponse{Partitions: []model.PartitionError{{TopicPartition: tp}}},
	})
}

func TestConfirmationIsNotAssumedFromBrokerThatDies(t *testing.T) {
	rig := newRig(t, 1, 2)
	rig.createTopic("t", []int32{1, 2})
	rig.attachTracker()
	rig.ignoresStopReplica[2] = true
	rig.requestDeletion("t")
	rig.elapse(time.Second)

	rig.killBroker(2)
	rig.elapse(2 * time.Second)
	replicasByState := inferredReplicaCounts(rig, "t")
	checkEqual(t, "replicas in OfflineReplica", replicasByState[model.OfflineReplica], 1)
	checkEqual(t, "replicas in ReplicaDeletionSuccessful", replicasByState[model.ReplicaDeletionSuccessful], 1)

	rig.ignoresStopReplica[2] = false
	rig.startBroker(2)
	rig.elapse(3 * time.Second)
	rig.checkSameTransitions("the whole deletion", rig.actual)
}

func TestDeletionIsReportedBeforeUnrelatedBrokerReturns(t *testing.T) {
	rig := newRig(t, 1, 2, 3)
	rig.createTopic("t", []int32{1, 2})
	rig.createTopic("other", []int32{1, 3})
	rig.attachTracker()
	rig.checkFollows("brokers 2 and 3 die", func() {
		rig.killBroker(2)
		rig.killBroker(3)
	})
	rig.checkFollows("the deletion waits for broker 2", func() { rig.requestDeletion("t") })

	rig.checkFollows("the brokers return in turn", func() {
		rig.startBroker(2)
		rig.runController()
		rig.startBroker(3)
	})

	deletion := slices.Index(rig.reported, "t-0@2 OfflineReplica>ReplicaDeletionStarted")
	broker3Returns := slices.Index(rig.reported, "other-0@3 OfflineReplica>OnlineReplica")
	if deletion < 0 {
		t.Errorf("got transitions %q, want them to include the deletion", rig.reported)
	}
	if broker3Returns < deletion {
		t.Errorf("got transitions %q, want the deletion before broker 3's return", rig.reported)
	}
}

// The request arrives while the tracker is pausing for a reordering of replicas.
func TestBlockedDeletionIsFollowedRightAfterReordering(t *testing.T) {
	rig := newRig(t, 1, 2, 3)
	rig.createTopic("t", []int32{1, 2}, []int32{2, 3})
	rig.attachTracker()
	rig.checkFollows("broker 3 dies", func() { rig.killBroker(3) })

	rig.reassignByZnode([]int32{2, 1}, model.TP("t", 0))
	rig.elapse(800 * time.Millisecond)
	rig.requestDeletion("t")
	rig.elapse(2 * time.Second)

	rig.checkReported("t-0@1 OfflineReplica>ReplicaDeletionStarted")
}

// The znodes don't show how far a blocked deletion had come when the tracker attached. So nothing that
// the controller later writes for that topic is a divergence.
func TestDeletionBegunBeforeAttachDoesNotDiverge(t *testing.T) {
	rig := newRig(t, 1, 2, 3)
	rig.createTopic("t", []int32{1, 2, 3}, []int32{2, 3, 1})
	rig.killBroker(2)
	rig.killBroker(3)
	rig.runController()
	rig.requestDeletion("t")
	rig.runController()
	rig.attachTracker()

	rig.startBroker(2)
	rig.elapse(20 * time.Second)

	rig.checkTrackerIsActive()
	rig.checkDivergedPartitions(0)
}

func TestEmptyTopicDeletedDuringAttachCanBeRecreated(t *testing.T) {
	rig := newRig(t, 1, 2, 3)
	rig.createTopic("t", []int32{1, 2}, []int32{2, 3})
	rig.create(znode.TopicPath("e"), []byte(`{"version":2,"partitions":{}}`))
	rig.runController()

	rig.controllerPaused = true
	rig.requestDeletion("e")
	rig.attachTracker()
	rig.controllerPaused = false
	rig.elapse(5 * time.Second)

	rig.checkFollows("e is created again", func() { rig.createTopic("e", []int32{1, 2}) })
	rig.checkFollows("broker 1 dies", func() { rig.killBroker(1) })
}

func TestTopicRemovedByHandIsNotReportedAsDeletion(t *testing.T) {
	rig := newRig(t, 1, 2)
	rig.createTopic("t", []int32{1, 2})
	rig.attachTracker()

	rig.removeTopicByHand("t")
	rig.elapse(10 * time.Second)

	rig.checkNothingReported()
}

// Broker 2 still has its replica, so the tracker must not report that the deletion has finished.
func TestBlockedDeletionFinishedByHandIsNotReported(t *testing.T) {
	rig := newRig(t, 1, 2)
	rig.createTopic("t", []int32{1, 2})
	rig.attachTracker()
	rig.checkFollows("broker 2 dies", func() { rig.killBroker(2) })
	rig.checkFollows("the deletion waits for broker 2", func() { rig.requestDeletion("t") })
	rig.resetResults()
	rig.controllerPaused = true

	rig.removeTopicByHand("t")
	rig.remove(znode.DeleteTopicPath("t"))
	rig.elapse(3 * time.Second)

	rig.checkNothingReported()
	checkEqual(t, "the tracker knows t", rig.trackerView().KnowsTopic("t"), false)
}

// disableDeletion sets delete.topic.enable=false. Such a controller just removes each request.
func disableDeletion(c *engine.Config) { c.DeleteTopicEnable = false }

func TestDroppedRequestsAreNotReportedAsDeletions(t *testing.T) {
	rig := newRigWithConfig(t, disableDeletion, 1, 2)
	rig.createTopic("t", []int32{1, 2})
	rig.attachTracker()

	for range 2 {
		rig.requestDeletion("t")
		rig.elapse(15 * time.Second)
	}

	rig.checkNothingReported()
	rig.checkNoDivergence()
	checkEqual(t, "t is queued for deletion in the tracker", rig.trackerView().IsQueued("t"), false)
}

// The controller drops the request only after the tracker has begun to expect the deletion.
func TestRequestDroppedLateIsExplained(t *testing.T) {
	rig := newRigWithConfig(t, disableDeletion, 1, 2)
	rig.createTopic("t", []int32{1, 2})
	rig.attachTracker()

	rig.controllerPaused = true
	rig.requestDeletion("t")
	rig.elapse(time.Second)
	rig.controllerPaused = false
	rig.elapse(20 * time.Second)

	rig.checkNothingReported()
	checkEqual(t, "t is queued for deletion in the tracker", rig.trackerView().IsQueued("t"), false)
	rig.checkNotice("delete.topic.enable")
}

func TestTrackerLearnsThatDeletionIsEnabledAfterAll(t *testing.T) {
	rig := newRig(t, 1, 2)
	rig.createTopic("t", []int32{1, 2})
	rig.createTopic("u", []int32{1, 2})
	rig.attachTracker()

	// Somebody withdraws a request at once, which looks as if the controller had dropped it.
	rig.controllerPaused = true
	rig.requestDeletion("t")
	rig.deliverChanges()
	rig.remove(znode.DeleteTopicPath("t"))
	rig.deliverChanges()
	rig.controllerPaused = false
	rig.elapse(15 * time.Second)
	if !rig.tracker.assumptions.deletionDisabled {
		t.Fatal("the tracker does not assume that deletion is disabled")
	}

	// The next deletion corrects that assumption.
	rig.requestDeletion("u")
	rig.elapse(20 * time.Second)
	rig.checkFollows("t is deleted", func() { rig.requestDeletion("t") })
}

// A controller that has begun to delete t has deletion enabled, so it wasn't the one that removed u's request.
func TestWithdrawnRequestLeavesOtherDeletionAlone(t *testing.T) {
	for _, pending := range []time.Duration{0, time.Second} {
		t.Run("request is pending for "+pending.String(), func(t *testing.T) {
			rig := newRig(t, 1, 2)
			rig.createTopic("t", []int32{1, 2})
			rig.createTopic("u", []int32{1})
			rig.attachTracker()
			rig.checkFollows("broker 2 dies", func() { rig.killBroker(2) })
			rig.requestDeletion("t")
			rig.settle()
			before := maps.Clone(rig.tracker.deletions.topics["t"].replicas)
			rig.resetResults()

			rig.controllerPaused = true
			rig.requestDeletion("u")
			rig.deliverChanges()
			rig.elapse(pending)
			rig.remove(znode.DeleteTopicPath("u"))
			rig.deliverChanges()
			rig.controllerPaused = false
			rig.outlastTimeouts()

			checkEqual(t, "deletion is assumed to be disabled", rig.tracker.assumptions.deletionDisabled, false)
			rig.checkOutputLacks("lost track of the deletion of t")
			if after := rig.tracker.deletions.topics["t"].replicas; !maps.Equal(after, before) {
				t.Errorf("got replica states %v for t, want %v as before", after, before)
			}

			rig.startBroker(2)
			rig.outlastTimeouts()
			rig.checkReported("t-0@2 ReplicaDeletionSuccessful>NonExistentReplica")
			checkEqual(t, "u is queued for deletion in the tracker", rig.trackerView().IsQueued("u"), false)
		})
	}
}

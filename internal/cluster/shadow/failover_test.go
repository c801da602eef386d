package shadow

// These tests check that the tracker follows from one controller to the next. In the rig (see
// rig_test.go), world.Expire ends the controller's ZooKeeper session, and world.Renew lets it be
// elected again. elapse takes milliseconds.

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"kstate/model"
)

func TestFailoverIsFollowed(t *testing.T) {
	rig := newRig(t, 1, 2, 3)
	rig.createTopic("t", []int32{2, 3}, []int32{3, 1})
	rig.attachTracker()
	oldEpoch := rig.tracker.epoch

	rig.checkFollows("broker 3 dies during a failover", func() {
		rig.world.Expire()
		rig.killBroker(3)
		rig.runController()
		rig.elapse(500)
		rig.world.Renew()
	})

	checkEqual(t, "controller epoch in the tracker", rig.tracker.epoch, oldEpoch+1)
}

func TestTakeoverOfLargeClusterOmitsReplicasThatStayOnline(t *testing.T) {
	rig := newRig(t, 1, 2, 3)
	rig.createTopic("a", []int32{1, 2})
	rig.createTopic("t", []int32{2, 3}, []int32{3, 1})
	rig.attachTracker()
	rig.tracker.maxListedReplicas = 1 // makes this cluster count as large

	rig.world.Expire()
	rig.killBroker(3)
	rig.runController()
	rig.elapse(500)

	// The tracker gets the takeover together with a later change. So the latest Update.View is ahead
	// of the znodes that its new engine starts from.
	rig.watchPaused = true
	rig.world.Renew()
	rig.runController()
	rig.addPartition("a", []int32{2, 1})
	rig.runController()
	rig.watchPaused = false
	rig.elapse(2_000)

	want := slices.DeleteFunc(slices.Clone(rig.actual), func(transition string) bool {
		return strings.HasSuffix(transition, "OnlineReplica>OnlineReplica")
	})
	if len(want) == 0 {
		t.Fatal("the controller made no other transitions")
	}
	rig.checkSameTransitions("takeover", want)
	rig.checkNoDivergence()
	rig.checkNotice("leave out the replicas that stay online")

	tp := model.TP("a", 0)
	checkEqual(t, "leadership of a-0 in the tracker",
		rig.trackerView().Leadership(tp).String(), rig.controller.View().Leadership(tp).String())
}

// Writes that were due when the controller lost its session are not awaited, and are no divergence.
func TestControllerLossAbandonsPendingWrites(t *testing.T) {
	rig := newRig(t, 1, 2)
	rig.createTopic("a", []int32{1, 2})
	rig.createTopic("b", []int32{1, 2})
	rig.attachTracker()
	rig.controllerPaused = true

	// Two partitions are added. The controller gets only as far as one parent znode.
	rig.addPartition("a", []int32{2, 1})
	rig.elapse(500)
	rig.addPartition("b", []int32{2, 1})
	rig.create(model.TopicPartitionPath(model.TP("b", 1)), nil)
	rig.world.Expire()
	rig.elapse(1_500)

	checkEqual(t, "Following", rig.tracker.status().Following, false)
	rig.checkNoDivergence()
}

// growAndDeleteDuringTakeover causes a failover. After the new controller's election, but before it
// reads the cluster, it adds a partition to topic and requests the topic's deletion. That controller
// never creates the new partition.
func growAndDeleteDuringTakeover(rig *testRig, topic string) {
	rig.world.Expire()
	rig.elapse(500)
	rig.pauseControllerIf = func() bool { return rig.exists(model.ControllerPath) }
	rig.world.Renew()
	rig.elapse(500)

	rig.addPartition(topic, []int32{2, 1})
	rig.elapse(200)
	rig.requestDeletion(topic)
	rig.elapse(200)
	rig.pauseControllerIf = nil
}

func TestTopicGrownAndDeletedDuringTakeoverIsFollowed(t *testing.T) {
	for _, slowWatch := range []bool{false, true} {
		t.Run(fmt.Sprint("slowWatch=", slowWatch), func(t *testing.T) {
			rig := newRig(t, 1, 2, 3)
			rig.createTopic("t", []int32{1, 2})
			rig.createTopic("u", []int32{3, 2})
			rig.attachTracker()

			growAndDeleteDuringTakeover(rig, "t")
			rig.slowWatch = slowWatch
			rig.elapse(2_000)

			if rig.exists(model.TopicPath("t")) {
				t.Fatal("the controller has not deleted t")
			}
			checkEqual(t, "oldest change that the tracker has not applied", rig.tracker.changes.head(), nil)

			rig.elapse(20_000)
			rig.checkNoDivergence()
			rig.checkFollows("broker 3 dies", func() { rig.killBroker(3) })
		})
	}
}

// Here the deletion waits for a dead broker, so the topic stays, with a partition that has no state.
func TestTopicGrownDuringTakeoverWithBlockedDeletionIsFollowed(t *testing.T) {
	rig := newRig(t, 1, 2, 3)
	rig.createTopic("t", []int32{1, 3})
	rig.createTopic("u", []int32{1, 2})
	rig.attachTracker()
	rig.checkFollows("broker 3 dies", func() { rig.killBroker(3) })

	growAndDeleteDuringTakeover(rig, "t")
	rig.elapse(20_000)

	rig.checkTrackerIsActive()
	rig.checkNoDivergence()
	checkEqual(t, "t is queued for deletion in the tracker", rig.trackerView().IsQueued("t"), true)
	rig.checkFollows("broker 2 dies", func() { rig.killBroker(2) })
}

package shadow

// These tests check that the tracker follows from one controller to the next. The rig is explained in
// rig_test.go. Its checkFollows runs an action, and compares the state transitions that the tracker
// reports with those that the controller made.

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"kstate/model"
	"kstate/model/znode"
)

func TestFailoverIsFollowed(t *testing.T) {
	rig := newRig(t, 1, 2, 3)
	rig.createTopic("t", []int32{2, 3}, []int32{3, 1})
	rig.attachTracker()
	oldEpoch := rig.tracker.epoch

	rig.checkFollows("broker 3 dies during a failover", func() {
		loseControllerAndBroker3(rig)
		rig.renewControllerSession()
	})

	checkEqual(t, "controller epoch in the tracker", rig.tracker.epoch, oldEpoch+1)
}

// loseControllerAndBroker3 begins a failover. The next controller will find broker 3 dead.
func loseControllerAndBroker3(rig *testRig) {
	rig.expireControllerSession()
	rig.killBroker(3)
	rig.runController()
	rig.elapse(controllerVacancy)
}

func TestTakeoverOfLargeClusterOmitsReplicasThatStayOnline(t *testing.T) {
	rig := newLargeClusterRig(t)
	loseControllerAndBroker3(rig)

	rig.renewControllerSession()
	rig.settle()

	checkShortenedTakeover(t, rig)
}

// The tracker must follow the takeover from the znodes as they were then, even if it already has newer ones.
func TestTakeoverOfLargeClusterIsFollowedIfSeenWithLaterChange(t *testing.T) {
	rig := newLargeClusterRig(t)
	loseControllerAndBroker3(rig)

	// The tracker gets the takeover and a new partition in one batch.
	rig.watchPaused = true
	rig.renewControllerSession()
	rig.runController()
	rig.addPartition("a", []int32{2, 1})
	rig.runController()
	rig.watchPaused = false
	rig.settle()

	checkShortenedTakeover(t, rig)
}

// newLargeClusterRig returns a rig with the topics a and t, whose tracker counts even that as large.
func newLargeClusterRig(t *testing.T) *testRig {
	t.Helper()
	rig := newRig(t, 1, 2, 3)
	rig.createTopic("a", []int32{1, 2})
	rig.createTopic("t", []int32{2, 3}, []int32{3, 1})
	rig.attachTracker()
	rig.tracker.maxListedReplicas = 1
	return rig
}

// checkShortenedTakeover checks that the tracker has reported all transitions but those of the replicas
// that stay online, and still knows the leadership of a-0, which the failover leaves alone.
func checkShortenedTakeover(t *testing.T, rig *testRig) {
	t.Helper()
	staysOnline := func(transition string) bool { return strings.HasSuffix(transition, "OnlineReplica>OnlineReplica") }
	want := slices.DeleteFunc(slices.Clone(rig.actual), staysOnline)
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
	// Together, these are well below the 5 seconds for which the tracker otherwise awaits a write.
	const (
		betweenAdditions = 500 * time.Millisecond
		afterLoss        = 1500 * time.Millisecond
	)
	rig := newRig(t, 1, 2)
	rig.createTopic("a", []int32{1, 2})
	rig.createTopic("b", []int32{1, 2})
	rig.attachTracker()
	rig.controllerPaused = true

	// Two partitions are added. The controller gets only as far as one parent znode.
	rig.addPartition("a", []int32{2, 1})
	rig.elapse(betweenAdditions)
	rig.addPartition("b", []int32{2, 1})
	rig.create(znode.TopicPartitionPath(model.TP("b", 1)), nil)
	rig.expireControllerSession()
	rig.elapse(afterLoss)

	checkEqual(t, "Following", rig.tracker.status().Following, false)
	rig.checkNoDivergence()
}

// growAndDeleteDuringTakeover causes a failover. After the new controller's election, but before it
// reads the cluster, it adds a partition to topic and requests the topic's deletion. That controller
// never creates the new partition.
func growAndDeleteDuringTakeover(rig *testRig, topic string) {
	rig.expireControllerSession()
	rig.elapse(controllerVacancy)

	const slowStart = 500 * time.Millisecond
	isElected := func() bool { return rig.exists(znode.ControllerPath) }
	rig.pauseControllerIf = isElected
	rig.renewControllerSession()
	rig.elapse(slowStart)

	rig.addPartition(topic, []int32{2, 1})
	rig.letReact()
	rig.requestDeletion(topic)
	rig.letReact()
	rig.pauseControllerIf = nil
}

// A slow watch reads only when the controller is idle, and so misses values that were overwritten.
func TestTopicGrownAndDeletedDuringTakeoverIsFollowed(t *testing.T) {
	for _, slowWatch := range []bool{false, true} {
		t.Run(fmt.Sprint("slowWatch=", slowWatch), func(t *testing.T) {
			rig := newRig(t, 1, 2, 3)
			rig.createTopic("t", []int32{1, 2})
			rig.createTopic("u", []int32{3, 2})
			rig.attachTracker()

			growAndDeleteDuringTakeover(rig, "t")
			rig.slowWatch = slowWatch
			rig.settle()

			if rig.exists(znode.TopicPath("t")) {
				t.Fatal("the controller has not deleted t")
			}
			rig.checkAllChangesApplied()

			rig.outlastTimeouts()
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
	rig.outlastTimeouts()

	rig.checkTrackerIsActive()
	rig.checkNoDivergence()
	checkEqual(t, "t is queued for deletion in the tracker", rig.trackerView().IsQueued("t"), true)
	rig.checkFollows("broker 2 dies", func() { rig.killBroker(2) })
}

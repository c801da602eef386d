package shadow

// These tests check that the tracker follows a healthy controller through everyday events. The rig
// is explained in rig_test.go: checkFollows runs an action and compares the transitions that the
// tracker reports with those that the controller made.

import (
	"fmt"
	"testing"
	"time"

	"kstate/model"
	"kstate/model/znode"
)

func TestCommonEventsAreFollowed(t *testing.T) {
	rig := newRig(t, 1, 2, 3)
	rig.attachTracker()
	checkFollowsCommonEvents(rig)
}

// A slow watch may read a znode only after it has been written again, and so misses values.
func TestCommonEventsAreFollowedWithSlowWatch(t *testing.T) {
	rig := newRig(t, 1, 2, 3)
	rig.attachTracker()
	rig.slowWatch = true
	checkFollowsCommonEvents(rig)
}

// The partitions that checkFollowsCommonEvents follows from start to end.
var (
	clicks0  = model.TP("clicks", 0)  // on brokers 1 and 2, until it is reassigned to 2 and 3
	clicks1  = model.TP("clicks", 1)  // on brokers 2 and 1
	unclean0 = model.TP("unclean", 0) // on brokers 2 and 3; allows unclean elections
)

// checkFollowsCommonEvents takes an empty cluster with brokers 1 to 3 through five stages. Each but
// the last leaves all brokers up and all replicas in sync.
func checkFollowsCommonEvents(rig *testRig) {
	checkFollowsTopicCreations(rig)
	checkFollowsBlockedDeletion(rig)
	checkFollowsRequestZnodes(rig)
	checkFollowsLossOfAllReplicas(rig)
	checkFollowsControlledShutdown(rig)
}

func checkFollowsTopicCreations(rig *testRig) {
	const quickSuccession = 100 * time.Millisecond // the tracker has yet to take up the first topic
	rig.checkFollows("topics are created", func() {
		rig.createTopic("orders", []int32{1, 2, 3}, []int32{2, 3, 1}, []int32{3, 1, 2})
		rig.elapse(quickSuccession)
		rig.createTopic("clicks", []int32{1, 2}, []int32{2, 1})
		rig.create(znode.TopicConfigPath("unclean"), uncleanElectionConfig("true"))
		rig.createTopic("unclean", []int32{2, 3})
	})
}

func checkFollowsBlockedDeletion(rig *testRig) {
	rig.checkFollows("broker 2 dies", func() { rig.killBroker(2) })
	rig.checkFollows("the deletion of orders waits for broker 2", func() { rig.requestDeletion("orders") })
	rig.checkFollows("broker 2 returns", func() {
		rig.startBroker(2)
		rig.letReact()
		rig.joinISR(2, clicks0, clicks1, unclean0)
	})
}

func checkFollowsRequestZnodes(rig *testRig) {
	rig.checkFollows("preferred election", func() {
		request := znode.EncodePreferredReplicaElection([]model.TopicPartition{clicks0, clicks1, unclean0})
		rig.create(znode.PreferredReplicaElectionPath, request)
	})
	rig.checkFollows("reassignment", func() {
		rig.reassignByZnode([]int32{2, 3}, clicks0)
		rig.letReact()
		rig.joinISR(3, clicks0)
	})
	rig.checkReportedAsInferred("clicks-0@1 OfflineReplica>ReplicaDeletionStarted") // StopReplica leaves no trace
}

// clicks-0 and unclean-0 lose both replicas. Broker 3, which is out of sync, returns first. It is
// elected for unclean-0, while clicks-0 waits for broker 2.
func checkFollowsLossOfAllReplicas(rig *testRig) {
	rig.checkFollows("broker 3 dies", func() { rig.killBroker(3) })
	rig.checkFollows("broker 2 dies too", func() { rig.killBroker(2) })
	rig.checkFollows("broker 3 returns", func() { rig.startBroker(3) })
	rig.checkFollows("broker 2 returns again", func() {
		rig.startBroker(2)
		rig.letReact()
		rig.joinISR(3, clicks0)
		rig.joinISR(2, clicks1, unclean0)
	})
}

func checkFollowsControlledShutdown(rig *testRig) {
	const shutdownTime = 500 * time.Millisecond // from the broker's request until it exits
	rig.checkFollows("broker 3 shuts down", func() {
		rig.requestShutdown(3)
		rig.elapse(shutdownTime)
		rig.killBroker(3)
	})
}

// Reordering replicas happens too fast to follow, so the tracker pauses until it is over.
func TestReplicaReorderingPausesTracker(t *testing.T) {
	const pause = resumeAfterReorderMillis * time.Millisecond
	partitions := []model.TopicPartition{model.TP("t", 0), model.TP("t", 1), model.TP("t", 2)}
	for _, count := range []int{1, 3} {
		t.Run(fmt.Sprint(count, " reordered"), func(t *testing.T) {
			rig := newRig(t, 1, 2)
			rig.createTopic("t", []int32{1, 2}, []int32{1, 2}, []int32{1, 2})
			rig.attachTracker()
			rig.slowWatch = true

			rig.reassignByZnode([]int32{2, 1}, partitions[:count]...)
			rig.elapse(pause / 2)
			paused := rig.tracker.status()
			checkEqual(t, "Following", paused.Following, false)
			checkEqual(t, "Why", paused.Why, "it is reordering replicas")

			rig.elapse(2 * pause)
			rig.checkTrackerIsActive()
			rig.checkDivergedPartitions(0)
			rig.checkFollows("broker 1 dies", func() { rig.killBroker(1) })
		})
	}
}

// The tracker runs its own copy of the controller, the engine, and restarts it if it loses track.
// A reassignment to the same replicas only raises the leader epoch, which is no reason for that.
func TestReassignmentToSameReplicasNeedsNoRestart(t *testing.T) {
	tp := model.TP("t", 0)
	rig := newRig(t, 1, 2)
	rig.createTopic("t", []int32{1, 2})
	rig.attachTracker()
	firstEngine := rig.tracker.run.engine

	rig.reassign(tp, []int32{1, 2})
	rig.elapse(10 * time.Second) // within these 10 s, a missing write would cause a restart

	if rig.tracker.run.engine != firstEngine {
		t.Fatalf("the tracker restarted its engine; records: %v", rig.output.Records)
	}
	checkEqual(t, "leader epoch in the tracker", rig.trackerView().Leadership(tp).LeaderEpoch, 1)
	rig.checkNoDivergence()
}

func TestFailedLogDirIsFollowed(t *testing.T) {
	for _, slowWatch := range []bool{false, true} {
		t.Run(fmt.Sprint("slowWatch=", slowWatch), func(t *testing.T) {
			rig := newRig(t, 1, 2)
			rig.createTopic("t", []int32{1, 2}, []int32{2, 1}, []int32{1}, []int32{1, 2})
			rig.attachTracker()
			rig.slowWatch = slowWatch

			// Broker 1 loses a leader, a follower and an only replica. It keeps t-3.
			rig.failLogDir(1, model.TP("t", 0), model.TP("t", 1), model.TP("t", 2))
			rig.elapse(10 * time.Second) // within these 10 s, a missing write would become a divergence

			checkEqual(t, "broker 1's replicas in offline directories", rig.trackerView().OnOfflineDirs(1), 3)
			checkEqual(t, "broker 1 is live", rig.trackerView().IsLive(1), true)
			rig.checkReported("t-1@1 OnlineReplica>OfflineReplica")
			rig.checkNoDivergence()
		})
	}
}

package shadow

// These tests check that the tracker follows a healthy controller through everyday events. The rig
// is explained in rig_test.go: checkFollows runs an action and compares the transitions that the
// tracker reports with those that the controller made. elapse takes milliseconds.

import (
	"fmt"
	"testing"

	"kstate/model"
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

// checkFollowsCommonEvents takes an empty cluster with brokers 1 to 3 through topic creations, broker
// failures, a deletion, elections, a reassignment and a controlled shutdown.
func checkFollowsCommonEvents(rig *testRig) {
	clicks0 := model.TP("clicks", 0)
	clicks1 := model.TP("clicks", 1)
	unclean0 := model.TP("unclean", 0)

	rig.checkFollows("topics are created", func() {
		rig.createTopic("orders", []int32{1, 2, 3}, []int32{2, 3, 1}, []int32{3, 1, 2})
		rig.elapse(100)
		rig.createTopic("clicks", []int32{1, 2}, []int32{2, 1})
		rig.create(model.TopicConfigPath("unclean"), uncleanElectionConfig("true"))
		rig.createTopic("unclean", []int32{2, 3})
	})

	// A deletion has to wait for a dead broker.
	rig.checkFollows("broker 2 dies", func() { rig.killBroker(2) })
	rig.checkFollows("orders is deleted", func() { rig.requestDeletion("orders") })
	rig.checkFollows("broker 2 returns", func() {
		rig.startBroker(2)
		rig.elapse(200)
		rig.alterISR(clicks0, []int32{1, 2})
		rig.alterISR(clicks1, []int32{1, 2})
		rig.alterISR(unclean0, []int32{3, 2})
	})

	// An operator makes requests through ZooKeeper.
	rig.checkFollows("preferred election", func() {
		request := model.EncodePreferredReplicaElection([]model.TopicPartition{clicks0, clicks1, unclean0})
		rig.create(model.PreferredReplicaElectionPath, request)
	})
	rig.checkFollows("reassignment", func() {
		rig.reassignByZnode([]int32{2, 3}, clicks0)
		rig.elapse(300)
		rig.alterISR(clicks0, []int32{1, 2, 3})
	})
	rig.checkReportedAsInferred("clicks-0@1 OfflineReplica>ReplicaDeletionStarted") // StopReplica leaves no trace

	// Two partitions lose all their replicas, and the one that is out of sync returns first.
	rig.checkFollows("broker 3 dies", func() { rig.killBroker(3) })
	rig.checkFollows("broker 2 dies too", func() { rig.killBroker(2) })
	rig.checkFollows("broker 3 returns", func() { rig.startBroker(3) })
	rig.checkFollows("broker 2 returns again", func() {
		rig.startBroker(2)
		rig.elapse(300)
		rig.alterISR(clicks0, []int32{2, 3})
		rig.alterISR(clicks1, []int32{1, 2})
		rig.alterISR(unclean0, []int32{3, 2})
	})

	rig.checkFollows("broker 3 shuts down", func() {
		rig.requestShutdown(3)
		rig.elapse(500)
		rig.killBroker(3)
	})
}

// The tracker can't see requests of the Kafka protocol. It must infer them from the controller's writes.
func TestProtocolRequestsAreInferred(t *testing.T) {
	rig := newRig(t, 1, 2, 3)
	rig.createTopic("t", []int32{1, 2}, []int32{2, 3})
	rig.createTopic("u", []int32{2}, []int32{3, 1})
	rig.attachTracker()
	rig.checkFollows("a partition is added", func() { rig.addPartition("t", []int32{3, 1}) })

	rig.checkFollows("broker 1 shuts down", func() { rig.requestShutdown(1) })
	rig.checkFollows("broker 1 is gone", func() { rig.killBroker(1) })
	rig.checkFollows("broker 1 is back", func() {
		rig.startBroker(1)
		rig.elapse(200)
		rig.alterISR(model.TP("t", 0), []int32{2, 1})
		rig.alterISR(model.TP("u", 1), []int32{3, 1})
		rig.alterISR(model.TP("t", 2), []int32{3, 1})
	})
	rig.checkFollows("preferred election", func() { rig.requestElection(model.PreferredElection, model.TP("t", 0)) })

	rig.checkFollows("reassignment", func() {
		rig.reassign(model.TP("t", 1), []int32{1, 3})
		rig.elapse(200)
		rig.alterISR(model.TP("t", 1), []int32{2, 3, 1})
	})
	rig.checkFollows("reassignment is cancelled", func() {
		rig.reassign(model.TP("t", 0), []int32{1, 3})
		rig.elapse(200)
		rig.reassign(model.TP("t", 0), nil)
	})

	rig.checkFollows("the only replica of u-0 dies", func() { rig.killBroker(2) })
	rig.alterISR(model.TP("u", 1), []int32{3})
	rig.checkFollows("the only in-sync replica of u-1 dies", func() { rig.killBroker(3) })
	rig.checkFollows("unclean election", func() { rig.requestElection(model.UncleanElection, model.TP("u", 1)) })
}

func TestElectionOfManyPartitionsIsOneEvent(t *testing.T) {
	partitions := []model.TopicPartition{model.TP("t", 0), model.TP("t", 1), model.TP("t", 2)}
	rig := newRig(t, 1, 2)
	rig.createTopic("t", []int32{1, 2}, []int32{1, 2}, []int32{1, 2})
	rig.attachTracker()
	rig.checkFollows("broker 1 dies", func() { rig.killBroker(1) })
	rig.checkFollows("broker 1 is back", func() {
		rig.startBroker(1)
		rig.elapse(200)
		for _, tp := range partitions {
			rig.alterISR(tp, []int32{2, 1})
		}
	})

	rig.checkFollows("preferred election", func() { rig.requestElection(model.PreferredElection, partitions...) })

	events := 0
	for _, record := range rig.output.Records {
		if _, ok := record.Step.(*model.Begin); ok {
			events++
		}
	}
	checkEqual(t, "controller events reported", events, 1)
}

// Reordering replicas happens too fast to follow, so the tracker pauses until it is over.
func TestReplicaReorderingPausesTracker(t *testing.T) {
	partitions := []model.TopicPartition{model.TP("t", 0), model.TP("t", 1), model.TP("t", 2)}
	for _, count := range []int{1, 3} {
		t.Run(fmt.Sprint(count, " reordered"), func(t *testing.T) {
			rig := newRig(t, 1, 2)
			rig.createTopic("t", []int32{1, 2}, []int32{1, 2}, []int32{1, 2})
			rig.attachTracker()
			rig.slowWatch = true

			rig.reassignByZnode([]int32{2, 1}, partitions[:count]...)
			rig.elapse(resumeAfterReorderMillis / 2)
			paused := rig.tracker.status()
			checkEqual(t, "Following", paused.Following, false)
			checkEqual(t, "Why", paused.Why, "it is reordering replicas")

			rig.elapse(2 * resumeAfterReorderMillis)
			rig.checkTrackerIsActive()
			rig.checkDivergedPartitions(0)
			rig.checkFollows("broker 1 dies", func() { rig.killBroker(1) })
		})
	}
}

// Such a reassignment only raises the leader epoch.
func TestReassignmentToSameReplicasNeedsNoRestart(t *testing.T) {
	tp := model.TP("t", 0)
	rig := newRig(t, 1, 2)
	rig.createTopic("t", []int32{1, 2})
	rig.attachTracker()
	firstEngine := rig.tracker.run.engine

	rig.reassign(tp, []int32{1, 2})
	rig.elapse(10_000)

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
			rig.elapse(10_000)

			checkEqual(t, "broker 1's replicas in offline directories", rig.trackerView().OnOfflineDirs(1), 3)
			checkEqual(t, "broker 1 is live", rig.trackerView().IsLive(1), true)
			rig.checkReported("t-1@1 OnlineReplica>OfflineReplica")
			rig.checkNoDivergence()
		})
	}
}

func uncleanElectionConfig(value string) []byte {
	return model.EncodeConfig(map[string]string{model.UncleanSetting: value})
}

func TestEnablingUncleanElectionIsFollowed(t *testing.T) {
	rig := newRig(t, 1, 2, 3)
	rig.createTopic("t", []int32{1, 2})
	rig.attachTracker()
	rig.checkFollows("broker 2 dies", func() { rig.killBroker(2) })
	rig.checkFollows("broker 1 dies", func() { rig.killBroker(1) })
	rig.checkFollows("broker 2 returns", func() { rig.startBroker(2) })

	rig.checkFollows("the topic allows unclean elections", func() {
		rig.create(model.TopicConfigPath("t"), uncleanElectionConfig("true"))
		rig.world.Push(&model.UncleanEnabled{Topic: "t"}) // the controller's broker notices the new config
	})
}

// The dynamic config of the controller's own broker overrides the default for all brokers.
func TestTrackerUsesControllersDynamicConfig(t *testing.T) {
	rig := newRig(t, 1, 2)
	rig.attachTracker()
	ownConfigPath := model.BrokerConfigPath(rig.tracker.run.engine.Config().ID)
	uncleanEnabled := func() bool { return rig.tracker.run.engine.Config().BrokerConfig[model.UncleanSetting] == "true" }

	rig.create(ownConfigPath, uncleanElectionConfig("false"))
	rig.elapse(5_000)
	rig.create(model.BrokerDefaultConfigPath(), uncleanElectionConfig("true"))
	rig.elapse(5_000)
	checkEqual(t, "unclean elections with both configs", uncleanEnabled(), false)

	rig.remove(ownConfigPath)
	rig.elapse(5_000)
	checkEqual(t, "unclean elections with only the default", uncleanEnabled(), true)

	rig.remove(model.BrokerDefaultConfigPath())
	rig.elapse(5_000)
	checkEqual(t, "unclean elections with neither config", uncleanEnabled(), false)
}

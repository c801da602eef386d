package hold_test

import (
	"fmt"
	"testing"

	"kstate/internal/debug/hold"
	"kstate/model"
	"kstate/model/znode"
)

// A pending step is outdated if the cluster has changed so that taking it would do harm. These tests check
// the reason that the Hold gives, and what happens when such a step is dropped.
//
// The tests use the rig in rig_test.go, which starts with brokers 1 to 4 and t-0 on brokers 1, 2 and 3.
// pauseBefore steps the controller up to the named step, and leaves it paused there.

// newPendingElectionRig returns a rig whose controller is about to replace the dead broker 1 with broker 2
// as the leader of t-0.
func newPendingElectionRig(t *testing.T) *rig {
	r := newRig(t)
	r.killBroker(1)
	r.pauseBefore(leaderAndISRWrite)
	return r
}

func TestElectionStaysCurrentWhenOldLeaderReturns(t *testing.T) {
	r := newPendingElectionRig(t)

	r.startBroker(1)
	r.wantStepNotOutdated()

	r.resumeByTimer()
	r.wantLeaderAndISR(2, []int32{2, 3})
	wantEqual(t, "outcome of a drop", r.dropOutcome, nil)
}

func TestElectionIsOutdatedWhenNewLeaderRestarts(t *testing.T) {
	r := newPendingElectionRig(t)

	r.startBroker(1)
	r.restartBroker(2)
	r.wantStepOutdated("broker 2 has restarted, and taking the step would give t-0 a different leader than the controller would choose")

	r.resumeByTimer()
	r.wantLeaderAndISR(3, []int32{3})
}

func TestElectionIsOutdatedWhenNewLeaderDies(t *testing.T) {
	r := newPendingElectionRig(t)

	r.killBroker(2)

	r.wantStepOutdated("broker 2 is down, and taking the step would leave t-0 without a working leader")
}

func TestStepIsOutdatedByChangeThatOnlyPollFinds(t *testing.T) {
	r := newPendingElectionRig(t)
	r.startBroker(5) // uses up the watch on the list of brokers

	r.killBroker(2)
	r.noticeChanges()
	wantEqual(t, "Change", r.hold.Outdated().Change, "broker 2 is down")

	r.startBroker(2)
	r.wantStepOutdated("broker 2 has restarted, and taking the step would give t-0 a different leader than the controller would choose")
}

func TestISRExpansionIsOutdatedWhenFollowerRestarts(t *testing.T) {
	r := newRig(t)
	r.shrinkISRToLeader()
	r.leaderProposesISR(1, 2)
	r.pauseBefore(leaderAndISRWrite)

	r.restartBroker(2)

	r.wantStepOutdated("broker 2 has restarted, and taking the step would write a stale ISR for t-0")
}

func TestEndOfReassignmentIsOutdatedWhenNewReplicaDies(t *testing.T) {
	r := newRig(t)
	completeReassignment(r)
	r.pauseBefore("move replica t-0@4 NewReplica -> OnlineReplica")
	r.pauseBefore(leaderAndISRWrite)

	r.killBroker(4)

	r.wantStepOutdated("broker 4 is down, and taking the step would remove the old replicas of t-0 before all new ones are in sync")
}

// One BrokerChange event takes its brokers out of the ISRs in the order of their hashes. After a pause,
// that could leave a broker in the ISR that died long before the others.
func TestLastBrokerToDieStaysInISR(t *testing.T) {
	for _, order := range [][]int32{{1, 2, 3}, {3, 2, 1}, {1, 3, 2}} {
		t.Run(fmt.Sprint(order), func(t *testing.T) {
			r := newRig(t)
			r.pause()
			r.killBroker(order...)

			r.resumeByTimer()

			last := order[2]
			r.wantLeaderAndISR(model.NoLeader, []int32{last})
		})
	}
}

// The controller remembers broker 1 as the only ISR member, but has read that broker 2 is in sync too.
// So electing broker 2 is clean, and stays right when broker 1 returns.
func TestWriteIsJudgedByStateReadFromZooKeeper(t *testing.T) {
	r := newRig(t)
	r.shrinkISRToLeader()
	r.leaderWritesISRToZooKeeper(1, 2)
	r.killBroker(1)
	r.pauseBefore(leaderAndISRWrite)

	r.startBroker(1)

	r.wantStepNotOutdated()
}

// newPendingUncleanElectionRig returns a rig whose controller is about to write an unclean election for
// t-0, because broker 1 has died as the only ISR member.
func newPendingUncleanElectionRig(t *testing.T) *rig {
	r := newRig(t)
	killLastInSync(r)
	r.pauseBefore(leaderAndISRWrite)
	r.wantStepNotOutdated()
	return r
}

func TestUncleanElectionIsOutdatedOnceDisabled(t *testing.T) {
	r := newPendingUncleanElectionRig(t)

	r.configure(model.UncleanSetting, "false")
	r.wantStepOutdated("unclean election has been disabled, and taking the step would lose records from t-0")

	// The Hold must go on checking the event's preconditions after the pause, or it would elect broker 2.
	r.resumeByTimer()
	r.wantLeaderAndISR(model.NoLeader, []int32{1})
}

func TestUncleanElectionIsOutdatedOnceInSyncReplicaReturns(t *testing.T) {
	r := newPendingUncleanElectionRig(t)

	r.startBroker(1)

	r.wantStepOutdated("broker 1 is back, and taking the step would lose records from t-0")
}

func TestDisablingUncleanElectionOutdatesOnlyThatTopicsUncleanElections(t *testing.T) {
	// When broker 1 dies, t-0 and u-0 get unclean elections, and t-1 gets a clean one.
	r := newRig(t)
	r.addPartitionT1(onBrokers(1, 4))
	r.createTopic("u", onBrokers(1, 2))
	r.putZnode(znode.TopicConfigPath("u"), znode.EncodeConfig(map[string]string{model.UncleanSetting: "true"}))
	killLastInSync(r)
	r.pauseBefore(nextZooKeeperWrite)

	r.configure(model.UncleanSetting, "false") // for t only

	r.wantStepOutdated("unclean election has been disabled, and taking the step would lose records from t-0")
}

func TestStepWaitsWhileZooKeeperIsUnreachable(t *testing.T) {
	r := newPendingUncleanElectionRig(t)

	r.world.Fault = func(*model.Call) *model.Result { return &model.Result{Code: model.CodeConnectionLoss} }
	r.hold.Release(hold.ByKeypress)
	r.noticeChanges()
	wantEqual(t, "verdict without ZooKeeper", r.hold.Judge(), hold.Wait)

	r.world.Fault = nil
	r.noticeChanges()
	wantEqual(t, "verdict after ZooKeeper's return", r.hold.Judge(), hold.Proceed)
}

func TestDeletionIsOutdatedOnceItsMarkerIsRemoved(t *testing.T) {
	r := newRig(t)
	r.clientMarksForDeletion("t")
	r.pauseBefore(startOfLogDeletion)

	r.deleteZnode(znode.DeleteTopicPath("t"))
	r.wantStepOutdated("the request was withdrawn, and taking the step would delete t anyway")

	r.resumeByTimer()
	r.wantLeaderAndISR(1, []int32{1, 2, 3})
	r.wantDropMessage("All records in t were kept", "Not restored")
	wantEqual(t, "held request", r.hold.Request(), nil)
}

func TestClientOfWithdrawnDeletionGetsError(t *testing.T) {
	r := newRig(t)
	request := r.clientSendsDeleteTopics("t")
	r.pauseBefore(nextPartitionTransition)

	r.deleteZnode(znode.DeleteTopicPath("t"))
	r.resumeByTimer()

	response, _ := r.lastResponse(request).(*model.DeleteTopicsResponse)
	if response == nil {
		t.Fatal("got no DeleteTopics response, want one")
	}
	wantEqual(t, "error", response.Topics[0].Error, model.ErrPolicyViolation)
}

func TestDeletionIsOutdatedByDeathInAnyPartition(t *testing.T) {
	r := newRig(t)
	r.addPartitionT1(onBrokers(4))
	r.run()
	r.clientMarksForDeletion("t")
	r.pauseBefore(startOfLogDeletion)

	r.killBroker(4)
	r.hold.Release(hold.ByKeypress)

	r.wantStepOutdated("broker 4 is down, and taking the step would delete only some of the logs for t, then stall")
}

func TestRemovingReassignmentZnodeMattersUntilAssignmentIsWritten(t *testing.T) {
	withdrawAt := func(t *testing.T, step string) *rig {
		r := newRig(t)
		r.clientReassignsT0ByZnodeTo(4)
		r.pauseBefore(step)
		r.deleteZnode(znode.ReassignPartitionsPath)
		return r
	}

	t.Run("before the write", func(t *testing.T) {
		r := withdrawAt(t, zkSet("/brokers/topics/t"))
		r.wantStepOutdated("the request was withdrawn, and taking the step would carry out the reassignment anyway")
	})
	t.Run("after the write", func(t *testing.T) {
		r := withdrawAt(t, leaderAndISRWrite)
		r.wantStepNotOutdated()
	})
}

func TestReassignmentDoesNotOverwriteNewPartitions(t *testing.T) {
	r := newRig(t)
	r.clientReassignsT0To(4)
	r.pauseBefore(startOf("ApiPartitionReassignment"))

	r.addPartitionT1(onBrokers(2))
	r.resumeByTimer()

	wantEqual(t, "partitions of t", r.engine.View().Topic("t").PartitionCount(), 2)
	const want = "partitions were added to the topic, and taking the step would remove the new partitions from t"
	wantEqual(t, "reason for the drop", r.dropOutcome.Drop.Input.Why, want)
}

func TestOutdatedStepCountsTopicsOrPartitions(t *testing.T) {
	newThreeTopicRig := func(t *testing.T) *rig {
		r := newRig(t)
		r.createTopic("u", onBrokers(1, 2))
		r.createTopic("v", onBrokers(1, 2))
		return r
	}

	t.Run("partitions of an election", func(t *testing.T) {
		r := newThreeTopicRig(t)
		r.killBroker(1)
		r.pauseBefore(nextZooKeeperWrite)

		r.killBroker(2)

		r.wantStepOutdated("broker 2 is down, and taking the step would leave 3 partitions without a working leader")
	})

	t.Run("topics of a deletion", func(t *testing.T) {
		r := newThreeTopicRig(t)
		r.clientMarksForDeletion("t", "u", "v")
		r.pauseBefore(startOfLogDeletion)

		for _, topic := range []string{"t", "u", "v"} {
			r.deleteZnode(znode.DeleteTopicPath(topic))
		}

		r.wantStepOutdated("the request was withdrawn, and taking the step would delete 3 topics anyway")
	})
}

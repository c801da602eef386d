package hold_test

import (
	"testing"

	"kstate/internal/debug/hold"
	"kstate/model"
)

func TestAFailoverStaysCurrentWhenItsBrokerReturns(t *testing.T) {
	r := newRig(t)
	r.kill(1)
	r.holdAt(stateWrite)
	r.start(1)
	r.wantCurrent()
	r.end(hold.Unattended)
	r.wantState(2, 2, 3)
	if r.outcome != nil {
		t.Errorf("a step was dropped: %+v", r.outcome)
	}
}

func TestAFailoverIsOutdatedWhenItsNewLeaderRestarts(t *testing.T) {
	r := newRig(t)
	r.kill(1)
	r.holdAt(stateWrite)
	r.start(1)
	r.restart(2)
	r.wantOutdated("broker 2 has restarted, and taking the step would give t-0 a different leader than the controller would choose")
	r.end(hold.Unattended)
	r.wantState(3, 3)
}

func TestAnElectionIsOutdatedWhenItsNewLeaderDies(t *testing.T) {
	r := newRig(t)
	r.kill(1)
	r.holdAt(stateWrite)
	r.kill(2)
	r.wantOutdated("broker 2 is down, and taking the step would leave t-0 without a working leader")
}

// admit has the leader, broker 1, ask for an ISR.
func (r *rig) admit(isr ...int32) {
	l := r.engine.View().Leadership(t0)
	entry := model.AlterPartitionEntry{TopicPartition: t0, ISR: isr, LeaderEpoch: l.LeaderEpoch, PartitionEpoch: l.PartitionEpoch}
	r.ask(9, &model.AlterPartition{BrokerID: 1, BrokerEpoch: r.engine.View().Broker(1).Epoch, Partitions: []model.AlterPartitionEntry{entry}})
}

func TestAnAdmissionIsOutdatedWhenItsFollowerRestarts(t *testing.T) {
	r := newRig(t)
	r.isolateLeader()
	r.admit(1, 2)
	r.holdAt(stateWrite)
	r.restart(2)
	r.wantOutdated("broker 2 has restarted, and taking the step would write a stale ISR for t-0")
}

func TestTheEndOfAMoveIsOutdatedWhenANewReplicaDies(t *testing.T) {
	r := newRig(t)
	r.move(1, 1, 4)
	r.run()
	r.admit(1, 2, 3, 4)
	r.holdAt("move replica t-0@4 NewReplica -> OnlineReplica")
	r.holdAt(stateWrite)
	r.kill(4)
	r.wantOutdated("broker 4 is down, and taking the step would remove the old replicas of t-0 before all new ones are in sync")
}

// One BrokerChange event takes its brokers out of the ISRs in the order of their hashes.
func TestTheLastBrokerToGoStaysInTheISR(t *testing.T) {
	for _, order := range [][]int32{{1, 2, 3}, {3, 2, 1}, {1, 3, 2}} {
		r := newRig(t)
		r.held = true
		r.kill(order...)
		r.end(hold.Unattended)
		r.wantState(model.NoLeader, order[2])
	}
}

func beforeUncleanFailover(t *testing.T) *rig {
	r := newRig(t)
	r.configure(model.UncleanSetting, "true")
	r.isolateLeader()
	r.kill(1)
	r.holdAt(stateWrite)
	r.wantCurrent()
	return r
}

func TestAnUncleanElectionIsOutdatedOnceItIsForbidden(t *testing.T) {
	r := beforeUncleanFailover(t)
	r.configure(model.UncleanSetting, "false")
	r.wantOutdated("unclean election has been disabled, and taking the step would lose records from t-0")
	r.end(hold.Unattended)
	r.wantState(model.NoLeader, 1)
}

func TestAnUncleanElectionIsOutdatedOnceItIsNotNeeded(t *testing.T) {
	r := beforeUncleanFailover(t)
	r.start(1)
	r.wantOutdated("broker 1 is back, and taking the step would lose records from t-0")
}

func TestNoStepIsTakenWhileZooKeeperDoesNotTell(t *testing.T) {
	r := beforeUncleanFailover(t)
	r.world.Fault = func(*model.Call) *model.Result { return &model.Result{Code: model.CodeConnectionLoss} }
	r.Release(hold.ByKeypress)
	r.notice()
	if verdict := r.Judge(); verdict != hold.Wait {
		t.Errorf("the verdict is %d", verdict)
	}
	r.world.Fault = nil
	r.notice()
	if verdict := r.Judge(); verdict != hold.Proceed {
		t.Errorf("after ZooKeeper's return, the verdict is %d", verdict)
	}
}

func TestADeletionIsOutdatedOnceItsMarkerIsRemoved(t *testing.T) {
	r := newRig(t)
	r.put(model.DeleteTopicPath("t"), nil)
	r.holdAt(beforeLogsGo)
	r.remove(model.DeleteTopicPath("t"))
	r.wantOutdated("the request was withdrawn, and taking the step would delete t anyway")
	r.end(hold.Unattended)
	r.wantState(1, 1, 2, 3)
	r.wantTold("All records in t were kept", "Not restored")
	if r.Request() != nil {
		t.Errorf("there is still %s", r.Request().What)
	}
}

func TestTheClientOfADeletionThatWasTakenBackIsToldNo(t *testing.T) {
	r := newRig(t)
	r.deleteByClient()
	r.holdAt("move partition")
	r.remove(model.DeleteTopicPath("t"))
	r.end(hold.Unattended)
	if answer, _ := r.answer(1).(*model.DeleteTopicsResponse); answer == nil || answer.Topics[0].Error != model.ErrPolicyViolation {
		t.Errorf("the answer is %+v", answer)
	}
}

func TestARequestInAZnodeIsOutdatedUntilItIsWritten(t *testing.T) {
	for step, outdated := range map[string]bool{"call set /brokers/topics/t": true, stateWrite: false} {
		r := newRig(t)
		r.put(model.ReassignPartitionsPath, model.EncodeReassignPartitions([]model.PartitionReassignment{{TopicPartition: t0, Replicas: []int32{4}}}))
		r.holdAt(step)
		r.remove(model.ReassignPartitionsPath)
		if outdated {
			r.wantOutdated("the request was withdrawn, and taking the step would carry out the reassignment anyway")
		} else {
			r.wantCurrent()
		}
	}
}

func TestAReassignmentDoesNotOverwriteNewPartitions(t *testing.T) {
	r := newRig(t)
	r.move(1, 4)
	r.holdAt("begin ApiPartitionReassignment")
	r.assign([]int32{1, 2, 3}, []int32{2})
	r.end(hold.Unattended)
	if n := r.engine.View().Topic("t").PartitionCount(); n != 2 || r.outcome.Drop.Input.Why != "partitions were added to the topic, and taking the step would remove the new partitions from t" {
		t.Errorf("the topic has %d partitions after %+v", n, r.outcome)
	}
}

func TestForbiddingUncleanElectionOutdatesOnlyThoseOfItsTopic(t *testing.T) {
	r := newRig(t)
	r.assign([]int32{1, 2, 3}, []int32{1, 4})
	r.create("u", 1, 2)
	r.put(model.TopicConfigPath("u"), model.EncodeConfig(map[string]string{model.UncleanSetting: "true"}))
	killLastInSync(r)
	r.holdAt("call set")
	r.configure(model.UncleanSetting, "false")
	r.wantOutdated("unclean election has been disabled, and taking the step would lose records from t-0")
}

func TestOutdatedStepCountsTopicsOrPartitions(t *testing.T) {
	threeTopics := func() *rig {
		r := newRig(t)
		r.create("u", 1, 2)
		r.create("v", 1, 2)
		return r
	}
	r := threeTopics()
	r.kill(1)
	r.holdAt("call set")
	r.kill(2)
	r.wantOutdated("broker 2 is down, and taking the step would leave 3 partitions without a working leader")

	r = threeTopics()
	r.mark("t", "u", "v")
	r.holdAt(beforeLogsGo)
	for _, topic := range []string{"t", "u", "v"} {
		r.remove(model.DeleteTopicPath(topic))
	}
	r.wantOutdated("the request was withdrawn, and taking the step would delete 3 topics anyway")
}

func TestDeletionIsOutdatedByADeathInAnyPartition(t *testing.T) {
	r := newRig(t)
	r.assign([]int32{1, 2, 3}, []int32{4})
	r.run()
	r.mark("t")
	r.holdAt(beforeLogsGo)
	r.kill(4)
	r.Release(hold.ByKeypress)
	r.wantOutdated("broker 4 is down, and taking the step would delete only some of the logs for t, then stall")
}

// Before protocol 2.7, a leader admits a follower without the controller.
func TestWriteIsJudgedByTheStateThatWasRead(t *testing.T) {
	r := newRig(t)
	r.isolateLeader()
	grown := model.LeaderIsrAndControllerEpoch{LeaderAndIsr: model.LeaderAndIsr{Leader: 1, ISR: []int32{1, 2}}, ControllerEpoch: 1}
	r.put(model.TopicPartitionStatePath(t0), model.EncodePartitionState(grown))
	r.kill(1)
	r.holdAt(stateWrite)
	r.start(1)
	r.wantCurrent()
}

func TestStepIsOutdatedByAChangeThatOnlyALookFinds(t *testing.T) {
	r := newRig(t)
	r.kill(1)
	r.holdAt(stateWrite)
	r.start(5) // uses up the watch on the list of brokers
	r.kill(2)
	r.notice()
	wantEqual(t, "the change", r.Outdated().Change, "broker 2 is down")
	r.start(2)
	r.wantOutdated("broker 2 has restarted, and taking the step would give t-0 a different leader than the controller would choose")
}

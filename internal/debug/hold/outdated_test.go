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
	r.wantOutdated("broker 2 has restarted, and taking the step would give t-0 another leader than the controller would choose")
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
	r.wantOutdated("broker 2 has restarted, and taking the step would write an ISR for t-0 that is no longer true")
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
	r.wantOutdated("unclean election has been switched off, and taking the step would lose records of t-0")
	r.end(hold.Unattended)
	r.wantState(model.NoLeader, 1)
}

func TestAnUncleanElectionIsOutdatedOnceItIsNotNeeded(t *testing.T) {
	r := beforeUncleanFailover(t)
	r.start(1)
	r.wantOutdated("broker 1 is back, and taking the step would lose records of t-0")
}

func TestNoStepIsTakenWhileZooKeeperDoesNotTell(t *testing.T) {
	r := beforeUncleanFailover(t)
	r.world.Fault = func(*model.Call) *model.Result { return &model.Result{Code: model.CodeConnectionLoss} }
	r.Release(hold.ByKey)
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
	r.wantOutdated("the request was taken back, and taking the step would delete t all the same")
	r.end(hold.Unattended)
	r.wantState(1, 1, 2, 3)
	r.wantTold("Every record of t stays", "Not put back")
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
			r.wantOutdated("the request was taken back, and taking the step would carry out the reassignment all the same")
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
	if n := r.engine.View().Topic("t").PartitionCount(); n != 2 || r.outcome.Drop.Input.Why != "the topic has grown, and taking the step would remove the new partitions of t" {
		t.Errorf("the topic has %d partitions after %+v", n, r.outcome)
	}
}

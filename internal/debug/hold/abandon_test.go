package hold_test

import (
	"strings"
	"testing"

	"kstate/internal/debug/hold"
	"kstate/model"
)

const beforeLogsGo = "move replica t-0@1 OfflineReplica -> ReplicaDeletionStarted"

func (r *rig) wantMoveRefused(id uint64, reason string) {
	r.t.Helper()
	answer, _ := r.answer(id).(*model.AlterPartitionReassignmentsResponse)
	if answer == nil || len(answer.Partitions) != 1 || answer.Partitions[0].Error != model.ErrPolicyViolation || !strings.Contains(answer.Message, reason) {
		r.t.Errorf("request %d is answered with %+v", id, answer)
	}
}

func (r *rig) deleteByClient() {
	r.ask(1, &model.DeleteTopics{Version: 5, Mutation: model.Mutation{TimeoutMillis: 60_000}, Topics: []model.TopicOrID{{Topic: "t"}}})
}

func TestAnAbandonedReassignmentIsRefusedAtAnyStep(t *testing.T) {
	for _, step := range []string{"begin ApiPartitionReassignment", stateWrite, "reply"} {
		r := newRig(t)
		r.move(1, 4, 2)
		r.holdAt(step)
		r.abandon()
		r.wantMoveRefused(1, "has abandoned the reassignment of t-0")
		r.wantReplicas(1, 2, 3)
	}
}

// Java's client gives up its first attempt after 30 seconds, and sends the request again.
func TestAbandoningTheSecondCopyOfARequestUndoesTheFirst(t *testing.T) {
	for _, step := range []string{"begin ApiPartitionReassignment", stateWrite} {
		r := newRig(t)
		r.move(1, 4, 2)
		r.holdAt(stateWrite)
		r.world.Push(&model.ClientLeft{ID: 1})
		r.move(2, 4, 2)
		r.holdAt("end ApiPartitionReassignment")
		r.holdAt(step)
		r.abandon()
		r.wantMoveRefused(2, "has abandoned")
		r.wantReplicas(1, 2, 3)
	}
}

func TestTheOperatorLearnsThatAClientWasToldYes(t *testing.T) {
	const toldYes = "A client has already been told that its request succeeded"
	r := newRig(t)
	r.move(1, 4, 2)
	r.holdAt("reply")
	if done := r.Request().Done; strings.Contains(done, toldYes) {
		t.Errorf("before the answer: %s", done)
	}
	r.holdAt("end ApiPartitionReassignment")
	r.abandon()
	r.wantTold("the reassignment of t-0 is abandoned", "t-0 reverts to replicas 1,2,3", toldYes)

	r = newRig(t)
	r.deleteByClient()
	r.holdAt(beforeLogsGo)
	r.abandon()
	r.wantTold("the deletion of t is abandoned", toldYes)
}

func offlineWithUncleanAllowed(t *testing.T) *rig {
	r := newRig(t)
	r.kill(2, 3)
	r.run()
	r.kill(1)
	r.run()
	r.configure(model.UncleanSetting, "true")
	return r
}

func TestTheTimerRefusesAMoveThatNeedsTheOperator(t *testing.T) {
	r := offlineWithUncleanAllowed(t)
	r.move(1, 4)
	r.holdAt("begin ApiPartitionReassignment")
	r.end(hold.Unattended)
	r.wantMoveRefused(1, "needs your confirmation")
}

func TestAnAbandonedMoveDoesNotElectItsEmptyReplica(t *testing.T) {
	r := offlineWithUncleanAllowed(t)
	r.move(1, 4)
	r.holdAt("reply")
	r.abandon()
	r.wantState(model.NoLeader, 1)
}

func TestARequestForAnUnknownPartitionCanBeHeld(t *testing.T) {
	r := newRig(t)
	r.ask(1, &model.AlterPartitionReassignments{Partitions: []model.ReassignmentTarget{{TopicPartition: model.TP("typo", 0), Target: []int32{1}}}})
	r.holdAt("begin ApiPartitionReassignment")
	if r.Request() != nil || r.DropsUnattended() {
		t.Errorf("the request is %+v", r.Request())
	}
}

func TestAnAbandonedDeletionPutsBackTheISROfZooKeeper(t *testing.T) {
	r := newRig(t)
	r.put(model.DeleteTopicPath("t"), nil)
	r.holdAt("begin TopicDeletion")
	shrunk := model.LeaderIsrAndControllerEpoch{LeaderAndIsr: model.LeaderAndIsr{Leader: 1, ISR: []int32{1, 3}}, ControllerEpoch: 1}
	r.put(model.TopicPartitionStatePath(t0), model.EncodePartitionState(shrunk)) // as a leader does before protocol 2.7
	r.holdAt(beforeLogsGo)
	r.abandon()
	r.wantState(1, 1, 3)
}

func TestARescueNamesWhatItCannotPutBack(t *testing.T) {
	for _, tiered := range []string{"true", "false"} {
		r := newRig(t)
		r.configure("remote.storage.enable", tiered)
		r.put(model.DeleteTopicPath("t"), nil)
		r.holdAt("send to broker 1 UpdateMetadata")
		if lost := r.Request().Lost; lost != "" {
			t.Errorf("before the brokers are told: %s", lost)
		}
		r.holdAt(beforeLogsGo)
		if lost := r.Request().Lost; strings.Contains(lost, "tiered storage") != (tiered == "true") {
			t.Errorf("with remote.storage.enable=%s: %s", tiered, lost)
		}
		r.abandon()
		r.wantTold("the logs stay", "Not restored: the consumers' committed offsets", "transactions that ended during the deletion", "hanging-transaction")
	}
}

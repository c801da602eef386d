package hold_test

import (
	"strings"
	"testing"

	"kstate/internal/debug/hold"
	"kstate/model"
)

func steppedUpTo(t *testing.T, next string) *rig {
	r := newRig(t)
	r.OperatorWrites([]string{model.DeleteTopicPath("t")}, true)
	r.put(model.DeleteTopicPath("t"), nil)
	r.holdAt(next)
	return r
}

func TestSteppedDeletionIsAbandonedWithoutAKey(t *testing.T) {
	for _, next := range []string{"begin TopicDeletion", stateWrite, beforeLogsGo} {
		for _, exit := range []hold.Exit{hold.Unattended, hold.ByResigning} {
			r := steppedUpTo(t, next)
			r.end(exit)
			r.wantState(1, 1, 2, 3)
			r.wantTold("the deletion of t is abandoned because", "the logs stay")
		}
	}
}

func TestSteppedDeletionNeedsAKeyForEachErasure(t *testing.T) {
	r := steppedUpTo(t, "move partition")
	r.PermitErasure() // too early to count
	for _, next := range []string{"move partition t-0 OfflinePartition -> NonExistentPartition", beforeLogsGo} {
		r.holdAt(next)
		if !r.NeedsKeypress(false) {
			t.Errorf("%s needs no key", next)
		}
		wantEqual(t, "it erases logs", r.ErasesLogs(), next == beforeLogsGo)
		r.PermitErasure()
		if r.NeedsKeypress(true) {
			t.Errorf("%s needs a second key", next)
		}
	}
}

// One BrokerChange resumes deletions twice: for the new brokers, and then for those that have restarted.
// Kafka: KafkaController.processBrokerChange.
func TestSecondErasureOfLogsInAnEventNeedsItsOwnKey(t *testing.T) {
	r := newRig(t)
	onBroker4 := []model.PartitionAssignment{{ReplicaAssignment: model.ReplicaAssignment{Replicas: []int32{4}}}}
	r.put(model.TopicPath("u"), model.EncodeTopic(model.TopicAssignment{Version: 3, ID: model.Uuid{2}, Partitions: onBroker4}))
	r.kill(3)
	r.put(model.DeleteTopicPath("t"), nil)
	r.run()
	r.put(model.DeleteTopicPath("u"), nil)
	r.start(3)
	r.restart(4)
	r.runTo("begin BrokerChange")

	for _, replica := range []string{"t-0@3", "u-0@4"} {
		r.holdAt("move replica " + replica + " OfflineReplica -> ReplicaDeletionStarted")
		if !r.NeedsKeypress(true) {
			t.Errorf("the log of %s is deleted without a key", replica)
		}
		r.PermitErasure()
	}
}

func TestOutcomeSaysOnlyWhatZooKeeperHasConfirmed(t *testing.T) {
	for _, c := range []struct {
		lostBefore, told string
		abandoned        bool
	}{
		{"call delete /admin/delete_topics/t", "so t may be deleted", false},
		{stateWrite, "The ISRs for t may be missing replicas", true},
	} {
		r := steppedUpTo(t, beforeLogsGo)
		r.Release(hold.Unattended)
		r.holdAt(c.lostBefore)
		r.put(model.ControllerPath, model.EncodeController(1, 2, 1, -1))
		r.put(model.ControllerEpochPath, model.EncodeControllerEpoch(9))
		r.run()
		r.wantTold(c.told)
		if o := r.outcome; o.Abandoned != c.abandoned || strings.Contains(o.Text, "is abandoned") != c.abandoned {
			t.Errorf("before %s: %+v", c.lostBefore, o)
		}
	}
}

func TestOnlyADeletionRequestedDuringAPauseIsStepped(t *testing.T) {
	marker := model.DeleteTopicPath("t")
	r := newRig(t)
	r.OperatorWrites([]string{model.ReassignPartitionsPath}, true)
	r.OperatorWrites([]string{marker}, false)
	wantEqual(t, "stepped", r.Stepped(), nil)
	r.OperatorWrites([]string{marker}, true)
	r.Disown(model.TopicConfigPath("t"))
	if stepped := r.Stepped(); stepped == nil || !stepped.Own {
		t.Errorf("the stepped deletion is %+v", stepped)
	}
	r.Disown(marker)
	wantEqual(t, "stepped without its marker", r.Stepped(), nil)
}

func TestSteppedDeletionIsCarriedOutUnlessADropIsDue(t *testing.T) {
	r := steppedUpTo(t, stateWrite)
	wantEqual(t, "carried out", r.CarryOutStepped() != nil, true)
	wantEqual(t, "still stepped", r.HasStepped(), false)

	r = steppedUpTo(t, stateWrite)
	r.Release(hold.Unattended)
	wantEqual(t, "carried out", r.CarryOutStepped(), nil)
	r.run()
	r.wantState(1, 1, 2, 3)
}

func TestSteppedDeletionComesBeforeLaterRequests(t *testing.T) {
	r := steppedUpTo(t, "begin")
	askMove(r)
	wantEqual(t, "what", r.request().What, "the deletion of t")
}

func TestKeyIsNeededOnlyToEraseATopic(t *testing.T) {
	r := newRig(t)
	r.create("u", 4)
	r.mark("t")
	r.holdAt(stateWrite)
	wantEqual(t, "between the erasures", r.NeedsKeypress(true), false)
	r.markStepped("u")
	r.holdAt(beforeLogsGo)
	wantEqual(t, "a client's deletion, at full speed", r.NeedsKeypress(false), false)
	wantEqual(t, "a client's deletion, step by step", r.NeedsKeypress(true), true)
	r.holdAt("end")
	wantEqual(t, "after the erasures", r.NeedsKeypress(true), false)

	r = newRig(t)
	completeMove(r)
	r.holdAt("move replica t-0@2 OfflineReplica -> ReplicaDeletionStarted")
	wantEqual(t, "the old replica of a move", r.NeedsKeypress(true), false)
}

func TestOneKeyErasesAllLogsOfAPhase(t *testing.T) {
	r := steppedUpTo(t, "move replica")
	wantEqual(t, "a replica only stops", r.NeedsKeypress(true), false)
	r.holdAt(beforeLogsGo)
	r.PermitErasure()
	r.holdAt("send")
	wantEqual(t, "a second key is needed", r.NeedsKeypress(true), false)
}

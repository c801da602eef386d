package hold_test

import (
	"testing"

	"kstate/internal/debug/hold"
	"kstate/model"
)

func TestDelayedRequestIsNamed(t *testing.T) {
	waits := model.Mutation{TimeoutMillis: 30_000}
	for want, request := range map[string]model.Request{
		"to create u":              &model.CreateTopics{Mutation: waits, Topics: []model.NewTopic{{Topic: "u", Partitions: 1, ReplicationFactor: 1}}},
		"to add partitions to t":   &model.CreatePartitions{Mutation: waits, Topics: []model.GrownTopic{{Topic: "t", Count: 2}}},
		"to delete t":              &model.DeleteTopics{Mutation: waits, Topics: []model.TopicOrID{{Topic: "t"}}},
		"to elect leaders for t-0": &model.ElectLeaders{},
		"to reassign t-0":          &model.AlterPartitionReassignments{Partitions: []model.ReassignmentTarget{{TopicPartition: t0, Target: []int32{4}}}},
		"for UpdateFeatures":       &model.UpdateFeatures{},
		"":                         &model.AlterPartition{},
	} {
		r := newRig(t)
		r.ask(1, request)
		r.holdAt("begin")
		if got := r.DelayedRequest(); got != want {
			t.Errorf("%T: got %q, want %q", request, got, want)
		}
	}
}

func TestDelayedRequestIsNeverTheOperators(t *testing.T) {
	r := newRig(t)
	r.move(1|hold.OperatorRequestBit, 4)
	r.markStepped("t")
	r.holdAt("begin")
	wantPhrase(t, "delayed", r.DelayedRequest(), "")
}

func TestDelayedDeletionIsNamedDuringItsEvent(t *testing.T) {
	r := newRig(t)
	r.mark("t")
	r.holdAt(stateWrite)
	wantPhrase(t, "delayed", r.DelayedRequest(), "to delete t")
}

func TestHoldIsForTheOperatorUntilTheControllerRunsFreely(t *testing.T) {
	r := newRig(t)
	r.move(1|hold.OperatorRequestBit, 4)
	r.holdAt("begin")
	r.abandon()
	wantEqual(t, "after a drop by key", r.IsForOperator(), true)
	r.move(2, 4)
	r.end(hold.ByKeypress)
	wantEqual(t, "after the hold", r.IsForOperator(), false)
}

func TestISRChangeIsUrgentUnlessItsTopicIsBeingDeleted(t *testing.T) {
	r := newRig(t)
	r.create("u", 1)
	r.mark("t")
	r.holdAt(stateWrite)
	for tp, urgent := range map[model.TopicPartition]bool{t0: false, u0: true} {
		for _, entry := range []model.AlterPartitionEntry{{TopicPartition: tp}, {TopicID: r.engine.View().Topic(tp.Topic).ID}} {
			event := &model.AlterPartitionReceived{Request: &model.AlterPartition{Partitions: []model.AlterPartitionEntry{entry}}}
			wantEqual(t, "a request for "+tp.Topic, r.ChangesLiveISR(event), urgent)
		}
		r.put(model.IsrChangePath("0000000001"), model.EncodeIsrChange([]model.TopicPartition{tp}))
		wantEqual(t, "a notification for "+tp.Topic, r.ChangesLiveISR(&model.IsrChangeNotification{}), urgent)
	}
	wantEqual(t, "an unknown notification", newRig(t, withoutZnodes).ChangesLiveISR(&model.IsrChangeNotification{}), true)
}

func TestHoldIsNotForTheOperatorIfOnlyAClientHasAsked(t *testing.T) {
	r := newRig(t)
	askMove(r)

	r.holdAt("begin")

	wantEqual(t, "for the operator", r.IsForOperator(), false)
}

func TestHoldIsForTheOperatorUntilTheQueueIsEmpty(t *testing.T) {
	r := newRig(t)
	r.elect(1, model.PreferredElection, t0)
	r.move(2|hold.OperatorRequestBit, 4)

	r.runTo("begin ApiPartitionReassignment")
	wantEqual(t, "after a client's event", r.IsForOperator(), true)

	r.run()
	wantEqual(t, "after the last event", r.IsForOperator(), false)
}

func TestDelayedMoveByZnodeIsNamedBeforeTheMirrorHasIt(t *testing.T) {
	r := newRig(t, withoutZnodes)
	askMoveByZnode(r)

	r.holdAt("call set")

	wantPhrase(t, "delayed", r.DelayedRequest(), "to reassign t-0")
}

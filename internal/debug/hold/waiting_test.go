package hold_test

import (
	"testing"

	"kstate/model"
)

// These tests check what the Hold knows about who is waiting for a paused controller: a client, the operator
// or a partition leader. That decides how long the pause may last.
//
// The tests use the rig in rig_test.go. pauseBefore pauses the controller just before the named step.

func TestDelayedRequestIsNamed(t *testing.T) {
	waits := model.Mutation{TimeoutMillis: 30_000}
	newTopic := model.NewTopic{Topic: "u", Partitions: 1, ReplicationFactor: 1}
	grownTopic := model.GrownTopic{Topic: "t", Count: 2}
	tests := []struct {
		request model.Request
		want    string
	}{
		{&model.CreateTopics{Mutation: waits, Topics: []model.NewTopic{newTopic}}, "to create u"},
		{&model.CreatePartitions{Mutation: waits, Topics: []model.GrownTopic{grownTopic}}, "to add partitions to t"},
		{&model.DeleteTopics{Mutation: waits, Topics: []model.TopicOrID{{Topic: "t"}}}, "to delete t"},
		{&model.ElectLeaders{}, "to elect leaders for t-0"},
		{reassignment(moveTo(t0, 4)), "to reassign t-0"},
		{&model.UpdateFeatures{}, "for UpdateFeatures"},
		{&model.AlterPartition{}, ""}, // comes from a broker, not a client
	}
	for _, tt := range tests {
		r := newRig(t)
		r.clientSends(tt.request)

		r.pauseBefore(startOfEvent)

		if got := r.hold.DelayedRequest(); got != tt.want {
			t.Errorf("%T: got %q, want %q", tt.request, got, tt.want)
		}
	}
}

func TestDelayedRequestIgnoresOperatorsRequests(t *testing.T) {
	r := newRig(t)
	r.operatorSends(reassignment(moveTo(t0, 4)))
	r.operatorRequestsSteppedDeletion("t")

	r.pauseBefore(startOfEvent)

	wantEqual(t, "DelayedRequest", r.hold.DelayedRequest(), "")
}

func TestDelayedDeletionIsNamedDuringItsEvent(t *testing.T) {
	r := newRig(t)
	r.clientMarksForDeletion("t")

	r.pauseBefore(leaderAndISRWrite)

	wantPhrase(t, "DelayedRequest", r.hold.DelayedRequest(), "to delete t")
}

func TestDelayedReassignmentByZnodeIsNamedWithoutMirror(t *testing.T) {
	r := newRig(t, withoutMirror)
	r.clientReassignsT0ByZnodeTo(4, 2)

	r.pauseBefore(nextZooKeeperWrite)

	wantPhrase(t, "DelayedRequest", r.hold.DelayedRequest(), "to reassign t-0")
}

func TestHoldIsForOperatorUntilControllerRunsFreely(t *testing.T) {
	r := newRig(t)
	r.operatorSends(reassignment(moveTo(t0, 4)))
	r.pauseBefore(startOfEvent)

	r.operatorAbandonsRequest()
	wantEqual(t, "IsForOperator after abandoning", r.hold.IsForOperator(), true)

	r.clientReassignsT0To(4) // as a client
	r.resumeByKeypress()
	wantEqual(t, "IsForOperator after the pause", r.hold.IsForOperator(), false)
}

func TestHoldIsNotForOperatorIfOnlyClientHasAsked(t *testing.T) {
	r := newRig(t)
	r.clientReassignsT0To(4, 2)

	r.pauseBefore(startOfEvent)

	wantEqual(t, "IsForOperator", r.hold.IsForOperator(), false)
}

func TestHoldIsForOperatorUntilQueueIsEmpty(t *testing.T) {
	r := newRig(t)
	r.clientRequestsElection(model.PreferredElection, t0)
	r.operatorSends(reassignment(moveTo(t0, 4)))

	r.runUpTo(startOf("ApiPartitionReassignment"))
	wantEqual(t, "IsForOperator after the client's event", r.hold.IsForOperator(), true)

	r.run()
	wantEqual(t, "IsForOperator after the last event", r.hold.IsForOperator(), false)
}

func TestChangesLiveISRIgnoresTopicsBeingDeleted(t *testing.T) {
	r := newRig(t)
	r.createTopic("u", onBrokers(1))
	r.clientMarksForDeletion("t")
	r.pauseBefore(leaderAndISRWrite)
	alterPartition := func(entry model.AlterPartitionEntry) model.Event {
		request := &model.AlterPartition{Partitions: []model.AlterPartitionEntry{entry}}
		return &model.AlterPartitionReceived{Request: request}
	}

	for tp, want := range map[model.TopicPartition]bool{t0: false, u0: true} {
		byName := alterPartition(model.AlterPartitionEntry{TopicPartition: tp})
		wantEqual(t, "request that names "+tp.Topic, r.hold.ChangesLiveISR(byName), want)

		byID := alterPartition(model.AlterPartitionEntry{TopicID: r.engine.View().Topic(tp.Topic).ID})
		wantEqual(t, "request with the ID of "+tp.Topic, r.hold.ChangesLiveISR(byID), want)

		r.putZnode(model.IsrChangePath("0000000001"), model.EncodeIsrChange([]model.TopicPartition{tp}))
		wantEqual(t, "notification for "+tp.Topic, r.hold.ChangesLiveISR(&model.IsrChangeNotification{}), want)
	}
}

func TestChangesLiveISRCountsUnreadNotification(t *testing.T) {
	r := newRig(t, withoutMirror)

	wantEqual(t, "ChangesLiveISR", r.hold.ChangesLiveISR(&model.IsrChangeNotification{}), true)
}

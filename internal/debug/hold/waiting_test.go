package hold_test

import (
	"testing"

	"kstate/model"
	"kstate/model/znode"
)

// How long a pause may last depends on who is waiting for the controller. These tests check what the Hold knows:
//
//	DelayedRequest   what a client other than the operator is waiting for
//	IsForOperator    whether the operator has made a request of their own
//	ChangesLiveISR   whether an event is a leader's ISR change, for a topic that is not being deleted
//
// The rig (see rig_test.go) has brokers 1 to 4, and partition t-0 on brokers 1, 2 and 3, led by broker 1.
// Its controller moves only when told to: run lets it work until it is idle, and pauseBefore steps it up to
// the named step and leaves it paused there.
// runUpTo also goes to a step, but without a pause by the operator.

func TestDelayedRequestIsNamed(t *testing.T) {
	withTimeout := model.Mutation{TimeoutMillis: 30_000} // makes the client wait for the controller
	newTopic := model.NewTopic{Topic: "u", Partitions: 1, ReplicationFactor: 1}
	grownTopic := model.GrownTopic{Topic: "t", Count: 2}
	tests := []struct {
		request model.Request
		want    string
	}{
		{&model.CreateTopics{Mutation: withTimeout, Topics: []model.NewTopic{newTopic}}, "to create u"},
		{&model.CreatePartitions{Mutation: withTimeout, Topics: []model.GrownTopic{grownTopic}}, "to add partitions to t"},
		{&model.DeleteTopics{Mutation: withTimeout, Topics: []model.TopicOrID{{Topic: "t"}}}, "to delete t"},
		{&model.ElectLeaders{}, "to elect leaders for t-0"},
		{reassignment(moveTo(t0, 4)), "to reassign t-0"},
		{&model.UpdateFeatures{}, "for UpdateFeatures"},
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

// AlterPartition comes from a partition's leader, which doesn't count as a client.
func TestDelayedRequestIgnoresISRChange(t *testing.T) {
	r := newRig(t)
	r.brokerSends(&model.AlterPartition{})

	r.pauseBefore(startOfEvent)

	wantEqual(t, "DelayedRequest", r.hold.DelayedRequest(), "")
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

// The mirror is the Hold's local copy of the znodes. Without it, the Hold knows only what the controller reads.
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

	r.clientSends(reassignment(moveTo(t0, 4)))
	r.resumeByKeypress()
	wantEqual(t, "IsForOperator after the pause", r.hold.IsForOperator(), false)
}

func TestHoldIsNotForOperatorIfOnlyClientHasAsked(t *testing.T) {
	r := newRig(t)
	r.clientSends(reassignment(moveTo(t0, 4, 2)))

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
	tests := []struct {
		name      string
		partition model.TopicPartition
		want      bool
	}{
		{name: "topic being deleted", partition: t0, want: false},
		{name: "live topic", partition: u0, want: true},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			r := newRig(t)
			r.createTopic("u", onBrokers(1))
			r.clientMarksForDeletion("t")
			r.pauseBefore(leaderAndISRWrite)

			byName := alterPartitionEvent(model.AlterPartitionEntry{TopicPartition: tt.partition})
			wantEqual(t, "AlterPartition with the topic's name", r.hold.ChangesLiveISR(byName), tt.want)

			topicID := r.engine.View().Topic(tt.partition.Topic).ID
			byID := alterPartitionEvent(model.AlterPartitionEntry{TopicID: topicID})
			wantEqual(t, "AlterPartition with the topic's ID", r.hold.ChangesLiveISR(byID), tt.want)

			r.putZnode(znode.IsrChangePath("0000000001"), znode.EncodeIsrChange([]model.TopicPartition{tt.partition}))
			wantEqual(t, "notification in ZooKeeper", r.hold.ChangesLiveISR(&model.IsrChangeNotification{}), tt.want)
		})
	}
}

func alterPartitionEvent(entry model.AlterPartitionEntry) model.Event {
	request := &model.AlterPartition{Partitions: []model.AlterPartitionEntry{entry}}
	return &model.AlterPartitionReceived{Request: request}
}

// Without its mirror, the Hold can't tell which partitions a notification names, and assumes the worst.
func TestChangesLiveISRCountsUnreadNotification(t *testing.T) {
	r := newRig(t, withoutMirror)

	wantEqual(t, "ChangesLiveISR", r.hold.ChangesLiveISR(&model.IsrChangeNotification{}), true)
}

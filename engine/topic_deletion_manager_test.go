package engine

import (
	"testing"

	"kstate/internal/zk/server"
	"kstate/model"
)

// Kafka: TopicDeletionManager, and its callers in KafkaController.

// queuedDeletion has the topic t queued, and not yet started.
func queuedDeletion(t *testing.T) *bench {
	b := smallCluster(t)
	b.led(t0, []int32{1, 2}, 1, 2)
	b.create(model.DeleteTopicPath("t"), nil)
	b.e.ctx.QueueTopicDeletion("t")
	return b
}

// Kafka: ControllerContext.cleanPreferredReplicaImbalanceMetric.
func TestDeletionFailsOnALeaderWithoutReplicas(t *testing.T) {
	b := smallCluster(t)
	b.led(t0, nil, 1)
	b.unled(u0)
	for topic, fails := range map[string]bool{"t": true, "u": false} {
		err := b.run(func() error { return b.e.ctx.queueTopicDeletion([]string{topic}, "a test") })
		wantEqual(t, topic+" fails", err != nil, fails)
		wantEqual(t, topic+" is queued", b.e.ctx.IsQueued(topic), true)
	}
}

func TestDeletionIsNotResumedForAnotherTopic(t *testing.T) {
	b := queuedDeletion(t)
	b.led(u0, []int32{1}, 1)
	b.store.Apply(0, server.Delete(model.DeleteTopicPath("t"), server.AnyVersion))
	b.create(model.DeleteTopicPath("typo"), nil)
	failure := &model.TopicDeletionStopReplicaResponseReceived{Broker: 1,
		Partitions: []model.PartitionError{{TopicPartition: u0, Error: model.ErrKafkaStorageError}}}
	for name, cause := range map[string]func() error{
		"a change":          func() error { return b.e.deletion.resumeDeletionForTopics([]string{"u"}, "a test") },
		"a failed deletion": func() error { return b.e.controller.processTopicDeletionStopReplicaResponseReceived(failure) },
		"an unknown marker": b.e.controller.processTopicDeletion,
	} {
		b.succeed(cause)
		wantEqual(t, name, stepsOf[*model.Send](b), nil)
	}
}

func TestDeletionIsNeitherHaltedNorResumedWhileDisabled(t *testing.T) {
	b := queuedDeletion(t)
	b.e.cfg.DeleteTopicEnable = false
	b.succeed(func() error {
		b.e.deletion.markTopicIneligibleForDeletion([]string{"t"}, "a test", model.OfflineReplicas)
		return b.e.deletion.resumeDeletionForTopics([]string{"t"}, "a test")
	})
	wantEqual(t, "marks", stepsOf[*model.Mark](b), nil)
}

func TestDeletionOfAQueuedTopicIsHaltedByAReassignment(t *testing.T) {
	b := queuedDeletion(t)
	b.e.ctx.SetReassigning(t0, true)
	b.succeed(b.e.controller.processTopicDeletion)
	wantEqual(t, "halted by", b.e.ctx.IneligibleReason("t"), model.ReassignmentInProgress)
	wantEqual(t, "requests", stepsOf[*model.Send](b), nil)
}

func TestDeletionIsRetriedAfterAnErrorOfTheWholeRequest(t *testing.T) {
	b := queuedDeletion(t)
	b.succeed(b.e.controller.processTopicDeletion)
	for _, broker := range []int32{1, 2} {
		refusal := &model.TopicDeletionStopReplicaResponseReceived{Broker: broker, Error: model.ErrStaleBrokerEpoch,
			Partitions: []model.PartitionError{{TopicPartition: t0}}}
		b.succeed(func() error { return b.e.controller.processTopicDeletionStopReplicaResponseReceived(refusal) })
	}
	wantEqual(t, "halted by", b.e.ctx.IneligibleReason("t"), model.ReplicaDeletionFailed)

	b.succeed(func() error { return b.e.deletion.resumeDeletionForTopics([]string{"t"}, "a test") })
	wantEqual(t, "state", b.e.ctx.ReplicaState(replicaOn(1, t0)), model.ReplicaDeletionStarted)
	wantEqual(t, "partitions that are removed twice", stepsOf[*model.RefusePartition](b), nil)
}

func TestDeletionRetriesOnlyTheReplicasThatFailed(t *testing.T) {
	b := queuedDeletion(t)
	b.succeed(b.e.controller.processTopicDeletion)
	deleted := replicaOn(1, t0)
	failed := replicaOn(2, t0)
	b.succeed(func() error { return b.e.deletion.completeReplicaDeletion([]model.Replica{deleted}) })
	b.succeed(func() error { return b.e.deletion.failReplicaDeletion([]model.Replica{failed}, "a test") })
	wantEqual(t, "the failed replica", b.e.ctx.ReplicaState(failed), model.OfflineReplica)
	wantEqual(t, "the deleted replica", b.e.ctx.ReplicaState(deleted), model.ReplicaDeletionSuccessful)
	wantEqual(t, "illegal transitions", stepsOf[*model.RefuseReplica](b), nil)
}

func TestDeletionLogsOnlyTheWorkThatItHas(t *testing.T) {
	b := smallCluster(t)
	b.succeed(b.e.deletion.resumeDeletions)
	b.wantLogged("deletion", 0)

	b = queuedDeletion(t)
	b.led(u0, []int32{1}, 1)
	b.putReplicas(u0, model.ReplicaDeletionIneligible)
	b.create(model.DeleteTopicPath("u"), nil)
	b.succeed(b.e.controller.processTopicDeletion)
	b.wantLogged("handling deletion for topics [t u]", 1)
	b.wantLogged("retrying deletion of topics [u]", 1)
	b.wantLogged("non-existing", 0)
}

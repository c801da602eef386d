package engine

import (
	"testing"

	"kstate/model"
	"kstate/model/znode"
)

// These tests call the topic deletion manager on a fixture (see fixture_test.go) in which brokers 1 to 3 are
// live. t0 and u0 are the partitions t-0 and u-0.
//
// Kafka: TopicDeletionManager, and its callers in KafkaController.

// newQueuedDeletionFixture returns a fixture in which the deletion of topic t is queued, but hasn't started.
func newQueuedDeletionFixture(t *testing.T) *fixture {
	f := newThreeBrokerFixture(t)
	f.addOnline(t0, onBrokers(1, 2), withISR(1, 2))
	f.putZnode(znode.DeleteTopicPath("t"), nil)
	f.ctx.QueueTopicDeletion("t")
	return f
}

// Queuing a topic updates the imbalance metric, which fails for a partition that has a leader but no
// replicas. The topic is queued nonetheless.
// Kafka: ControllerContext.cleanPreferredReplicaImbalanceMetric.
func TestQueuingDeletionFailsOnLeaderWithoutReplicas(t *testing.T) {
	f := newThreeBrokerFixture(t)
	f.addOnline(t0, onBrokers(), withISR(1))
	f.addNew(u0, onBrokers())
	queue := func(topic string) error {
		return f.runEvent(func() error { return f.ctx.queueTopicDeletion([]string{topic}, "a test") })
	}

	if err := queue("t"); err == nil {
		t.Error("queuing the topic with a leader succeeded, want an error")
	}
	if err := queue("u"); err != nil {
		t.Errorf("queuing the topic without a leader: %v", err)
	}
	wantEqual(t, "t is queued", f.ctx.IsQueued("t"), true)
	wantEqual(t, "u is queued", f.ctx.IsQueued("u"), true)
}

// Events that concern only other topics must not start the deletion of topic t.
func TestDeletionIsNotResumedForAnotherTopic(t *testing.T) {
	f := newQueuedDeletionFixture(t)
	f.addOnline(u0, onBrokers(1), withISR(1))
	f.deleteZnode(znode.DeleteTopicPath("t"))
	f.putZnode(znode.DeleteTopicPath("typo"), nil)
	failure := &model.TopicDeletionStopReplicaResponseReceived{
		Broker:     1,
		Partitions: []model.PartitionError{{TopicPartition: u0, Error: model.ErrKafkaStorageError}},
	}

	events := map[string]func() error{
		"a change to topic u": func() error {
			return f.deletion.resumeDeletionForTopics([]string{"u"}, "a test")
		},
		"a failed deletion of u-0": func() error {
			return f.controller.processTopicDeletionStopReplicaResponseReceived(failure)
		},
		"a marker for an unknown topic": f.controller.processTopicDeletion,
	}
	for name, event := range events {
		f.mustRunEvent(event)
		wantEqual(t, "requests after "+name, OfType[*model.Send](f.steps), nil)
	}
}

func TestDeletionIsNeitherHaltedNorResumedWhileDisabled(t *testing.T) {
	f := newQueuedDeletionFixture(t)
	f.cfg.DeleteTopicEnable = false

	f.mustRunEvent(func() error {
		f.deletion.markTopicIneligibleForDeletion([]string{"t"}, "a test", model.OfflineReplicas)
		return f.deletion.resumeDeletionForTopics([]string{"t"}, "a test")
	})

	wantEqual(t, "changes to the topic's deletion state", OfType[*model.Mark](f.steps), nil)
}

func TestDeletionIsHaltedByReassignment(t *testing.T) {
	f := newQueuedDeletionFixture(t)
	f.ctx.SetReassigning(t0, true)

	f.mustRunEvent(f.controller.processTopicDeletion)

	wantEqual(t, "why t is ineligible", f.ctx.IneligibleReason("t"), model.ReassignmentInProgress)
	f.wantNoRequests()
}

func TestDeletionIsRetriedAfterTopLevelError(t *testing.T) {
	f := newQueuedDeletionFixture(t)
	f.mustRunEvent(f.controller.processTopicDeletion)

	// Both brokers reject the request as a whole, without an error for the partition.
	for _, broker := range []int32{1, 2} {
		rejection := &model.TopicDeletionStopReplicaResponseReceived{
			Broker:     broker,
			Error:      model.ErrStaleBrokerEpoch,
			Partitions: []model.PartitionError{{TopicPartition: t0}},
		}
		f.mustRunEvent(func() error { return f.controller.processTopicDeletionStopReplicaResponseReceived(rejection) })
	}
	wantEqual(t, "why t is ineligible", f.ctx.IneligibleReason("t"), model.ReplicaDeletionFailed)

	// The retry deletes the replicas again, but doesn't repeat the partition's transitions.
	f.mustRunEvent(func() error { return f.deletion.resumeDeletionForTopics([]string{"t"}, "a test") })
	wantEqual(t, "state of t-0 on broker 1", f.ctx.ReplicaState(replicaOn(1, t0)), model.ReplicaDeletionStarted)
	wantEqual(t, "illegal partition transitions", OfType[*model.RefusePartition](f.steps), nil)
}

func TestDeletionRetriesOnlyFailedReplicas(t *testing.T) {
	f := newQueuedDeletionFixture(t)
	f.mustRunEvent(f.controller.processTopicDeletion)
	deleted := replicaOn(1, t0)
	failed := replicaOn(2, t0)

	f.mustRunEvent(func() error { return f.deletion.completeReplicaDeletion([]model.Replica{deleted}) })
	f.mustRunEvent(func() error { return f.deletion.failReplicaDeletion([]model.Replica{failed}, "a test") })

	wantEqual(t, "state of the failed replica", f.ctx.ReplicaState(failed), model.OfflineReplica)
	wantEqual(t, "state of the deleted replica", f.ctx.ReplicaState(deleted), model.ReplicaDeletionSuccessful)
	wantEqual(t, "illegal replica transitions", OfType[*model.RefuseReplica](f.steps), nil)
}

func TestDeletionLogsNothingWhenIdle(t *testing.T) {
	f := newThreeBrokerFixture(t)

	f.mustRunEvent(f.deletion.resumeDeletions)

	f.wantLogLines(0, "deletion")
}

func TestDeletionLogsHandledAndRetriedTopics(t *testing.T) {
	f := newQueuedDeletionFixture(t)
	f.addOnline(u0, onBrokers(1), withISR(1))
	f.setReplicaStates(u0, model.ReplicaDeletionIneligible)
	f.putZnode(znode.DeleteTopicPath("u"), nil)

	f.mustRunEvent(f.controller.processTopicDeletion)

	f.wantLogLines(1, "handling deletion for topics [t u]")
	f.wantLogLines(1, "retrying deletion of topics [u]")
	f.wantLogLines(0, "non-existing")
}

package app_test

import (
	"testing"

	"kstate/internal/lab"
	"kstate/internal/testkit/labtest"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/frame"
	"kstate/model/znode"
)

// These tests delete a topic in a labtest.Lab, a simulated cluster with kstate's controller. The topic
// orders has three partitions, each on brokers 1 to 3. The other topics are clicks and unclean.

const (
	ordersPartitions = 3

	// The other topics together.
	otherPartitions = 3
	otherReplicas   = 6
)

// ordersZnodes returns the znodes of orders in the order in which Kafka deletes them: the topic's
// tree from the bottom up, then its config, and finally the deletion marker.
func ordersZnodes() []string {
	var paths []string
	for n := range int32(ordersPartitions) {
		tp := model.TP("orders", n)
		paths = append(paths, znode.TopicPartitionStatePath(tp), znode.TopicPartitionPath(tp))
	}
	return append(paths,
		znode.TopicPartitionsPath("orders"),
		znode.TopicPath("orders"),
		znode.TopicConfigPath("orders"),
		znode.DeleteTopicPath("orders"),
	)
}

func watchOrdersDeletions(l *labtest.Lab) *labtest.Deletions {
	return l.WatchDeletions(znode.TopicPath("orders"), znode.TopicConfigPath("orders"), znode.DeleteTopicPath("orders"))
}

func awaitDeletion(l *labtest.Lab, topic string) frame.Frame {
	l.T.Helper()
	return l.Await(topic+" is deleted", func(f *frame.Frame) bool { return !f.View.KnowsTopic(topic) && labtest.Idle(f) })
}

func TestDeletionWaitsForDeadBroker(t *testing.T) {
	t.Parallel()
	l := labtest.Start(t, lab.Options{Brokers: 3})
	l.AwaitDefaultTopics()

	// The six replicas on the live brokers are deleted, but the three on broker 3 hold up the topic.
	l.KillAndExpire(3)
	l.Do(command.DeleteTopic{Topic: "orders"})
	shown := l.Await("the deletion is blocked", func(f *frame.Frame) bool {
		blocked := f.View.TopicsIneligibleForDeletion.Has("orders") && labtest.Idle(f)
		return blocked && f.View.Topic("orders").ReplicaCounts[model.ReplicaDeletionSuccessful] == 6
	})

	topic := shown.View.Topic("orders")
	ineligible := stepsContaining[*model.MoveReplica](&shown, "@3 OfflineReplica -> ReplicaDeletionIneligible")
	checkEqual(t, "reason", shown.View.IneligibleReason("orders"), model.OfflineReplicas)
	checkEqual(t, "offline replicas", topic.ReplicaCounts[model.OfflineReplica], 3)
	checkEqual(t, "nonexistent partitions", topic.PartitionCounts[model.NonExistentPartition], 3)
	checkEqual(t, "replicas on broker 3 that became ineligible", len(ineligible), 3)
	checkEqual(t, "deletion marker exists", znodeExists(l, znode.DeleteTopicPath("orders")), true)

	// The deletion finishes when the broker returns.
	l.RestartBroker(3)
	shown = awaitDeletion(l, "orders")

	for _, path := range ordersZnodes() {
		checkEqual(t, path+" exists", znodeExists(l, path), false)
	}
	checkEqual(t, "topics to be deleted", shown.View.TopicsToBeDeleted.Len(), 0)
	checkEqual(t, "topics ineligible for deletion", shown.View.TopicsIneligibleForDeletion.Len(), 0)
	l.AwaitOnline(otherPartitions, otherReplicas)
}

func TestReturningBrokerDeletesItsReplica(t *testing.T) {
	t.Parallel()
	l := labtest.Start(t, lab.Options{Brokers: 3})
	l.AwaitDefaultTopics()
	l.KillAndExpire(2)
	l.Do(command.DeleteTopic{Topic: "clicks"}) // it is on brokers 1 and 2
	l.Await("the deletion is blocked", func(f *frame.Frame) bool {
		return f.View.TopicsIneligibleForDeletion.Has("clicks") && labtest.Idle(f)
	})

	l.RestartBroker(2)
	awaitDeletion(l, "clicks")

	brokers := l.Cluster().Cluster() // the simulated brokers themselves, not the controller's view of them
	for _, id := range []int32{1, 2} {
		if replica, found := brokers.Broker(id).Snapshot().Find(clicks0); found {
			t.Errorf("broker %d: got replica %+v, want it deleted", id, replica)
		}
	}
}

func TestMarkerFromZooKeeperClientDeletesTopic(t *testing.T) {
	l := labtest.Start(t, lab.Options{Brokers: 3})
	l.AwaitDefaultTopics()
	client := labtest.Client(t, l.Cluster().Addr())
	deletions := watchOrdersDeletions(l)

	labtest.CreateMarker(t, client, "orders")
	f := awaitDeletion(l, "orders")

	checkEqual(t, "deleted znodes", deletions.List(), ordersZnodes())
	removed := stepsContaining[*model.MoveReplica](&f, "ReplicaDeletionSuccessful -> NonExistentReplica")
	checkEqual(t, "replicas removed in the history", len(removed), 9)
	if edge := f.LastReplicaEdge; edge == nil || edge.To != model.NonExistentReplica {
		t.Errorf("last replica transition: got %+v, want one to NonExistentReplica", edge)
	}
}

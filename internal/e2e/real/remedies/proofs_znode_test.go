//go:build real

package remedies_test

import (
	"fmt"
	"strings"
	"time"

	"github.com/go-zookeeper/zk"
	"github.com/twmb/franz-go/pkg/kadm"

	"kstate/internal/diagnose/rules"
	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/realtest"
	"kstate/internal/testkit/wait"
	"kstate/model"
)

// This file has the proofs of TestRealRemediesHold for znodes that were changed by hand.
// A proof breaks a cluster of three brokers, and then follows kstate's advice (see remedies_test.go):
//
//   - op.ApplyRemedy(remedy, finding, subject) waits until "kstate why SUBJECT" has that finding and
//     offers that remedy, carries the remedy out, and waits until the finding is gone.
//   - op.CheckRecovered(producer, remedy) checks that the producer's topic takes writes, and has lost no
//     records unless the remedy announced it.

// proveLostWatch recreates /admin/delete_topics, which costs the controller its watch on that znode.
func proveLostWatch(op *realtest.Operator) {
	producer := createTopicWithProducer(op, "watched", onBrokers(1, 2))
	op.RemoveTree(model.DeleteTopicsPath)
	op.Cluster.Put(model.DeleteTopicsPath, "")

	remedy := op.ApplyRemedy(rules.MoveController, rules.ControllerWatchLost, "controller")
	op.CheckRecovered(producer, remedy)
}

// proveRemovedState removes a partition's state znode. The remedy restores writes, but leaves the
// follower out of sync, which is why it isn't in rules.TestedKinds. It must announce that side effect,
// and the next audit must offer a cure.
func proveRemovedState(op *realtest.Operator) {
	producer := createTopicWithProducer(op, "meters", onBrokers(2, 3))

	oldEnough := time.After(minAgeForRecreatedState)
	raiseLeaderEpoch(op, "meters")
	<-oldEnough
	op.RemoveTree(model.TopicPartitionPath(model.TP("meters", 0)))

	remedy := op.ApplyRemedy(moveControllerThenRestartBroker, rules.PartitionNotInitialized, "partition meters-0")
	giveFollowerTimeToCatchUp(producer)
	if _, isr, _ := op.Partition0("meters"); len(isr) != 1 {
		op.T.Fatalf("ISR = %v, want only the leader", isr)
	}
	sideEffects := remedy.Price
	if want := "will stay out of sync until"; !strings.Contains(sideEffects, want) {
		op.T.Fatalf("announced side effects = %q, want them to contain %q", sideEffects, want)
	}

	op.ApplyAdvice("raise the leader epoch") // from kstate audit
	op.CheckRecovered(producer, remedy)
}

// giveFollowerTimeToCatchUp waits for 50 more records, which takes a few seconds.
func giveFollowerTimeToCatchUp(producer *realtest.Writer) {
	for range 10 {
		producer.AwaitWrites()
	}
}

// proveEarlierTopic recreates a topic's znode with another topic ID, while the brokers still have the
// old logs. It tries both remedies for that.
func proveEarlierTopic(op *realtest.Operator) {
	op.Flags = []string{"--ask-brokers"} // in ZooKeeper it looks like any new topic
	changeTopicIDAndRecover(op, "carts0", model.Uuid{7, 0}, moveControllerThenRecreateTopic)
	changeTopicIDAndRecover(op, "carts1", model.Uuid{7, 1}, removeLogsThenMoveController)
}

// changeTopicIDAndRecover also checks that the remedy keeps the topic's config.
func changeTopicIDAndRecover(op *realtest.Operator, topic string, newID model.Uuid, kind model.RemedyKind) {
	const retentionMs = "7200000"
	producer := createTopicWithProducer(op, topic, onBrokers(2, 3), "retention.ms="+retentionMs)
	op.RemoveTree(model.TopicPath(topic))
	op.AwaitForgotten(topic)
	sameReplicas := model.ReplicaAssignment{Replicas: []int32{2, 3}}
	recreated := model.TopicAssignment{
		Version:    3,
		ID:         newID,
		Partitions: []model.PartitionAssignment{{ReplicaAssignment: sameReplicas}},
	}
	op.Cluster.Put(model.TopicPath(topic), string(model.EncodeTopic(recreated)))

	remedy := op.ApplyRemedy(kind, rules.PartitionNotInitialized, "partition "+topic+"-0")

	config, _, _ := op.Cluster.Conn.Get(op.Cluster.Chroot + model.TopicConfigPath(topic))
	if !strings.Contains(string(config), retentionMs) {
		op.T.Errorf("config of %s = %s, want retention.ms=%s", topic, config, retentionMs)
	}
	op.CheckRecovered(producer, remedy)
}

// proveRestored rolls a topic's znodes back to before a reassignment, as restoring a backup would.
func proveRestored(op *realtest.Operator) {
	producer := createTopicWithProducer(op, "restored", onBrokers(1, 2))
	conn := op.Cluster.Conn
	topicPath := op.Cluster.Chroot + model.TopicPath("restored")
	statePath := op.Cluster.Chroot + model.TopicPartitionStatePath(model.TP("restored", 0))
	oldTopic, _, err := conn.Get(topicPath)
	must(op.T, err)
	oldState, _, err := conn.Get(statePath)
	must(op.T, err)

	op.Reassign("restored", 3, 2)
	op.AwaitReplicas("restored", 3, 2)
	producer.AwaitWrites()

	// Recreating the state znode also rolls back its version.
	_, err = conn.Multi(
		&zk.SetDataRequest{Path: topicPath, Data: oldTopic, Version: anyVersion},
		&zk.DeleteRequest{Path: statePath, Version: anyVersion},
		&zk.CreateRequest{Path: statePath, Data: oldState, Acl: zk.WorldACL(zk.PermAll)},
	)
	must(op.T, err)

	op.ApplyAdvice("leave all brokers and the controller running", "--ask-brokers")
	op.ApplyAdvice("move the controller to another broker, then restart", "--ask-brokers")
	op.CheckRecovered(producer, model.Remedy{}) // no loss was announced
}

// This file has the proofs of TestRealRemediesHold for deletion markers that were changed by hand.
// A proof breaks a cluster of three brokers, and then follows kstate's advice (see remedies_test.go):
//
//   - op.ApplyRemedy(remedy, finding, subject) waits until "kstate why SUBJECT" has that finding and
//     offers that remedy, carries the remedy out, and waits until the finding is gone.
//   - op.CheckRecovered(producer, remedy) checks that the producer's topic takes writes, and has lost no
//     records unless the remedy announced it.

// proveOffsetsMarked marks __consumer_offsets for deletion while broker 3 is down. It tries both
// remedies for that, and a committed offset must survive.
func proveOffsetsMarked(op *realtest.Operator) {
	const (
		group           = "readers"
		committedOffset = 3
		offsetsTopic    = model.GroupMetadataTopic
	)
	producer := createTopicWithProducer(op, "read", onBrokers(1, 2, 3))
	var offsets kadm.Offsets
	offsets.Add(kadm.Offset{Topic: "read", Partition: 0, At: committedOffset, LeaderEpoch: -1})
	wait.For(op.T, "the offset commit to succeed", func() bool {
		return op.Admin.CommitAllOffsets(clitest.TimeoutContext(op.T), group, offsets) == nil
	})
	op.Stop(3)

	markOffsetsTopicDuringFailover(op)
	op.ApplyRemedy(rules.CancelDeletion, rules.InternalTopicDeleting, "topic "+offsetsTopic)
	producer.AwaitWrites()

	markOffsetsTopicDuringFailover(op)
	remedy := op.ApplyRemedy(cancelDeletionThenStartBroker, rules.InternalTopicDeleting, "topic "+offsetsTopic)
	producer.AwaitWrites()

	// A new coordinator has to load the offset from its log.
	op.ChangeLeader(offsetsTopic)
	wait.For(op.T, "the committed offset", func() bool {
		fetched, err := op.Admin.FetchOffsets(clitest.TimeoutContext(op.T), group)
		offset, _ := fetched.Lookup("read", 0)
		return err == nil && offset.At == committedOffset
	})
	op.CheckRecovered(producer, remedy)
}

// markOffsetsTopicDuringFailover creates the marker and forces a failover in one transaction. A running
// controller would start deleting at once, but one that finds the marker as it takes over waits for
// broker 3.
func markOffsetsTopicDuringFailover(op *realtest.Operator) {
	chroot := op.Cluster.Chroot
	_, err := op.Cluster.Conn.Multi(
		&zk.DeleteRequest{Path: chroot + model.ControllerPath, Version: anyVersion},
		&zk.CreateRequest{Path: chroot + model.DeleteTopicPath(model.GroupMetadataTopic), Acl: zk.WorldACL(zk.PermAll)},
	)
	must(op.T, err)
}

// proveMarkerRemoved removes the marker of a deletion that is waiting for broker 3, which has the last
// copy of the records.
func proveMarkerRemoved(op *realtest.Operator) {
	producer := startBlockedDeletion(op)
	removeMarkerAndRecover(op, producer)
}

// proveMarkerRemovedAfterFailover is like proveMarkerRemoved, but a controller failover first makes
// brokers 1 and 2 recreate their logs, empty.
func proveMarkerRemovedAfterFailover(op *realtest.Operator) {
	producer := startBlockedDeletion(op)
	op.RemoveTree(model.ControllerPath)
	waitForLogCount(op, producer.Topic, 2)
	removeMarkerAndRecover(op, producer)
}

// startBlockedDeletion deletes a new topic while broker 3 is down, and waits until the other brokers
// have deleted their logs.
func startBlockedDeletion(op *realtest.Operator) *realtest.Writer {
	// With min.insync.replicas=3, broker 3 has every acknowledged record.
	producer := createTopicWithProducer(op, "unmarked", onBrokers(1, 2, 3), "min.insync.replicas=3")
	op.Stop(3)
	op.Cluster.Put(model.DeleteTopicPath(producer.Topic), "")
	waitForLogCount(op, producer.Topic, 0)
	return producer
}

func removeMarkerAndRecover(op *realtest.Operator, producer *realtest.Writer) {
	op.RemoveTree(model.DeleteTopicPath(producer.Topic))
	subject := "topic " + producer.Topic

	// The znodes look like a controller takeover in progress, so kstate first gives a new controller time.
	wait.For(op.T, "the end of the takeover", func() bool {
		return !strings.Contains(op.Why(subject).Out, "only just elected")
	})

	// ZooKeeper alone doesn't show the cause, so kstate must suggest querying the brokers.
	const anyStderr = ""
	op.Why(subject).Check(op.T, clitest.ExitFound, "kstate audit --ask-brokers", anyStderr)

	op.Flags = []string{"--ask-brokers"}
	remedy := op.ApplyRemedy(cancelDeletionThenStartBroker, rules.OfflinePartition, subject)
	op.CheckRecovered(producer, remedy)
}

// waitForLogCount waits until the live brokers together have the given number of logs for a topic.
func waitForLogCount(op *realtest.Operator, topic string, want int) {
	wait.For(op.T, fmt.Sprint(want, " logs on the live brokers"), func() bool {
		dirs, err := op.Admin.DescribeAllLogDirs(clitest.TimeoutContext(op.T), nil)
		count := 0
		dirs.Each(func(dir kadm.DescribedLogDir) { count += len(dir.Topics[topic]) })
		return err == nil && count == want
	})
}

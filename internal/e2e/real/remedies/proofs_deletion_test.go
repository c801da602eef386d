//go:build real

package remedies_test

import (
	"fmt"
	"strings"

	"github.com/go-zookeeper/zk"
	"github.com/twmb/franz-go/pkg/kadm"

	"kstate/internal/diagnose/rules"
	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/realtest"
	"kstate/internal/testkit/wait"
	"kstate/model"
	"kstate/model/znode"
)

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
		&zk.DeleteRequest{Path: chroot + znode.ControllerPath, Version: anyVersion},
		&zk.CreateRequest{Path: chroot + znode.DeleteTopicPath(model.GroupMetadataTopic), Acl: zk.WorldACL(zk.PermAll)},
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
	op.RemoveTree(znode.ControllerPath)
	waitForLogCount(op, producer.Topic, 2)
	removeMarkerAndRecover(op, producer)
}

// startBlockedDeletion deletes a new topic while broker 3 is down, and waits until the other brokers
// have deleted their logs.
func startBlockedDeletion(op *realtest.Operator) *realtest.Writer {
	// With min.insync.replicas=3, broker 3 has every acknowledged record.
	producer := createTopicWithProducer(op, "unmarked", onBrokers(1, 2, 3), "min.insync.replicas=3")
	op.Stop(3)
	op.Cluster.Put(znode.DeleteTopicPath(producer.Topic), "")
	waitForLogCount(op, producer.Topic, 0)
	return producer
}

func removeMarkerAndRecover(op *realtest.Operator, producer *realtest.Writer) {
	op.RemoveTree(znode.DeleteTopicPath(producer.Topic))
	subject := "topic " + producer.Topic

	// The znodes look like a controller takeover in progress, so kstate first gives a new controller time.
	wait.For(op.T, "the end of the takeover", func() bool {
		return !strings.Contains(op.Why(subject).Out, "has not finished taking over")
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

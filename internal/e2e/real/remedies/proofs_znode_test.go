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
// p.CreateTopicWithWriter(name, config, replicas...) creates a topic and starts a producer, p.ApplyRemedy carries out a
// remedy, and p.CheckRecovered checks that the topic takes writes and lost no records unannounced.
// remedies_test.go has the details.

// proveLostWatch recreates /admin/delete_topics, which costs the controller its watch on that znode.
func proveLostWatch(p *realtest.Operator) {
	producer := p.CreateTopicWithWriter("watched", nil, 1, 2)
	p.RemoveTree(model.DeleteTopicsPath)
	p.Cluster.Put(model.DeleteTopicsPath, "")

	remedy := p.ApplyRemedy(rules.MoveController, rules.ControllerWatchLost, "controller")
	p.CheckRecovered(producer, remedy)
}

// proveRemovedState removes a partition's state znode. The remedy restores writes, but leaves the
// follower out of sync, which is why it isn't in rules.TestedKinds. It must announce that side effect,
// and the next audit must offer a cure.
func proveRemovedState(p *realtest.Operator) {
	producer := p.CreateTopicWithWriter("meters", nil, 2, 3)

	// Raise the leader epoch above what the remedy's restarts will reach. Also let the topic age, because
	// a state znode that is recreated too soon looks like the original.
	oldEnough := time.After(11 * time.Second)
	for range 4 {
		p.ChangeLeader("meters")
	}
	<-oldEnough
	p.RemoveTree(model.TopicPartitionPath(model.TP("meters", 0)))

	remedy := p.ApplyRemedy(moveThenRestart, rules.PartitionNotInitialized, "partition meters-0")
	for range 10 { // long enough for a healthy follower to catch up
		producer.AwaitWrites()
	}
	if _, isr, _ := p.Partition0("meters"); len(isr) != 1 {
		p.T.Fatalf("ISR = %v, want only the leader", isr)
	}
	if want := "will stay out of sync until"; !strings.Contains(remedy.Price, want) {
		p.T.Fatalf("announced side effects = %q, want them to contain %q", remedy.Price, want)
	}

	p.ApplyAdvice("raise the leader epoch")
	p.CheckRecovered(producer, remedy)
}

// proveEarlierTopic recreates a topic's znode with another topic ID, while the brokers still have the
// old logs. It tries both remedies for that, and each must keep the topic's config.
func proveEarlierTopic(p *realtest.Operator) {
	const retentionMs = "7200000"
	p.Flags = []string{"--ask-brokers"} // in ZooKeeper it looks like any new topic

	for i, kind := range []model.RemedyKind{moveThenRecreate, removeThenMove} {
		topic := fmt.Sprint("carts", i)
		producer := p.CreateTopicWithWriter(topic, map[string]string{"retention.ms": retentionMs}, 2, 3)
		p.RemoveTree(model.TopicPath(topic))
		p.AwaitForgotten(topic)
		sameReplicas := model.ReplicaAssignment{Replicas: []int32{2, 3}}
		recreated := model.TopicAssignment{
			Version:    3,
			ID:         model.Uuid{7, byte(i)},
			Partitions: []model.PartitionAssignment{{ReplicaAssignment: sameReplicas}},
		}
		p.Cluster.Put(model.TopicPath(topic), string(model.EncodeTopic(recreated)))

		remedy := p.ApplyRemedy(kind, rules.PartitionNotInitialized, "partition "+topic+"-0")

		config, _, _ := p.Cluster.Conn.Get(p.Cluster.Chroot + model.TopicConfigPath(topic))
		if !strings.Contains(string(config), retentionMs) {
			p.T.Errorf("config of %s = %s, want retention.ms=%s", topic, config, retentionMs)
		}
		p.CheckRecovered(producer, remedy)
	}
}

// proveOffsetsMarked marks __consumer_offsets for deletion while broker 3 is down. It tries both
// remedies for that, and a committed offset must survive.
func proveOffsetsMarked(p *realtest.Operator) {
	const (
		group           = "readers"
		committedOffset = 3
		offsetsTopic    = model.GroupMetadataTopic
	)
	producer := p.CreateTopicWithWriter("read", nil, 1, 2, 3)
	var offsets kadm.Offsets
	offsets.Add(kadm.Offset{Topic: "read", Partition: 0, At: committedOffset, LeaderEpoch: -1})
	wait.For(p.T, "the offset commit to succeed", func() bool {
		return p.Admin.CommitAllOffsets(clitest.TimeoutContext(p.T), group, offsets) == nil
	})
	p.Stop(3)

	marker := p.Cluster.Chroot + model.DeleteTopicPath(offsetsTopic)
	var remedy model.Remedy
	for _, kind := range []model.RemedyKind{rules.CancelDeletion, cancelThenStart} {
		// A running controller would start deleting at once. One that finds the marker when it takes
		// over waits for broker 3, so force a failover in the same transaction.
		_, err := p.Cluster.Conn.Multi(
			&zk.DeleteRequest{Path: p.Cluster.Chroot + model.ControllerPath, Version: -1},
			&zk.CreateRequest{Path: marker, Acl: zk.WorldACL(zk.PermAll)},
		)
		must(p.T, err)

		remedy = p.ApplyRemedy(kind, rules.InternalTopicDeleting, "topic "+offsetsTopic)
		producer.AwaitWrites()
	}

	// A new coordinator has to load the offset from its log.
	p.ChangeLeader(offsetsTopic)
	wait.For(p.T, "the committed offset", func() bool {
		fetched, err := p.Admin.FetchOffsets(clitest.TimeoutContext(p.T), group)
		offset, _ := fetched.Lookup("read", 0)
		return err == nil && offset.At == committedOffset
	})
	p.CheckRecovered(producer, remedy)
}

// proveMarkerRemoved removes the marker of a deletion that is waiting for broker 3, which has the last
// copy of the records.
func proveMarkerRemoved(p *realtest.Operator) {
	producer := startBlockedDeletion(p)
	removeMarkerAndRecover(p, producer)
}

// proveMarkerRemovedAfterFailover is like proveMarkerRemoved, but a controller failover first makes
// brokers 1 and 2 recreate their logs, empty.
func proveMarkerRemovedAfterFailover(p *realtest.Operator) {
	producer := startBlockedDeletion(p)
	p.RemoveTree(model.ControllerPath)
	waitForLogCount(p, producer.Topic, 2)
	removeMarkerAndRecover(p, producer)
}

// startBlockedDeletion deletes a new topic while broker 3 is down, and waits until the other brokers
// have deleted their logs.
func startBlockedDeletion(p *realtest.Operator) *realtest.Writer {
	// With min.insync.replicas=3, broker 3 has every acknowledged record.
	producer := p.CreateTopicWithWriter("unmarked", map[string]string{"min.insync.replicas": "3"}, 1, 2, 3)
	p.Stop(3)
	p.Cluster.Put(model.DeleteTopicPath(producer.Topic), "")
	waitForLogCount(p, producer.Topic, 0)
	return producer
}

func removeMarkerAndRecover(p *realtest.Operator, producer *realtest.Writer) {
	p.RemoveTree(model.DeleteTopicPath(producer.Topic))
	subject := "topic " + producer.Topic

	// The znodes look like a controller takeover in progress, so kstate first gives a new controller time.
	wait.For(p.T, "the end of the takeover", func() bool {
		return !strings.Contains(p.Why(subject).Out, "only just elected")
	})

	// ZooKeeper alone doesn't show the cause, so kstate must suggest querying the brokers.
	p.Why(subject).Check(p.T, clitest.ExitFound, "kstate audit --ask-brokers", "")
	p.Flags = []string{"--ask-brokers"}
	remedy := p.ApplyRemedy(cancelThenStart, rules.OfflinePartition, subject)
	p.CheckRecovered(producer, remedy)
}

// waitForLogCount waits until the live brokers together have the given number of logs for a topic.
func waitForLogCount(p *realtest.Operator, topic string, want int) {
	wait.For(p.T, fmt.Sprint(want, " logs on the live brokers"), func() bool {
		dirs, err := p.Admin.DescribeAllLogDirs(clitest.TimeoutContext(p.T), nil)
		count := 0
		dirs.Each(func(dir kadm.DescribedLogDir) { count += len(dir.Topics[topic]) })
		return err == nil && count == want
	})
}

// proveRestored rolls a topic's znodes back to before a reassignment, as restoring a backup would.
func proveRestored(p *realtest.Operator) {
	producer := p.CreateTopicWithWriter("restored", nil, 1, 2)
	conn := p.Cluster.Conn
	topicPath := p.Cluster.Chroot + model.TopicPath("restored")
	statePath := p.Cluster.Chroot + model.TopicPartitionStatePath(model.TP("restored", 0))
	oldTopic, _, err := conn.Get(topicPath)
	must(p.T, err)
	oldState, _, err := conn.Get(statePath)
	must(p.T, err)

	p.Reassign("restored", 3, 2)
	p.AwaitReplicas("restored", 3, 2)
	producer.AwaitWrites()

	// Recreating the state znode also rolls back its version.
	_, err = conn.Multi(
		&zk.SetDataRequest{Path: topicPath, Data: oldTopic, Version: -1},
		&zk.DeleteRequest{Path: statePath, Version: -1},
		&zk.CreateRequest{Path: statePath, Data: oldState, Acl: zk.WorldACL(zk.PermAll)},
	)
	must(p.T, err)

	p.ApplyAdvice("leave all brokers and the controller running", "--ask-brokers")
	p.ApplyAdvice("move the controller to another broker, then restart", "--ask-brokers")
	p.CheckRecovered(producer, model.Remedy{}) // no loss was announced
}

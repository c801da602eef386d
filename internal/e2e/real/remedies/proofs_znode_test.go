//go:build real

package remedies_test

import (
	"strings"
	"time"

	"github.com/go-zookeeper/zk"

	"kstate/internal/diagnose/rules"
	"kstate/internal/testkit/realtest"
	"kstate/model"
	"kstate/model/finding"
	"kstate/model/znode"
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
	op.RemoveTree(znode.DeleteTopicsPath)
	op.Cluster.Put(znode.DeleteTopicsPath, "")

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
	op.RemoveTree(znode.TopicPartitionPath(model.TP("meters", 0)))

	remedy := op.ApplyRemedy(moveControllerThenRestartBroker, rules.PartitionNotInitialized, "partition meters-0")
	giveFollowerTimeToCatchUp(producer)
	if _, isr, _ := op.Partition0("meters"); len(isr) != 1 {
		op.T.Fatalf("ISR = %v, want only the leader", isr)
	}
	sideEffects := remedy.SideEffects.String()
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
func changeTopicIDAndRecover(op *realtest.Operator, topic string, newID model.Uuid, kind finding.RemedyKind) {
	const retentionMs = "7200000"
	producer := createTopicWithProducer(op, topic, onBrokers(2, 3), "retention.ms="+retentionMs)
	op.RemoveTree(znode.TopicPath(topic))
	op.AwaitForgotten(topic)
	sameReplicas := model.ReplicaAssignment{Replicas: []int32{2, 3}}
	recreated := znode.TopicAssignment{
		Version:    3,
		ID:         newID,
		Partitions: []znode.PartitionAssignment{{ReplicaAssignment: sameReplicas}},
	}
	op.Cluster.Put(znode.TopicPath(topic), string(znode.EncodeTopic(recreated)))

	remedy := op.ApplyRemedy(kind, rules.PartitionNotInitialized, "partition "+topic+"-0")

	config, _, _ := op.Cluster.Conn.Get(op.Cluster.Chroot + znode.TopicConfigPath(topic))
	if !strings.Contains(string(config), retentionMs) {
		op.T.Errorf("config of %s = %s, want retention.ms=%s", topic, config, retentionMs)
	}
	op.CheckRecovered(producer, remedy)
}

// proveRestored rolls a topic's znodes back to before a reassignment, as restoring a backup would.
func proveRestored(op *realtest.Operator) {
	producer := createTopicWithProducer(op, "restored", onBrokers(1, 2))
	conn := op.Cluster.Conn
	topicPath := op.Cluster.Chroot + znode.TopicPath("restored")
	statePath := op.Cluster.Chroot + znode.TopicPartitionStatePath(model.TP("restored", 0))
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
	op.CheckRecovered(producer, finding.Remedy{}) // no loss was announced
}

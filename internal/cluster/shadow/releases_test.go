package shadow

// The tracker's engine behaves like Kafka 3.9, and so expects writes that older controllers never
// make. These tests check that it follows those controllers anyway. Most of them pause the rig's
// controller (see rig_test.go) and make the old release's writes by hand.
//
// "a-0 A>B" is a partition's transition from state A to B, and "a-0@1 A>B" that of its replica on broker 1.

import (
	"slices"
	"testing"
	"time"

	"kstate/engine"
	"kstate/model"
	"kstate/model/znode"
)

// newKafka22Rig returns a rig with the znodes of Kafka 2.2, a paused controller and an attached
// tracker. It has brokers 1 to 3, partition a-0 with replicas 1,2, and b-0 with replicas 2,1. If replicas
// are given, it also has partition c-0 with those.
func newKafka22Rig(t *testing.T, replicasOfC ...int32) *testRig {
	rig := newRigWithConfig(t, func(c *engine.Config) { c.IBP = model.IBP_2_2_IV1 }, 1, 2, 3)
	rig.create(znode.TopicPath("a"), oldTopicZnode("1,2"))
	rig.create(znode.TopicPath("b"), oldTopicZnode("2,1"))
	if replicasOfC != nil {
		rig.create(znode.TopicPath("c"), oldTopicZnode(model.JoinIDs(replicasOfC)))
	}
	rig.runController()
	rig.controllerPaused = true

	// Remove the traces of a newer release.
	rig.remove(znode.FeaturePath)
	rig.set(znode.ControllerPath, []byte(oldControllerZnode))
	for _, b := range rig.controller.View().Brokers() {
		rig.set(znode.BrokerIDPath(b.ID), encodeRegistration(&b, oldRegistrationVersion))
	}

	rig.attachTracker()
	return rig
}

// oldTopicZnode returns a topic with one partition, in the format used before Kafka 2.4.
func oldTopicZnode(replicas string) []byte {
	return []byte(`{"version":1,"partitions":{"0":[` + replicas + `]}}`)
}

// An old controller neither writes /feature nor deletes ISR change notifications when it takes over.
func TestOldTakeoverWritesNothing(t *testing.T) {
	rig := newKafka22Rig(t)
	rig.create(znode.IsrChangeNotificationPath+"/isr_change_0000000001", znode.EncodeIsrChange(nil))

	rig.makeBroker3Controller()
	rig.outlastTimeouts()

	rig.checkNoPartitionTransitions()
	rig.checkNoEventAbandoned()
	rig.checkReportedAsInferred("a-0@1 OnlineReplica>OnlineReplica")
	rig.checkOutputLacks("write_feature")
	rig.checkOutputLacks("delete_notifications")
}

// Before Kafka 2.3, a new controller elects leaders but doesn't remove dead followers from ISRs.
func TestOldTakeoverOnlyElects(t *testing.T) {
	t.Run("all topics have the old format", func(t *testing.T) {
		checkTakeoverOnlyElects(t, newKafka22Rig(t))
	})
	t.Run("one topic already has the format of Kafka 2.4", func(t *testing.T) {
		const newerTopic = `{"version":2,"partitions":{"0":[2,1]},"adding_replicas":{},"removing_replicas":{}}`
		rig := newKafka22Rig(t)
		rig.set(znode.TopicPath("b"), []byte(newerTopic))

		checkTakeoverOnlyElects(t, rig)
	})
}

func checkTakeoverOnlyElects(t *testing.T, rig *testRig) {
	// The new controller finds broker 1 dead, and elects a leader for a-0. The tracker waits a moment
	// for the writes that a newer release would make.
	const waitForNewerWrites = optionalWriteGraceMillis * time.Millisecond
	rig.killBroker(1)
	rig.makeBroker3Controller()
	rig.writeState("a", model.LeaderAndIsr{Leader: 2, LeaderEpoch: 1, ISR: []int32{2}})
	rig.elapse(waitForNewerWrites + 100*time.Millisecond)
	rig.checkPartitionTransitions("a-0 OfflinePartition>OnlinePartition")

	// The leader of b-0 drops the dead follower itself, which keeps the leader epoch.
	rig.writeState("b", model.LeaderAndIsr{Leader: 2, LeaderEpoch: 0, ISR: []int32{2}})
	rig.outlastTimeouts()
	rig.checkPartitionTransitions("a-0 OfflinePartition>OnlinePartition")
	rig.checkNoEventAbandoned()
	if unwanted := "a-0@1 ReplicaDeletionIneligible>OfflineReplica"; slices.Contains(rig.reported, unwanted) {
		t.Errorf("got transition %q, which an old controller doesn't make", unwanted)
	}
}

// Kafka 2.3 does remove dead replicas from ISRs, and its znodes look like those of 2.2.
func TestOldTakeoverMayTakeReplicasOffline(t *testing.T) {
	rig := newKafka22Rig(t)
	rig.killBroker(1)
	rig.makeBroker3Controller()
	rig.elapse(3 * time.Second)

	// The controller removes broker 1 from both ISRs, and then elects a leader for a-0.
	rig.writeState("a", model.LeaderAndIsr{Leader: model.NoLeader, LeaderEpoch: 1, ISR: []int32{2}})
	rig.writeState("b", model.LeaderAndIsr{Leader: 2, LeaderEpoch: 1, ISR: []int32{2}})
	rig.deliverChanges()
	rig.writeState("a", model.LeaderAndIsr{Leader: 2, LeaderEpoch: 2, ISR: []int32{2}})
	rig.outlastTimeouts()

	rig.checkPartitionTransitions("a-0 OfflinePartition>OnlinePartition")
	rig.checkReportedAsObserved("b-0@1 ReplicaDeletionIneligible>OfflineReplica")
}

// Until there is a topic, the znodes of Kafka 2.7 look like those of 2.8, which assigns topic IDs.
func TestOldTopicGetsNoID(t *testing.T) {
	rig := newRigWithConfig(t, func(c *engine.Config) { c.IBP = model.IBP_2_7_IV2 }, 1, 2)
	rig.attachTracker()

	rig.checkFollows("the first topic is created", func() { rig.create(znode.TopicPath("a"), oldTopicZnode("1,2")) })

	rig.checkNoEventAbandoned()
}

func TestOldReassignmentToSameReplicasIsIgnored(t *testing.T) {
	rig := newKafka22Rig(t)
	rig.reassignByZnode([]int32{1, 2}, model.TP("a", 0))
	rig.deliverChanges()

	rig.remove(znode.ReassignPartitionsPath)
	rig.outlastTimeouts()

	rig.checkNoPartitionTransitions()
	rig.checkNoEventAbandoned()
}

func TestOldReassignmentThatOnlyRemovesWritesTopicOnce(t *testing.T) {
	rig := newKafka22Rig(t)
	rig.reassignByZnode([]int32{2}, model.TP("a", 0))
	rig.deliverChanges()

	// The controller moves the leadership, shrinks the ISR, and only then writes the topic's znode.
	rig.writeState("a", model.LeaderAndIsr{Leader: 2, LeaderEpoch: 1, ISR: []int32{1, 2}})
	rig.deliverChanges()
	rig.writeState("a", model.LeaderAndIsr{Leader: 2, LeaderEpoch: 2, ISR: []int32{2}})
	rig.set(znode.TopicPath("a"), oldTopicZnode("2"))
	rig.remove(znode.ReassignPartitionsPath)
	rig.outlastTimeouts()

	rig.checkPartitionTransitions("a-0 OnlinePartition>OnlinePartition")
	rig.checkNoEventAbandoned()
}

// A hung controller must not be mistaken for an old one that merely skips some writes.
func TestOldControllerThatHangsReassignsNothing(t *testing.T) {
	rig := newKafka22Rig(t)

	rig.reassignByZnode([]int32{2, 3}, model.TP("a", 0))
	rig.deliverChanges()
	rig.elapse(30 * time.Second)

	rig.checkNothingReported()
}

// Before Kafka 2.4, a dead broker stays the leader of a partition that has no other replica. The election
// at its return must not be taken for the write in which a newer controller removes it.
func TestOldControllerElectsSameLeaderRightAfterTakeover(t *testing.T) {
	rig := newKafka22Rig(t, 1)
	rig.killBroker(1)
	rig.makeBroker3Controller()
	rig.writeState("a", model.LeaderAndIsr{Leader: 2, LeaderEpoch: 1, ISR: []int32{2}})
	rig.letReact()

	rig.startBroker(1)
	rig.writeState("c", model.LeaderAndIsr{Leader: 1, LeaderEpoch: 1, ISR: []int32{1}})
	rig.outlastTimeouts()

	rig.checkReportedAsObserved("c-0 OfflinePartition>OnlinePartition")
	rig.checkNoEventAbandoned()
	rig.checkNoDivergence()
}

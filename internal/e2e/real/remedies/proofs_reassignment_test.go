//go:build real

package remedies_test

import (
	"fmt"
	"maps"
	"os"
	"regexp"

	"kstate/internal/diagnose/rules"
	"kstate/internal/testkit/realtest"
	"kstate/internal/testkit/wait"
	"kstate/model/znode"
)

// This file has the proofs of TestRealRemediesHold for reassignments and replica placement.
// A proof breaks a cluster of three brokers, and then follows kstate's advice (see remedies_test.go):
//
//   - op.ApplyRemedy(remedy, finding, subject) waits until "kstate why SUBJECT" has that finding and
//     offers that remedy, carries the remedy out, and waits until the finding is gone.
//   - op.CheckRecovered(producer, remedy) checks that the producer's topic takes writes, and has lost no
//     records unless the remedy announced it.

// These are throttles in bytes per second. The proofs share broker 3's log, so proveSlowMove has a rate
// of its own to look for there.
const (
	stuckRate     = "1000"
	slowMoveRate  = "1001"
	unlimitedRate = "1000000000"
)

// proveThrottle removes a throttle that keeps a reassignment from finishing.
func proveThrottle(op *realtest.Operator) {
	producer := createTopicWithProducer(op, "throttled", onBrokers(1, 2), "follower.replication.throttled.replicas=*")
	fillPartition0(op, "throttled")
	throttleBroker3(op, stuckRate)
	op.Reassign("throttled", 3, 1)

	remedy := op.ApplyRemedy(rules.RemoveThrottle, rules.ReassignmentThrottled, "partition throttled-0")
	op.AwaitReplicas("throttled", 3, 1)
	op.CheckRecovered(producer, remedy)
}

// proveSlowMove waits for a reassignment that is making progress, and then removes the throttle that
// it leaves behind.
func proveSlowMove(op *realtest.Operator) {
	// Brokers ignore a list of throttled replicas that is set at topic creation, so set it afterwards.
	producer := createTopicWithProducer(op, "slow", onBrokers(1, 2))
	op.Configs("--bootstrap-server " + op.Cluster.Bootstrap() +
		" --alter --entity-type topics --entity-name slow --add-config follower.replication.throttled.replicas=*")
	fillPartition0(op, "slow")

	// Broker 3 logs the rate both when it is asked to write it and when it applies it. Wait for the latter.
	throttleBroker3(op, slowMoveRate)
	applied := regexp.MustCompile(`Processing override for entityPath: brokers/3 .*throttled.rate -> ` + slowMoveRate)
	wait.For(op.T, "broker 3 to apply the throttle", func() bool {
		log, _ := os.ReadFile(op.Cluster.LogPath(3))
		return applied.Match(log)
	})

	// Erase the throttle from ZooKeeper without notifying the broker. kstate then sees an ordinary
	// reassignment that is merely slow.
	_, err := op.Cluster.Conn.Set(op.Cluster.Chroot+znode.BrokerConfigPath(3), znode.EncodeConfig(nil), anyVersion)
	must(op.T, err)
	op.Reassign("slow", 3, 1)

	// The remedy is to wait. That would take hours, so the operator lifts the limit instead.
	op.OnWait = func() { throttleBroker3(op, unlimitedRate) }
	remedy := op.ApplyRemedy(rules.AwaitMove, rules.ReassignmentInProgress, "partition slow-0")
	op.AwaitReplicas("slow", 3, 1)
	op.ApplyRemedy(rules.RemoveThrottle, rules.LeftoverThrottle, "topic slow")
	op.CheckRecovered(producer, remedy)
}

// fillPartition0 writes enough data that a throttled reassignment takes long.
func fillPartition0(op *realtest.Operator, topic string) {
	const partition, megabytes = 0, 8
	realtest.ProduceMegabytes(op.T, op.Cluster, topic, partition, megabytes)
}

// throttleBroker3 sets the follower throttle with kafka-configs.sh.
func throttleBroker3(op *realtest.Operator, bytesPerSecond string) {
	op.Configs("--bootstrap-server " + op.Cluster.Bootstrap() +
		" --alter --entity-type brokers --entity-name 3 --add-config follower.replication.throttled.rate=" +
		bytesPerSecond)
}

// proveFewReplicas adds a replica to a topic that has fewer than min.insync.replicas.
func proveFewReplicas(op *realtest.Operator) {
	producer := createTopicWithProducer(op, "lonely", onBrokers(1), "min.insync.replicas=2")

	remedy := op.ApplyRemedy(rules.AddReplicas, rules.MinISRAboveReplicas, "partition lonely-0")
	op.CheckRecovered(producer, remedy)
}

// proveStuckMoves reassigns partitions to brokers 8 and 9, which never start. It needs two such brokers,
// because a remedy covers all reassignments to the same one. Each topic gets another remedy:
//
//	topic      replicas  target  remedy
//	cancelled  1,2       1,9     cancel the move
//	replaced   1,2       3,9     give the move a target without broker 9
//	lowered    1,3       none    with broker 3 down: lower min.insync.replicas, which is 2
//	wayback    1,3       2,8     with broker 3 down: start it first, or cancelling would leave one replica in sync
func proveStuckMoves(op *realtest.Operator) {
	const minISR2 = "min.insync.replicas=2"
	cancelled := createTopicWithProducer(op, "cancelled", onBrokers(1, 2), minISR2)
	replaced := createTopicWithProducer(op, "replaced", onBrokers(1, 2), minISR2)
	wayBack := createTopicWithProducer(op, "wayback", onBrokers(1, 3), minISR2)
	lowered := createTopicWithProducer(op, "lowered", onBrokers(1, 3), minISR2)
	op.Cluster.Put(znode.ReassignPartitionsPath, `{"version":1,"partitions":[
		{"topic":"cancelled","partition":0,"replicas":[1,9]},
		{"topic":"replaced","partition":0,"replicas":[3,9]},
		{"topic":"wayback","partition":0,"replicas":[2,8]}]}`)
	op.AwaitISR("replaced", 1, 2, 3)
	op.AwaitISR("wayback", 1, 2, 3)

	remedy := op.ApplyRemedy(rules.CancelMove, rules.ReassignmentTargetMissing, "partition cancelled-0")
	op.CheckRecovered(cancelled, remedy)

	remedy = op.ApplyRemedy(rules.ReplaceMove, rules.ReassignmentTargetMissing, "partition replaced-0")
	op.CheckRecovered(replaced, remedy)

	op.Stop(3)
	lowerMinISR := op.ApplyRemedy(rules.LowerMinISR, rules.UnderMinISR, "partition lowered-0")
	lowered.AwaitWrites()

	remedy = op.ApplyRemedy(startBrokerThenCancelMove, rules.ReassignmentTargetMissing, "partition wayback-0")
	op.CheckRecovered(wayBack, remedy)
	op.CheckRecovered(lowered, lowerMinISR) // needs broker 3, which is back only now
}

// proveUneven spreads the leadership of six partitions that all prefer broker 1.
func proveUneven(op *realtest.Operator) {
	var producers []*realtest.Writer
	for i := range 6 {
		producers = append(producers, createTopicWithProducer(op, fmt.Sprint("uneven", i), onBrokers(1, 2, 3)))
	}

	remedy := op.ApplyRemedy(rules.BalanceLeaders, rules.PreferredReplicasUneven, "leadership")

	leaderCounts := map[int32]int{}
	for _, producer := range producers {
		leader, _, _ := op.Partition0(producer.Topic)
		leaderCounts[leader]++
		op.CheckRecovered(producer, remedy)
	}
	if want := (map[int32]int{1: 2, 2: 2, 3: 2}); !maps.Equal(leaderCounts, want) {
		op.T.Errorf("partitions led by each broker = %v, want %v", leaderCounts, want)
	}
}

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
	"kstate/model"
)

// This file has the proofs of TestRealRemediesHold for reassignments and replica placement.
// p.CreateTopicWithWriter(name, config, replicas...) creates a topic and starts a producer, p.ApplyRemedy carries out a
// remedy, and p.CheckRecovered checks that the topic takes writes and lost no records unannounced.
// remedies_test.go has the details.

// proveThrottle removes a throttle that keeps a reassignment from finishing.
func proveThrottle(p *realtest.Operator) {
	producer := p.CreateTopicWithWriter("throttled", map[string]string{"follower.replication.throttled.replicas": "*"}, 1, 2)
	fillPartition0(p, "throttled")
	throttleBroker3(p, "1000")
	p.Reassign("throttled", 3, 1)

	remedy := p.ApplyRemedy(rules.RemoveThrottle, rules.ReassignmentThrottled, "partition throttled-0")
	p.AwaitReplicas("throttled", 3, 1)
	p.CheckRecovered(producer, remedy)
}

// proveSlowMove waits for a reassignment that is making progress, and then removes the throttle that
// it leaves behind.
func proveSlowMove(p *realtest.Operator) {
	// Brokers ignore a list of throttled replicas that is set at topic creation, so set it afterwards.
	producer := p.CreateTopicWithWriter("slow", nil, 1, 2)
	p.Configs("--bootstrap-server " + p.Cluster.Bootstrap() +
		" --alter --entity-type topics --entity-name slow --add-config follower.replication.throttled.replicas=*")
	fillPartition0(p, "slow")

	// Broker 3 logs the rate both when it is asked to write it and when it applies it. Wait for the latter.
	throttleBroker3(p, "1001")
	applied := regexp.MustCompile(`Processing override for entityPath: brokers/3 .*throttled.rate -> 1001`)
	wait.For(p.T, "broker 3 to apply the throttle", func() bool {
		log, _ := os.ReadFile(p.Cluster.LogPath(3))
		return applied.Match(log)
	})

	// Erase the throttle from ZooKeeper without notifying the broker. kstate then sees an ordinary
	// reassignment, which lasts until the remedy says to wait and p.OnWait raises the rate.
	_, err := p.Cluster.Conn.Set(p.Cluster.Chroot+model.BrokerConfigPath(3), model.EncodeConfig(nil), -1)
	must(p.T, err)
	p.OnWait = func() { throttleBroker3(p, "1000000000") }
	p.Reassign("slow", 3, 1)

	remedy := p.ApplyRemedy(rules.AwaitMove, rules.ReassignmentInProgress, "partition slow-0")
	p.AwaitReplicas("slow", 3, 1)
	p.ApplyRemedy(rules.RemoveThrottle, rules.LeftoverThrottle, "topic slow")
	p.CheckRecovered(producer, remedy)
}

// fillPartition0 writes enough data that a throttled reassignment takes long.
func fillPartition0(p *realtest.Operator, topic string) {
	const partition, megabytes = 0, 8
	realtest.ProduceMegabytes(p.T, p.Cluster, topic, partition, megabytes)
}

// throttleBroker3 sets the follower throttle with kafka-configs.sh.
func throttleBroker3(p *realtest.Operator, bytesPerSecond string) {
	p.Configs("--bootstrap-server " + p.Cluster.Bootstrap() +
		" --alter --entity-type brokers --entity-name 3 --add-config follower.replication.throttled.rate=" +
		bytesPerSecond)
}

// proveFewReplicas adds a replica to a topic that has fewer than min.insync.replicas.
func proveFewReplicas(p *realtest.Operator) {
	producer := p.CreateTopicWithWriter("lonely", map[string]string{"min.insync.replicas": "2"}, 1)

	remedy := p.ApplyRemedy(rules.AddReplicas, rules.MinISRAboveReplicas, "partition lonely-0")
	p.CheckRecovered(producer, remedy)
}

// proveStuckMoves reassigns partitions to brokers 8 and 9, which never start. It needs two such brokers,
// because a remedy covers all reassignments to the same one.
func proveStuckMoves(p *realtest.Operator) {
	minISR2 := map[string]string{"min.insync.replicas": "2"}
	cancelled := p.CreateTopicWithWriter("cancelled", minISR2, 1, 2)
	replaced := p.CreateTopicWithWriter("replaced", minISR2, 1, 2)
	wayBack := p.CreateTopicWithWriter("wayback", minISR2, 1, 3)
	lowered := p.CreateTopicWithWriter("lowered", minISR2, 1, 3)
	p.Cluster.Put(model.ReassignPartitionsPath, `{"version":1,"partitions":[
		{"topic":"cancelled","partition":0,"replicas":[1,9]},
		{"topic":"replaced","partition":0,"replicas":[3,9]},
		{"topic":"wayback","partition":0,"replicas":[2,8]}]}`)
	p.AwaitISR("replaced", 1, 2, 3)
	p.AwaitISR("wayback", 1, 2, 3)

	cancel := p.ApplyRemedy(rules.CancelMove, rules.ReassignmentTargetMissing, "partition cancelled-0")
	p.CheckRecovered(cancelled, cancel)

	replace := p.ApplyRemedy(rules.ReplaceMove, rules.ReassignmentTargetMissing, "partition replaced-0")
	p.CheckRecovered(replaced, replace)

	// Without broker 3, "lowered" is below its minimum ISR, and "wayback" would be after a cancellation.
	p.Stop(3)
	lowerMinISR := p.ApplyRemedy(rules.LowerMinISR, rules.UnderMinISR, "partition lowered-0")
	lowered.AwaitWrites()
	startAndCancel := p.ApplyRemedy(startThenCancel, rules.ReassignmentTargetMissing, "partition wayback-0")
	p.CheckRecovered(wayBack, startAndCancel)
	p.CheckRecovered(lowered, lowerMinISR)
}

// proveUneven spreads the leadership of six partitions that all prefer broker 1.
func proveUneven(p *realtest.Operator) {
	var producers []*realtest.Writer
	for i := range 6 {
		producers = append(producers, p.CreateTopicWithWriter(fmt.Sprint("uneven", i), nil, 1, 2, 3))
	}

	remedy := p.ApplyRemedy(rules.BalanceLeaders, rules.PreferredReplicasUneven, "leadership")

	leaderCounts := map[int32]int{}
	for _, producer := range producers {
		leader, _, _ := p.Partition0(producer.Topic)
		leaderCounts[leader]++
		p.CheckRecovered(producer, remedy)
	}
	if want := (map[int32]int{1: 2, 2: 2, 3: 2}); !maps.Equal(leaderCounts, want) {
		p.T.Errorf("partitions led by each broker = %v, want %v", leaderCounts, want)
	}
}

//go:build real

package remedies_test

import (
	"kstate/internal/diagnose/rules"
	"kstate/internal/testkit/realtest"
	"kstate/internal/testkit/wait"
	"kstate/model"
)

// This file has the proofs of TestRealRemediesHold for brokers that are down or have lost their disk.
// p.CreateTopicWithWriter(name, config, replicas...) creates a topic and starts a producer, p.ApplyRemedy carries out a
// remedy, and p.CheckRecovered checks that the topic takes writes and lost no records unannounced.
// remedies_test.go has the details.

// proveBrokerDown starts a stopped broker, and then gives it back its leadership.
func proveBrokerDown(p *realtest.Operator) {
	single := p.CreateTopicWithWriter("single", nil, 3)
	preferred := p.CreateTopicWithWriter("preferred", nil, 3, 1)
	p.Stop(3)

	start := p.ApplyRemedy(rules.StartBroker, rules.OfflinePartition, "partition single-0")
	p.CheckRecovered(single, start)

	p.AwaitISR("preferred", 1, 3)
	elect := p.ApplyRemedy(rules.ElectPreferred, rules.LeaderNotPreferred, "partition preferred-0")
	p.CheckRecovered(preferred, elect)
}

// proveNoSafeOrder stops brokers 2 and 3. Each is the last in-sync replica of a partition that allows
// unclean elections, so starting either of them could trigger one.
func proveNoSafeOrder(p *realtest.Operator) {
	first := p.CreateTopicWithWriter("first", nil, 2, 3)
	second := p.CreateTopicWithWriter("second", nil, 3, 1)

	// Broker 1 misses records of "second", and broker 3 misses records of "first".
	p.Stop(1)
	second.AwaitWrites()
	p.Stop(3)
	first.AwaitWrites()
	p.Start(1)
	p.Stop(2)
	p.AwaitController()

	// Allow unclean elections without a notification, so that the controller doesn't act on that yet.
	allowUnclean := model.EncodeConfig(map[string]string{model.UncleanSetting: "true"})
	for _, topic := range []string{first.Topic, second.Topic} {
		wait.For(p.T, topic+" to go offline", func() bool {
			leader, _, _ := p.Partition0(topic)
			return leader == model.NoLeader
		})
		_, err := p.Cluster.Conn.Set(p.Cluster.Chroot+model.TopicConfigPath(topic), allowUnclean, -1)
		must(p.T, err)
	}

	remedy := p.ApplyRemedy(disableThenStart, rules.BrokerDown, "broker 2")
	p.CheckRecovered(first, remedy)
	p.CheckRecovered(second, remedy)
}

// proveLostDisk unblocks a topic deletion by starting broker 3 with an empty disk. The other topic on
// that broker must keep its records.
func proveLostDisk(p *realtest.Operator) {
	producer := p.CreateTopicWithWriter("copied", nil, 3, 1)
	p.Cluster.CreateTopic("scratch", [][]int32{{1, 3}}, nil)
	stopAndWipe(p, 3)
	p.Cluster.Put(model.DeleteTopicPath("scratch"), "")

	remedy := p.ApplyRemedy(rules.StartEmptyBroker, rules.DeletionBlocked, "topic scratch")
	p.CheckRecovered(producer, remedy)
}

// proveLastCopy wipes broker 3 while it is the last in-sync replica of three partitions, and recovers
// each with a different remedy.
func proveLastCopy(p *realtest.Operator) {
	unclean := p.CreateTopicWithWriter("unclean", nil, 3, 2)
	furthest := p.CreateTopicWithWriter("furthest", nil, 3, 2, 1)
	ledger := p.CreateTopicWithWriter("ledger", nil, 3, 2)

	// Stop broker 2 before broker 1, so that broker 1 has more records of "furthest". AtRisk marks the
	// point after which a topic's records may be lost.
	unclean.MarkAtRisk()
	ledger.MarkAtRisk()
	p.Stop(2)
	furthest.AwaitWrites()
	furthest.MarkAtRisk()
	p.Stop(1)
	furthest.AwaitWrites()
	stopAndWipe(p, 3)
	p.Start(1, 2)

	elect := p.ApplyRemedy(rules.ElectUnclean, rules.OfflinePartition, "partition unclean-0")
	unclean.AwaitWrites()

	// Only the brokers can tell kstate which log is the longest.
	electLongestLog := p.ApplyRemedy(reorderThenElect, rules.OfflinePartition, "partition furthest-0 --ask-brokers")
	furthest.AwaitWrites()

	electAndStart := p.ApplyRemedy(electThenEmpty, rules.OfflinePartition, "partition ledger-0")
	p.CheckRecovered(ledger, electAndStart)
	p.CheckRecovered(unclean, elect)
	p.CheckRecovered(furthest, electLongestLog)
}

func stopAndWipe(p *realtest.Operator, id int32) {
	p.Stop(id)
	p.RemoveData(id, "")
}

//go:build real

package remedies_test

import (
	"kstate/internal/diagnose/rules"
	"kstate/internal/testkit/realtest"
	"kstate/internal/testkit/wait"
	"kstate/model"
	"kstate/model/znode"
)

// This file has the proofs of TestRealRemediesHold for brokers that are down or have lost their disk.
// A proof breaks a cluster of three brokers, and then follows kstate's advice (see remedies_test.go):
//
//   - op.ApplyRemedy(remedy, finding, subject) waits until "kstate why SUBJECT" has that finding and
//     offers that remedy, carries the remedy out, and waits until the finding is gone.
//   - op.CheckRecovered(producer, remedy) checks that the producer's topic takes writes, and has lost no
//     records unless the remedy announced it.

// proveBrokerDown starts a stopped broker, and then gives it back its leadership.
func proveBrokerDown(op *realtest.Operator) {
	single := createTopicWithProducer(op, "single", onBrokers(3))
	preferred := createTopicWithProducer(op, "preferred", onBrokers(3, 1))
	op.Stop(3)

	start := op.ApplyRemedy(rules.StartBroker, rules.OfflinePartition, "partition single-0")
	op.CheckRecovered(single, start)

	op.AwaitISR("preferred", 1, 3)
	elect := op.ApplyRemedy(rules.ElectPreferred, rules.LeaderNotPreferred, "partition preferred-0")
	op.CheckRecovered(preferred, elect)
}

// proveNoSafeOrder stops brokers 2 and 3. Each is the last in-sync replica of a partition that allows
// unclean elections, so starting either of them could trigger one.
func proveNoSafeOrder(op *realtest.Operator) {
	needs2 := createTopicWithProducer(op, "needs2", onBrokers(2, 3))
	needs3 := createTopicWithProducer(op, "needs3", onBrokers(3, 1))

	// "needs3" goes offline with the ISR [3], and broker 1 lacks some of its records.
	op.Stop(1)
	needs3.AwaitWrites()
	op.Stop(3)

	// "needs2" goes offline with the ISR [2], and broker 3 lacks some of its records. Only broker 1 runs.
	needs2.AwaitWrites()
	op.Start(1)
	op.Stop(2)
	op.AwaitController()

	// Allow unclean elections without a notification, so that the controller doesn't act on that yet.
	allowUnclean := znode.EncodeConfig(map[string]string{model.UncleanSetting: "true"})
	for _, topic := range []string{needs2.Topic, needs3.Topic} {
		wait.For(op.T, topic+" to go offline", func() bool {
			leader, _, _ := op.Partition0(topic)
			return leader == model.NoLeader
		})
		_, err := op.Cluster.Conn.Set(op.Cluster.Chroot+znode.TopicConfigPath(topic), allowUnclean, anyVersion)
		must(op.T, err)
	}

	remedy := op.ApplyRemedy(disableUncleanThenStartBroker, rules.BrokerDown, "broker 2")
	op.CheckRecovered(needs2, remedy)
	op.CheckRecovered(needs3, remedy)
}

// proveLostDisk unblocks a topic deletion by starting broker 3 with an empty disk. The other topic on
// that broker must keep its records.
func proveLostDisk(op *realtest.Operator) {
	producer := createTopicWithProducer(op, "copied", onBrokers(3, 1))
	op.Cluster.CreateTopic("scratch", [][]int32{{1, 3}}, nil)
	stopAndWipe(op, 3)
	op.Cluster.Put(znode.DeleteTopicPath("scratch"), "")

	remedy := op.ApplyRemedy(rules.StartEmptyBroker, rules.DeletionBlocked, "topic scratch")
	op.CheckRecovered(producer, remedy)
}

// proveLastCopy wipes broker 3 while it is the last in-sync replica of three topics, and recovers each
// with a different remedy:
//
//	"unclean"    elect broker 2 uncleanly
//	"reordered"  put broker 1 first, because it has more records than broker 2, and elect it uncleanly
//	"restarted"  elect broker 2 uncleanly, and start broker 3 with its empty disk
func proveLastCopy(op *realtest.Operator) {
	unclean := createTopicWithProducer(op, "unclean", onBrokers(3, 2))
	reordered := createTopicWithProducer(op, "reordered", onBrokers(3, 2, 1))
	restarted := createTopicWithProducer(op, "restarted", onBrokers(3, 2))

	// The ISRs shrink to [3], except that of "reordered", which keeps broker 1. MarkAtRisk tells a
	// producer that its records from now on may be lost.
	unclean.MarkAtRisk()
	restarted.MarkAtRisk()
	op.Stop(2)
	reordered.AwaitWrites()

	// The ISR of "reordered" shrinks to [3] too.
	reordered.MarkAtRisk()
	op.Stop(1)
	reordered.AwaitWrites()

	// All three topics go offline.
	stopAndWipe(op, 3)
	op.Start(1, 2)

	election := op.ApplyRemedy(rules.ElectUnclean, rules.OfflinePartition, "partition unclean-0")
	unclean.AwaitWrites()

	// Only the brokers can tell kstate which log is the longest.
	reordering := op.ApplyRemedy(reorderThenElectUnclean, rules.OfflinePartition, "partition reordered-0 --ask-brokers")
	reordered.AwaitWrites()

	restart := op.ApplyRemedy(electUncleanThenStartEmptyBroker, rules.OfflinePartition, "partition restarted-0")

	op.CheckRecovered(restarted, restart)
	op.CheckRecovered(unclean, election)
	op.CheckRecovered(reordered, reordering)
}

func stopAndWipe(op *realtest.Operator, id int32) {
	op.Stop(id)
	const allDirectories = ""
	op.RemoveData(id, allDirectories)
}

package audit

import (
	"fmt"
	"testing"
	"time"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/rules"
	"kstate/internal/testkit/texttest"
	"kstate/model"
	"kstate/model/znode"
)

// These tests check the findings and advice for __consumer_offsets and __transaction_state, whose
// problems affect clients of all topics. They use the incidents in testdata/advice, or healthyCluster
// (cluster_test.go).

// Starting the dead broker would let the pending deletion finish.
func TestInternalTopicDeletionIsCancelledBeforeBrokerStarts(t *testing.T) {
	cancelThenStart := rules.JoinRemedyKinds(rules.CancelDeletion, rules.StartBroker)

	t.Run("offsets topic", func(t *testing.T) {
		snap := loadIncident(t, "offsets-topic-marked")

		texttest.CheckInOrder(t, auditText(t, snap),
			"error ",
			"every consumer group will lose its committed offsets",
			"Fix: follow these steps",
			"1. cancel the deletion of __consumer_offsets",
			"kstate topics delete --cancel --topic __consumer_offsets --zookeeper zk\n",
			"2. start broker 3")
		wantRemedyKinds(t, runWhy(t, snap, "broker 3"), cancelThenStart)
		wantRemedyKinds(t, runWhy(t, snap, "topic __consumer_offsets"), cancelThenStart)
	})

	t.Run("transaction topic, when asked about another topic", func(t *testing.T) {
		c := healthyCluster()
		c.setTopic(model.TransactionStateTopic, replicas(1, 2, 3), leader(1), isr(1, 2))
		c.requestDeletion(model.TransactionStateTopic)
		c.removeBrokers(3)

		wantRemedyKinds(t, runWhy(t, c.Snapshot, "replica t-0@3"), cancelThenStart)
	})
}

func TestOfflineOffsetsPartitionNamesEffectOnConsumers(t *testing.T) {
	snap := loadIncident(t, "some-consumers-hang")

	texttest.CheckInOrder(t, auditText(t, snap),
		"about 33% of the consumer groups",
		"partitions 2,5",
		"Fix: start broker 3",
		"warning  __consumer_offsets has only one replica")
	wantContains(t, whyText(t, snap, "partition __consumer_offsets-2"),
		"the consumer groups that map to this partition have no coordinator")
}

func TestMissingOffsetsTopicDependsOnReplicationFactor(t *testing.T) {
	const factor = "offsets.topic.replication.factor"
	snap := loadIncident(t, "no-consumer-ever-starts")

	t.Run("factor is unknown", func(t *testing.T) {
		explanation := runWhy(t, snap, "topic __consumer_offsets")
		wantEqual(t, "Undecided", explanation.Undecided, true)
		wantContains(t, explanation.Answer, factor)
	})

	t.Run("too few brokers", func(t *testing.T) {
		text := auditText(t, snap.With(override(factor, "3")))
		texttest.CheckInOrder(t, text, "error    no consumer group can start", factor+" is 3", "add a broker")
	})

	t.Run("enough brokers", func(t *testing.T) {
		wantCleanAudit(t, snap.With(override(factor, "2")))
	})
}

func TestOffsetsTopicBeingCreatedIsNotAnOutage(t *testing.T) {
	// The topic's znode exists, but the controller hasn't written its partition's state.
	auditAfter := func(age time.Duration) string {
		const createdAt = 1_000_000
		c := healthyCluster()
		c.Apply(model.Znode{
			Path: znode.TopicPath(model.GroupMetadataTopic),
			Data: fmt.Appendf(nil, `{"version":3,"topic_id":"%s","partitions":{"0":[1,2,3]}}`, model.Uuid{9}),
			Stat: model.Stat{Czxid: 9, Mzxid: 9, Ctime: createdAt, Mtime: createdAt},
		})
		c.Timing = state.Timing{Timeouts: state.DefaultTimeouts, Now: createdAt + age.Milliseconds(), Watched: true}
		return auditText(t, c.Snapshot)
	}

	wantAbsent(t, auditAfter(time.Second), "without a working coordinator")
	wantContains(t, auditAfter(time.Hour), "without a working coordinator")
}

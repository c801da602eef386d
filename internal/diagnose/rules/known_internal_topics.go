package rules

import (
	"fmt"
	"strconv"
	"strings"

	"kstate/internal/cluster/state"
	"kstate/internal/config"
	"kstate/model"
)

// An internalTopic describes how clients depend on one of Kafka's internal topics. Each client's ID
// hashes to a partition, whose leader is that client's coordinator.
type internalTopic struct {
	factorSetting string // the name of the broker config that sets the topic's replication factor
	optional      bool   // many clusters never need the topic

	// clientKind names the topic's clients. It is in the singular, and messages add an "s" for the plural.
	clientKind string

	effectOfNoCoordinator string // completes "the consumer groups have no coordinator and ..."
	effectOfDeletion      string // completes "if it is deleted, ..."
	effectOfLostRecords   string // a complete clause
}

var internalTopics = map[string]internalTopic{
	model.GroupMetadataTopic: {
		factorSetting:         config.OffsetsFactor,
		clientKind:            "consumer group",
		effectOfNoCoordinator: "cannot make progress on any topic",
		effectOfDeletion:      "every consumer group will lose its committed offsets",
		effectOfLostRecords:   "consumer groups will lose committed offsets",
	},
	model.TransactionStateTopic: {
		factorSetting:         config.TransactionsFactor,
		optional:              true,
		clientKind:            "transactional producer",
		effectOfNoCoordinator: "cannot begin or end transactions, which also blocks read_committed consumers",
		effectOfDeletion:      "open transactions will never end, blocking read_committed consumers",
		effectOfLostRecords:   "transactions may hang",
	},
}

// defaultInternalFactor is Kafka's default replication factor for both internal topics.
const defaultInternalFactor = 3

// EffectOfDeletion describes the consequences of deleting one of Kafka's internal topics. It returns ""
// for other topics.
func EffectOfDeletion(topic string) string { return internalTopics[topic].effectOfDeletion }

// EffectOfLostRecords describes the consequences of losing records from one of Kafka's internal topics. It
// returns "" for other topics.
func EffectOfLostRecords(topic string) string { return internalTopics[topic].effectOfLostRecords }

// EffectOfUnwritable describes how clients would be affected if n partitions of the internal topic t
// stopped accepting writes.
func EffectOfUnwritable(t *model.Topic, n int) string {
	info := internalTopics[t.Name]
	return fmt.Sprintf("%s will then be without a working coordinator and %s",
		info.shareOfClients(n, t), info.effectOfNoCoordinator)
}

// shareOfClients describes the proportion of clients that n of t's partitions serve, such as "about 20% of
// the consumer groups".
func (it internalTopic) shareOfClients(n int, t *model.Topic) string {
	clients := it.clientKind + "s"
	if n == t.PartitionCount() {
		return "all " + clients
	}
	percent := max(100*n/t.PartitionCount(), 1)
	return fmt.Sprintf("about %d%% of the %s", percent, clients)
}

// unwritablePartitions returns the partitions of an internal topic that can't accept writes because
// they have no leader or too few in-sync replicas. Other reasons for rejecting writes have findings
// of their own. It returns nil if the topic isn't internal or is being deleted.
func (c *knownCluster) unwritablePartitions(topic string) (partitions []int32) {
	if !model.IsInternalTopic(topic) || c.view.IsQueued(topic) {
		return nil
	}

	for n, p := range c.view.Topic(topic).Partitions() {
		obstacle := c.writeObstacle(model.TP(topic, n), p)
		if obstacle == state.Leaderless || obstacle == state.TooFewInSync {
			partitions = append(partitions, n)
		}
	}
	return partitions
}

// internalReplicationFactor returns the replication factor that the brokers use to create an internal topic,
// and reports whether it is known.
func (c *knownCluster) internalReplicationFactor(topic string) (factor int, known bool) {
	setting, isSet := c.brokerConfigs().Lookup(internalTopics[topic].factorSetting)
	if !isSet {
		// The default is certain only if kstate has seen the brokers' whole config.
		return defaultInternalFactor, c.brokerConfigs().Complete()
	}

	factor, err := strconv.Atoi(strings.TrimSpace(setting.Text))
	return factor, err == nil
}

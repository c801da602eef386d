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
	factor   string // the name of the broker config that sets the topic's replication factor
	optional bool   // many clusters never need the topic

	// Phrases for findings.
	client  string // the kind of client, in the singular
	stalled string // what happens to clients that have no coordinator
	deleted string // what happens if the topic is deleted
	damaged string // what happens if the topic loses records
}

var internalTopics = map[string]internalTopic{
	model.GroupMetadataTopic: {
		factor:  config.OffsetsFactor,
		client:  "consumer group",
		stalled: "cannot make progress on any topic",
		deleted: "every consumer group will lose its committed offsets",
		damaged: "consumer groups will lose committed offsets",
	},
	model.TransactionStateTopic: {
		factor:   config.TransactionsFactor,
		optional: true,
		client:   "transactional producer",
		stalled:  "cannot begin or end transactions, which also blocks read_committed consumers",
		deleted:  "open transactions will never end, blocking read_committed consumers",
		damaged:  "transactions may hang",
	},
}

// defaultInternalFactor is Kafka's default replication factor for both internal topics.
const defaultInternalFactor = 3

// share describes the proportion of clients that a number of t's partitions serve, such as "about
// 20% of the consumer groups".
func (it internalTopic) share(partitions int, t *model.Topic) string {
	if partitions == t.PartitionCount() {
		return "all " + it.client + "s"
	}
	percent := max(100*partitions/t.PartitionCount(), 1)
	return fmt.Sprintf("about %d%% of the %ss", percent, it.client)
}

// withoutCoordinator returns the partitions of an internal topic that can't accept writes because
// they have no leader or too few in-sync replicas. Other obstacles have findings of their own.
func (c *knownCluster) withoutCoordinator(topic string) (partitions []int32) {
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

// internalFactor returns the replication factor that the brokers use to create an internal topic,
// and reports whether it is known.
func (c *knownCluster) internalFactor(topic string) (factor int, known bool) {
	setting, isSet := c.brokerConfigs().Lookup(internalTopics[topic].factor)
	if !isSet {
		// The default is certain only if kstate has seen the brokers' whole config.
		return defaultInternalFactor, c.brokerConfigs().Complete()
	}

	factor, err := strconv.Atoi(strings.TrimSpace(setting.Text))
	return factor, err == nil
}

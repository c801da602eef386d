package rules

import (
	"kstate/internal/cluster/state"
	"kstate/model"
)

// survivingLogs describes what is left of topics whose deletion has begun. The healthy brokers have
// deleted their logs, but the last copy may survive on a "holder": a broker that hasn't obeyed yet,
// because it is hung or cut off from the controller. See state.Cluster.AwaitedHolders.
type survivingLogs struct {
	partitions []model.TopicPartition
	holders    []int32 // sorted
	toStart    []int32 // the holders, and the topics' brokers that are already down
}

func (logs survivingLogs) isEmpty() bool { return len(logs.holders) == 0 }

// findLogsToRescue returns the surviving logs of the topics whose deletion request was removed.
// logsToRescue caches the result.
func (c *knownCluster) findLogsToRescue() survivingLogs {
	return c.survivingLogsOf(sortedKeys(c.halfDeletedTopics()), c.znodes.AwaitedHolders)
}

// survivingLogsOf returns the surviving logs of the given topics. holdersOf lists a topic's holders by partition.
func (c *knownCluster) survivingLogsOf(
	topics []string, holdersOf func(*model.Topic) map[int32][]int32,
) (logs survivingLogs) {
	for _, topic := range topics {
		holdersByPartition := holdersOf(c.view.Topic(topic))
		if len(holdersByPartition) == 0 {
			continue
		}

		for _, partition := range sortedKeys(holdersByPartition) {
			logs.partitions = append(logs.partitions, model.TP(topic, partition))
			logs.holders = model.SortedUnion(logs.holders, holdersByPartition[partition])
		}
		logs.toStart = model.SortedUnion(logs.toStart, c.downBrokersAmong(c.topicHosts(topic)))
	}
	logs.toStart = model.SortedUnion(logs.toStart, logs.holders)
	return logs
}

// holderSeemsRunning reports whether connections to a holder either succeed or time out, as they do
// if its process hangs. One that wasn't queried counts as running.
func (c *knownCluster) holderSeemsRunning(id int32) bool {
	answer := c.answerOf(id)
	return answer == nil || answer.Contact != state.Unreachable || c.hungOrFirewalled(id)
}

package throttle

import (
	"maps"
	"slices"
	"strings"

	"kstate/model"
)

// RemoveTopics returns the edits that remove the throttled replicas of the given topics. A partition that is
// being reassigned keeps its entries, and its topic keeps a "*".
// Kafka: ReassignPartitionsCommand.clearTopicLevelThrottles.
func (c Configs) RemoveTopics(topics []string, running Moves) (edits []Edit) {
	busyTopics := running.Topics()
	for _, topic := range topics {
		_, isBusy := slices.BinarySearch(busyTopics, topic)
		edits = c.appendRemoval(edits, topic, func(entry string) bool {
			partition, isValid := partitionOf(entry)
			if !isValid {
				return !isBusy
			}
			return !running.Has(model.TP(topic, partition))
		})
	}
	return edits
}

// RemovePartitions returns the edits that remove the entries of those of the given partitions that are not being
// reassigned. It never removes a "*".
func (c Configs) RemovePartitions(partitions []model.TopicPartition, running Moves) (edits []Edit) {
	ended := Moves{}
	for _, tp := range partitions {
		if !running.Has(tp) {
			ended[tp] = Move{}
		}
	}

	for _, topic := range ended.Topics() {
		edits = c.appendRemoval(edits, topic, func(entry string) bool {
			partition, isValid := partitionOf(entry)
			return isValid && ended.Has(model.TP(topic, partition))
		})
	}
	return edits
}

// appendRemoval appends the edit that removes some of a topic's entries, if it has any of those.
func (c Configs) appendRemoval(edits []Edit, topic string, shouldRemove func(entry string) bool) []Edit {
	config := c.Topics[topic]
	edit := topicEdit(topic)
	removesAny := false
	for _, side := range Sides {
		entries := config.entries(side)
		kept := slices.DeleteFunc(slices.Clone(entries), shouldRemove)
		removesAny = removesAny || len(kept) < len(entries)

		_, isSet := config[side.ListKey()]
		if len(kept) == 0 && isSet {
			edit.Unset = append(edit.Unset, side.ListKey())
		} else if len(kept) < len(entries) {
			edit.Set[side.ListKey()] = strings.Join(kept, ",")
		}
	}

	if !removesAny {
		return edits
	}
	return append(edits, edit)
}

// ThrottledAfter returns, in order, the topics that still list throttled replicas after the edits.
func (c Configs) ThrottledAfter(edits []Edit) (topics []string) {
	after := maps.Clone(c.Topics)
	for _, edit := range edits {
		if edit.IsForTopic() {
			after[edit.Name] = edit.Apply(after[edit.Name])
		}
	}

	for _, topic := range slices.Sorted(maps.Keys(after)) {
		if after[topic].ListsReplicas() {
			topics = append(topics, topic)
		}
	}
	return topics
}

// RemoveRates returns the edits that remove the brokers' rates, provided that no topic lists a throttled replica
// after the given edits. Left behind, the rates would slow the next reassignment that lists any. The configs must
// include those of all topics.
// Kafka: ReassignPartitionsCommand.clearBrokerLevelThrottles.
func (c Configs) RemoveRates(after []Edit) (edits []Edit) {
	if len(c.ThrottledAfter(after)) > 0 {
		return nil
	}

	for _, id := range slices.Sorted(maps.Keys(c.Brokers)) {
		edit := brokerEdit(id)
		for _, side := range Sides {
			if _, isSet := c.Brokers[id][side.RateKey()]; isSet {
				edit.Unset = append(edit.Unset, side.RateKey())
			}
		}
		if len(edit.Unset) > 0 {
			edits = append(edits, edit)
		}
	}
	return edits
}

package throttle

import (
	"fmt"
	"slices"
	"strings"
)

// Set returns the edits that throttle all the moves at one rate, topics first. The result is empty if that is
// their throttle already. Only the given brokers get the rate.
//
// If anything changes, every broker's config is edited, even one that has the rate. That makes the write of a
// concurrent removal fail, which would otherwise leave the new lists without a rate.
//
// Kafka: ReassignPartitionsCommand.modifyReassignmentThrottle, modifyInterBrokerThrottle.
func (c Configs) Set(moves Moves, brokers []int32, rate Rate) (edits []Edit) {
	lists := listsOf(moves)
	for _, topic := range moves.Topics() {
		edit := topicEdit(topic)
		for _, side := range Sides {
			if !c.Topics[topic].listsAll(side) {
				edit.Set[side.ListKey()] = strings.Join(lists[side][topic], ",")
			}
		}
		if edit.changes(c.Topics[topic]) {
			edits = append(edits, edit)
		}
	}

	changesAnything := len(edits) > 0
	for _, id := range brokers {
		edit := brokerEdit(id)
		for _, side := range Sides {
			edit.Set[side.RateKey()] = rate.Value()
		}
		changesAnything = changesAnything || edit.changes(c.Brokers[id])
		edits = append(edits, edit)
	}

	if !changesAnything {
		return nil
	}
	return edits
}

// listsOf returns the entries of each side and topic. Like Kafka's tool, it sorts them as text.
// Kafka: ReassignPartitionsCommand.calculateLeaderThrottles, calculateFollowerThrottles.
func listsOf(moves Moves) map[Side]map[string][]string {
	lists := map[Side]map[string][]string{Leader: {}, Follower: {}}
	for tp, move := range moves {
		for side, brokers := range map[Side][]int32{Leader: move.Sources, Follower: move.Destinations} {
			for _, id := range brokers {
				lists[side][tp.Topic] = append(lists[side][tp.Topic], fmt.Sprintf("%d:%d", tp.Partition, id))
			}
		}
	}

	for _, byTopic := range lists {
		for _, entries := range byTopic {
			slices.Sort(entries)
		}
	}
	return lists
}

package hold

import (
	"fmt"
	"maps"
	"slices"
)

// A brokerChange describes how a broker's registration in ZooKeeper differs from the controller's
// in-memory state.
type brokerChange uint8

const (
	unchanged brokerChange = iota
	wentDown
	restarted
	cameBack
)

var brokerChangeWords = [...]string{wentDown: "is down", restarted: "has restarted", cameBack: "is back"}

// brokerChanges maps broker IDs to their changes. Unchanged brokers are omitted.
type brokerChanges map[int32]brokerChange

// brokerChanges compares the broker registrations from the last ZooKeeper poll with the
// controller's in-memory state and returns the differences. It returns nil if there are no polled
// registrations.
func (h *Hold) brokerChanges() brokerChanges {
	if h.polls.brokerEpochs == nil {
		return nil
	}
	memory := h.engine.View()
	changes := brokerChanges{}
	for _, b := range memory.Brokers() {
		epoch, registered := h.polls.brokerEpochs[b.ID]
		switch {
		case !registered:
			changes[b.ID] = wentDown
		case epoch != b.Epoch:
			changes[b.ID] = restarted
		}
	}
	for id := range h.polls.brokerEpochs {
		if memory.Broker(id) == nil {
			changes[id] = cameBack
		}
	}
	return changes
}

// find looks for the first of the given brokers that has changed in any of the given ways. It
// returns a message such as "broker 4 is down", or "" if there is no such broker.
func (c brokerChanges) find(brokers []int32, ways ...brokerChange) string {
	for _, id := range brokers {
		if slices.Contains(ways, c[id]) {
			return fmt.Sprintf("broker %d %s", id, brokerChangeWords[c[id]])
		}
	}
	return ""
}

// findLost is like find, but matches brokers that have gone down or restarted.
func (c brokerChanges) findLost(brokers ...int32) string { return c.find(brokers, wentDown, restarted) }

// DescribeBrokerChange returns a message about the most urgent broker change that the controller
// has not handled yet. It considers only brokers that host replicas, and falls back to a generic
// message if it finds no change.
func (h *Hold) DescribeBrokerChange() string {
	changes := h.brokerChanges()
	isEmpty := func(id int32) bool { return h.engine.View().Hosts(id) == 0 }
	brokers := slices.DeleteFunc(slices.Sorted(maps.Keys(changes)), isEmpty)
	for _, way := range []brokerChange{wentDown, restarted, cameBack} {
		if text := changes.find(brokers, way); text != "" {
			return text
		}
	}
	return "a broker has stopped or started"
}

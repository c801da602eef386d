package hold

import (
	"fmt"
	"maps"
	"slices"
)

// brokerChange is how a broker's registration differs from the controller's memory.
type brokerChange uint8

const (
	unchanged brokerChange = iota
	wentDown
	restarted
	cameBack
)

var brokerChangeWords = [...]string{wentDown: "is down", restarted: "has restarted", cameBack: "is back"}

// brokerChanges has the brokers that are not unchanged.
type brokerChanges map[int32]brokerChange

// brokerChanges compares the news with the controller's memory. It is empty without news.
func (h *Hold) brokerChanges() brokerChanges {
	if h.pollState.registered == nil {
		return nil
	}
	memory := h.engine.View()
	changes := brokerChanges{}
	for _, b := range memory.Brokers() {
		epoch, registered := h.pollState.registered[b.ID]
		switch {
		case !registered:
			changes[b.ID] = wentDown
		case epoch != b.Epoch:
			changes[b.ID] = restarted
		}
	}
	for id := range h.pollState.registered {
		if memory.Broker(id) == nil {
			changes[id] = cameBack
		}
	}
	return changes
}

// find describes the first of these brokers that has changed in one of these ways. It returns "" if none has.
func (c brokerChanges) find(brokers []int32, ways ...brokerChange) string {
	for _, id := range brokers {
		if slices.Contains(ways, c[id]) {
			return fmt.Sprintf("broker %d %s", id, brokerChangeWords[c[id]])
		}
	}
	return ""
}

// findLost is find for the brokers whose registration has ended.
func (c brokerChanges) findLost(brokers ...int32) string { return c.find(brokers, wentDown, restarted) }

// DescribeBrokerChange names the most urgent change of a broker with replicas that the controller has not handled.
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

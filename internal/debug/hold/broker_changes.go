package hold

import (
	"fmt"
	"maps"
	"slices"

	"kstate/model"
	"kstate/model/history"
)

// A paused controller doesn't notice brokers stopping or starting, so the Hold polls their
// registrations (see poll_state.go). This file compares those with what the controller believes.

// A brokerChange describes how a broker's registration in ZooKeeper differs from the controller's
// in-memory state.
type brokerChange uint8

const (
	unchanged brokerChange = iota
	wentDown               // the controller considers it live, but it isn't registered
	restarted              // it is registered with a different epoch
	cameBack               // it is registered, but the controller doesn't consider it live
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
	view := h.engine.View()
	changes := brokerChanges{}

	for _, b := range view.Brokers() {
		epoch, registered := h.polls.brokerEpochs[b.ID]
		switch {
		case !registered:
			changes[b.ID] = wentDown
		case epoch != b.Epoch:
			changes[b.ID] = restarted
		}
	}

	for id := range h.polls.brokerEpochs {
		if view.Broker(id) == nil {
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
	hostsNothing := func(id int32) bool { return h.engine.View().Hosts(id) == 0 }
	brokers := slices.DeleteFunc(slices.Sorted(maps.Keys(changes)), hostsNothing)

	mostUrgentFirst := []brokerChange{wentDown, restarted, cameBack}
	for _, change := range mostUrgentFirst {
		if text := changes.find(brokers, change); text != "" {
			return text
		}
	}
	return "a broker has stopped or started"
}

// RegisteredEpochs returns the broker epochs last read from ZooKeeper, keyed by broker ID. They are
// available only while the controller has an unhandled broker change. It returns nil at other
// times, or if the epochs are unknown.
func (h *Hold) RegisteredEpochs() map[int32]int64 { return h.polls.brokerEpochs }

// Registrations is like RegisteredEpochs, but returns the full registrations, including endpoints. If
// ZooKeeper isn't responding, it returns the last known ones.
func (h *Hold) Registrations() []model.Broker { return h.polls.brokers }

// isRegistered reports whether broker is registered in ZooKeeper. It uses the polled registrations
// if available, and the controller's in-memory state otherwise.
func (h *Hold) isRegistered(broker int32) bool {
	if h.polls.brokerEpochs == nil {
		return h.engine.View().IsLiveOrShuttingDown(broker)
	}
	_, registered := h.polls.brokerEpochs[broker]
	return registered
}

// CorrectBrokers updates the given brokers' states and epochs to match the registrations polled from
// ZooKeeper. These may be newer than the controller's in-memory state. CorrectBrokers does nothing if
// there are no polled registrations.
func (h *Hold) CorrectBrokers(brokers []history.BrokerStatus) {
	if h.polls.brokerEpochs == nil {
		return
	}

	for i := range brokers {
		b := &brokers[i]
		epoch, registered := h.polls.brokerEpochs[b.ID]
		switch {
		case registered && (b.State == history.BrokerDead || b.State == history.BrokerRunning):
			b.State = history.BrokerLive
		case !registered && (b.State == history.BrokerLive || b.State == history.BrokerShuttingDown):
			b.State = history.BrokerDead
		case !registered && b.State == history.BrokerKilled:
			b.State = history.BrokerDown
		}
		b.Epoch = epoch
	}
}

package hold

import (
	"maps"
	"slices"
	"time"

	"kstate/model"
)

// This file finds out what has changed while the controller was held. The controller itself learns of brokers only from
// a BrokerChange event, which waits behind the held step. It never reads a setting or a request again within an event.
// So these znodes are read beside it.

// pollInterval is how often they are read during a hold.
const pollInterval = 200 * time.Millisecond

// pollState holds the results of the last ZooKeeper poll and tracks when the next one is needed.
type pollState struct {
	watchesBrokers bool            // from the first change of the brokers during a hold until the controller has handled the last
	brokerEpochs   map[int32]int64 // broker epochs by id; nil while they are not known. Replaced, never changed
	brokers        []model.Broker  // their valid registrations; kept if a poll fails
	brokenPaths    []string        // the paths of the event's preconditions that no longer hold

	generation int // counts the requests for a fresh poll
	succeeded  int // the value of wanted for the last successful poll
	attempted  int // the value of wanted for the last attempted poll
	inFlight   bool
	finishedAt time.Time
}

// isFresh reports whether a poll that started after the last call to expire has succeeded.
func (n *pollState) isFresh() bool { return n.succeeded == n.generation }

// expire marks the poll results as stale, so that the next step must wait for a new poll. The
// result of any poll in progress will be ignored.
func (n *pollState) expire() { n.generation++ }

func (n *pollState) watchBrokers() {
	n.watchesBrokers = true
	n.expire()
}

// stopWatchingBrokers stops polling the broker registrations, unless the controller is active and
// has another BrokerChange event to handle.
func (h *Hold) stopWatchingBrokers() {
	if !h.polls.watchesBrokers || (h.engine.IsActive() && h.awaitsBrokerChange()) {
		return
	}
	h.polls.watchesBrokers = false
	h.polls.brokerEpochs = nil
	h.polls.brokers = nil
	h.polls.expire()
}

func (h *Hold) awaitsBrokerChange() bool { return slices.ContainsFunc(h.Events(), isBrokerChange) }

// isWatching reports whether ZooKeeper needs polling. Polls detect changes that the controller may
// not have noticed, either to broker registrations or to the current event's preconditions.
func (h *Hold) isWatching() bool { return h.polls.watchesBrokers || h.watchesPreconditions() }

// NextPoll returns a Poll if one is due. The caller must run it and pass it to FinishPoll, even if it fails.
// If none is due, NextPoll returns nil and the time until the next poll, or 0 if none is scheduled.
func (h *Hold) NextPoll(now time.Time) (*Poll, time.Duration) {
	n := &h.polls
	held := h.opt.IsHeld()
	if held && !n.watchesBrokers && h.awaitsBrokerChange() { // it was there before the hold
		n.watchBrokers()
	}
	if n.inFlight || !h.isWatching() || (n.isFresh() && !held) {
		return nil, 0
	}
	if wait := pollInterval - now.Sub(n.finishedAt); wait > 0 && n.attempted == n.generation {
		return nil, wait
	}
	n.inFlight = true
	n.attempted = n.generation
	poll := &Poll{generation: n.generation, readsBrokers: n.watchesBrokers}
	if h.watchesPreconditions() {
		poll.paths = slices.Sorted(maps.Keys(h.work.preconditions.paths))
	}
	return poll, 0
}

// FinishPoll records the result of a poll returned by NextPoll. If the poll failed, the cluster's
// state is treated as unknown until a later one succeeds.
func (h *Hold) FinishPoll(poll *Poll, now time.Time) {
	n := &h.polls
	n.inFlight = false
	n.finishedAt = now
	if poll.generation != n.generation {
		return
	}
	revoked := h.checkPolledPreconditions(poll.znodes)
	if !maps.Equal(poll.brokerEpochs, n.brokerEpochs) || !slices.Equal(revoked, n.brokenPaths) {
		h.revision++
	}
	n.brokerEpochs = poll.brokerEpochs
	n.brokenPaths = revoked
	if poll.brokerEpochs != nil {
		n.brokers = poll.brokers
		h.departures.compare(poll.brokerEpochs, h.opt.IsHeld())
	}
	if poll.succeeded {
		n.succeeded = poll.generation
	} else {
		n.expire()
		n.attempted = n.generation // so that the next attempt waits
	}
}

// Registered returns the broker epochs last read from ZooKeeper, keyed by broker ID. They are
// available only while the controller has an unhandled broker change. It returns nil at other
// times, or if the epochs are unknown.
func (h *Hold) Registered() map[int32]int64 { return h.polls.brokerEpochs }

// Registrations is like Registered, but returns the full registrations, including endpoints. If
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

// Correct updates the given brokers' states and epochs to match the registrations polled from
// ZooKeeper. These may be newer than the controller's in-memory state. Correct does nothing if
// there are no polled registrations.
func (h *Hold) Correct(brokers []model.BrokerStatus) {
	if h.polls.brokerEpochs == nil {
		return
	}
	for i := range brokers {
		b := &brokers[i]
		epoch, registered := h.polls.brokerEpochs[b.ID]
		switch {
		case registered && (b.State == model.BrokerDead || b.State == model.BrokerRunning):
			b.State = model.BrokerLive
		case !registered && (b.State == model.BrokerLive || b.State == model.BrokerShuttingDown):
			b.State = model.BrokerDead
		case !registered && b.State == model.BrokerKilled:
			b.State = model.BrokerDown
		}
		b.Epoch = epoch
	}
}

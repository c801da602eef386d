package hold

import (
	"maps"
	"slices"
	"time"

	"kstate/engine"
	"kstate/model"
)

// This file finds out what has changed while the controller was held. The controller itself learns of brokers only from
// a BrokerChange event, which waits behind the held step. It never reads a setting or a request again within an event.
// So these znodes are read beside it.

// pollInterval is how often they are read during a hold.
const pollInterval = 200 * time.Millisecond

// pollState is what ZooKeeper showed at the last look.
type pollState struct {
	ofBrokers  bool            // from the first change of the brokers during a hold until the controller has handled the last
	registered map[int32]int64 // broker epochs by id; nil while they are not known. Replaced, never changed
	brokers    []model.Broker  // their valid registrations; a failed look leaves them
	revoked    []string        // the paths of the event's premises that no longer hold

	wanted   int // counts the demands for a fresh look
	have     int // the newest demand that a look has met
	asked    int // the newest demand that a look has tried to meet
	polling  bool
	polledAt time.Time
}

// isFresh reports whether a look has succeeded that began after the last call of expire.
func (n *pollState) isFresh() bool { return n.have == n.wanted }

// expire makes the next step wait for another look. One that is under way is ignored.
func (n *pollState) expire() { n.wanted++ }

func (n *pollState) watchBrokers() {
	n.ofBrokers = true
	n.expire()
}

// stopWatchingBrokers goes on watching if another change of the brokers waits for the controller.
func (h *Hold) stopWatchingBrokers() {
	if !h.pollState.ofBrokers || (h.engine.IsActive() && h.awaitsBrokerChange()) {
		return
	}
	h.pollState.ofBrokers = false
	h.pollState.registered = nil
	h.pollState.brokers = nil
	h.pollState.expire()
}

func (h *Hold) awaitsBrokerChange() bool { return slices.ContainsFunc(h.Events(), isBrokerChange) }

// watchesPreconditions reports whether the current event has premises, and is held or has waited for a hold.
func (h *Hold) watchesPreconditions() bool {
	return len(h.work.preconditions) > 0 && (h.opt.IsHeld() || h.engine.EventSeq() <= h.lastHeld)
}

// isWatching reports whether anything can have changed that the controller does not know.
func (h *Hold) isWatching() bool { return h.pollState.ofBrokers || h.watchesPreconditions() }

// NextPoll returns the look that is due, or else how long it is until the next one. That is 0 if none is planned.
func (h *Hold) NextPoll(now time.Time) (*Poll, time.Duration) {
	n := &h.pollState
	held := h.opt.IsHeld()
	if held && !n.ofBrokers && h.awaitsBrokerChange() { // it was there before the hold
		n.watchBrokers()
	}
	if n.polling || !h.isWatching() || (n.isFresh() && !held) {
		return nil, 0
	}
	if wait := pollInterval - now.Sub(n.polledAt); wait > 0 && n.asked == n.wanted {
		return nil, wait
	}
	n.polling = true
	n.asked = n.wanted
	poll := &Poll{demand: n.wanted, ofBrokers: n.ofBrokers}
	if h.watchesPreconditions() {
		poll.paths = slices.Sorted(maps.Keys(h.work.preconditions))
	}
	return poll, 0
}

// FinishPoll takes the result of a look. If that has failed, the cluster is unknown until another one succeeds.
func (h *Hold) FinishPoll(poll *Poll, now time.Time) {
	n := &h.pollState
	n.polling = false
	n.polledAt = now
	if poll.demand != n.wanted {
		return
	}
	revoked := h.findRevoked(poll.znodes)
	if !maps.Equal(poll.registered, n.registered) || !slices.Equal(revoked, n.revoked) {
		h.revision++
	}
	n.registered = poll.registered
	n.revoked = revoked
	if poll.registered != nil {
		n.brokers = poll.brokers
		h.departures.compare(poll.registered, h.opt.IsHeld())
	}
	if poll.succeeded {
		n.have = poll.demand
	} else {
		n.expire()
		n.asked = n.wanted // so that the next attempt waits
	}
}

// findRevoked returns the paths of the premises that no longer hold.
func (h *Hold) findRevoked(preconditions []model.Znode) (paths []string) {
	for _, z := range preconditions {
		var holds bool
		switch model.ParsePath(z.Path).Kind {
		case model.ConfigEntityZnode:
			holds = h.allowsUnclean(z)
		case model.TopicZnode:
			holds = !h.wouldShrink(z)
		default: // a request
			holds = !z.Missing
		}
		if !holds {
			paths = append(paths, z.Path)
		}
	}
	return paths
}

// wouldShrink reports whether the next step overwrites a topic's znode with fewer partitions.
func (h *Hold) wouldShrink(topic model.Znode) bool {
	write := h.nextTopicWrite()
	if write == nil {
		return false
	}
	now, _, _ := model.DecodeTopic(topic.Path, topic.Data) // an invalid one has no partition to lose
	next, _, _ := model.DecodeTopic(write.Path, write.Data)
	return len(next.Partitions) < len(now.Partitions)
}

func (h *Hold) allowsUnclean(topicConfig model.Znode) bool {
	allowed, _ := engine.UncleanAllowed(h.engine.Config().BrokerConfig, topicConfig) // no controller elects by an invalid one
	return allowed
}

// Registered returns the broker epochs in ZooKeeper while brokers have come or gone and the controller has not handled
// that. Otherwise it returns nil.
func (h *Hold) Registered() map[int32]int64 { return h.pollState.registered }

// Registrations is Registered with the brokers' endpoints. While ZooKeeper does not answer, it returns the last known.
func (h *Hold) Registrations() []model.Broker { return h.pollState.brokers }

// isRegistered goes by the news if there are any, and otherwise by the controller's memory.
func (h *Hold) isRegistered(broker int32) bool {
	if h.pollState.registered == nil {
		return h.engine.View().IsLiveOrShuttingDown(broker)
	}
	_, registered := h.pollState.registered[broker]
	return registered
}

// Correct gives brokers the state that ZooKeeper shows, in place of the one that the controller remembers.
func (h *Hold) Correct(brokers []model.BrokerStatus) {
	if h.pollState.registered == nil {
		return
	}
	for i := range brokers {
		b := &brokers[i]
		epoch, registered := h.pollState.registered[b.ID]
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

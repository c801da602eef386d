package rules

import (
	"slices"
	"time"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/znode"
)

// This file examines stale brokers. kstate queries each broker for its metadata, and c.znodes holds the
// result of comparing it with ZooKeeper. A broker is stale if it has missed requests from the controller,
// which shows in two ways:
//
//   - It names the wrong controller (OtherController).
//   - It reports partitions differently from their state znodes, or not at all (StaleOn).
//
// Such a broker may merely be busy, it may be cut off, or the controller may be reaching no broker at all.

// isStale reports whether a broker has stale metadata.
func (c *knownCluster) isStale(id int32) bool {
	_, namesWrongController := c.znodes.OtherController(id)
	onlyControllerIsWrong := namesWrongController && c.znodes.StaleOn(id) == nil
	if !onlyControllerIsWrong {
		return c.znodes.IsStale(id)
	}

	// A broker can't be expected to have heard of a controller that isn't working.
	controllerIsBroken := c.controllerProblem() != ""
	controllerIsSuspended := c.znodes.Timing().Supervised // kstate is the controller, and is idle or paused
	return !controllerIsBroken && !controllerIsSuspended
}

// BusyFor is how long a healthy broker may take to work through the controller's requests.
const BusyFor = 30 * time.Second

// BusyBrokers returns the brokers whose metadata may be stale only because they are busy. The
// result can change over time even if the cluster doesn't.
func (c *knownCluster) BusyBrokers() []int32 {
	return slices.DeleteFunc(c.answers().IDs(), func(id int32) bool { return !c.mayBeBusy(id) })
}

// mayBeBusy reports whether a broker with stale metadata may simply be catching up. It returns true
// only if all the changes that the broker has missed are more recent than BusyFor.
func (c *knownCluster) mayBeBusy(id int32) bool {
	writtenAt := c.facts.Written // nil if the znodes' modification times are unknown
	if writtenAt == nil || !c.isStale(id) {
		return false
	}
	if slices.Contains(c.facts.LongStale, id) {
		return false // the dashboard has seen it stay stale for BusyFor
	}
	if c.missedRestartRootCause(id) != "" {
		return false // the controller has failed to handle its restart
	}

	// A broker can't have heard of a change before it registered, so count from the later of the two.
	isRecent := func(path string) bool {
		age, known := c.znodes.Age(max(writtenAt(path), c.znodes.RegisteredAt(id)))
		return known && age < BusyFor
	}

	_, namesWrongController := c.znodes.OtherController(id)
	if namesWrongController && !isRecent(znode.ControllerPath) {
		return false
	}
	for _, stale := range c.znodes.StaleOn(id) {
		if !isRecent(znode.TopicPartitionStatePath(stale.TopicPartition())) {
			return false
		}
	}
	return true
}

// mayBeAwaitingUpdate reports whether the brokers' version of a partition may differ from its state znode only
// because they have yet to apply the controller's latest update.
func (c *knownCluster) mayBeAwaitingUpdate(reported *state.ReportedPartition) bool {
	tp := reported.TopicPartition()
	inZnode := c.view.Leadership(tp)

	missedNewEpoch := reported.Missing || reported.Epoch < inZnode.LeaderEpoch
	// The ISR is all that can change within a leader epoch.
	missedISRChange := reported.Epoch == inZnode.LeaderEpoch && reported.Leader == inZnode.Leader
	return (missedNewEpoch || missedISRChange) && c.isStateUpdateRecent(tp)
}

// isStateUpdateRecent reports whether the controller wrote tp's state less than BusyFor ago, so that
// healthy brokers may not have applied it yet.
func (c *knownCluster) isStateUpdateRecent(tp model.TopicPartition) bool {
	leadership := c.view.Leadership(tp)
	writtenByThisController := leadership != nil && leadership.ControllerEpoch == c.view.Epoch
	if c.facts.Written == nil || !writtenByThisController || c.controllerProblem() != "" {
		return false
	}

	age, known := c.znodes.Age(c.facts.Written(znode.TopicPartitionStatePath(tp)))
	return known && age < BusyFor
}

// brokerOfStaleFinding returns the broker whose finding reports the given broker's stale metadata. That
// is normally the broker itself. But if no broker has heard from the controller, the stale ones share a
// single finding: the controller's if it is among them, and otherwise the first one's.
func (c *knownCluster) brokerOfStaleFinding(id int32) int32 {
	sharing := slices.DeleteFunc(c.brokersIfNoneHearsController(), func(id int32) bool { return !c.isStale(id) })
	if !slices.Contains(sharing, id) {
		return id
	}
	if controller := c.controllerStatus().ID; slices.Contains(sharing, controller) {
		return controller
	}
	return sharing[0]
}

// brokersIfNoneHearsController returns the responding brokers if it appears that none of them has heard
// from the controller. Otherwise it returns nil.
func (c *knownCluster) brokersIfNoneHearsController() []int32 {
	var unaware []int32     // the brokers that haven't heard from the controller
	var misinformed []int32 // those of them that name another controller
	for _, id := range c.answers().IDs() {
		_, namesWrongController := c.znodes.OtherController(id)
		switch {
		case namesWrongController:
			unaware = append(unaware, id)
			misinformed = append(misinformed, id)
		case c.knowsNoPartition(id):
			unaware = append(unaware, id) // it has heard nothing since it started, so it names no controller
		case c.answer(id) != nil && c.answers().HasAnswered(id):
			return nil // this broker has heard from the controller
		}
	}

	// A single misinformed broker may simply be cut off, unless it is the controller itself.
	if len(misinformed) >= 2 || slices.Contains(misinformed, c.controllerStatus().ID) {
		return unaware
	}
	return nil
}

// knowsNoPartition reports whether the broker's metadata is missing its partitions, which suggests
// that it has heard nothing from the controller since it started.
func (c *knownCluster) knowsNoPartition(id int32) bool {
	stale := c.znodes.StaleOn(id)
	if len(stale) == 0 {
		return false
	}

	isKnownToBroker := func(p state.ReportedPartition) bool { return !p.Missing }
	if slices.ContainsFunc(stale, isKnownToBroker) {
		return false
	}

	// If kstate queried only a sample of the topics, it can't expect all partitions to be listed.
	replicaCount := c.view.Hosts(id)
	return len(stale) >= replicaCount || c.answers().Sampled
}

// othersCanTakeOver reports whether stopping a broker would hand its work to brokers that hear from
// the controller. It returns false if the broker shares no ISR, because nothing would be handed over.
func (c *knownCluster) othersCanTakeOver(id int32) bool {
	if id == c.controllerStatus().ID {
		return false // the next controller would need new connections to all brokers
	}

	isrPeers := map[int32]bool{}
	for _, p := range partitionsNotBeingDeleted(c.view) {
		if p.IsOnline() && slices.Contains(p.ISR(), id) {
			for _, member := range p.ISR() {
				isrPeers[member] = true
			}
		}
	}
	delete(isrPeers, id)

	return len(isrPeers) > 0 && !slices.ContainsFunc(sortedKeys(isrPeers), c.znodes.IsStale)
}

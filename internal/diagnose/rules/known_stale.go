package rules

import (
	"slices"
	"time"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/znode"
)

// This file examines stale brokers. A broker is "stale" if the metadata that it gave kstate differs from
// the znodes, which means that it has missed requests from the controller. It may merely be busy, it may be
// cut off, or the controller may be reaching no broker at all.

// isStale reports whether a broker has stale metadata. Naming the wrong controller normally counts
// as stale, with two exceptions. It doesn't count if the real controller is known to be broken, or
// if kstate itself is the controller and is idle or paused.
func (c *knownCluster) isStale(id int32) bool {
	_, namesWrongController := c.znodes.OtherController(id)
	if namesWrongController && c.znodes.StaleOn(id) == nil {
		return c.controllerTrouble() == "" && !c.znodes.Timing().Supervised
	}
	return c.znodes.IsStale(id)
}

// BusyFor is how long a healthy broker may take to work through the controller's requests.
const BusyFor = 30 * time.Second

// mayBeBusy reports whether a broker with stale metadata may simply be catching up. It returns true
// only if all the changes that the broker has missed are more recent than BusyFor.
func (c *knownCluster) mayBeBusy(id int32) bool {
	if c.facts.Written == nil || !c.isStale(id) {
		return false
	}
	if slices.Contains(c.facts.LongStale, id) || c.missedReturnRoot(id) != "" {
		return false
	}

	// A broker can't have heard of a change before it registered, so count from the later of the two.
	isRecent := func(path string) bool {
		age, known := c.znodes.Age(max(c.facts.Written(path), c.znodes.RegisteredAt(id)))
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

// BusyBrokers returns the brokers whose metadata may be stale only because they are busy. The
// result can change over time even if the cluster doesn't.
func (c *knownCluster) BusyBrokers() []int32 {
	return slices.DeleteFunc(c.answers().IDs(), func(id int32) bool { return !c.mayBeBusy(id) })
}

// mayBeInTransit reports whether the controller wrote tp's state less than BusyFor ago, so that
// healthy brokers may not have applied it yet.
func (c *knownCluster) mayBeInTransit(tp model.TopicPartition) bool {
	leadership := c.view.Leadership(tp)
	writtenByThisController := leadership != nil && leadership.ControllerEpoch == c.view.Epoch
	if c.facts.Written == nil || !writtenByThisController || c.controllerTrouble() != "" {
		return false
	}

	age, known := c.znodes.Age(c.facts.Written(znode.TopicPartitionStatePath(tp)))
	return known && age < BusyFor
}

// mayAwaitState reports whether the brokers may disagree with a state znode only because they have yet to apply it.
func (c *knownCluster) mayAwaitState(reported *state.ReportedPartition) bool {
	tp := reported.TopicPartition()
	written := c.view.Leadership(tp)

	// Only a change of the ISR keeps the leader epoch.
	isBehind := reported.Missing || reported.Epoch < written.LeaderEpoch
	hasOlderISR := reported.Epoch == written.LeaderEpoch && reported.Leader == written.Leader
	return (isBehind || hasOlderISR) && c.mayBeInTransit(tp)
}

// staleReportedUnder returns the ID of the broker under which the given broker's stale metadata is
// reported. This is normally the same broker. However, if all brokers disagree with ZooKeeper about
// the controller, a single broker's finding covers them all.
func (c *knownCluster) staleReportedUnder(id int32) int32 {
	group := slices.DeleteFunc(c.brokersIfAllIgnoreController(), func(id int32) bool { return !c.isStale(id) })
	if !slices.Contains(group, id) {
		return id
	}
	if controller := c.controllerStatus().ID; slices.Contains(group, controller) {
		return controller
	}
	return group[0]
}

// brokersIfAllIgnoreController returns the IDs of the responding brokers if none of them has heard from the
// controller. Otherwise it returns nil. At least two must name another controller, unless the
// controller itself does. A broker that has heard nothing since it started names no controller, so
// it is included but not counted.
func (c *knownCluster) brokersIfAllIgnoreController() (ids []int32) {
	var namingAnother []int32
	for _, id := range c.answers().IDs() {
		_, namesAnother := c.znodes.OtherController(id)
		switch {
		case namesAnother:
			namingAnother = append(namingAnother, id)
			ids = append(ids, id)
		case c.knowsNoPartition(id):
			ids = append(ids, id)
		case c.answer(id) != nil && c.answers().HasAnswered(id):
			return nil // this broker has heard from the controller
		}
	}

	// A single broker that names another controller may simply be cut off.
	if len(namingAnother) < 2 && !slices.Contains(namingAnother, c.controllerStatus().ID) {
		return nil
	}
	return ids
}

// knowsNoPartition reports whether the broker's metadata is missing its partitions, which suggests
// that it has heard nothing from the controller since it started.
func (c *knownCluster) knowsNoPartition(id int32) bool {
	stale := c.znodes.StaleOn(id)
	if len(stale) == 0 {
		return false
	}

	// If kstate queried only a sample of the topics, it can't expect all partitions to be listed.
	allAreStale := len(stale) >= c.view.Hosts(id) || c.answers().Sampled
	knowsSome := slices.ContainsFunc(stale, func(p state.ReportedPartition) bool { return !p.Missing })
	return allAreStale && !knowsSome
}

// othersCanTakeOver reports whether stopping a broker would hand its work to replicas that hear from
// the controller. It returns false if the broker shares no ISR, because nothing would be handed
// over. It also returns false for the controller, whose successor would need new connections to all
// brokers.
func (c *knownCluster) othersCanTakeOver(id int32) bool {
	if id == c.controllerStatus().ID {
		return false
	}

	successors := map[int32]bool{}
	for _, p := range partitionsNotBeingDeleted(c.view) {
		if p.IsOnline() && slices.Contains(p.ISR(), id) {
			for _, member := range p.ISR() {
				successors[member] = true
			}
		}
	}
	delete(successors, id)

	return len(successors) > 0 && !slices.ContainsFunc(sortedKeys(successors), c.znodes.IsStale)
}

package rules

import (
	"slices"
	"time"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/znode"
)

// This file examines stale brokers. kstate queries each broker for its metadata, and compares it with
// ZooKeeper. A broker is stale if it has missed requests from the controller, which shows in two ways:
//
//   - It names the wrong controller (OtherController).
//   - It reports partitions differently from their state znodes, or not at all (StaleOn).
//
// Such a broker may be cut off, or merely busy. For a controller that reaches no broker at all, see
// known_unheard_controller.go.

// hasMissedUpdates reports whether a broker lacks metadata that it should have received. A broker that only names the
// wrong controller is excused if the real one isn't sending updates.
func (c *knownCluster) hasMissedUpdates(id int32) bool {
	if c.reportsOtherController(id) && c.znodes.StaleOn(id) == nil {
		return c.controllerSendsUpdates()
	}
	return c.znodes.IsStale(id)
}

// reportsOtherController reports whether a broker's metadata names the wrong controller.
func (c *knownCluster) reportsOtherController(id int32) bool {
	_, isOther := c.znodes.OtherController(id)
	return isOther
}

// controllerSendsUpdates reports whether there is a working controller, other than kstate's own while that
// is idle or paused.
func (c *knownCluster) controllerSendsUpdates() bool {
	isIdleOrPaused := c.znodes.Timing().Supervised
	return c.controllerProblem() == "" && !isIdleOrPaused
}

// BusyGracePeriod is how long a healthy broker may take to work through the controller's requests.
const BusyGracePeriod = 30 * time.Second

// BusyBrokers returns the brokers whose metadata may be stale only because they are busy. The
// result can change over time even if the cluster doesn't.
func (c *knownCluster) BusyBrokers() []int32 {
	return slices.DeleteFunc(c.answers().IDs(), func(id int32) bool { return !c.mayBeBusy(id) })
}

// mayBeBusy reports whether a broker with stale metadata may simply be catching up. It returns true
// only if the broker has had less than BusyGracePeriod to learn of each change that it has missed.
func (c *knownCluster) mayBeBusy(id int32) bool {
	if !c.hasMissedUpdates(id) {
		return false
	}
	if slices.Contains(c.facts.LongStale, id) {
		return false // the dashboard has seen it stay stale for too long
	}
	if c.missedRestartCauseID(id) != "" {
		return false // the controller has failed to handle its restart
	}

	if c.reportsOtherController(id) && !c.isWriteNewToBroker(id, znode.ControllerPath) {
		return false
	}
	for _, stale := range c.znodes.StaleOn(id) {
		if !c.isWriteNewToBroker(id, znode.TopicPartitionStatePath(stale.TopicPartition())) {
			return false
		}
	}
	return true
}

// isWriteNewToBroker reports whether a broker is known to have had less than BusyGracePeriod to learn of
// the last write to the znode at path.
func (c *knownCluster) isWriteNewToBroker(id int32, path string) bool {
	elapsed, known := c.timeToLearnOfWrite(id, path)
	return known && elapsed < BusyGracePeriod
}

// mayBeAwaitingUpdate reports whether the brokers' version of a partition may differ from its state znode only
// because they have yet to apply the controller's latest update. The partition must have a state znode.
func (c *knownCluster) mayBeAwaitingUpdate(reported *state.ReportedPartition) bool {
	tp := reported.TopicPartition()
	stored := c.view.Leadership(tp)

	isBehind := reported.Missing || reported.Epoch < stored.LeaderEpoch
	// An ISR change is the one update that leaves both the leader and its epoch as they are.
	hasSameLeadership := reported.Epoch == stored.LeaderEpoch && reported.Leader == stored.Leader
	return (isBehind || hasSameLeadership) && c.isStateUpdateRecent(tp)
}

// isStateUpdateRecent reports whether the controller wrote tp's state less than BusyGracePeriod ago, so that
// healthy brokers may not have applied it yet.
func (c *knownCluster) isStateUpdateRecent(tp model.TopicPartition) bool {
	leadership := c.view.Leadership(tp)
	writtenByThisController := leadership != nil && leadership.ControllerEpoch == c.view.Epoch
	if !writtenByThisController || c.controllerProblem() != "" {
		return false
	}

	age, known := c.timeSinceZnodeWrite(znode.TopicPartitionStatePath(tp))
	return known && age < BusyGracePeriod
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

	// A peer with outdated metadata can't take over, even if it is excused because of the controller.
	return len(isrPeers) > 0 && !slices.ContainsFunc(sortedKeys(isrPeers), c.znodes.IsStale)
}

package rules

import (
	"slices"

	"kstate/internal/cluster/state"
)

// This file detects a controller whose requests reach no broker at all. Every broker is then stale for the same
// reason, so they share a single finding.

// brokersControllerFailsToReach returns the brokers that haven't heard from the controller, if the controller
// seems to be at fault. It returns nil if any broker has heard from it, or if one broker may simply be cut off.
func (c *knownCluster) brokersControllerFailsToReach() []int32 {
	var unaware []int32     // the brokers that haven't heard from the controller
	var misinformed []int32 // those of them that name another controller
	for _, id := range c.answers().IDs() {
		response := c.answerOf(id)
		switch {
		case c.reportsOtherController(id):
			unaware = append(unaware, id)
			misinformed = append(misinformed, id)
		case c.knowsNoPartition(id):
			unaware = append(unaware, id) // it has heard nothing since it started, so it names no controller
		case response != nil && response.Contact == state.Answered:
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

// staleFindingSubject returns the broker whose finding reports the given broker's stale metadata. That is
// normally the broker itself. A shared finding is about the controller if that is stale too, and otherwise about
// the first stale broker.
func (c *knownCluster) staleFindingSubject(id int32) int32 {
	var sharing []int32
	for _, unaware := range c.brokersControllerFailsToReach() {
		if c.hasMissedUpdates(unaware) {
			sharing = append(sharing, unaware)
		}
	}

	controller := c.controllerStatus().ID
	switch {
	case !slices.Contains(sharing, id):
		return id
	case slices.Contains(sharing, controller):
		return controller
	default:
		return sharing[0]
	}
}

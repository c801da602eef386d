package rules

import (
	"slices"

	"kstate/model/finding"
	"kstate/model/znode"
)

// WithPrecautions adds precautions and warnings to a plan that hasn't been simulated. They cover
// the harm that can be predicted from the cluster's state. Every unsimulated plan goes through this
// method, whether it is based on znodes, pasted output or a controller's in-memory state.
func (rp *remedyPlanner) WithPrecautions(p Plan) Plan {
	startsOrStopsBrokers := p.StartsBrokers() || len(rp.stoppedBy(p)) > 0
	if !startsOrStopsBrokers && !rp.replacesController(p) {
		return p
	}

	// These come first, because they add broker starts and failovers for the later calls to examine.
	p = rp.withDeadBrokersStartedFirst(p)
	p = rp.WithDowntimeWarnings(p) // of the downtime that remains once those brokers are up
	p = rp.withInternalTopicsKept(p)

	// These guard the starts, stops and failovers. Each puts its steps, if any, before all earlier ones.
	p = rp.withUncleanElectionsPrevented(p)
	p = rp.withFailoverLossWarning(p)
	p = sequence(rp.repairBeforeFailover(p), p)
	p = rp.withIntactDiskCondition(p)
	return rp.WithPrerequisites(p)
}

// stoppedBy returns the running brokers that p stops or restarts. It includes those that a manual step
// (ActionOther) works on, because such a step may restart them.
func (rp *remedyPlanner) stoppedBy(p Plan) (ids []int32) {
	for _, id := range p.Brokers(finding.ActionStop, finding.ActionRestart, finding.ActionOther) {
		isRunning := rp.view.IsLiveOrShuttingDown(id) || rp.hasUnparsableRegistration(id)
		if isRunning {
			ids = append(ids, id)
		}
	}
	return ids
}

// replacesController reports whether p causes a controller failover, either by one of the changes that
// a simulation would apply (EndsController) or by any other step that stops the controller's broker.
func (rp *remedyPlanner) replacesController(p Plan) bool {
	if rp.view.KRaft {
		return false
	}
	return rp.EndsController(p) || slices.Contains(rp.stoppedBy(p), rp.controllerStatus().ID)
}

// withInternalTopicsKept prepends steps to p that cancel any pending deletion of Kafka's internal
// topics. Otherwise, starting a broker or moving the controller would resume the deletion.
func (rp *remedyPlanner) withInternalTopicsKept(p Plan) Plan {
	var beingDeleted []string
	for _, topic := range sortedKeys(internalTopics) {
		if rp.view.IsQueued(topic) && rp.view.KnowsTopic(topic) {
			beingDeleted = append(beingDeleted, topic)
		}
	}
	if len(beingDeleted) == 0 || !rp.deleteEnabled() || rp.view.KRaft {
		return p
	}

	// With only pasted kafka-topics.sh output to go by, kstate can describe the step but can't give its command.
	cancel := rp.cancelDeletion(beingDeleted...)
	if rp.isPastedOutput() {
		cancel = manualStep("%s (pass --zookeeper to see how)", cancel.Sentence())
	}
	return sequence(cancel, p)
}

// repairBeforeFailover returns the repair that must be done before p can safely replace the
// controller. The returned plan is empty if no repair is needed.
func (rp *remedyPlanner) repairBeforeFailover(p Plan) Plan {
	if !rp.replacesController(p) {
		return Plan{}
	}

	if rp.leavesStartupBlocker(p) {
		return manualStep("no other broker can become the controller now, so fix that first (see kstate why controller)")
	}

	// A new controller could start, but it may make another problem worse.
	switch worsened := rp.worsenedByFailover(); {
	case worsened == nil:
		return Plan{}
	case worsened.Is(ZooKeeperRolledBack):
		return manualStep("bring ZooKeeper up to date first, or the next controller will stop writes (see kstate why controller)")
	default:
		return manualStep(
			"repair the znode for %[1]s first, or the next controller will damage that topic (see kstate why topic %[1]s)",
			worsened.Topic)
	}
}

// leavesStartupBlocker reports whether p leaves a znode in place that stops a new controller from starting.
func (rp *remedyPlanner) leavesStartupBlocker(p Plan) bool {
	for _, blocker := range rp.facts.StartupBlockers {
		// Restarting a broker replaces its registration.
		ref := znode.ParsePath(blocker.Path)
		replacedByRestart := ref.Kind == znode.BrokerKind && slices.Contains(rp.stoppedBy(p), ref.Broker)
		if !replacedByRestart && !p.editsZnode(blocker.Path) {
			return true
		}
	}
	return false
}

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
	startsOrStopsBrokers := p.StartsBrokers() || rp.stoppedBy(p) != nil
	if !startsOrStopsBrokers && !rp.replacesController(p) {
		return p
	}

	// The order matters. Each call sees the steps that the earlier ones have added, and any steps
	// that it prepends will run before them.
	p = rp.withDeadBrokersStartedFirst(p) // start dead brokers that can cover for those that p stops
	p = rp.WithDowntimeWarnings(p)        // warn of the effect on clients
	p = rp.withInternalTopicsKept(p)
	p = rp.withUncleanElectionsPrevented(p)
	p = rp.withFailoverLossWarning(p)
	p = sequence(rp.repairBeforeFailover(p), p)
	p = rp.withIntactDiskCondition(p)
	return rp.WithPrerequisites(p) // fix whatever would make a started broker fail again
}

// stoppedBy returns the running brokers that p stops or restarts. A manual step (ActionOther) on a
// running broker counts as a restart.
func (rp *remedyPlanner) stoppedBy(p Plan) (ids []int32) {
	for _, id := range p.Brokers(finding.ActionStop, finding.ActionRestart, finding.ActionOther) {
		isRunning := rp.view.IsLiveOrShuttingDown(id) || rp.hasUnparsableRegistration(id)
		if isRunning {
			ids = append(ids, id)
		}
	}
	return ids
}

// replacesController reports whether p causes a controller failover. Unlike EndsController, it also
// considers actions that can't be simulated.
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

	// With only pasted kafka-topics.sh output to go by, kstate can't give the command.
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

// withIntactDiskCondition keeps p from starting a partition's last in-sync replica with an empty disk,
// which would make the other replicas truncate their logs. If p starts such a broker, it gets a
// condition such as "if broker 2 still has its data", and an alternative unless it already has one.
func (rp *remedyPlanner) withIntactDiskCondition(p Plan) Plan {
	// A manual step (ActionOther) on a broker that is down counts as a start.
	var mustHaveData []int32
	for _, id := range rp.downBrokersAmong(p.Brokers(finding.ActionStart, finding.ActionOther)) {
		if !p.hasConditionOnBroker(id) && !rp.hasUnparsableRegistration(id) && rp.holdsLastCopy(id) {
			mustHaveData = append(mustHaveData, id)
		}
	}
	if len(mustHaveData) == 0 {
		return p
	}

	if p.Else == nil {
		p.Else = new(rp.postponeStartIfDiskLost(mustHaveData))
	}
	return withDiskCondition(p, mustHaveData, nil /* lost */)
}

// postponeStartIfDiskLost returns the plan for the case that one of the given brokers has lost its disk.
func (rp *remedyPlanner) postponeStartIfDiskLost(brokers []int32) Plan {
	var advice string
	switch {
	case rp.isPastedOutput():
		advice = "pass --zookeeper to see what to do first"
	case rp.view.KRaft:
		advice = "elect other leaders first (kafka-leader-election.sh)"
	default:
		advice = "run kstate audit to see what to do first"
	}
	postpone := inspectionStep("do not start it yet, or the other replicas will delete their records: %s", advice)

	if len(brokers) > 1 {
		return postpone.withCondition("if one of them has lost its disk")
	}
	return withDiskCondition(postpone, nil /* kept */, brokers)
}

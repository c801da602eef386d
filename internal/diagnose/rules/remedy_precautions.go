package rules

import (
	"cmp"
	"slices"

	"kstate/model/finding"
	"kstate/model/znode"
)

// WithPrecautions adds precautions and warnings to a plan that hasn't been simulated. They cover
// the harm that can be predicted from the cluster's state. Every unsimulated plan goes through this
// method, whether it is based on znodes, pasted output or a controller's in-memory state.
func (rp *remedyPlanner) WithPrecautions(p Plan) Plan {
	if !p.StartsBrokers() && rp.stoppedBy(p) == nil && !rp.replacesController(p) {
		return p
	}

	// The order matters. Each call sees the steps that the earlier ones have added, and any steps
	// that it prepends will run before them.
	p = rp.afterHarmlessStarts(p)
	p = rp.WithCostOfStops(p)
	p = rp.keepingInternalTopics(p)
	p = rp.withoutUncleanElections(p)
	p = rp.withCostOfFailover(p)
	p = sequence(rp.repairBeforeFailover(p), p)
	p = rp.requiringIntactDisks(p)
	return rp.WithPrerequisites(p)
}

// stoppedBy returns the running brokers that p stops or restarts.
func (rp *remedyPlanner) stoppedBy(p Plan) (ids []int32) {
	for _, id := range p.Brokers(finding.ActionStop, finding.ActionRestart, finding.ActionOther) {
		if rp.view.IsLiveOrShuttingDown(id) || rp.hasUnparsableRegistration(id) {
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

// keepingInternalTopics prepends steps to p that cancel any pending deletion of Kafka's internal
// topics. Otherwise, starting a broker or moving the controller would resume the deletion.
func (rp *remedyPlanner) keepingInternalTopics(p Plan) Plan {
	beingDeleted := slices.DeleteFunc(sortedKeys(internalTopics), func(topic string) bool {
		return !rp.view.IsQueued(topic) || !rp.view.KnowsTopic(topic)
	})
	if len(beingDeleted) == 0 || !rp.deleteEnabled() || rp.view.KRaft {
		return p
	}

	// With only pasted kafka-topics.sh output to go by, kstate can't give the command.
	cancel := rp.cancelDeletion(beingDeleted...)
	if rp.isPastedOutput() {
		cancel = manualStep("%s (pass --zookeeper to see how)", cancel.Words())
	}
	return sequence(cancel, p)
}

// repairBeforeFailover returns the repair that must be done before p can safely replace the
// controller. The returned plan is empty if no repair is needed.
func (rp *remedyPlanner) repairBeforeFailover(p Plan) Plan {
	if !rp.replacesController(p) {
		return Plan{}
	}

	// A znode that stops a new controller from starting must be repaired, unless p already does that.
	// Restarting a broker replaces its registration.
	for _, blocker := range rp.facts.StartupBlockers {
		ref := znode.ParsePath(blocker.Path)
		registersAgain := ref.Kind == znode.BrokerKind && slices.Contains(rp.stoppedBy(p), ref.Broker)
		if !p.edits(blocker.Path) && !registersAgain {
			return manualStep("no other broker can become the controller now, so fix that first (see kstate why controller)")
		}
	}

	// A new controller could start, but it may make another problem worse.
	switch f := rp.harmByController(); {
	case f == nil:
		return Plan{}
	case f.Is(ZooKeeperRolledBack):
		return manualStep("bring ZooKeeper up to date first, or the next controller will stop writes (see kstate why controller)")
	default:
		return manualStep("repair the znode for %s first, or the next controller will damage that topic (see kstate why topic %[1]s)", f.Topic)
	}
}

// requiringIntactDisks keeps p from starting a partition's last in-sync replica with an empty disk. If p
// starts such a replica's broker, it adds the condition that the broker still has its data. It skips
// brokers that p's conditions already cover.
func (rp *remedyPlanner) requiringIntactDisks(p Plan) Plan {
	started := rp.downOf(p.Brokers(finding.ActionStart, finding.ActionOther))
	holders := slices.DeleteFunc(started, func(id int32) bool {
		hasCondition := slices.ContainsFunc(p.facts, func(c finding.Condition) bool {
			return c.Broker != nil && *c.Broker == id
		})
		return hasCondition || rp.hasUnparsableRegistration(id) || !rp.holdsLastCopy(id)
	})
	if len(holders) == 0 {
		return p
	}

	// Add an alternative for the case that a disk is lost, unless p already has one.
	nextStep := "run kstate audit to see what to do first"
	switch {
	case rp.isPastedOutput():
		nextStep = "pass --zookeeper to see what to do first"
	case rp.view.KRaft:
		nextStep = "elect other leaders first (kafka-leader-election.sh)"
	}
	postpone := inspectionStep("do not start it yet, or the other replicas will delete their records: %s", nextStep)
	if len(holders) == 1 {
		postpone = ifDisks(postpone, nil, holders)
	} else {
		postpone = postpone.withCondition("if one of them has lost its disk")
	}
	p.Else = cmp.Or(p.Else, &postpone)

	return ifDisks(p, holders, nil)
}

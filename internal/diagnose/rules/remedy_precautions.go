package rules

import (
	"cmp"
	"slices"

	"kstate/model"
)

// WithPrecautions adds precautions and warnings to a plan that hasn't been simulated. They cover
// the harm that can be predicted from the cluster's state. All unsimulated advice goes through this
// method, whether it is based on znodes, pasted output or a controller's in-memory state.
func (adv *adviser) WithPrecautions(p Plan) Plan {
	if !p.StartsBrokers() && adv.stoppedBy(p) == nil && !adv.replacesController(p) {
		return p
	}

	// The order matters. Each call sees the steps that the earlier ones have added, and any steps
	// that it prepends will run before them.
	p = adv.afterHarmlessStarts(p)
	p = adv.WithCostOfStops(p)
	p = adv.keepingInternalTopics(p)
	p = adv.withoutUncleanElections(p)
	p = adv.withCostOfFailover(p)
	p = then(adv.repairBeforeFailover(p), p)
	p = adv.requiringIntactDisks(p)
	return adv.WithPrerequisites(p)
}

// stoppedBy returns the running brokers that p stops or restarts.
func (adv *adviser) stoppedBy(p Plan) (ids []int32) {
	for _, id := range p.Brokers(model.ActionStop, model.ActionRestart, model.ActionOther) {
		if adv.view.IsLiveOrShuttingDown(id) || adv.hasUnparsableRegistration(id) {
			ids = append(ids, id)
		}
	}
	return ids
}

// replacesController reports whether p causes a controller failover. Unlike EndsController, it also
// considers actions that can't be simulated.
func (adv *adviser) replacesController(p Plan) bool {
	if adv.view.KRaft {
		return false
	}
	return adv.EndsController(p) || slices.Contains(adv.stoppedBy(p), adv.controllerStatus().ID)
}

// keepingInternalTopics prepends steps to p that cancel any pending deletion of Kafka's internal
// topics. Otherwise, starting a broker or moving the controller would resume the deletion.
func (adv *adviser) keepingInternalTopics(p Plan) Plan {
	beingDeleted := slices.DeleteFunc(sortedKeys(internalTopics), func(topic string) bool {
		return !adv.view.IsQueued(topic) || !adv.view.KnowsTopic(topic)
	})
	if len(beingDeleted) == 0 || !adv.deleteEnabled() || adv.view.KRaft {
		return p
	}

	// With only pasted kafka-topics.sh output to go by, kstate can't give the command.
	cancel := adv.cancelDeletion(beingDeleted...)
	if adv.pasted() {
		cancel = byHand("%s (pass --zookeeper to see how)", cancel.Words())
	}
	return then(cancel, p)
}

// repairBeforeFailover returns the repair that must be done before p can safely replace the
// controller. The returned plan is empty if no repair is needed.
func (adv *adviser) repairBeforeFailover(p Plan) Plan {
	if !adv.replacesController(p) {
		return Plan{}
	}

	// A znode that stops a new controller from starting must be repaired, unless p already does that.
	// Restarting a broker replaces its registration.
	for _, blocker := range adv.facts.StartupBlockers {
		ref := model.ParsePath(blocker.Path)
		registersAgain := ref.Kind == model.BrokerZnode && slices.Contains(adv.stoppedBy(p), ref.Broker)
		if !p.edits(blocker.Path) && !registersAgain {
			return byHand("no other broker can become the controller now, so fix that first (see kstate why controller)")
		}
	}

	// A new controller could start, but it may make another problem worse.
	switch f := adv.harmByController(); {
	case f == nil:
		return Plan{}
	case f.Is(ZooKeeperRolledBack):
		return byHand("bring ZooKeeper up to date first, or the next controller will stop writes (see kstate why controller)")
	default:
		return byHand("repair the znode for %s first, or the next controller will damage that topic (see kstate why topic %[1]s)", f.Topic)
	}
}

// withoutUncleanElections prepends steps to p that disable unclean election for topics in which p
// could trigger one by accident.
func (adv *adviser) withoutUncleanElections(p Plan) Plan {
	exposed := adv.endangeredByStarts(p)
	stopped := adv.stoppedBy(p)
	if stopped != nil || adv.replacesController(p) {
		exposed = append(exposed, adv.endangeredByStops(stopped)...)
	}
	slices.SortFunc(exposed, model.TopicPartition.Compare)

	alreadyDisabled := uncleanDisabledBy(adv.WithPrerequisites(p))
	topics := adv.topicsToProtect(p, exposed)
	topics = slices.DeleteFunc(topics, func(topic string) bool { return alreadyDisabled[topic] })
	return then(adv.disableUncleanWhereEnabled(topics), p)
}

// endangeredByStarts returns the offline partitions that risk an unclean election because p starts
// another broker before any of their in-sync replicas.
func (adv *adviser) endangeredByStarts(p Plan) (exposed []model.TopicPartition) {
	starts := slices.DeleteFunc(slices.Clone(p.actions), func(a action) bool { return !a.startsBrokers() })
	for _, partition := range adv.leaderlessPartitions() {
		if startsRiskUncleanElection(starts, partition) {
			exposed = append(exposed, partition.TopicPartition)
		}
	}
	return exposed
}

// startsRiskUncleanElection reports whether starting brokers in the given order could elect an
// out-of-sync replica of an offline partition.
func startsRiskUncleanElection(starts []action, partition leaderless) bool {
	if partition.awaitsElection { // an in-sync replica is already up
		return false
	}

	for i := range starts {
		ids := starts[i].brokers
		if overlap(ids, partition.riskyToStart) {
			return true
		}
		if overlap(ids, partition.deadInSync) {
			return false
		}
		// The controller looks for leaders whenever any broker starts, even one that it has never
		// seen. It would then find the out-of-sync replica that is already up.
		if partition.anyReplicaUp {
			return true
		}
	}
	return false
}

// uncleanDisabledBy returns the set of topics for which p already disables unclean election.
func uncleanDisabledBy(p Plan) map[string]bool {
	topics := map[string]bool{}
	for _, change := range p.Changes() {
		if ref := model.ParsePath(change.Path); ref.Kind == model.ConfigEntityZnode {
			settings, _ := model.DecodeConfig(change.Path, change.Content()) // a deleted znode has no settings
			topics[ref.Topic] = settings[model.UncleanSetting] == "false"
		}
	}
	return topics
}

// endangeredByStops returns the partitions that risk an unclean election when the given brokers are
// stopped one at a time. A partition is at risk if it would be left with a live out-of-sync replica
// but no live in-sync one. This includes partitions that are already in that state.
func (adv *adviser) endangeredByStops(stopped []int32) (exposed []model.TopicPartition) {
	for tp, p := range partitionsNotBeingDeleted(adv.view) {
		if p.Leadership == nil {
			continue
		}
		isOnline := func(id int32) bool { return adv.view.IsReplicaOnline(id, tp, false) }

		// The brokers stop one at a time, so either of two online in-sync replicas covers for the other.
		isr := p.ISR()
		if first := slices.IndexFunc(isr, isOnline); first >= 0 {
			keepsInSyncReplica := !slices.Contains(stopped, isr[first]) || slices.ContainsFunc(isr[first+1:], isOnline)
			if keepsInSyncReplica {
				continue
			}
		}

		if slices.ContainsFunc(model.Without(p.Assignment.Replicas, isr), isOnline) {
			exposed = append(exposed, tp)
		}
	}
	return exposed
}

// requiringIntactDisks keeps p from starting a partition's last in-sync replica with an empty disk. If p
// starts such a replica's broker, it adds the condition that the broker still has its data. It skips
// brokers that p's conditions already cover.
func (adv *adviser) requiringIntactDisks(p Plan) Plan {
	started := adv.downOf(p.Brokers(model.ActionStart, model.ActionOther))
	holders := slices.DeleteFunc(started, func(id int32) bool {
		hasCondition := slices.ContainsFunc(p.facts, func(c model.Condition) bool {
			return c.Broker != nil && *c.Broker == id
		})
		return hasCondition || adv.hasUnparsableRegistration(id) || !adv.holdsLastCopy(id)
	})
	if len(holders) == 0 {
		return p
	}

	// Add an alternative for the case that a disk is lost, unless p already has one.
	nextStep := "run kstate audit to see what to do first"
	switch {
	case adv.pasted():
		nextStep = "pass --zookeeper to see what to do first"
	case adv.view.KRaft:
		nextStep = "elect other leaders first (kafka-leader-election.sh)"
	}
	postpone := look("do not start it yet, or the other replicas will delete their records: %s", nextStep)
	if len(holders) == 1 {
		postpone = ifDisks(postpone, nil, holders)
	} else {
		postpone = postpone.when("if one of them has lost its disk")
	}
	p.Else = cmp.Or(p.Else, &postpone)

	return ifDisks(p, holders, nil)
}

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
	p = adv.WithCostOfStops(adv.afterHarmlessStarts(p))
	p = adv.keepingInternalTopics(p)
	p = adv.withoutUncleanElections(p)
	p = adv.withCostOfFailover(p)
	p = then(adv.beforeNextController(p), p)
	return adv.WithPrerequisites(adv.unlessDiskIsLost(p))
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
	return !adv.view.KRaft && (adv.EndsController(p) || slices.Contains(adv.stoppedBy(p), adv.status().ID))
}

// keepingInternalTopics prepends steps to p that cancel any pending deletion of Kafka's internal
// topics. Otherwise, starting a broker or moving the controller would resume the deletion.
func (adv *adviser) keepingInternalTopics(p Plan) Plan {
	doomed := slices.DeleteFunc(sorted(internalTopics), func(topic string) bool {
		return !adv.view.IsQueued(topic) || !adv.view.KnowsTopic(topic)
	})
	switch {
	case len(doomed) == 0 || !adv.deleteEnabled() || adv.view.KRaft:
		return p
	case adv.pasted():
		return then(byHand("%s (pass --zookeeper to see how)", adv.cancelDeletion(doomed...).Words()), p)
	}
	return then(adv.cancelDeletion(doomed...), p)
}

// beforeNextController returns the repair that must be done before p can safely replace the
// controller. The returned plan is empty if no repair is needed.
func (adv *adviser) beforeNextController(p Plan) Plan {
	if !adv.replacesController(p) {
		return Plan{}
	}
	for _, blocker := range adv.facts.StartupBlockers {
		ref := model.ParsePath(blocker.Path)
		registersAgain := ref.Kind == model.BrokerZnode && slices.Contains(adv.stoppedBy(p), ref.Broker)
		if !p.edits(blocker.Path) && !registersAgain {
			return byHand("no other broker can become the controller now, so fix that first (see kstate why controller)")
		}
	}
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
	exposed := adv.exposedByStarts(p)
	stopped := adv.stoppedBy(p)
	if stopped != nil || adv.replacesController(p) {
		exposed = append(exposed, adv.exposedByStops(stopped)...)
	}
	slices.SortFunc(exposed, model.TopicPartition.Compare)
	protected := uncleanDisabledBy(adv.WithPrerequisites(p))
	topics := slices.DeleteFunc(adv.topicsToProtect(p, exposed), func(topic string) bool { return protected[topic] })
	return then(adv.ruleOutUnclean(topics), p)
}

// exposedByStarts returns the offline partitions that risk an unclean election because p starts
// another broker before any of their in-sync replicas.
func (adv *adviser) exposedByStarts(p Plan) (exposed []model.TopicPartition) {
	starts := slices.DeleteFunc(slices.Clone(p.actions), func(a action) bool { return !a.startsBrokers() })
	for _, x := range adv.leaderlessPartitions() {
		for i := 0; i < len(starts) && !x.overdue; i++ {
			ids := starts[i].brokers
			startsHolder := overlap(ids, x.holders)
			// The controller looks for leaders whenever any broker starts, also one that it has never seen.
			if overlap(ids, x.rivals) || !startsHolder && x.anyUp {
				exposed = append(exposed, x.TopicPartition)
				break
			}
			if startsHolder {
				break
			}
		}
	}
	return exposed
}

// uncleanDisabledBy returns the set of topics for which p already disables unclean election.
func uncleanDisabledBy(p Plan) map[string]bool {
	topics := map[string]bool{}
	for _, change := range p.Changes() {
		if ref := model.ParsePath(change.Path); ref.Kind == model.ConfigEntityZnode {
			settings, _ := model.DecodeConfig(change.Path, change.Content()) // a deleted znode has none
			topics[ref.Topic] = settings[model.UncleanSetting] == "false"
		}
	}
	return topics
}

// exposedByStops returns the partitions that risk an unclean election when the given brokers are
// stopped one at a time. A partition is at risk if it would be left with a live out-of-sync replica
// but no live in-sync one. This includes partitions that are already in that state.
func (adv *adviser) exposedByStops(stopped []int32) (exposed []model.TopicPartition) {
	for tp, p := range neededPartitions(adv.view) {
		online := func(id int32) bool { return adv.view.IsReplicaOnline(id, tp, false) }
		first := slices.IndexFunc(p.ISR(), online)
		if p.Leadership == nil || first >= 0 && (!slices.Contains(stopped, p.ISR()[first]) || slices.ContainsFunc(p.ISR()[first+1:], online)) {
			continue
		}
		if slices.ContainsFunc(model.Without(p.Assignment.Replicas, p.ISR()), online) {
			exposed = append(exposed, tp)
		}
	}
	return exposed
}

// unlessDiskIsLost keeps p from starting a partition's last in-sync replica with an empty disk. If p
// starts such a replica's broker, unlessDiskIsLost adds the condition that the broker still has its
// data. It skips brokers that p's conditions already cover.
func (adv *adviser) unlessDiskIsLost(p Plan) Plan {
	holders := slices.DeleteFunc(adv.downOf(p.Brokers(model.ActionStart, model.ActionOther)), func(id int32) bool {
		considered := slices.ContainsFunc(p.facts, func(f model.Condition) bool { return f.Broker != nil && *f.Broker == id })
		return considered || adv.hasUnparsableRegistration(id) || !adv.holdsLastCopy(id)
	})
	if len(holders) == 0 {
		return p
	}
	first := "run kstate audit to see what to do first"
	switch {
	case adv.pasted():
		first = "pass --zookeeper to see what to do first"
	case adv.view.KRaft:
		first = "elect other leaders first (kafka-leader-election.sh)"
	}
	postpone := look("do not start it yet, or the other replicas will delete their records: %s", first)
	if len(holders) == 1 {
		postpone = ifDisks(postpone, nil, holders)
	} else {
		postpone = postpone.when("if one of them has lost its disk")
	}
	p.Else = cmp.Or(p.Else, &postpone)
	return ifDisks(p, holders, nil)
}

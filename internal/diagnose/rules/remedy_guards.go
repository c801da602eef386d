package rules

import (
	"errors"
	"fmt"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// This file has the guards: steps that go before or after a plan so that it does less harm. Package
// audit simulates each plan. If it sees harm, it asks for a matching guard, and keeps the guard if
// the harm is then smaller. A guard that can't help returns the plan unchanged.

// CancelFirst prepends steps that cancel the deletion of the given topics, so that p doesn't resume
// it. It returns p unchanged if topics is empty or a new controller would fail to start.
func (adv *adviser) CancelFirst(p Plan, topics []string) Plan {
	if len(topics) == 0 || !adv.hasSuccessor() {
		return p
	}
	return then(adv.cancelDeletion(topics...), p)
}

// DisableUncleanFirst prepends steps to p that disable unclean election for the given partitions'
// topics. It ignores partitions for which p deliberately accepts data loss.
func (adv *adviser) DisableUncleanFirst(p Plan, endangered []model.TopicPartition) Plan {
	return then(adv.disableUnclean(adv.topicsToProtect(p, endangered)), p)
}

// topicsToProtect returns the topics for which unclean election should be disabled before p runs. These
// are the topics of the given partitions, unless unclean election is known to be disabled already
// or p deliberately loses the partition's records.
func (adv *adviser) topicsToProtect(p Plan, endangered []model.TopicPartition) []string {
	lossAccepted := map[model.TopicPartition]bool{}
	for _, tp := range p.loses {
		lossAccepted[tp] = true
	}

	atRisk := slices.DeleteFunc(slices.Clone(endangered), func(tp model.TopicPartition) bool { return lossAccepted[tp] })
	return slices.DeleteFunc(topicsOf(atRisk), func(topic string) bool { return !adv.mayBeUnclean(topic) })
}

// CatchUpFirst prefixes p with steps that bring the replicas of the listed partitions back in sync.
// It skips offline partitions, and returns p unchanged if p already starts a broker.
func (adv *adviser) CatchUpFirst(p Plan, list []model.TopicPartition) Plan {
	if p.Has(StartBroker, StartEmptyBroker) {
		return p
	}

	isBehind := map[int32]bool{}
	for _, tp := range list {
		partition := adv.view.Partition(tp)
		if partition == nil || partition.Assignment == nil || !partition.IsOnline() {
			continue
		}
		for _, id := range model.Without(outOfSync(partition), partition.Assignment.Adding) {
			isBehind[id] = true
		}
	}

	// Both steps are prepended, so the dead brokers are started before the wait for the live ones.
	behind := sortedKeys(isBehind)
	if up := model.Without(behind, adv.downOf(behind)); len(up) > 0 {
		p = then(awaitSync(AwaitReplica, up...), p)
	}
	if down := adv.startGroup(behind); len(down) > 0 {
		startAndWait := adv.bringBack(down).
			withTextAppended(" and wait until %s in sync", singularOrPlural(down, "it is", "they are"))
		p = then(startAndWait, p)
	}
	return p
}

// RestartAfter extends p with a restart of the given brokers, which clears the leader epochs they
// hold in memory. It returns p unchanged if ids is empty or p already includes a restart.
func (adv *adviser) RestartAfter(p Plan, ids []int32) Plan {
	if len(ids) == 0 || p.Has(RestartBroker) {
		return p
	}
	return adv.ifStatesWereLost(then(p, adv.clearEpochs(ids)))
}

// clearEpochs returns a plan that restarts the given brokers so that they accept a recreated state
// znode, whose leader epoch starts again at 0.
func (adv *adviser) clearEpochs(ids []int32) Plan {
	distinct := slices.Compact(slices.Sorted(slices.Values(ids)))
	restart := adv.restart(distinct...).withTextAppended(" to clear the old leader epoch")
	return adv.withUnknownISR(restart, adv.statelessPartitions()...).
		withCaveat("if followers stay out of sync afterwards, kstate audit will print the commands to raise the leader epoch")
}

// QueryFirst prefixes p with a step that queries the brokers. Use it when their responses would
// show whether p loses records.
func QueryFirst(p Plan) Plan {
	query := askBrokers("query the brokers to see which logs they have, and follow the advice that you get then")
	return then(query, p)
}

// WithPrerequisites prepends steps to fix any topic configs that would prevent a broker from
// starting. It returns p unchanged if p starts no brokers. A simulation wouldn't show the need for
// these steps, because only real brokers fail on those configs.
func (adv *adviser) WithPrerequisites(p Plan) Plan {
	if !p.StartsBrokers() {
		return p
	}

	var steps []Plan
	for _, f := range adv.fatalSettingFindings() {
		steps = append(steps, adv.removeFatalSettings(&f))
	}

	fixConfigs := then(steps...)
	if len(steps) > FewLines {
		summary := fmt.Sprintf("fix the configuration of %d topics, which prevents brokers from starting", len(steps))
		fixConfigs = fixConfigs.asOneStep(summary)
	}
	return then(fixConfigs, p)
}

// WithFirstAid prepends preparatory steps to p, such as backing up logs or stopping a broker that
// is running but unregistered. A simulation wouldn't show the need for them, because they depend on
// broker responses or a paused controller's pending step. If p begins by reading log files, it
// still does that first, since reading changes nothing and identifies the cause.
func (adv *adviser) WithFirstAid(p Plan) Plan {
	diagnosis, remedy := adv.withCostOfQueuedDeletions(p).splitAfterLogs()
	return then(
		diagnosis,
		adv.abandonFirst(p),
		adv.saveLastCopies(p),
		adv.stopZombies(p),
		adv.reclaimForeignBrokers(p),
		remedy,
	)
}

// Postponed returns a plan that tells the operator to fix the other findings first. Use it to
// replace a branch of a conditional plan that has failed in simulation. The result keeps the
// condition of that branch (p), so that every case is still covered.
func Postponed(p Plan) Plan {
	postponed := look("fix the other findings first, then run kstate audit again")
	if emptyBrokers := p.Brokers(model.ActionStartEmpty); emptyBrokers != nil {
		postponed = look("do not start %s yet, or other replicas may delete their records. "+
			"Fix the other findings, then run kstate audit again", nameBrokers(emptyBrokers))
	}
	postponed.Else = p.Else
	return postponed.when(p.condition, p.facts...)
}

// PrerequisiteTopics returns the topics whose configs WithPrerequisites may change. A simulated
// cluster must include them, or every plan that starts a broker would fail on it.
func (adv *adviser) PrerequisiteTopics() (topics []string) {
	for _, f := range adv.fatalSettingFindings() {
		topics = append(topics, f.Topic)
	}
	return topics
}

// HarmByNextController lists the kinds of findings that a controller failover makes worse.
var HarmByNextController = []Kind{ZooKeeperRolledBack, TopicIDMissing, TopicZnodeWillBeOverwritten}

// EndsController reports whether p makes the current controller lose its role.
func (adv *adviser) EndsController(p Plan) bool {
	return slices.ContainsFunc(p.Changes(), func(c model.Change) bool { return c.EndsController(adv.controllerStatus().ID) })
}

// Forbids returns an error if p must not be recommended for this cluster. It catches problems that
// a simulation of a few topics might miss.
func (adv *adviser) Forbids(p Plan) error {
	endsController := adv.EndsController(p)
	response := adv.answer(adv.controllerStatus().ID)
	controllerIsSilent := response != nil && response.Contact == state.Silent
	if !endsController && controllerIsSilent {
		return errors.New("the controller does not answer, unlike its copy")
	}
	if endsController && adv.harmByController() != nil {
		return fmt.Errorf("another controller would do harm: %s", adv.harmByController().Text)
	}

	// Cancelling a deletion also moves the controller.
	movesWithoutRepair := p.Has(MoveController, CancelDeletion) && !p.Has(EditZnode)
	if movesWithoutRepair && (adv.EpochMissing() || adv.controllerStatus().Status == model.ControllerPersistent) {
		return errors.New("kstate refuses to move such a controller")
	}
	return nil
}

// hasSuccessor reports whether another controller could start, meaning that no znode blocks its startup.
func (adv *adviser) hasSuccessor() bool { return len(adv.facts.StartupBlockers) == 0 }

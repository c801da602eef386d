package rules

import (
	"errors"
	"fmt"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// This file has what must be done before or after a plan, so that it does less harm. The judge asks for a guard when it
// has seen the harm on a copy, and keeps it if that is less then. Each returns the plan unchanged if it can't help.

// CancelFirst keeps topics whose deletion would go on.
func (adv *adviser) CancelFirst(p Plan, topics []string) Plan {
	if len(topics) == 0 || !adv.hasSuccessor() {
		return p
	}
	return then(adv.cancelDeletion(topics...), p)
}

// DisableUncleanFirst prevents unclean elections that nobody has asked for.
func (adv *adviser) DisableUncleanFirst(p Plan, exposed []model.TopicPartition) Plan {
	return then(adv.disableUnclean(adv.toProtect(p, exposed)), p)
}

// toProtect lists the topics in which an unclean election may happen that the plan does not intend.
func (adv *adviser) toProtect(p Plan, exposed []model.TopicPartition) []string {
	intended := map[model.TopicPartition]bool{}
	for _, tp := range p.loses {
		intended[tp] = true
	}
	topics := topicsOf(slices.DeleteFunc(slices.Clone(exposed), func(tp model.TopicPartition) bool { return intended[tp] }))
	return slices.DeleteFunc(topics, func(topic string) bool { return !adv.mayBeUnclean(topic) })
}

// CatchUpFirst brings the replicas of partitions back in sync, where they take writes now.
func (adv *adviser) CatchUpFirst(p Plan, list []model.TopicPartition) Plan {
	behind := map[int32]bool{}
	for _, tp := range list {
		if partition := adv.view.Partition(tp); partition != nil && partition.Assignment != nil && partition.IsOnline() {
			for _, id := range model.Without(outOfSync(partition), partition.Assignment.Adding) {
				behind[id] = true
			}
		}
	}
	if p.Has(StartBroker, StartEmptyBroker) {
		return p
	}
	if up := model.Without(sorted(behind), adv.downOf(sorted(behind))); len(up) > 0 {
		p = then(awaitSync(AwaitReplica, up...), p)
	}
	if down := adv.entangled(sorted(behind)); len(down) > 0 {
		p = then(adv.bringBack(down).adding(" and wait until %s in sync", byNumber(down, "it is", "they are")), p)
	}
	return p
}

// RestartAfter makes brokers forget the leader epochs that they have in memory.
func (adv *adviser) RestartAfter(p Plan, ids []int32) Plan {
	if len(ids) == 0 || p.Has(RestartBroker) {
		return p
	}
	return adv.ifStatesWereLost(then(p, adv.clearEpochs(ids)))
}

func (adv *adviser) clearEpochs(ids []int32) Plan {
	plan := adv.restart(slices.Compact(slices.Sorted(slices.Values(ids)))...).adding(" to clear the old leader epoch")
	return adv.withUnknownISR(plan, adv.stateless()...).
		noting("if followers stay out of sync afterwards, kstate audit will print the commands to raise the leader epoch")
}

// QueryFirst is for a plan that loses records under a condition which the brokers' responses would settle.
func QueryFirst(p Plan) Plan {
	return then(askBrokers("query the brokers to see which logs they have, and follow the advice that you get then"), p)
}

// WithPrerequisites puts before a plan what a real cluster needs for it, and a copy does not: no broker
// starts until the settings that stop it are gone.
func (adv *adviser) WithPrerequisites(p Plan) Plan {
	if !p.StartsBrokers() {
		return p
	}
	var steps []Plan
	for _, f := range adv.stoppingBrokers() {
		steps = append(steps, adv.removeFatalSettings(&f))
	}
	first := then(steps...)
	if len(steps) > FewLines {
		first = first.asOneStep(fmt.Sprintf("fix the configuration of %d topics, which prevents brokers from starting", len(steps)))
	}
	return then(first, p)
}

// WithFirstAid puts before a plan what only the brokers' answers or a held step call for, and no copy would miss.
// A look at the logs stays the first step: it changes nothing, and names the cause.
func (adv *adviser) WithFirstAid(p Plan) Plan {
	diagnosis, remedy := adv.withCostOfQueuedDeletions(p).splitAfterLogs()
	return then(diagnosis, adv.abandonFirst(p), adv.saveLastCopies(p), adv.stopZombies(p), adv.reclaimForeignBrokers(p), remedy)
}

// Postponed stands in for a case whose plan has failed on a copy, so that the conditions still cover every case.
func Postponed(p Plan) Plan {
	other := look("fix the other findings first, then run kstate audit again")
	if empty := p.Brokers(model.ActionStartEmpty); empty != nil {
		other = look("do not start %s yet, or other replicas may delete their records. Fix the other findings, then run kstate audit again", brokers(empty))
	}
	other.Else = p.Else
	return other.when(p.condition, p.facts...)
}

// PrerequisiteTopics are those whose settings WithPrerequisites may change. A copy needs them, or no plan
// that starts a broker could be followed on it.
func (adv *adviser) PrerequisiteTopics() (topics []string) {
	for _, f := range adv.stoppingBrokers() {
		topics = append(topics, f.Topic)
	}
	return topics
}

// HarmByNextController are the kinds of findings that a change of the controller makes worse.
var HarmByNextController = []Kind{ZooKeeperRolledBack, TopicIDMissing, TopicZnodeWillBeOverwritten}

// EndsController tells whether a plan takes the role from the present controller.
func (adv *adviser) EndsController(p Plan) bool {
	return slices.ContainsFunc(p.Changes(), func(s model.Change) bool { return s.EndsController(adv.status().ID) })
}

// Forbids says why a plan must not be advised on this cluster, although a copy of a few topics would
// carry it out well. It is nil if nothing speaks against it.
func (adv *adviser) Forbids(p Plan) error {
	ends := adv.EndsController(p)
	answer := adv.answer(adv.status().ID)
	switch {
	case !ends && answer != nil && answer.Contact == state.Silent:
		return errors.New("the controller does not answer, unlike its copy")
	case ends && adv.harmByController() != nil:
		return fmt.Errorf("another controller would do harm: %s", adv.harmByController().Text)
	case p.Has(MoveController, CancelDeletion) && !p.Has(EditZnode) && (adv.EpochMissing() || adv.status().Status == model.ControllerPersistent):
		return errors.New("kstate refuses to move such a controller")
	}
	return nil
}

// hasSuccessor tells whether another controller could start.
func (adv *adviser) hasSuccessor() bool { return len(adv.facts.StartupBlockers) == 0 }

package rules

import (
	"cmp"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
)

func (c *knownCluster) blockerText(t *state.ZnodeError) string {
	at := "broker can become the controller: each fails at " + cmp.Or(t.Path, "this: "+t.Err)
	if c.status().Status != model.ControllerActive {
		return "no " + at
	}
	return "no other " + at + ". If the current controller works, don't restart it until you have fixed that"
}

// blockersIn has a cause for each znode of a topic that would keep every controller from starting.
func (e *explainer) blockersIn(topic string) (out []model.Cause) {
	for i := range e.facts.StartupBlockers {
		if blocker := &e.facts.StartupBlockers[i]; model.ParsePath(blocker.Path).Topic == topic {
			out = append(out, e.blockerCause(blocker))
		}
	}
	return out
}

// warnOfLastController: much advice restarts a broker, and any of them may be the controller.
func (e *explainer) warnOfLastController() {
	warned := slices.ContainsFunc(e.Causes, func(x model.Cause) bool { return x.What == string(ControllerCannotStart) })
	if e.hasSuccessor() || warned || len(e.Causes) == 0 || Kind(e.Causes[0].What) == NoPermission {
		return
	}
	x := e.blockerCause(&e.facts.StartupBlockers[0])
	x.Holds = false // here: it is about another subject
	e.Causes = append(e.Causes, x)
}

func (e *explainer) blockerCause(t *state.ZnodeError) model.Cause {
	x := model.Cause{What: string(ControllerCannotStart), Subject: e.blockerText(t), Holds: true}
	if t.Path != "" {
		x.Evidence = []model.Evidence{e.at(t.Path, t.Short(), "")}
	}
	return x
}

// unblock is what may let a controller start again.
func (adv *adviser) unblock(f *model.Finding) (plans []Plan) {
	ref := model.ParsePath(f.Path)
	switch ref.Kind {
	case model.PreferredReplicaElectionZnode, model.ReassignPartitionsZnode:
		return adv.withdrawRequest(f)
	case model.BrokerZnode:
		return []Plan{correctRegistration(ref.Broker)}
	case model.TopicZnode, model.PartitionStateZnode:
		plans = adv.unblockTopic(ref.Topic)
	}
	if ref.Kind != model.PartitionStateZnode {
		return plans
	}
	tp := ref.TopicPartition()
	if len(adv.facts.StartupBlockers) > 1 { // the controller must stay until all are repaired
		return append(plans, adv.removeState(tp))
	}
	return append(plans, adv.writeStateBack(tp), adv.thenReread(adv.removeState(tp)))
}

// withdrawRequest deletes the request for an election or a reassignment. The controller renews its watch only when it
// deletes that znode itself, so it would miss all later requests. Kafka: PreferredReplicaElectionHandler,
// PartitionReassignmentHandler.
func (adv *adviser) withdrawRequest(f *model.Finding) []Plan {
	plan := adv.remove(f.Path)
	if adv.status().Status != model.ControllerActive {
		return []Plan{plan}
	}
	whole := then(plan, moveController().adding(", or it misses the next request"))
	if adv.beforeNextController(whole).actions != nil {
		return []Plan{plan.noting("the controller misses further requests there until you move it: fix the other findings first")}
	}
	return []Plan{whole}
}

// correctBlockers is a Proposer for the znodes that nothing else repairs without a loss.
func correctBlockers(adv *adviser, same []*model.Finding) (out []Proposal) {
	for _, f := range same {
		byHand := slices.ContainsFunc(adv.unblock(f), func(p Plan) bool { return !p.Triable() })
		if f.Path != "" && !byHand {
			out = append(out, Proposal{Plan: adv.write("correct "+f.Path, f.Path, nil), For: f, LastResort: true})
		}
	}
	return out
}

func (adv *adviser) unblockTopic(name string) (plans []Plan) {
	if adv.unreadableTopic(name) != "" {
		plans = append(plans, adv.repairTopic(name))
	}
	if t := adv.view.Topic(name); t != nil && t.Reassigning > 0 {
		plans = append(plans, adv.withoutAnyMove(name))
	}
	if adv.view.IsQueued(name) && adv.deleteEnabled() {
		rest := slices.DeleteFunc([]string{model.TopicPath(name), model.TopicConfigPath(name), model.DeleteTopicPath(name)},
			func(path string) bool { return !adv.lookup(path).Exists })
		control := action{verb: model.ActionOther, words: "let kstate be the controller, which can skip it", command: kstate("control --fix half-deleted-topics")}
		plans = append(plans, adv.remove(rest...), planOf(control))
	}
	return plans
}

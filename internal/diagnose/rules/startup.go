package rules

import (
	"cmp"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
)

func (c *Checker) blockerText(t *state.ZnodeError) string {
	at := "broker can become the controller: each fails at " + cmp.Or(t.Path, "this: "+t.Err)
	if c.status().Status != model.ControllerActive {
		return "no " + at
	}
	return "no other " + at + ". If the current controller works, don't restart it until you have fixed that"
}

// blockersIn has a cause for each znode of a topic that would keep every controller from starting.
func (c *Checker) blockersIn(topic string) (out []model.Cause) {
	for i := range c.facts.StartupBlockers {
		if blocker := &c.facts.StartupBlockers[i]; model.ParsePath(blocker.Path).Topic == topic {
			out = append(out, c.blockerCause(blocker))
		}
	}
	return out
}

// warnOfLastController: much advice restarts a broker, and any of them may be the controller.
func (c *Checker) warnOfLastController(e *model.Explanation) {
	warned := slices.ContainsFunc(e.Causes, func(x model.Cause) bool { return x.What == string(ControllerCannotStart) })
	if c.hasSuccessor() || warned || len(e.Causes) == 0 {
		return
	}
	x := c.blockerCause(&c.facts.StartupBlockers[0])
	x.Holds = false // here: it is about another subject
	e.Causes = append(e.Causes, x)
}

func (c *Checker) blockerCause(t *state.ZnodeError) model.Cause {
	x := model.Cause{What: string(ControllerCannotStart), Subject: c.blockerText(t), Holds: true}
	if t.Path != "" {
		x.Evidence, x.Resumes = []model.Evidence{c.at(t.Path, t.Short(), "")}, c.unblock(t.Path, model.ParsePath(t.Path))
	}
	return x
}

// unblock is what may let a controller start again.
func (c *Checker) unblock(path string, ref model.ZnodeRef) []advice {
	switch ref.Kind {
	case model.PreferredReplicaElectionZnode, model.ReassignPartitionsZnode:
		return []advice{oldRemove(path)}
	case model.ControllerEpochZnode:
		return []advice{c.raiseEpoch(max(HighestEpoch(c.view), 1))}
	case model.TopicZnode, model.PartitionStateZnode:
	default:
		return advise("correct " + path)
	}
	var out []advice
	name := ref.Topic
	if ref.Kind == model.TopicZnode && c.hasMalformedID(name) {
		out = restoreTopicID(name)
	}
	t := c.view.Topic(name)
	if t != nil && t.Reassigning > 0 {
		out = append(out, c.oldRewrite("remove adding_replicas and removing_replicas from "+model.TopicPath(name), name,
			func(_ int32, a *model.ReplicaAssignment) { a.Adding, a.Removing = nil, nil }))
	}
	if ref.Kind == model.PartitionStateZnode {
		out = append(out, advise("correct " + path)[0], removeState(ref.TopicPartition()))
	}
	if c.view.IsQueued(name) && c.deleteEnabled() {
		rest := slices.DeleteFunc([]string{model.TopicPath(name), model.TopicConfigPath(name), model.DeleteTopicPath(name)},
			func(path string) bool { return !c.lookup(path).Exists })
		out = append(out, oldRemove(rest...))
		out = append(out, advise("let kstate be the controller, which can skip it: kstate control --fix half-deleted-topics")...)
	}
	if out == nil {
		out = advise("correct " + path)
	}
	return out
}

package rules

import (
	"fmt"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// controller explains who the controller is, and what waits for it.
func (e *explainer) controller() opening {
	st := e.status()
	e.State = string(st.Status)
	e.Facts = append(e.Facts, e.controllerEvidence(), e.epochEvidence())
	if st.ID >= 0 && !e.view.KRaft && !st.Self { // kstate's own controller needs no registration
		e.Facts = append(e.Facts, e.brokerEvidence(st.ID))
	}
	trouble := e.controllerCauses()
	e.Causes = append(e.Causes, trouble...)
	e.addCauses(ControllerCannotStart, ControllerEpochMissing)
	e.laterEpochs()
	e.addCauses()
	if len(e.Causes) == 0 && e.known.Lacks(state.AllFacts) == nil {
		e.Causes = append(e.standstillCauses(), e.untimedWork()...)
	}
	e.pendingFacts()
	e.queueFacts()
	_, inDoubt := e.znodes.Backlog().ControllerInDoubt()
	switch {
	case st.Status == model.ControllerUnknown:
		return undecided("It is not known who the controller is")
	case len(trouble) > 0:
		return e.byCauses(sentence(trouble[0].Subject))
	case st.ID < 0:
		return e.byCauses(sentence(holder(st))).then(and)
	case inDoubt && !e.held():
		return undecided("%s", sentence(holder(st))).then(but)
	}
	return e.byCauses(sentence(holder(st))).then(but)
}

// queueFacts lists what the controller has yet to do or to hear.
func (e *explainer) queueFacts() {
	if !e.knows(state.ControllerMemory) {
		e.NotKnown = append(e.NotKnown, "what the controller remembers, and which events it has queued")
		return
	}
	e.Facts = append(e.Facts, remembers("%s in the queue or running", model.Plural(e.queued, "event")))
	for i := range e.channels {
		if ch := &e.channels[i]; ch.Depth > 0 {
			e.Facts = append(e.Facts, unanswered(ch))
		}
	}
}

// noEpoch: /controller_epoch has no valid number. Then nobody knows what the controller may
// change.
func (c *knownCluster) noEpoch() bool {
	_, ok := c.znodes.ZnodeError(model.ControllerEpochPath)
	return ok
}

// laterEpochs sums up the partitions that the controller may not change.
func (e *explainer) laterEpochs() {
	var newer []model.TopicPartition
	for t := range e.view.Topics() {
		for n, p := range t.Partitions() {
			if e.fromLaterEpoch(p) {
				newer = append(newer, model.TP(t.Name, n))
			}
		}
	}
	if len(newer) > 0 {
		e.Causes = append(e.Causes, model.Cause{What: string(StateFromNewerEpoch), Subject: fmt.Sprintf("it cannot change %s of a later controller epoch: %s", model.Plural(len(newer), "partition"), model.FirstOf(newer, numbersShown, ", ")), Holds: true,
			Evidence: append([]model.Evidence{e.epochEvidence()}, e.someStates(newer)...)})
	}
}

// pendingFacts lists the work in ZooKeeper that waits for the controller.
func (e *explainer) pendingFacts() {
	var moving []model.TopicPartition
	for t := range e.view.Topics() {
		if t.Reassigning == 0 {
			continue
		}
		for n, p := range t.Partitions() {
			if p.Reassigning {
				moving = append(moving, model.TP(t.Name, n))
			}
		}
	}
	if len(moving) > 0 {
		e.Facts = append(e.Facts, e.at(model.TopicPath(moving[0].Topic), fmt.Sprintf("%s running: %s", model.Plural(len(moving), "reassignment"), model.FirstOf(moving, numbersShown, ", ")), ""))
	}
	if n := e.children(model.DeleteTopicsPath); n > 0 {
		e.Facts = append(e.Facts, e.at(model.DeleteTopicsPath, model.Plural(n, "topic")+" to be deleted", ""))
	}
	for _, x := range []struct{ path, what string }{{model.IsrChangeNotificationPath, "unread notification"},
		{model.LogDirEventNotificationPath, "unread notification"}, {model.ConfigChangesPath, "config change"}} {
		if n := e.children(x.path); n > 0 {
			e.Facts = append(e.Facts, e.at(x.path, model.Plural(n, x.what), ""))
		}
	}
}

package rules

import (
	"fmt"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// controller explains who the controller is, and what waits for it.
func (c *Checker) controller(e *model.Explanation) {
	st := c.status()
	e.State = string(st.Status)
	e.Facts = append(e.Facts, c.controllerEvidence(), c.epochEvidence())
	if st.ID >= 0 && !c.view.KRaft && !st.Self { // kstate's own controller needs no registration
		e.Facts = append(e.Facts, c.brokerEvidence(st.ID))
	}
	trouble := c.controllerCauses()
	e.Causes = append(e.Causes, trouble...)
	c.addCauses(e, ControllerCannotStart, ControllerEpochMissing)
	c.laterEpochs(e)
	c.addCauses(e)
	c.pendingFacts(e)
	if st.Status == model.ControllerUnknown {
		e.Undecided, e.State = true, notKnown
		c.controllerUnread(e)
	}
	e.Found = !e.Undecided && slices.ContainsFunc(e.Causes, func(x model.Cause) bool { return x.Holds })
	switch {
	case e.Undecided:
		e.Answer = "It is not known who the controller is"
	case len(trouble) > 0:
		e.Answer = sentence(trouble[0].Subject)
	case st.ID < 0 && len(e.Causes) > 0:
		e.Answer = sentence(holder(st)) + ", and " + e.Causes[0].Subject
	default:
		e.Answer = sentence(holder(st))
		if len(e.Causes) > 0 {
			e.Answer += butFirstCause(e)
		}
	}
	if !c.knows(state.ControllerMemory) {
		e.NotKnown = append(e.NotKnown, "what the controller remembers, and which events it has queued")
		return
	}
	e.Facts = append(e.Facts, remembers("%s in the queue or running", model.Plural(c.queued, "event")))
	for i := range c.channels {
		if ch := &c.channels[i]; ch.Depth > 0 {
			e.Facts = append(e.Facts, unanswered(ch))
		}
	}
}

// noEpoch: /controller_epoch has no valid number. Then nobody knows what the controller may
// change.
func (c *Checker) noEpoch() bool {
	_, ok := c.znodes.ZnodeError(model.ControllerEpochPath)
	return ok
}

// laterEpochs sums up the partitions that the controller may not change.
func (c *Checker) laterEpochs(e *model.Explanation) {
	var newer []model.TopicPartition
	for t := range c.view.Topics() {
		for n, p := range t.Partitions() {
			if c.fromLaterEpoch(p) {
				newer = append(newer, model.TP(t.Name, n))
			}
		}
	}
	if len(newer) > 0 {
		e.Causes = append(e.Causes, model.Cause{What: string(StateFromNewerEpoch), Subject: fmt.Sprintf("it may not change %s of a later controller epoch: %s", model.Plural(len(newer), "partition"), model.FirstOf(newer, numbersShown, ", ")), Holds: true,
			Evidence: append([]model.Evidence{c.epochEvidence()}, c.someStates(newer)...)})
	}
}

// pendingFacts lists the work in ZooKeeper that waits for the controller.
func (c *Checker) pendingFacts(e *model.Explanation) {
	var moving []model.TopicPartition
	for t := range c.view.Topics() {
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
		e.Facts = append(e.Facts, c.at(model.TopicPath(moving[0].Topic), fmt.Sprintf("%s running: %s", model.Plural(len(moving), "reassignment"), model.FirstOf(moving, numbersShown, ", ")), ""))
	}
	if n := c.children(model.DeleteTopicsPath); n > 0 {
		e.Facts = append(e.Facts, c.at(model.DeleteTopicsPath, model.Plural(n, "topic")+" to be deleted", ""))
	}
	for _, x := range []struct{ path, what string }{{model.IsrChangeNotificationPath, "unread notification"},
		{model.LogDirEventNotificationPath, "unread notification"}, {model.ConfigChangesPath, "config change"}} {
		if n := c.children(x.path); n > 0 {
			e.Facts = append(e.Facts, c.at(x.path, model.Plural(n, x.what), ""))
		}
	}
}

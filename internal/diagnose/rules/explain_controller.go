package rules

import (
	"fmt"
	"slices"
	"time"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// This file implements "kstate why controller", and supplies the controller's problems to the
// explanations of other subjects.

// controller explains which broker is the controller and what work is pending for it.
func (e *explainer) controller() opening {
	role := e.controllerStatus()
	e.State = string(role.Status)
	e.Facts = append(e.Facts, e.controllerEvidence(), e.epochEvidence())

	// Show the controller's broker registration. A KRaft controller and kstate's own don't need one.
	if role.ID >= 0 && !e.view.KRaft && !role.Self {
		e.Facts = append(e.Facts, e.brokerEvidence(role.ID))
	}

	trouble := e.controllerCauses()
	e.Causes = append(e.Causes, trouble...)
	e.addCauses(ControllerCannotStart, ControllerEpochMissing)
	e.addLaterEpochCause()
	e.addCauses() // for all remaining findings

	// Delayed work is worth mentioning only if nothing else is wrong and everything could be read.
	if len(e.Causes) == 0 && e.known.CheckFacts(state.AllFacts) == nil {
		e.Causes = append(e.delayCauses(), e.untimedWorkCauses()...)
	}

	e.addPendingFacts()
	e.addQueueFacts()
	return e.controllerOpening(trouble)
}

// controllerOpening returns the first sentence of the controller's explanation. The causes must have
// been added, and trouble holds those from controllerCauses.
func (e *explainer) controllerOpening(trouble []model.Cause) opening {
	role := e.controllerStatus()
	_, mayBeStuck := e.znodes.Backlog().ControllerInDoubt()
	switch {
	case role.Status == model.ControllerUnknown:
		return undecided("The controller is unknown")
	case len(trouble) > 0:
		return e.openingFromCauses(capitalizeFirst(trouble[0].Subject))
	case role.Self && e.controllerEvidence().Missing:
		return e.openingFromCauses("kstate has lost the controller role").linkedBy(and)
	case role.ID < 0:
		return e.openingFromCauses(capitalizeFirst(describeController(role))).linkedBy(and)
	case mayBeStuck && !e.hasBlockingCause():
		return undecided("%s", capitalizeFirst(describeController(role))).linkedBy(but)
	}
	return e.openingFromCauses(capitalizeFirst(describeController(role))).linkedBy(but)
}

// addQueueFacts adds facts about the controller's queued events and unanswered requests, or notes that
// they are unknown.
func (e *explainer) addQueueFacts() {
	if !e.knows(state.ControllerMemory) {
		e.NotKnown = append(e.NotKnown, "the controller's in-memory state and event queue")
		return
	}

	e.Facts = append(e.Facts, memoryEvidence("%s queued or running", model.Plural(e.queued, "event")))
	for i := range e.channels {
		if ch := &e.channels[i]; ch.Depth > 0 {
			e.Facts = append(e.Facts, unansweredEvidence(ch))
		}
	}
}

// addLaterEpochCause adds a cause listing any partitions that the controller can't change because their
// state was written in a later controller epoch.
func (e *explainer) addLaterEpochCause() {
	var newer []model.TopicPartition
	for t := range e.view.Topics() {
		for n, p := range t.Partitions() {
			if e.fromLaterEpoch(p) {
				newer = append(newer, model.TP(t.Name, n))
			}
		}
	}
	if len(newer) == 0 {
		return
	}

	e.Causes = append(e.Causes, model.Cause{
		What: string(StateFromNewerEpoch),
		Subject: fmt.Sprintf("it cannot change %s written in a later controller epoch: %s",
			model.Plural(len(newer), "partition"), model.FirstOf(newer, maxItemsShown, ", ")),
		Holds:    true,
		Evidence: append([]model.Evidence{e.epochEvidence()}, e.stateEvidenceOfFirstFew(newer)...),
	})
}

// addPendingFacts adds facts about the reassignments, deletions and notifications that are pending in ZooKeeper.
func (e *explainer) addPendingFacts() {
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
		text := fmt.Sprintf("%s running: %s",
			model.Plural(len(moving), "reassignment"), model.FirstOf(moving, maxItemsShown, ", "))
		e.Facts = append(e.Facts, e.citeTopic(moving[0].Topic, text, ""))
	}

	if n := e.countChildren(model.DeleteTopicsPath); n > 0 {
		e.Facts = append(e.Facts, e.citeZnode(model.DeleteTopicsPath, model.Plural(n, "topic")+" to be deleted", ""))
	}

	notifications := []struct{ path, noun string }{
		{model.IsrChangeNotificationPath, "unread notification"},
		{model.LogDirEventNotificationPath, "unread notification"},
		{model.ConfigChangesPath, "config change"},
	}
	for _, parent := range notifications {
		if n := e.countChildren(parent.path); n > 0 {
			e.Facts = append(e.Facts, e.citeZnode(parent.path, model.Plural(n, parent.noun), ""))
		}
	}
}

// controllerCauses returns the causes that keep the controller from doing its work, if any. They
// also apply to any subject that is waiting for the controller.
func (e *explainer) controllerCauses() []model.Cause {
	if e.knows(state.ControllerMemory) {
		return e.inactiveControllerCauses()
	}
	if kind := e.controllerTrouble(); kind != "" && e.applies(byKind[kind]) {
		return []model.Cause{e.causeOf(e.firstOf(kind))}
	}
	return nil
}

// inactiveControllerCauses returns a cause if kstate's own controller is inactive or has been replaced, in
// which case its in-memory state can't be relied on. Otherwise it returns nil.
func (e *explainer) inactiveControllerCauses() []model.Cause {
	role := e.controllerStatus()
	if id, replaced := e.successor(role); replaced {
		return []model.Cause{{
			What:     string(ControllerReplaced),
			Subject:  replacedBy(id),
			Holds:    true,
			Evidence: []model.Evidence{e.controllerEvidence(), e.epochEvidence()},
			Resumes:  advise(letItNotice),
		}}
	}
	if role.Self {
		return nil
	}

	cause := model.Cause{
		What:     string(NoController),
		Subject:  describeController(role) + "; kstate has no data until it takes over",
		Holds:    true,
		Evidence: []model.Evidence{e.citeZnode(model.ControllerPath, describeController(role), "there is no controller")},
	}
	// The --take-over flag is needed only to displace another controller.
	if role.ID >= 0 {
		cause.Resumes = advise("restart kstate control with --take-over")
	}
	return []model.Cause{cause}
}

func replacedBy(id int32) string {
	return fmt.Sprintf("broker %d has taken over, but this controller hasn't noticed yet", id)
}

// letItNotice is the advice for when kstate's own controller has been replaced.
const letItNotice = "let the controller continue; it will resign when ZooKeeper rejects its next write"

// stuckEvidence returns the first few tasks that a stuck controller has failed to do.
func (e *explainer) stuckEvidence() (evidence []model.Evidence) {
	stuck := e.tasks(state.Stuck, state.Neglected)
	for _, task := range stuck[:min(len(stuck), FewLines)] {
		text := fmt.Sprintf("in the last %v, the controller has not %s or made any other progress",
			task.Idle.Round(time.Second), task)

		// The text is the same whether or not the task's znode exists.
		evidence = append(evidence, e.citeZnode(task.Path(), text, text))
	}
	return evidence
}

// untimedWorkCauses returns a cause if the controller has pending work of unknown age and so may be
// stuck. The cause appears in the output of "kstate why controller".
func (e *explainer) untimedWorkCauses() []model.Cause {
	tasks := e.tasks(state.AgeUnknown)
	if len(tasks) == 0 || e.controllerTrouble() != "" {
		return nil
	}

	cause := model.Cause{
		What:    workPending,
		Subject: "it " + state.Undone(tasks) + " yet, and kstate can't tell how long that has been pending",
	}
	for _, task := range tasks[:min(len(tasks), FewLines)] {
		cause.Evidence = append(cause.Evidence, e.znodeEvidence(task.Path()))
	}

	switch {
	case tasks[0].Kind == state.CreateTopic:
		// Moving the controller might only hide what is wrong with the topic.
		cause.Resumes = seeTopic(tasks[0].Topic)
	case e.hasSuccessor() && e.harmByController() == nil:
		cause.Resumes = e.hints(ifItLasts(moveController()))
	}
	return []model.Cause{cause}
}

// workPending is the keyword (Cause.What) for work that is overdue, left over or of unknown age.
const workPending = "work-pending"

// explainInFlux explains a topic or partition that is still being created or that kept changing while
// kstate read it. It returns noSuchSubject if neither applies. It also returns noSuchSubject if the
// subject has an error-level finding.
func (e *explainer) explainInFlux() opening {
	s := e.Subject
	hasError := len(e.Problems) > 0 && e.Problems[0].Severity == model.SeverityError
	if s.Topic == "" || hasError {
		return noSuchSubject
	}

	unstable := e.znodes.UnstablePaths().Only(func(ref model.ZnodeRef) bool {
		if ref.Topic != s.Topic {
			return false
		}
		return s.Kind == model.TopicSubject || ref.Kind == model.TopicZnode || ref.Partition == s.Partition
	})
	if unstable != nil && !unstable.Members() {
		e.State = notKnown
		return undecided("%s; try again", unstable)
	}

	uninitialized := First(e.Problems, PartitionNotInitialized)
	if uninitialized == nil || !uninitialized.InProgress {
		return noSuchSubject
	}

	// These sentences say it all, so their empty link keeps the first cause from being appended.
	if s.Kind == model.TopicSubject {
		e.State = NotDeleting
		return well("%s has new partitions that are about to get leaders", s.Topic).linkedBy("")
	}
	e.State = model.NewPartition.String()
	e.Availability = unavailable
	e.Leadership = noLeader
	return well("%s is new and about to get a leader", s.Name()).linkedBy("")
}

// waitsForStuckController reports whether a stuck controller is the root cause of any of the
// subject's findings.
func (e *explainer) waitsForStuckController() bool {
	root := e.idleControllerRoot()
	return root != "" && slices.ContainsFunc(e.Problems, func(f model.Finding) bool { return f.Because == root })
}

// addStuckController lists the stuck controller as the explanation's first cause, if the subject is
// waiting for it.
func (e *explainer) addStuckController() {
	alreadyListed := slices.ContainsFunc(e.Causes, func(c model.Cause) bool {
		return Kind(c.What) == e.controllerTrouble()
	})
	if e.waitsForStuckController() && !alreadyListed {
		e.Causes = append(e.controllerCauses(), e.Causes...)
	}
}

// delayCauses returns up to two causes for the output of "kstate why controller". One describes the
// controller's first overdue task, and the other describes the first leftover request in ZooKeeper.
func (e *explainer) delayCauses() (causes []model.Cause) {
	if overdue := e.tasks(state.Overdue); len(overdue) > 0 {
		task := overdue[0]
		cause := model.Cause{What: workPending, Evidence: []model.Evidence{e.znodeEvidence(task.Path())}}
		if task.AwaitsBrokers {
			cause.Subject = fmt.Sprintf("the deletion of %s is overdue: %s", model.Printable(task.Topic), e.whyOverdue(task))
			cause.Resumes = e.hints(e.diagnoseOverdueDeletion()...)
		} else {
			cause.Subject = "it " + state.Undone(overdue[:1]) + ", which is overdue: " + e.whyOverdue(task)
			cause.Resumes = e.hints(e.moveUnlessBehind())
		}
		causes = append(causes, cause)
	}

	if leftOver := e.tasks(state.LeftOver); len(leftOver) > 0 {
		task := leftOver[0]
		topic := model.Printable(task.Topic)
		causes = append(causes, model.Cause{
			What:     workPending,
			Subject:  fmt.Sprintf("an old request for %s was left behind and won't go away on its own", topic),
			Evidence: []model.Evidence{e.znodeEvidence(task.Path())},
			Resumes:  seeTopic(task.Topic),
		})
	}
	return causes
}

// startupBlockerCauses returns a cause for each of the topic's znodes that would prevent a new controller
// from starting.
func (e *explainer) startupBlockerCauses(topic string) (causes []model.Cause) {
	for i := range e.facts.StartupBlockers {
		if blocker := &e.facts.StartupBlockers[i]; model.ParsePath(blocker.Path).Topic == topic {
			causes = append(causes, e.blockerCause(blocker))
		}
	}
	return causes
}

// warnOfLastController adds a warning if no new controller could start. The warning matters for any
// subject, because advice often involves restarting a broker, which may be the controller.
func (e *explainer) warnOfLastController() {
	warned := slices.ContainsFunc(e.Causes, func(c model.Cause) bool { return Kind(c.What) == ControllerCannotStart })
	if e.hasSuccessor() || warned || len(e.Causes) == 0 || Kind(e.Causes[0].What) == NoPermission {
		return
	}

	// Here the cause is only a warning. It doesn't block the subject that is being explained.
	cause := e.blockerCause(&e.facts.StartupBlockers[0])
	cause.Holds = false
	e.Causes = append(e.Causes, cause)
}

// blockerCause returns the cause for a znode that would keep a new controller from starting.
func (e *explainer) blockerCause(blocker *state.ZnodeError) model.Cause {
	cause := model.Cause{What: string(ControllerCannotStart), Subject: e.startupBlockerText(blocker), Holds: true}
	if blocker.Path != "" {
		cause.Evidence = []model.Evidence{e.citeZnode(blocker.Path, blocker.Short(), "")}
	}
	return cause
}

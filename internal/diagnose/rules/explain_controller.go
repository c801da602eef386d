package rules

import (
	"fmt"
	"slices"
	"time"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// controller explains which broker is the controller and what work is pending for it.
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
	e.addLaterEpochCause()
	e.addCauses()
	if len(e.Causes) == 0 && e.known.CheckFacts(state.AllFacts) == nil {
		e.Causes = append(e.delayCauses(), e.untimedWorkCauses()...)
	}
	e.addPendingFacts()
	e.addQueueFacts()
	_, inDoubt := e.znodes.Backlog().ControllerInDoubt()
	switch {
	case st.Status == model.ControllerUnknown:
		return undecided("The controller is unknown")
	case len(trouble) > 0:
		return e.byCauses(sentence(trouble[0].Subject))
	case st.Self && e.controllerEvidence().Missing:
		return e.byCauses("kstate has lost the controller role").then(and)
	case st.ID < 0:
		return e.byCauses(sentence(holder(st))).then(and)
	case inDoubt && !e.held():
		return undecided("%s", sentence(holder(st))).then(but)
	}
	return e.byCauses(sentence(holder(st))).then(but)
}

// addQueueFacts adds facts about the controller's queued events and unanswered requests, or notes that
// they are unknown.
func (e *explainer) addQueueFacts() {
	if !e.knows(state.ControllerMemory) {
		e.NotKnown = append(e.NotKnown, "the controller's in-memory state and event queue")
		return
	}
	e.Facts = append(e.Facts, remembers("%s queued or running", model.Plural(e.queued, "event")))
	for i := range e.channels {
		if ch := &e.channels[i]; ch.Depth > 0 {
			e.Facts = append(e.Facts, unanswered(ch))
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
	if len(newer) > 0 {
		e.Causes = append(e.Causes, model.Cause{What: string(StateFromNewerEpoch), Subject: fmt.Sprintf("it cannot change %s written in "+
			"a later controller epoch: %s", model.Plural(len(newer), "partition"), model.FirstOf(newer, numbersShown, ", ")), Holds: true,
			Evidence: append([]model.Evidence{e.epochEvidence()}, e.someStates(newer)...)})
	}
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
		e.Facts = append(e.Facts, e.atTopic(moving[0].Topic, fmt.Sprintf("%s running: %s", model.Plural(len(moving), "reassignment"), model.FirstOf(moving, numbersShown, ", ")), ""))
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
	st := e.status()
	if id, ok := e.successor(st); ok {
		return []model.Cause{{What: string(ControllerReplaced), Subject: replacedBy(id), Holds: true,
			Evidence: []model.Evidence{e.controllerEvidence(), e.epochEvidence()}, Resumes: advise(letItNotice)}}
	}
	if st.Self {
		return nil
	}
	cause := model.Cause{What: string(NoController), Subject: holder(st) + "; kstate has no data until it takes over", Holds: true,
		Evidence: []model.Evidence{e.at(model.ControllerPath, holder(st), "there is no controller")}}
	if st.ID >= 0 { // a vacant role needs no takeover
		cause.Resumes = advise("restart kstate control with --take-over")
	}
	return []model.Cause{cause}
}

func replacedBy(id int32) string {
	return fmt.Sprintf("broker %d has taken over, but this controller hasn't noticed yet", id)
}

const letItNotice = "let the controller continue; it will resign when ZooKeeper rejects its next write"

func (e *explainer) stuckEvidence() (list []model.Evidence) {
	stuck := e.tasks(state.Stuck, state.Neglected)
	for _, t := range stuck[:min(len(stuck), FewLines)] {
		says := fmt.Sprintf("in the last %v, the controller has not %s or made any other progress", t.Idle.Round(time.Second), t)
		list = append(list, e.at(t.Path(), says, says))
	}
	return list
}

// untimedWorkCauses returns a cause if the controller has pending work of unknown age and so may be
// stuck. The cause appears in the output of "kstate why controller".
func (e *explainer) untimedWorkCauses() []model.Cause {
	tasks := e.tasks(state.AgeUnknown)
	if len(tasks) == 0 || e.controllerTrouble() != "" {
		return nil
	}
	x := model.Cause{What: workPending, Subject: "it " + state.Undone(tasks) + " yet, and kstate can't tell how long that has been pending"}
	for _, t := range tasks[:min(len(tasks), FewLines)] {
		x.Evidence = append(x.Evidence, e.znodeEvidence(t.Path()))
	}
	if e.hasSuccessor() && e.harmByController() == nil {
		x.Resumes = e.hints(ifItLasts(moveController()))
	}
	if topic := tasks[0].Topic; tasks[0].Kind == state.CreateTopic { // a move may only hide what is wrong with it
		x.Resumes = seeTopic(topic)
	}
	return []model.Cause{x}
}

// workPending is the word for that cause.
const workPending = "work-pending"

// explainInFlux explains a topic or partition that is still being created or that kept changing while
// kstate read it. It returns noSuchSubject if neither applies. It also returns noSuchSubject if the
// subject has an error-level finding.
func (e *explainer) explainInFlux() opening {
	s := e.Subject
	if s.Topic == "" || len(e.Problems) > 0 && e.Problems[0].Severity == model.SeverityError {
		return noSuchSubject
	}
	unstable := e.znodes.UnstablePaths().Only(func(ref model.ZnodeRef) bool {
		return ref.Topic == s.Topic && (s.Kind == model.TopicSubject || ref.Kind == model.TopicZnode || ref.Partition == s.Partition)
	})
	switch created := First(e.Problems, PartitionNotInitialized); {
	case unstable != nil && !unstable.Members():
		e.State = notKnown
		return undecided("%s; try again", unstable)
	case created == nil || !created.InProgress:
		return noSuchSubject
	case s.Kind == model.TopicSubject:
		e.State = NotDeleting
		return well("%s has new partitions that are about to get leaders", s.Topic).then("")
	}
	e.State = model.NewPartition.String()
	e.Availability = unavailable
	e.Leadership = noLeader
	return well("%s is new and about to get a leader", s.Name()).then("")
}

func (e *explainer) waitsForStuckController() bool {
	root := e.idleControllerRoot()
	return root != "" && slices.ContainsFunc(e.Problems, func(f model.Finding) bool { return f.Because == root })
}

// addStuckController lists the stuck controller as the explanation's first cause, if the subject is
// waiting for it.
func (e *explainer) addStuckController() {
	named := slices.ContainsFunc(e.Causes, func(x model.Cause) bool { return Kind(x.What) == e.controllerTrouble() })
	if e.waitsForStuckController() && !named {
		e.Causes = append(e.controllerCauses(), e.Causes...)
	}
}

// delayCauses returns up to two causes for the output of "kstate why controller". One describes the
// controller's first overdue task, and the other describes the first leftover request in ZooKeeper.
func (e *explainer) delayCauses() (causes []model.Cause) {
	if overdue := e.tasks(state.Overdue); len(overdue) > 0 {
		task := overdue[0]
		x := model.Cause{What: workPending, Evidence: []model.Evidence{e.znodeEvidence(task.Path())}}
		if task.AwaitsBrokers {
			x.Subject = fmt.Sprintf("the deletion of %s is overdue: %s", model.Printable(task.Topic), e.whyOverdue(task))
			x.Resumes = e.hints(e.findDeleter()...)
		} else {
			x.Subject = "it " + state.Undone(overdue[:1]) + ", which is overdue: " + e.whyOverdue(task)
			x.Resumes = e.hints(e.moveUnlessBehind())
		}
		causes = append(causes, x)
	}
	if left := e.tasks(state.LeftOver); len(left) > 0 {
		task := left[0]
		causes = append(causes, model.Cause{What: workPending, Resumes: seeTopic(task.Topic),
			Subject:  fmt.Sprintf("an old request for %s was left behind and won't go away on its own", model.Printable(task.Topic)),
			Evidence: []model.Evidence{e.znodeEvidence(task.Path())}})
	}
	return causes
}

func showControllerZnode(e *explainer, _ *model.Finding, x *model.Cause) {
	x.Holds, x.Evidence = true, []model.Evidence{e.controllerEvidence()}
}

// holding is a Rule.Explain for findings that are enough on their own to make the subject unavailable.
func holding(_ *explainer, _ *model.Finding, x *model.Cause) { x.Holds = true }

// blockersIn returns a cause for each of the topic's znodes that would prevent a new controller
// from starting.
func (e *explainer) blockersIn(topic string) (out []model.Cause) {
	for i := range e.facts.StartupBlockers {
		if blocker := &e.facts.StartupBlockers[i]; model.ParsePath(blocker.Path).Topic == topic {
			out = append(out, e.blockerCause(blocker))
		}
	}
	return out
}

// warnOfLastController adds a warning if no new controller could start. The warning matters for any
// subject, because advice often involves restarting a broker, which may be the controller.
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

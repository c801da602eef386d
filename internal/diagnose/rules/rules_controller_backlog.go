package rules

import (
	"cmp"
	"fmt"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/internal/util/text"
	"kstate/model/finding"
	"kstate/model/znode"
)

// This file has the rules for a controller that is in office but isn't doing its work. A task is a piece
// of that work, such as electing a leader. A task that has waited too long has one of these statuses:
//   - Neglected: a broker has died or returned, and the controller is slow to react (ControllerNotReacting).
//   - Stuck: the controller has certainly stopped (ControllerNotDraining).
//   - Overdue: the reason is unclear.
//
// Those two kinds of findings exclude each other and most other problems of the controller.
// controllerProblem chooses among them, so their checks only word the finding.

var controllerNotReactingRule = Rule{
	Kind:     ControllerNotReacting,
	Severity: finding.SeverityWarning,
	Description: "the controller has done nothing for 3 seconds since a leader registered again, " +
		"or (dashboard only) for 10 seconds since one died. " +
		"After 90 seconds, this becomes `controller-not-draining`",
	Needs:        state.Znodes | state.LiveBrokers | state.ControllerID,
	CheckCluster: findControllerNotReacting,
	RootCauseID:  brokerProblemAsRootCause,
	Explain:      explainControllerNotReacting,
	Remedies:     []Proposer{moveControllerElsewhere},
	IsFixed:      controllerProblemGone,
}

// findControllerNotReacting reports a controller that has neglected tasks, as in:
//
//	the controller, broker 1, may have stopped working: it has not handled the return of broker 2
func findControllerNotReacting(pass *checkPass) {
	if pass.controllerProblem() != ControllerNotReacting {
		return
	}

	id := pass.controllerStatus().ID
	headline := fmt.Sprintf("the controller, broker %d, may have stopped working", id)
	pass.report(pass.idleControllerFinding(id, headline, pass.tasksWithStatus(state.Neglected)))
}

// idleControllerFinding returns a finding about the controller, broker id, that lists its unfinished
// tasks after the headline. The finding dates from the task that has been idle longest.
func (pass *checkPass) idleControllerFinding(id int32, headline string, tasks []state.Task) finding.Finding {
	if len(tasks) == 0 {
		return finding.Finding{Broker: &id, Text: headline}
	}

	hasNotDone := state.Undone(tasks) // "has not <task> or <task>"
	longest := slices.MaxFunc(tasks, func(a, b state.Task) int { return cmp.Compare(a.Idle, b.Idle) })
	return finding.Finding{
		Broker:   &id,
		Headline: headline,
		Text:     fmt.Sprintf("%s: it %s", headline, hasNotDone),
		Since:    pass.znodes.Timing().Now - longest.Idle.Milliseconds(),
	}
}

func explainControllerNotReacting(e *explanationBuilder, _ *finding.Finding, cause *finding.Cause) {
	cause.Blocking = true
	cause.Evidence = append(cause.Evidence, e.stuckControllerEvidence()...)
}

// controllerProblemGone reports whether a simulated remedy has ended the problem that f describes.
func controllerProblemGone(after *knownCluster, f *finding.Finding) bool {
	return after.controllerProblem() != f.Kind
}

var controllerNotDrainingRule = Rule{
	Kind:     ControllerNotDraining,
	Severity: finding.SeverityError,
	Description: "the controller has pending work but has made no progress for 90 seconds. " +
		"Without timestamps, this is reported when the backlog is too large for a working controller",
	Needs:        state.Znodes | state.LiveBrokers | state.ControllerID,
	CheckCluster: findControllerNotDraining,
	RootCauseID:  brokerProblemAsRootCause,
	Explain:      explainControllerNotDraining,
	Remedies:     []Proposer{moveControllerElsewhere},
	IsFixed:      controllerProblemGone,
}

// findControllerNotDraining reports a controller that has stopped working through its pending tasks.
func findControllerNotDraining(pass *checkPass) {
	if pass.controllerProblem() != ControllerNotDraining {
		return
	}

	id := pass.controllerStatus().ID
	headline := fmt.Sprintf("the controller, broker %d, has stopped working", id)
	pass.report(pass.idleControllerFinding(id, headline, pass.tasksWithStatus(state.Stuck)))
}

func explainControllerNotDraining(e *explanationBuilder, _ *finding.Finding, cause *finding.Cause) {
	cause.Blocking = true
	if stuckTasks := e.stuckControllerEvidence(); stuckTasks != nil {
		cause.Evidence = append(cause.Evidence, stuckTasks...)
		return
	}

	// Without evidence of a particular stuck task, show the work that is waiting in ZooKeeper.
	if n := e.countChildren(znode.IsrChangeNotificationPath); n > 0 {
		unread := e.citeZnode(znode.IsrChangeNotificationPath, text.Plural(n, "unread notification"), "")
		cause.Evidence = append(cause.Evidence, unread)
	}
	if e.lookupZnode(znode.PreferredReplicaElectionPath).Exists {
		request := e.citeZnode(znode.PreferredReplicaElectionPath, "a preferred election request", "")
		cause.Evidence = append(cause.Evidence, request)
	}
}

var brokerReturnMissedRule = Rule{
	Kind:     BrokerReturnMissed,
	Severity: finding.SeverityWarning,
	Description: "a broker has registered again, and the controller has not noticed. " +
		"If it has restarted, it serves no partition",
	Needs:        state.Znodes | state.LiveBrokers | state.ControllerID,
	CheckCluster: findBrokerReturnMissed,
	Explain:      explainBrokerReturnMissed,
	Remedies:     []Proposer{moveControllerElsewhere},
}

// findBrokerReturnMissed reports each broker whose new registration the controller should have
// handled by now. If another finding blames the controller for being idle, that is the root cause.
func findBrokerReturnMissed(pass *checkPass) {
	for _, task := range pass.tasksWithStatus(state.Neglected, state.Overdue, state.Stuck) {
		if task.Kind != state.HandleReturn {
			continue
		}

		led := pass.znodes.LedBy(task.Broker)
		f := finding.Finding{
			Brokers:  []int32{task.Broker},
			Topics:   topicsOf(led),
			Reported: reportedPartitions(led),
			Because:  pass.idleControllerCauseID(),
		}
		f.Headline = fmt.Sprintf("broker %d has registered again, unnoticed by the controller", task.Broker)
		f.Text = fmt.Sprintf("%s: if it has restarted, it is not serving %s or replicating any partition",
			f.Headline, NamePartitions(led))
		pass.report(f)
	}
}

func explainBrokerReturnMissed(e *explanationBuilder, f *finding.Finding, cause *finding.Cause) {
	registration := znode.BrokerIDPath(f.Brokers[0])
	cause.Blocking = true
	cause.Evidence = []finding.Evidence{
		e.citeZnode(registration, "no partition's state has been written since it was created", ""),
	}
}

var isrNotificationsPendingRule = Rule{
	Kind:         ISRNotificationsPending,
	Severity:     finding.SeverityWarning,
	Description:  "the controller has not read the ISR change notifications",
	Needs:        state.Znodes,
	CheckCluster: findISRNotificationsPending,
	PendingTask:  isrNotificationsTask,
	CoveredBy:    causeKindIsOneOf(string(ControllerNotDraining)),
	Remedies:     usualRemedies,
	IsFixed:      isrNotificationsDrained,
}

func findISRNotificationsPending(pass *checkPass) {
	if n := len(pass.znodesOf(znode.IsrChangeKind)); n > 0 {
		pass.reportf(finding.Finding{Path: znode.IsrChangeNotificationPath, Count: n},
			"the controller has not read %s", text.Plural(n, "ISR change notification"))
	}
}

// isrNotificationsTask returns the task of reading the notifications, and the text that the finding has
// while that task is making progress.
func isrNotificationsTask(*knownCluster, *finding.Finding) (id state.TaskID, inProgress string) {
	return state.TaskID{Kind: state.ReadISRChanges}, "ISR changes are being propagated"
}

// isrNotificationsDrained is a Rule.IsFixed that reports whether a large backlog of notifications is
// gone. A remedy gets no credit for a few notifications, because they go away by themselves.
func isrNotificationsDrained(after *knownCluster, f *finding.Finding) bool {
	return f.Count >= state.ManyNotifications && after.countChildren(f.Path) == 0
}

package rules

import (
	"kstate/internal/cluster/state"
	"kstate/model/finding"
	"kstate/model/znode"
)

// This file gives the causes that "kstate why" shows for startup blockers. These are bad znodes that would
// keep any new controller from starting.

// startupBlockerCauses returns a cause for each of the topic's znodes that would prevent a new controller
// from starting.
func (e *explanationBuilder) startupBlockerCauses(topic string) (causes []finding.Cause) {
	for i := range e.facts.StartupBlockers {
		if blocker := &e.facts.StartupBlockers[i]; znode.ParsePath(blocker.Path).Topic == topic {
			causes = append(causes, e.startupBlockerCause(blocker))
		}
	}
	return causes
}

// warnIfNoControllerCanStart adds a warning if no new controller could start. The warning matters for any
// subject, because remedies often involve restarting a broker, which may be the controller. Call it
// after the subject's own causes have been added.
func (e *explanationBuilder) warnIfNoControllerCanStart() {
	blockers := e.facts.StartupBlockers
	if len(blockers) == 0 || e.listsCauseOfKind(ControllerCannotStart) {
		return
	}
	if len(e.Causes) == 0 {
		return // there is nothing to remedy
	}
	if mainCause := &e.Causes[0]; Kind(mainCause.Kind) == NoPermission {
		return // the first step is to log in
	}

	warning := e.startupBlockerCause(&blockers[0])
	warning.Blocking = false // it doesn't block the subject that is being explained
	e.Causes = append(e.Causes, warning)
}

// startupBlockerCause returns the cause for a znode that would keep a new controller from starting.
func (e *explanationBuilder) startupBlockerCause(blocker *state.ZnodeError) finding.Cause {
	cause := finding.Cause{Kind: string(ControllerCannotStart), Text: e.startupBlockerText(blocker), Blocking: true}
	if blocker.Path != "" {
		cause.Evidence = []finding.Evidence{e.citeZnodeAs(blocker.Path, blocker.Short())}
	}
	return cause
}

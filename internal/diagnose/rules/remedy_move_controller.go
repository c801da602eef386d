package rules

import (
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/finding"
)

// Moving the controller to another broker is the usual remedy for work that it has left undone.
// This file decides whether to propose the move, and with which condition or caveat.

// moveControllerElsewhere proposes moving the controller to another broker, unless that is
// impossible or wouldn't help. The findings are all of one kind.
func moveControllerElsewhere(rp *remedyPlanner, findings []*finding.Finding) []Proposal {
	hasController := rp.controllerStatus().ID >= 0
	if !hasController || !rp.newControllerCanStart() {
		return nil
	}
	if rp.controllerProblem() == ControllerNotAnswering {
		return nil // the controller keeps changing anyway
	}
	if rp.controllerMoveWontHelp(findings) {
		return nil
	}

	plan, needed := rp.controllerMoveIfNeeded(findings)
	if !needed {
		return nil
	}

	for _, f := range findings {
		switch {
		case f.Is(StaleDeleteMarker):
			plan = plan.withCaveat(rp.remainingLogsWarning(f.Topic))
		case f.Is(OfflinePartition) && plan.caveats == nil: // any earlier caveat takes precedence
			plan = plan.withCaveat(rp.failedDirCaveat(rp.view.Partition(partitionOf(f))))
		}
	}
	return []Proposal{{Plan: plan}}
}

// failedDirCaveat returns a caveat that p may be offline because of a failed log directory. That is
// the usual reason why a partition has no leader even though a broker in its ISR is live. It
// returns "" if p isn't in that state or the brokers have already been queried.
func (rp *remedyPlanner) failedDirCaveat(p *model.Partition) string {
	if rp.answers().Informative() || p.Leadership == nil {
		return ""
	}
	if p.Leader() == model.NoLeader && slices.ContainsFunc(p.ISR(), rp.view.IsLive) {
		return "this won't help if a log directory has failed (pass --ask-brokers)"
	}
	return ""
}

// MayMoveController reports whether the controller can be moved without any precautions, conditions
// or harmful side effects.
func (rp *remedyPlanner) MayMoveController() bool {
	plain := moveController()
	safe := rp.WithPrecautions(plain)
	needsMoreSteps := len(safe.actions) != len(plain.actions)
	return !needsMoreSteps && safe.harm == finding.Harmless && safe.condition == ""
}

// newControllerCanStart reports whether another controller could start, meaning that no znode blocks its startup.
func (rp *remedyPlanner) newControllerCanStart() bool { return len(rp.facts.StartupBlockers) == 0 }

// controllerMoveWontHelp reports whether a new controller would do no good for the given findings.
// Simulating the move wouldn't reveal this.
func (rp *remedyPlanner) controllerMoveWontHelp(findings []*finding.Finding) bool {
	// Before Kafka 2.4, a new controller resumes a reassignment to a broker that is down.
	if findings[0].Is(ReassignmentTargetMissing) && rp.predatesKafka24() {
		return true
	}

	// A new controller elects the preferred leaders. That is harmful while a broker or replica is
	// flapping, and pointless while an election is running.
	if findings[0].Is(LeaderNotPreferred) {
		election := state.TaskID{Kind: state.HandleElection}
		if rp.anyFlapping() || rp.taskStatus(election) == state.InProgress {
			return true
		}
	}

	return slices.ContainsFunc(findings, rp.aclMayBlockElection)
}

// aclMayBlockElection reports whether f is about an offline partition that could elect a leader,
// but whose state znode the next controller may not be allowed to write. The remedy for that case
// repairs the ACL first; see promptCleanElection.
func (rp *remedyPlanner) aclMayBlockElection(f *finding.Finding) bool {
	if f.Partition == "" {
		return false
	}
	tp := partitionOf(f)
	return rp.unverifiedStateWriters(tp) != nil && rp.hasOnlineCleanCandidate(tp)
}

// controllerMoveIfNeeded returns the plan for the move, with the condition or caveat that the status
// of the controller's pending work calls for. It returns false if the controller is working on the findings.
func (rp *remedyPlanner) controllerMoveIfNeeded(findings []*finding.Finding) (plan Plan, needed bool) {
	hasStoppedWorking := len(rp.tasksWithStatus(state.Stuck, state.Neglected)) > 0
	allHaveStatus := func(status state.TaskStatus) bool {
		hasOtherStatus := func(f *finding.Finding) bool { return rp.pendingTaskStatus(f) != status }
		return !slices.ContainsFunc(findings, hasOtherStatus)
	}

	switch {
	case hasStoppedWorking:
		return rp.withCaveatIfOwnController(moveController()), true
	case findings[0].Is(ControllerNotDraining):
		// The backlog is large, but no task in it is known to be stuck.
		return ifLastedTwoMinutes(moveController()), true
	case allHaveStatus(state.AgeUnknown) && !findings[0].Is(OfflinePartition):
		// Without timestamps, only the operator can tell how long the work has been waiting.
		return ifLastedTwoMinutes(moveController()), true
	case allHaveStatus(state.InProgress):
		return Plan{}, false
	default:
		return moveController(), true
	}
}

// pendingTaskStatus returns the status of the controller task that f is waiting for.
func (rp *remedyPlanner) pendingTaskStatus(f *finding.Finding) state.TaskStatus {
	taskID, _ := rp.taskOf(f)
	return rp.taskStatus(taskID)
}

// withCaveatIfOwnController adds a caveat to move if kstate itself is the controller, because the
// operator may only have paused it.
func (rp *remedyPlanner) withCaveatIfOwnController(move Plan) Plan {
	if !rp.isOwnController(rp.controllerStatus().ID) {
		return move
	}
	return move.withCaveat("the controller is kstate", "if it is only paused, let it continue instead")
}

// ifLastedTwoMinutes makes p apply only if the problem has lasted two minutes. Unlike Plan.withCondition, it
// sets only the condition's text, so programs see p as unconditional. p is harmless even if the problem is recent.
func ifLastedTwoMinutes(p Plan) Plan {
	return sequence(Plan{condition: "if this has lasted for two minutes"}, p)
}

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
	if !hasController || !rp.newControllerCanStart() || rp.controllerMoveWontHelp(findings) {
		return nil
	}

	plan := moveController()
	if rp.controllerHasStoppedWorking() {
		plan = rp.withCaveatIfOwnController(plan)
	} else if rp.mayBeOnlySlow(findings) {
		plan = ifLastedTwoMinutes(plan)
	}

	for _, f := range findings {
		switch {
		case f.Is(StaleDeleteMarker):
			plan = plan.withCaveat(rp.remainingLogsWarning(f.Topic))
		case f.Is(OfflinePartition) && len(plan.caveats) == 0: // this guess is worth making only as the sole caveat
			plan = plan.withCaveat(rp.failedDirCaveat(rp.view.Partition(partitionOf(f))))
		}
	}
	return []Proposal{{Plan: plan}}
}

// controllerMoveWontHelp reports whether a new controller would do no good for the given findings.
// Simulating the move wouldn't reveal this.
func (rp *remedyPlanner) controllerMoveWontHelp(findings []*finding.Finding) bool {
	if rp.controllerKeepsChanging() || rp.controllerIsWorkingOn(findings) {
		return true
	}
	if slices.ContainsFunc(findings, rp.aclMayBlockElection) {
		return true
	}

	switch findings[0].Kind {
	case ReassignmentTargetMissing:
		// Before Kafka 2.4, a new controller resumes a reassignment to a broker that is down.
		return rp.predatesKafka24()
	case LeaderNotPreferred:
		// A new controller elects the preferred leaders. That is harmful while a broker or replica is
		// flapping, and pointless while an election is running.
		election := state.TaskID{Kind: state.HandleElection}
		return rp.anyFlapping() || rp.taskStatus(election) == state.InProgress
	}
	return false
}

// controllerKeepsChanging reports whether one controller after another resigns, or leaves the same work undone.
func (rp *remedyPlanner) controllerKeepsChanging() bool {
	return rp.controllerProblem() == ControllerKeepsChanging
}

// controllerHasStoppedWorking reports whether any of the controller's tasks is stuck or neglected.
func (rp *remedyPlanner) controllerHasStoppedWorking() bool {
	return len(rp.tasksWithStatus(state.Stuck, state.Neglected)) > 0
}

// controllerIsWorkingOn reports whether the controller is keeping up, and has the tasks that would resolve
// all the findings in progress.
func (rp *remedyPlanner) controllerIsWorkingOn(findings []*finding.Finding) bool {
	if rp.controllerHasStoppedWorking() || findings[0].Is(ControllerNotDraining) {
		return false
	}
	return rp.allPendingTasksAre(state.InProgress, findings)
}

// mayBeOnlySlow reports whether it takes more time to tell if the controller will resolve the findings.
func (rp *remedyPlanner) mayBeOnlySlow(findings []*finding.Finding) bool {
	switch findings[0].Kind {
	case ControllerNotDraining:
		return true // the backlog is large, but its size doesn't show that it is stuck
	case OfflinePartition:
		return false // an outage is too urgent to wait and see
	default:
		// Without timestamps, only the operator can tell how long the work has been waiting.
		return rp.allPendingTasksAre(state.AgeUnknown, findings)
	}
}

// allPendingTasksAre reports whether the task that each finding is waiting for has the given status.
func (rp *remedyPlanner) allPendingTasksAre(status state.TaskStatus, findings []*finding.Finding) bool {
	for _, f := range findings {
		if rp.pendingTaskStatus(f) != status {
			return false
		}
	}
	return true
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

// ifLastedTwoMinutes makes p apply only if the problem has lasted two minutes. Programs may ignore the
// condition, because p must be harmless even if the problem is recent.
func ifLastedTwoMinutes(p Plan) Plan {
	return p.withTextOnlyCondition("if this has lasted for two minutes")
}

package rules

import (
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model/finding"
)

// Moving the controller to another broker is the usual remedy for work that it has left undone.
// This file decides whether to propose the move, and with which condition or caveat.

// moveControllerElsewhere is a Proposer that suggests moving the controller to another broker. It doesn't
// suggest a move if no other broker could take over, or if the controller keeps changing anyway.
func moveControllerElsewhere(rp *remedyPlanner, findings []*finding.Finding) []Proposal {
	if !rp.hasSuccessor() || rp.controllerStatus().ID < 0 || rp.controllerTrouble() == ControllerNotAnswering {
		return nil
	}

	// Before Kafka 2.4, a new controller resumes such a reassignment, though a simulated one wouldn't.
	if findings[0].Is(ReassignmentTargetMissing) && rp.predates24() {
		return nil
	}

	plan, ok := rp.decideControllerMove(moveController(), findings)
	if !ok {
		return nil
	}
	for _, f := range findings {
		// The state znode's ACL may shut out the next controller, which a simulation wouldn't show.
		// The plan from letElect repairs the ACL first.
		if f.Partition != "" && rp.doubtfulWriters(partitionOf(f)) != nil && rp.inSyncIsUp(partitionOf(f)) {
			return nil
		}

		if f.Is(StaleDeleteMarker) {
			plan = plan.withCaveat(rp.logsMayRemain(f.Topic))
		}
		if f.Is(OfflinePartition) && plan.caveats == nil {
			plan = plan.withCaveat(rp.failedDirCaveat(rp.view.Partition(partitionOf(f))))
		}
	}
	return []Proposal{{Plan: plan}}
}

// decideControllerMove decides whether moving the controller would help with the given findings, based on
// the status of the controller's pending work. It returns p, the plan for the move, with any
// necessary condition or caveat added. It also reports whether to move the controller, which is
// usually unnecessary if the work is in progress.
func (rp *remedyPlanner) decideControllerMove(p Plan, findings []*finding.Finding) (_ Plan, shouldMove bool) {
	first := findings[0] // they are all of one kind

	// A new controller elects the preferred leaders. That is harmful while a broker or replica is
	// flapping, and pointless while an election is running.
	if first.Is(LeaderNotPreferred) {
		election := state.TaskID{Kind: state.HandleElection}
		if rp.anyFlapping() || rp.statusOf(election) == state.InProgress {
			return p, false
		}
	}

	if len(rp.tasks(state.Stuck, state.Neglected)) > 0 {
		if rp.isOwnController(rp.controllerStatus().ID) {
			p = p.withCaveat(mayBePausedCaveats...)
		}
		return p, true
	}

	allHaveStatus := func(status state.TaskStatus) bool {
		return !slices.ContainsFunc(findings, func(f *finding.Finding) bool { return rp.workStatus(f) != status })
	}

	// Without timestamps, only the operator can tell how long the work has been waiting. That is
	// also the case for ControllerNotDraining if no task is known to be stuck.
	if first.Is(ControllerNotDraining) || (allHaveStatus(state.AgeUnknown) && !first.Is(OfflinePartition)) {
		return ifItLasts(p), true
	}
	return p, !allHaveStatus(state.InProgress)
}

// ifItLasts makes p apply only if the problem has lasted two minutes. Use it when it is unknown how
// long the controller's work has been pending. The condition isn't machine-readable, because p is
// harmless even if the work is recent.
func ifItLasts(p Plan) Plan {
	return sequence(Plan{condition: "if this has lasted for two minutes"}, p)
}

// mayBePausedCaveats go with a plan to move kstate's own controller, which the operator can pause.
var mayBePausedCaveats = []string{"the controller is kstate", "if it is only paused, let it continue instead"}

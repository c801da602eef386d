package rules

import (
	"slices"

	"kstate/internal/cluster/state"
)

// This file holds back plans while the controller is busy, for example just after a failover. Until
// it has elected leaders, the znodes look like those of a stuck controller or a half-deleted topic,
// and acting on them could do harm.
//
// rp.Patience returns the work that the controller is being given time to finish; state.Backlog
// decides how much time. If the znodes don't show yet how that work will end, its SuspendsJudgement
// method returns true: it is too early to call any change safe or harmful.

// withholdPremature replaces the premature proposals with the advice to wait. It returns the list
// unchanged if none is premature.
func (rp *remedyPlanner) withholdPremature(proposals []Proposal) []Proposal {
	isPremature := func(p Proposal) bool { return rp.isPremature(p.Plan) }
	if !slices.ContainsFunc(proposals, isPremature) {
		return proposals
	}
	kept := slices.DeleteFunc(slices.Clone(proposals), isPremature)

	// Don't let a last resort, such as lowering min.insync.replicas, come first just because the
	// better remedies are held back.
	if rp.Patience().SuspendsJudgement() {
		kept = slices.DeleteFunc(kept, func(p Proposal) bool { return !isNeededInAnyCase(p.Plan) })
	}
	return append(kept, Proposal{Plan: rp.waitForControllerWork()})
}

// isPremature reports whether p would interrupt the controller's current work, or depends on how that work ends.
func (rp *remedyPlanner) isPremature(p Plan) bool {
	work := rp.Patience()
	switch {
	case work == state.NoPatience: // there is none to wait for
		return false
	case isNeededInAnyCase(p):
		return false
	case p.Kind() == MoveController:
		return true
	case !work.SuspendsJudgement():
		return false
	}

	electsLeaders := p.Has(MoveController, ElectPreferred, ElectUnclean, ElectNamed, AllowUnclean, BalanceLeaders)
	// A broker that is still down may have the last copy of a half-deleted topic.
	risksLastCopy := p.StartsBrokers() || p.Has(RetireBroker)
	return electsLeaders || risksLastCopy
}

// isNeededInAnyCase reports whether p undoes damage that no controller would undo by itself.
func isNeededInAnyCase(p Plan) bool {
	// An edit can wait if it gives something up, such as durability, or is right only under a condition.
	editCanWait := p.ranksLower || p.condition != ""
	return p.Has(CancelDeletion) || (p.Has(EditZnode) && !editCanWait)
}

// waitForControllerWork returns a plan that waits for the controller to finish its current work:
//
//	wait a few seconds and check again, because the controller is new and has not finished taking over
func (rp *remedyPlanner) waitForControllerWork() Plan {
	reason := rp.Patience().String()
	return waitStep("wait a few seconds and check again, because " + reason).withCaveat(rp.ControllerLoopCaveat())
}

package rules

import (
	"slices"

	"kstate/internal/cluster/state"
)

// This file holds back plans while the controller is busy, for example just after a failover. Until
// it has elected leaders, the znodes look like those of a stuck controller or a half-deleted topic,
// and acting on them could do harm.

// controllerHasGracePeriod reports whether the controller is being given time to finish some work.
func (rp *remedyPlanner) controllerHasGracePeriod() bool { return rp.Patience() != state.NoPatience }

// controllerOutcomeIsOpen reports whether the controller has a grace period, and the znodes don't show
// yet how its work will end. It is then too early to call any change safe or harmful.
func (rp *remedyPlanner) controllerOutcomeIsOpen() bool { return rp.Patience().SuspendsJudgement() }

// waitInsteadOfPremature replaces the premature proposals with the advice to wait. It returns the list
// unchanged if none is premature.
func (rp *remedyPlanner) waitInsteadOfPremature(proposals []Proposal) []Proposal {
	if !slices.ContainsFunc(proposals, func(p Proposal) bool { return rp.isPremature(p.Plan) }) {
		return proposals
	}

	var kept []Proposal
	for _, p := range proposals {
		if rp.mayPrecedeWaiting(p.Plan) {
			kept = append(kept, p)
		}
	}
	return append(kept, Proposal{Plan: rp.waitForControllerWork()})
}

// mayPrecedeWaiting reports whether p is still offered while other plans are held back.
func (rp *remedyPlanner) mayPrecedeWaiting(p Plan) bool {
	if rp.controllerOutcomeIsOpen() {
		// Don't let a last resort, such as lowering min.insync.replicas, come first just because the
		// better remedies are held back.
		return isNeededInAnyCase(p)
	}
	return !rp.isPremature(p)
}

// isPremature reports whether p would interrupt the controller's current work, or depends on how that work ends.
func (rp *remedyPlanner) isPremature(p Plan) bool {
	if !rp.controllerHasGracePeriod() || isNeededInAnyCase(p) {
		return false
	}
	if rp.controllerOutcomeIsOpen() {
		return dependsOnControllerOutcome(p)
	}

	// The outcome is known, so only a plan that does nothing but replace the controller has to wait.
	return p.Kind() == MoveController
}

// dependsOnControllerOutcome reports whether p could do harm while it is unknown which leaders the
// controller will elect.
func dependsOnControllerOutcome(p Plan) bool {
	electsLeaders := p.Has(MoveController, ElectPreferred, ElectUnclean, ElectNamed, AllowUnclean, BalanceLeaders)

	// A topic without leaders may turn out to be half-deleted, with its last copy on a dead broker.
	// Starting that broker would let the deletion finish, and retiring it would give the copy up.
	risksLastCopy := p.StartsBrokers() || p.Has(RetireBroker)
	return electsLeaders || risksLastCopy
}

// isNeededInAnyCase reports whether p undoes damage that no controller would undo by itself.
func isNeededInAnyCase(p Plan) bool {
	hasDrawback := p.ranksLower // it undoes the operator's work or reduces durability
	isConditional := p.condition != ""
	isPlainRepair := p.Has(EditZnode) && !hasDrawback && !isConditional
	return isPlainRepair || p.Has(CancelDeletion)
}

// waitForControllerWork returns a plan that waits for the controller to finish its current work:
//
//	wait a few seconds and check again, because the controller is new and has not finished taking over
func (rp *remedyPlanner) waitForControllerWork() Plan {
	reason := rp.Patience().String()
	return waitStep("wait a few seconds and check again, because " + reason).withCaveat(rp.ControllerLoopCaveat())
}

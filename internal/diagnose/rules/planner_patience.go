package rules

import (
	"slices"

	"kstate/internal/cluster/state"
)

// This file holds back plans while the controller is at work, for example just after a failover.
// Until it has elected leaders, the znodes look like those of a stuck controller or a half-deleted
// topic, and acting on them could do harm. A state.Patience names the work in progress, and
// state.Backlog decides how long it may take. Some kinds of work also "suspend judgement", which
// means that it is too early to call any change safe or harmful.

// withholdPremature replaces the premature proposals with the advice to wait. It returns the list
// unchanged if none is premature.
func (rp *remedyPlanner) withholdPremature(list []Proposal) []Proposal {
	isPremature := func(p Proposal) bool { return rp.isPremature(p.Plan) }
	if !slices.ContainsFunc(list, isPremature) {
		return list
	}

	// While judgement is suspended, keep only repairs. Otherwise a last resort, such as lowering
	// min.insync.replicas, could come first just because better remedies are held back.
	onlyRepairs := rp.Patience().SuspendsJudgement()
	list = slices.DeleteFunc(slices.Clone(list), func(p Proposal) bool {
		return isPremature(p) || (onlyRepairs && !isRepair(p.Plan))
	})
	return append(list, Proposal{Plan: rp.awaitWork()})
}

// isPremature reports whether p would interrupt the controller's present work, or depends on how that work ends.
func (rp *remedyPlanner) isPremature(p Plan) bool {
	patience := rp.Patience()
	if patience == state.NoPatience || isRepair(p) {
		return false
	}
	if p.Kind() == MoveController {
		return true
	}

	// Starting or retiring a broker must wait too, because a broker that is still down may have the
	// last copy of a half-deleted topic.
	electsLeaders := p.Has(MoveController, ElectPreferred, ElectUnclean, ElectNamed, AllowUnclean, BalanceLeaders)
	return patience.SuspendsJudgement() && (p.StartsBrokers() || electsLeaders || p.Has(RetireBroker))
}

// isRepair reports whether p undoes damage that no controller would undo by itself. An edit that gives something up,
// or that is right only under a condition, can wait.
func isRepair(p Plan) bool {
	isPlainEdit := p.Has(EditZnode) && !p.retreat && p.condition == ""
	return isPlainEdit || p.Has(CancelDeletion)
}

// awaitWork returns a plan that waits for the controller to finish its current work.
func (rp *remedyPlanner) awaitWork() Plan {
	return waitStep("wait a few seconds and check again, because " + rp.Patience().String()).
		withCaveat(rp.IfControllerFails())
}

package rules

import (
	"slices"

	"kstate/internal/cluster/state"
)

// This file holds back advice while the controller is at work. state.Backlog decides for how long.

// withholdPremature replaces the proposals that are premature with the advice to wait. It returns the list unchanged if none
// of them is.
func (adv *adviser) withholdPremature(list []Proposal) []Proposal {
	isPremature := func(p Proposal) bool { return adv.isPremature(p.Plan) }
	if !slices.ContainsFunc(list, isPremature) {
		return list
	}

	// A last resort, such as lowering min.insync.replicas, must not come first because better remedies are held back.
	suspends := adv.Patience().SuspendsJudgement()
	list = slices.DeleteFunc(slices.Clone(list), func(p Proposal) bool {
		return isPremature(p) || (suspends && !isRepair(p.Plan))
	})
	return append(list, Proposal{Plan: adv.awaitWork()})
}

// isPremature reports whether p would interrupt the controller's present work, or depends on how that work ends.
func (adv *adviser) isPremature(p Plan) bool {
	switch patience := adv.Patience(); {
	case patience == state.NoPatience, isRepair(p):
		return false
	case p.Kind() == MoveController:
		return true
	default:
		// A broker that is still down may have the last copy of a half-deleted topic.
		electsLeaders := p.Has(MoveController, ElectPreferred, ElectUnclean, ElectNamed, AllowUnclean, BalanceLeaders)
		return patience.SuspendsJudgement() && (p.StartsBrokers() || electsLeaders || p.Has(RetireBroker))
	}
}

// isRepair reports whether p undoes damage that no controller would undo by itself. An edit that gives something up,
// or that is right only under a condition, can wait.
func isRepair(p Plan) bool {
	isPlainEdit := p.Has(EditZnode) && !p.retreat && p.condition == ""
	return isPlainEdit || p.Has(CancelDeletion)
}

func (adv *adviser) awaitWork() Plan {
	return wait("wait a few seconds and check again, because " + adv.Patience().String())
}

package rules

import (
	"kstate/model"
	"kstate/model/finding"
)

// A Proposer returns possible plans for findings of one kind, best first. Package audit tests
// the proposals on a simulated cluster. Each Rule lists its Proposers in Remedies, and most build
// them with adapters such as perFinding.
type Proposer func(rp *remedyPlanner, findings []*finding.Finding) []Proposal

// A Proposal is a candidate plan for one or more findings.
type Proposal struct {
	Plan

	// For is the finding that the plan is meant for. If it is nil, the plan is offered to every
	// finding in the group that it resolves.
	For *finding.Finding

	// LastResort restricts the plan to findings that have no harmless fix yet. Set it if the plan
	// does several things at once, or is one of many that would have to be simulated.
	LastResort bool

	// OfferIfUnconfirmed keeps the plan, as an untested remedy, if no simulation confirms that it helps.
	// Set it only if the plan is safe by construction.
	OfferIfUnconfirmed bool

	// KindOverride overrides the kind of a plan that isn't simulated. Set it if the kinds of the plan's
	// steps don't convey its purpose.
	KindOverride finding.RemedyKind
}

// usualRemedies are the Proposers that help with most problems of a partition or of a pending request.
var usualRemedies = []Proposer{startBrokers, moveControllerElsewhere}

// Proposals returns the candidate remedies for a group of findings, which must be one of the groups
// returned by GroupForRemedies.
func (rp *remedyPlanner) Proposals(findings []*finding.Finding) []Proposal {
	candidates := rp.candidatesFor(findings)
	// Some may destroy the last copy of a half-deleted topic.
	candidates = rp.replaceProposalsWithRescue(candidates)
	return rp.waitInsteadOfPremature(candidates)
}

// candidatesFor runs the Proposers of the findings' rule, unless something overrides them. The
// overrides are in order of precedence, and the first finding stands for the group.
func (rp *remedyPlanner) candidatesFor(findings []*finding.Finding) []Proposal {
	first := findings[0]
	if plan, overrides := rp.rollbackOverride(first); overrides {
		return rp.runProposers(findings, alwaysPropose(plan))
	}

	switch {
	case awaitsController(first): // the controller is about to resolve the findings by itself
		return rp.runProposers(findings, awaitController)
	case rp.delayOf(first) != noDelay: // the findings are symptoms of stalled work, such as a topic's deletion
		return rp.adviseOnDelay(findings)
	case rp.knowsOnlyStatesFor(first):
		return rp.runProposers(findings, perFinding((*remedyPlanner).adviseByState))
	default:
		rule := Of(first)
		return rp.runProposers(findings, rule.Remedies...)
	}
}

// rollbackOverride returns the plan that has to replace f's usual remedies until a rollback is repaired.
// ZooKeeper's data is "rolled back" if it is older than what the brokers know, as after a restore from
// a backup. The repair "rolls forward" the state znodes, and then makes the brokers accept them.
func (rp *remedyPlanner) rollbackOverride(f *finding.Finding) (plan Plan, overrides bool) {
	isRolledBack := len(rp.rolledBackPartitions()) > 0

	// The usual remedies would rely on znodes that are out of date.
	if isRolledBack && !f.Is(ZooKeeperRolledBack) {
		seeController := referToWhy(model.Subject{Kind: model.ControllerSubject})
		return seeController.withTextAppended(" first, because ZooKeeper's data has been rolled back"), true
	}

	// The repair is half done. Moving the controller without the other steps would make the repaired
	// partitions unavailable.
	if !isRolledBack && len(rp.partitionsWithRepairedZnodes()) > 0 {
		return rp.finishRollForward(), true
	}
	return Plan{}, false
}

// knowsOnlyStatesFor reports whether the remedies for f can go only by the partitions' leaders and ISRs.
// That is all that the pasted output of kafka-topics.sh shows, and a KRaft partition has no znodes.
func (rp *remedyPlanner) knowsOnlyStatesFor(f *finding.Finding) bool {
	isAboutPartition := f.Partition != ""
	return rp.isPastedOutput() || (rp.view.KRaft && isAboutPartition)
}

// runProposers returns the proposers' proposals, followed by any manual remedy of the findings' rule.
func (rp *remedyPlanner) runProposers(findings []*finding.Finding, proposers ...Proposer) (proposals []Proposal) {
	for _, proposer := range proposers {
		proposals = append(proposals, proposer(rp, findings)...)
	}
	if rp.view.KRaft {
		proposals = usableWithKRaft(proposals)
	}

	if rule := Of(findings[0]); rule.ManualRemedy != "" {
		proposals = append(proposals, Proposal{Plan: manualStep("%s", rule.ManualRemedy)})
	}
	return proposals
}

// usableWithKRaft returns the proposals that do without a simulation, which has no KRaft controller.
// Of those that would be simulated it keeps only the znode edits, to be offered untested.
func usableWithKRaft(proposals []Proposal) (usable []Proposal) {
	for _, p := range proposals {
		switch {
		case !p.CanSimulate():
			usable = append(usable, p)
		case p.Kind() == EditZnode:
			p.Plan = p.withoutSimulation()
			usable = append(usable, p)
		}
	}
	return usable
}

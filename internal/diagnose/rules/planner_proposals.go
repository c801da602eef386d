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

	// Proven means that the plan is safe by construction. If no simulation can confirm that it helps,
	// it is still offered, as an untested remedy.
	Proven bool

	// KindOverride overrides the kind of a plan that isn't simulated. Set it if the kinds of the plan's
	// steps don't convey its purpose.
	KindOverride finding.RemedyKind
}

// usualRemedies are the Proposers that help with most problems of a partition or of a pending request.
var usualRemedies = []Proposer{startBrokers, moveControllerElsewhere}

// Proposals returns the candidate remedies for a group of findings, which must be one of the groups
// returned by GroupForRemedies.
func (rp *remedyPlanner) Proposals(findings []*finding.Finding) []Proposal {
	proposals := rp.propose(findings)
	proposals = rp.withRescue(proposals)   // replace any that would destroy the last copy of a half-deleted topic
	return rp.withholdPremature(proposals) // advise waiting if the controller is still busy
}

// propose runs the Proposers of the findings' rule, unless the state of the whole cluster or of the
// controller calls for others. The first finding stands for the group.
func (rp *remedyPlanner) propose(findings []*finding.Finding) []Proposal {
	first := findings[0]

	// ZooKeeper's data is "rolled back" if it is older than what the brokers know, as after a restore
	// from a backup. The repair "rolls forward" the state znodes, and then makes the brokers accept them.
	isRolledBack := len(rp.rolledBack()) > 0

	switch {
	case isRolledBack && !first.Is(ZooKeeperRolledBack):
		// The rule's own remedies would rely on znodes that are out of date.
		seeController := referToWhy(model.Subject{Kind: model.ControllerSubject}).
			withTextAppended(" first, because ZooKeeper's data has been rolled back")
		return rp.runProposers(findings, alwaysPropose(seeController))

	case !isRolledBack && len(rp.partitionsRolledForward()) > 0:
		// The repair is half done. Moving the controller without the other steps would make the
		// repaired partitions unavailable.
		return rp.runProposers(findings, alwaysPropose(rp.finishRollForward()))

	case awaitsController(first):
		// The controller is about to resolve the findings by itself.
		return rp.runProposers(findings, awaitController)

	case rp.delayOf(first) != noDelay:
		// The findings are symptoms of stalled work, such as a topic's deletion.
		return rp.adviseOnDelay(findings)

	case rp.isPastedOutput() || (rp.view.KRaft && first.Partition != ""):
		// Neither a KRaft cluster nor the pasted output of kafka-topics.sh can be simulated.
		return rp.runProposers(findings, perFinding((*remedyPlanner).adviseByState))
	}
	return rp.runProposers(findings, Of(first).Remedies...)
}

// runProposers returns the proposers' proposals, followed by any manual remedy of the findings' rule.
func (rp *remedyPlanner) runProposers(findings []*finding.Finding, proposers ...Proposer) (proposals []Proposal) {
	rule := Of(findings[0])
	for _, proposer := range proposers {
		for _, p := range proposer(rp, findings) {
			// A simulation has no KRaft controller. Of the plans that would be simulated, keep only the
			// znode edits, and offer them untested.
			if rp.view.KRaft && p.CanSimulate() {
				if p.Kind() != EditZnode {
					continue
				}
				p.Plan = p.withoutSimulation()
			}
			proposals = append(proposals, p)
		}
	}

	if rule.ManualRemedy != "" {
		proposals = append(proposals, Proposal{Plan: manualStep("%s", rule.ManualRemedy)})
	}
	return proposals
}

package rules

import (
	"kstate/model"
	"kstate/model/finding"
)

// A Proposer returns possible plans for findings of one kind, best first. Package audit tests
// the proposals on a simulated cluster. Each Rule lists its Proposers in Remedies, and most build
// them from adapters such as the functions each and only.
type Proposer func(rp *remedyPlanner, findings []*finding.Finding) []Proposal

// A Proposal is a candidate plan for one or more findings.
type Proposal struct {
	Plan

	// For is the finding that the plan is meant for. If it is nil, the plan is offered to every
	// finding in the group that it resolves.
	For *finding.Finding

	// LastResort restricts the plan to findings that have no harmless fix yet. It is set if the plan
	// does several things at once, or is one of many that would have to be simulated.
	LastResort bool

	// Proven means that the plan is safe by construction. If no simulation can confirm that it helps,
	// it is still offered, as an untested remedy.
	Proven bool

	// KindOverride overrides the kind of a plan that isn't simulated. Set it if the kinds of the plan's
	// steps don't convey its purpose.
	KindOverride finding.RemedyKind
}

// usualRemedies help with most problems of a partition or of a pending request.
var usualRemedies = []Proposer{startBrokers, moveControllerElsewhere}

// Proposals returns the candidate remedies for a group of findings, which must be one of the groups
// returned by GroupForRemedies.
func (rp *remedyPlanner) Proposals(findings []*finding.Finding) []Proposal {
	return rp.withholdPremature(rp.withRescue(rp.propose(findings)))
}

// propose runs the Proposers of the findings' rule, unless a condition of the whole cluster or of
// the controller calls for different plans.
func (rp *remedyPlanner) propose(findings []*finding.Finding) (proposals []Proposal) {
	first := findings[0]
	rule := Of(first)
	isRolledBack := len(rp.rolledBack()) > 0

	proposers := rule.Remedies
	switch {
	case isRolledBack && !first.Is(ZooKeeperRolledBack):
		// The usual remedies would rely on znodes that are out of date.
		seeController := seeWhy(model.Subject{Kind: model.ControllerSubject})
		proposers = []Proposer{alwaysPropose(seeController.withTextAppended(" first, because ZooKeeper's data has been rolled back"))}
	case !isRolledBack && len(rp.rolledForward()) > 0:
		// The repair of a rollback is half done. A new controller alone would stop its partitions.
		proposers = []Proposer{alwaysPropose(rp.finishRollForward())}
	case awaitsController(first):
		proposers = []Proposer{awaitController}
	case rp.delayOf(first) != noDelay:
		return rp.adviseOnDelay(findings)
	case rp.isPastedOutput(), rp.view.KRaft && first.Partition != "":
		// Neither pasted tool output nor a KRaft cluster can be simulated.
		proposers = []Proposer{perFinding((*remedyPlanner).adviseByState)}
	}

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

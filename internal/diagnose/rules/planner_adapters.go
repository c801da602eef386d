package rules

import (
	"kstate/model"
	"kstate/model/finding"
)

// The adapters in this file turn a function that plans for one finding into a Proposer, which plans
// for all the findings of one kind.

// maxFindingsWithPlans is how many findings of one kind get plans of their own. For the others, the operator
// can run "kstate why".
const maxFindingsWithPlans = 20

// perFinding returns a Proposer that calls plansFor on each finding in turn. The Proposer stops once it
// has plans for maxFindingsWithPlans findings.
func perFinding(plansFor func(rp *remedyPlanner, f *finding.Finding) []Plan) Proposer {
	return func(rp *remedyPlanner, findings []*finding.Finding) (proposals []Proposal) {
		tooMany := len(findings) > maxFindingsWithPlans
		served := 0
		for _, f := range findings {
			plans := plansFor(rp, f)
			if len(plans) == 0 {
				continue
			}
			for _, plan := range plans {
				proposals = append(proposals, Proposal{Plan: plan, For: f, LastResort: tooMany})
			}

			served++
			if served == maxFindingsWithPlans {
				break
			}
		}
		return proposals
	}
}

// perTopicAndBroker is like the function each, but is for plans that cover all of a topic's
// replicas on one broker. It first handles one finding per (topic, broker) pair, so that a single
// large topic can't exhaust the maxFindingsWithPlans limit.
func perTopicAndBroker(plansFor func(rp *remedyPlanner, f *finding.Finding) []Plan) Proposer {
	return func(rp *remedyPlanner, findings []*finding.Finding) []Proposal {
		var first, rest []*finding.Finding
		seen := map[model.Subject]bool{}
		for _, f := range findings {
			pair := model.Subject{Topic: partitionOf(f).Topic, Broker: *f.Broker}
			if seen[pair] {
				rest = append(rest, f)
			} else {
				first = append(first, f)
			}
			seen[pair] = true
		}
		return perFinding(plansFor)(rp, append(first, rest...))
	}
}

// perPartition returns a Proposer that calls plansFor on each finding's partition, skipping
// partitions that have no assignment. It stops once it has plans for maxFindingsWithPlans findings.
func perPartition(plansFor func(*remedyPlanner, model.TopicPartition, *model.Partition) []Plan) Proposer {
	return perFinding(func(rp *remedyPlanner, f *finding.Finding) []Plan {
		tp := partitionOf(f)
		p := rp.view.Partition(tp)
		if p == nil || p.Assignment == nil {
			return nil
		}
		return plansFor(rp, tp, p)
	})
}

// onePlanPerFinding returns a Rule.Remedies value that proposes a single plan for each finding, built by the
// given function.
func onePlanPerFinding(plan func(rp *remedyPlanner, f *finding.Finding) Plan) Proposer {
	return perFinding(func(rp *remedyPlanner, f *finding.Finding) []Plan { return []Plan{plan(rp, f)} })
}

// alwaysPropose returns a Proposer that always proposes the given plan, regardless of the cluster and the findings.
func alwaysPropose(plan Plan) Proposer {
	return func(*remedyPlanner, []*finding.Finding) []Proposal { return []Proposal{{Plan: plan}} }
}

// removeItsZnode is a Proposer that suggests deleting each finding's znode.
var removeItsZnode = perFinding(func(rp *remedyPlanner, f *finding.Finding) []Plan { return []Plan{rp.remove(f.Path)} })

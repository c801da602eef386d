package rules

import (
	"kstate/model"
	"kstate/model/finding"
)

// A Rule lists its remedies as Proposers, each of which plans for all the findings of that rule at
// once. The adapters in this file make a Proposer from a simpler function, such as one that plans
// for a single finding.

// maxFindingsWithPlans is how many findings of one kind get plans of their own. For the others, the
// operator can run "kstate why".
const maxFindingsWithPlans = 20

// perFinding returns a Proposer that calls plansFor on each finding in turn, until it has plans for
// maxFindingsWithPlans of them.
func perFinding(plansFor func(*remedyPlanner, *finding.Finding) []Plan) Proposer {
	return func(rp *remedyPlanner, findings []*finding.Finding) (proposals []Proposal) {
		// Simulating many plans is slow. A last resort is skipped if its finding already has a harmless fix.
		lastResort := len(findings) > maxFindingsWithPlans

		findingsWithPlans := 0
		for _, f := range findings {
			plans := plansFor(rp, f)
			if len(plans) == 0 {
				continue
			}
			for _, plan := range plans {
				proposals = append(proposals, Proposal{Plan: plan, For: f, LastResort: lastResort})
			}

			findingsWithPlans++
			if findingsWithPlans == maxFindingsWithPlans {
				break
			}
		}
		return proposals
	}
}

// onePlanPerFinding is like perFinding, but for a function that always returns exactly one plan.
func onePlanPerFinding(planFor func(*remedyPlanner, *finding.Finding) Plan) Proposer {
	return perFinding(func(rp *remedyPlanner, f *finding.Finding) []Plan { return []Plan{planFor(rp, f)} })
}

// perTopicAndBroker is like perFinding, but for plans that cover all of a topic's replicas on one
// broker. It begins with one finding for each pair of topic and broker, so that a single large topic
// can't use up maxFindingsWithPlans.
func perTopicAndBroker(plansFor func(*remedyPlanner, *finding.Finding) []Plan) Proposer {
	type topicAndBroker struct {
		topic  string
		broker int32
	}

	return func(rp *remedyPlanner, findings []*finding.Finding) []Proposal {
		var firstOfPair, rest []*finding.Finding
		seen := map[topicAndBroker]bool{}
		for _, f := range findings {
			pair := topicAndBroker{topic: partitionOf(f).Topic, broker: *f.Broker}
			if seen[pair] {
				rest = append(rest, f)
			} else {
				firstOfPair = append(firstOfPair, f)
			}
			seen[pair] = true
		}

		propose := perFinding(plansFor)
		return propose(rp, append(firstOfPair, rest...))
	}
}

// perPartition is like perFinding, but calls plansFor on each finding's partition. It skips
// partitions that have no replica assignment.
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

// alwaysPropose returns a Proposer that always proposes the given plan, regardless of the cluster and the findings.
func alwaysPropose(plan Plan) Proposer {
	return func(*remedyPlanner, []*finding.Finding) []Proposal { return []Proposal{{Plan: plan}} }
}

// removeItsZnode is a Proposer that suggests deleting the znode that each finding is about.
var removeItsZnode = onePlanPerFinding(func(rp *remedyPlanner, f *finding.Finding) Plan {
	return rp.deleteZnodes(f.Path)
})

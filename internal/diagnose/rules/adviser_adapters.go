package rules

import (
	"kstate/model"
	"kstate/model/finding"
)

// The adapters in this file turn a function that plans for one finding into a Proposer, which plans
// for all the findings of one kind.

// maxOneByOne is how many findings of one kind get plans of their own. For the others, the operator
// can run "kstate why".
const maxOneByOne = 20

// each returns a Proposer that calls plansFor on each finding in turn. The Proposer stops once it
// has plans for maxOneByOne findings.
func each(plansFor func(adv *adviser, f *finding.Finding) []Plan) Proposer {
	return func(adv *adviser, findings []*finding.Finding) (proposals []Proposal) {
		tooMany := len(findings) > maxOneByOne
		served := 0
		for _, f := range findings {
			plans := plansFor(adv, f)
			if len(plans) == 0 {
				continue
			}
			for _, plan := range plans {
				proposals = append(proposals, Proposal{Plan: plan, For: f, LastResort: tooMany})
			}

			served++
			if served == maxOneByOne {
				break
			}
		}
		return proposals
	}
}

// eachTopicAndBroker is like the function each, but is for plans that cover all of a topic's
// replicas on one broker. It first handles one finding per (topic, broker) pair, so that a single
// large topic can't exhaust the maxOneByOne limit.
func eachTopicAndBroker(plansFor func(adv *adviser, f *finding.Finding) []Plan) Proposer {
	return func(adv *adviser, findings []*finding.Finding) []Proposal {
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
		return each(plansFor)(adv, append(first, rest...))
	}
}

// eachPartition returns a Proposer that calls plansFor on each finding's partition, skipping
// partitions that have no assignment. It stops once it has plans for maxOneByOne findings.
func eachPartition(plansFor func(*adviser, model.TopicPartition, *model.Partition) []Plan) Proposer {
	return each(func(adv *adviser, f *finding.Finding) []Plan {
		tp := partitionOf(f)
		p := adv.view.Partition(tp)
		if p == nil || p.Assignment == nil {
			return nil
		}
		return plansFor(adv, tp, p)
	})
}

// only returns a Rule.Remedies value that proposes a single plan for each finding, built by the
// given function.
func only(plan func(adv *adviser, f *finding.Finding) Plan) []Proposer {
	return []Proposer{each(func(adv *adviser, f *finding.Finding) []Plan { return []Plan{plan(adv, f)} })}
}

// fixed returns a Proposer that always proposes the given plan, regardless of the cluster and the findings.
func fixed(plan Plan) Proposer {
	return func(*adviser, []*finding.Finding) []Proposal { return []Proposal{{Plan: plan}} }
}

// removeItsZnode is a Proposer that suggests deleting each finding's znode.
var removeItsZnode = each(func(adv *adviser, f *finding.Finding) []Plan { return []Plan{adv.remove(f.Path)} })

package rules

import (
	"slices"

	"kstate/engine"
	"kstate/model"
)

// This file tells what a leader election would do to one partition, without holding it.

// previewElection returns the result that an election with the given strategy would have for tp.
func (c *knownCluster) previewElection(tp model.TopicPartition, strategy model.Strategy) *model.PreviewResult {
	allowsUnclean := func(topic string) (bool, error) { return c.allowsUnclean(topic), nil }
	results := engine.Preview(c.view, c.protocol(), strategy, []model.TopicPartition{tp}, allowsUnclean)
	return &results[0]
}

// successfulElection returns the verdict that an election would have for tp, or nil if it would elect no leader.
func (c *knownCluster) successfulElection(tp model.TopicPartition, strategy model.Strategy) *model.Verdict {
	if result := c.previewElection(tp, strategy); result.Verdict.New != nil {
		return &result.Verdict
	}
	return nil
}

// cleanElectionCandidates returns the brokers that could lead p after a clean election if they were up. These are
// its in-sync replicas, or all its replicas if it has never had a leader.
func (c *knownCluster) cleanElectionCandidates(p *model.Partition) (ids []int32) {
	for _, id := range p.Assignment.Replicas {
		isEligible := p.Leadership == nil || slices.Contains(p.Leadership.ISR, id)
		if isEligible && !slices.Contains(ids, id) {
			ids = append(ids, id)
		}
	}
	return ids
}

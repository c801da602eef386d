package rules

import (
	"kstate/internal/diagnose/leaders"
	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/finding"
)

// This file has the remedies for partitions that aren't led by their preferred replica. A preferred
// leader election is the usual one, but three cases need more:
//
//   - A drain, which takes a broker's leaderships away, is unfinished.
//   - The election would make the leadership less even.
//   - The election would concentrate a topic, meaning that one broker would lead all its partitions.

// restorePreferred returns a plan that elects tp's preferred replica. It returns nil if that replica
// can't or shouldn't lead, or if preferred elections would leave the leadership unbalanced.
func (rp *remedyPlanner) restorePreferred(tp model.TopicPartition, _ *model.Partition) []Plan {
	preferredReplica := rp.view.Assignment(tp).Replicas[0]
	if !rp.view.IsLive(preferredReplica) || rp.whyNotElectable(tp) != "" {
		return nil
	}
	if rp.electionWorsensSkew() || rp.concentratedTopics()[tp.Topic] {
		return nil
	}
	return []Plan{rp.electPreferred(tp)}
}

// proposePreferredElection proposes a cluster-wide remedy, after which the preferred replicas lead.
func proposePreferredElection(rp *remedyPlanner, findings []*finding.Finding) []Proposal {
	switch {
	case rp.anyFlapping():
		// An election might make the flapping broker or replica a leader.
		return nil
	case rp.hasUnfinishedDrain():
		// A drain makes the leadership uneven on purpose, and balancing would undo it.
		return []Proposal{{Plan: rp.finishDrain()}}
	case rp.electionWorsensSkew():
		return rp.balanceInsteadOfElecting()
	default:
		return []Proposal{{Plan: rp.electWithoutConcentrating(findings)}}
	}
}

// balanceInsteadOfElecting proposes balancing the leadership. If some brokers look partly drained,
// it first proposes finishing their drain.
func (rp *remedyPlanner) balanceInsteadOfElecting() []Proposal {
	balance := rp.balanceUnlessDrained()
	draining := leaders.LookPartlyDrained(rp.view)
	if draining == nil {
		return []Proposal{{Plan: balance}}
	}

	// Only one of the proposals is shown, so the first must mention the other. It reads "if you are
	// draining broker 1, ...", to which the caveat's "if not" refers.
	finish := rp.finishPresumedDrain(draining).withCaveat("if not, run kstate elect balance instead")
	return []Proposal{{Plan: finish}, {Plan: balance}}
}

// electWithoutConcentrating returns a plan for a cluster-wide preferred election. It first balances
// those of the findings' topics that the election would concentrate, and omits the election if no
// other topic needs it.
func (rp *remedyPlanner) electWithoutConcentrating(findings []*finding.Finding) Plan {
	toBalance := map[string]bool{}
	othersNeedElection := false
	for _, f := range findings {
		if topic := f.About().Topic; rp.concentratedTopics()[topic] {
			toBalance[topic] = true
		} else {
			othersNeedElection = true
		}
	}
	if len(toBalance) == 0 {
		return rp.electAllPreferred()
	}

	topics := sortedKeys(toBalance)
	var steps []Plan
	for _, topic := range topics {
		steps = append(steps, balanceTopic(topic))
	}
	if othersNeedElection {
		steps = append(steps, rp.electAllPreferred())
	}
	reason := "an election alone would give one broker every partition of " + text.FirstOf(topics, ShortListLen, ", ")
	return sequence(steps...).withCaveat(reason).withoutSimulation()
}

// findConcentratedTopics returns the set of topics that are led by several brokers but would be led
// by only one after a preferred election. concentratedTopics caches the result.
func (c *knownCluster) findConcentratedTopics() map[string]bool {
	topics := map[string]bool{}
	for t := range c.view.Topics() {
		_, hasOnePreferredBroker := leaders.FirstInEveryList(c.view, t.Name)
		if !hasOnePreferredBroker {
			continue
		}

		currentLeaders := map[int32]bool{}
		for _, p := range t.Partitions() {
			currentLeaders[p.Leader()] = true
		}
		if len(currentLeaders) > 1 {
			topics[t.Name] = true
		}
	}
	return topics
}

package rules

import (
	"fmt"

	"kstate/internal/diagnose/leaders"
	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/finding"
)

// This file has the remedies for partitions that aren't led by their preferred replica. A preferred
// leader election is the usual one, but three cases need more:
//
//   - A drain is unfinished. Draining a broker takes its leaderships away, by moving it to the end of
//     the replica lists and then electing the preferred replicas.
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

	// Only one of the proposals is shown, so the first must mention the other.
	finish := rp.finishIfDraining(draining).withCaveat("if not, run kstate elect balance instead")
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

// finishDrain returns the plan that completes a drain. If kstate knows of no replica list that the
// drain has yet to reorder, an election is enough.
func (rp *remedyPlanner) finishDrain() Plan {
	var toDrainAgain []int32
	for _, id := range sortedKeys(rp.facts.Drained) {
		if rp.facts.Drained[id].Unreordered > 0 {
			toDrainAgain = append(toDrainAgain, id)
		}
	}
	if len(toDrainAgain) == 0 {
		return rp.electAllPreferred().withTextAppended(" to finish the drain")
	}

	return planOf(action{
		verb:              finding.ActionOther,
		description:       fmt.Sprintf("drain %s again to finish the drain", model.NameBrokers(toDrainAgain)),
		dashboardCommands: []command.Command{command.MoveLeaders{Goal: command.DrainLeaders, Brokers: toDrainAgain}},
	}).withoutSimulation()
}

// finishIfDraining is finishDrain for brokers that only look as if they are being drained. kstate has
// no record of their drain, so the plan leaves the decision to the operator.
func (rp *remedyPlanner) finishIfDraining(brokers []int32) Plan {
	return rp.finishDrain().withCondition("if you are draining " + model.NameBrokers(brokers))
}

// hasUnfinishedDrain reports whether kstate has a record of a drain that has not reached its goal.
func (c *knownCluster) hasUnfinishedDrain() bool {
	for _, drain := range c.facts.Drained {
		if drain.IsUnfinished() {
			return true
		}
	}
	return false
}

// findConcentratedTopics reports which topics are currently led by several brokers but would be led
// by only one after a preferred election.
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
		topics[t.Name] = len(currentLeaders) > 1
	}
	return topics
}

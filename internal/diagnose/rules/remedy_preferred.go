package rules

import (
	"slices"

	"kstate/internal/diagnose/leaders"
	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/finding"
)

// This file has the remedies for partitions that aren't led by their preferred replica.

// restorePreferred returns a plan that elects tp's preferred replica. It returns nil if that replica
// can't or shouldn't lead, or if preferred elections would leave the leadership unbalanced.
func (rp *remedyPlanner) restorePreferred(tp model.TopicPartition, _ *model.Partition) []Plan {
	preferred := rp.view.Assignment(tp).Replicas[0]
	if !rp.view.IsLive(preferred) || rp.whyNotElectable(tp) != "" {
		return nil
	}
	if rp.electionWorsensSkew() || rp.concentratedTopics()[tp.Topic] {
		return nil
	}
	return []Plan{rp.electPreferred(tp)}
}

// electAllPreferred is a Proposer that suggests a cluster-wide preferred leader election. If that
// would leave leadership unbalanced, it suggests rebalancing instead, after which every leader is
// also the preferred replica. If a single broker would end up leading all of a topic's partitions,
// the plan reorders that topic's replicas first.
func electAllPreferred(rp *remedyPlanner, findings []*finding.Finding) []Proposal {
	if rp.anyFlapping() {
		return nil
	}

	// A drain makes the leadership uneven on purpose, and a balance would undo it.
	if rp.hasUnfinishedDrain() {
		return []Proposal{{Plan: rp.finishDrain()}}
	}
	if rp.electionWorsensSkew() {
		balance := Proposal{Plan: rp.balanceUnlessDrained()}
		if draining := leaders.LookPartlyDrained(rp.view); draining != nil {
			// Only one of the proposals is shown, so this one must mention the other.
			finish := rp.finishIfDraining(draining).withCaveat("if not, run kstate elect balance instead")
			return []Proposal{{Plan: finish}, balance}
		}
		return []Proposal{balance}
	}

	toReorder := map[string]bool{}
	othersNeedElection := false
	for _, f := range findings {
		if topic := f.About().Topic; rp.concentratedTopics()[topic] {
			toReorder[topic] = true
		} else {
			othersNeedElection = true
		}
	}
	if len(toReorder) == 0 {
		return []Proposal{{Plan: rp.electAllPreferred()}}
	}

	topics := sortedKeys(toReorder)
	var steps []Plan
	for _, topic := range topics {
		steps = append(steps, balanceTopic(topic))
	}
	if othersNeedElection {
		steps = append(steps, rp.electAllPreferred())
	}
	plan := sequence(steps...).
		withCaveat("an election alone would give one broker every partition of " + text.FirstOf(topics, FewLines, ", "))
	return []Proposal{{Plan: plan.withoutSimulation()}}
}

// finishDrain returns the plan that completes a drain. An election is enough if it has reordered all replicas.
func (rp *remedyPlanner) finishDrain() Plan {
	isReordered := func(id int32) bool { return rp.facts.Drained[id].Unreordered == 0 }
	brokers := slices.DeleteFunc(sortedKeys(rp.facts.Drained), isReordered)
	if len(brokers) == 0 {
		return rp.electAllPreferred().withTextAppended(" to finish the drain")
	}

	return planOf(action{
		verb:              finding.ActionOther,
		words:             "drain " + model.NameBrokers(brokers) + " again to finish the drain",
		dashboardCommands: []command.Command{command.MoveLeaders{Goal: command.DrainLeaders, Brokers: brokers}},
	}).withoutSimulation()
}

// finishIfDraining is finishDrain for a drain of which kstate has no record.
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
		if _, found := leaders.FirstInEveryList(c.view, t.Name); !found {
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

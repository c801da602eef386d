package rules

import (
	"fmt"

	"kstate/model"
	"kstate/model/command"
	"kstate/model/finding"
)

// Draining a broker takes its leaderships away in two phases: it moves the broker to the end of the
// replica lists, and then elects the preferred replicas. This file has the plans for a drain that
// stopped partway. kstate either has a record of the drain (Facts.Drained), or presumes one from
// how the replica lists look.

// hasUnfinishedDrain reports whether kstate has a record of a drain that has not reached its goal.
func (c *knownCluster) hasUnfinishedDrain() bool {
	for _, drain := range c.facts.Drained {
		if drain.IsUnfinished() {
			return true
		}
	}
	return false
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

// finishPresumedDrain returns a plan that completes a presumed drain of the given brokers, under the
// condition that the operator really is draining them.
func (rp *remedyPlanner) finishPresumedDrain(brokers []int32) Plan {
	return rp.finishDrain().withCondition("if you are draining " + model.NameBrokers(brokers))
}

package admin

import (
	"fmt"
	"slices"

	"kstate/internal/config/throttle"
	"kstate/internal/util/text"
	"kstate/model"
)

// A reassignment is first planned without regard to throttles. This file then adds the throttle that the operator
// has asked for with --throttle (Planner.Throttle), and its removal at the end.

const noteNothingToThrottle = "no throttle will be set, because no data will be copied"

// withThrottle wraps makePlan, which plans a reassignment or a cancellation, so that its plans deal with throttles.
func withThrottle(makePlan routedPlanFunc) routedPlanFunc {
	return func(p *Planner, via changeRoute) (*Plan, error) {
		plan, err := makePlan(p, via)
		if err != nil || plan.Refused() != "" {
			return plan, err
		}

		d := &draft{planner: p, plan: plan}
		switch {
		case p.Throttle == 0:
			d.planCleanUpIfThrottled()
		case plan.isReorderOnly():
			d.addNote(noteNothingToThrottle)
		case len(plan.reassignment.partitions) == 0:
			// There is nothing to start or wait for. But an earlier run of the same command may have stopped waiting
			// before the end, and left its throttle behind.
			plan.throttle.throttledTopics = d.findLeftoverThrottles()
		default:
			d.throttleReassignment(p.Throttle)
		}

		if plan.Refused() != "" {
			plan.clearActions()
		}
		return plan, d.err
	}
}

// isReorderOnly reports whether the plan of a reassignment changes nothing but the order of replicas. No other
// reassignment runs in batches.
func (p *Plan) isReorderOnly() bool { return p.batches != nil }

// findLeftoverThrottles returns the topics that are throttled although none of their partitions is being reassigned.
func (d *draft) findLeftoverThrottles() []string {
	configs := d.readAllConfigs()
	running, _ := d.surveyMoves()
	return topicsWithLeftoverThrottle(configs, nil /* edits */, running)
}

// throttleReassignment adds a throttle to a finished plan, provided that its reassignments copy data. Like Kafka's
// tool, it throttles the other running reassignments too, because a broker has only one rate.
func (d *draft) throttleReassignment(rate throttle.Rate) {
	partitions := d.plan.reassignment.partitions
	moves, cluster := d.runningAndPlannedMoves()
	copiesData := func(tp model.TopicPartition) bool { return len(moves[tp].Destinations) > 0 }
	if !slices.ContainsFunc(partitions, copiesData) {
		d.addNote(noteNothingToThrottle)
		return
	}

	if d.plan.isUnderWay() {
		d.turnWaitIntoChange()
	}
	d.planRate(cluster, moves, rate)
	d.plan.Outcome += " " + d.describeCopying(moves, rate)
	d.planCleanUp(topicsOf(partitions))

	isInPlan := setOf(partitions)
	others := slices.DeleteFunc(moves.Partitions(), func(tp model.TopicPartition) bool { return isInPlan[tp] })
	if len(others) > 0 {
		d.warnOf(sideEffect, "the throttle will also apply to the running reassignments of %s",
			text.FirstOf(others, maxListed, ", "))
	}
}

// turnWaitIntoChange prepares a plan for a throttle if it only waits for reassignments that were requested earlier.
// Such a plan counts as having nothing to do, and so runs without confirmation, but a throttle has to be confirmed.
func (d *draft) turnWaitIntoChange() {
	plan := d.plan
	whyNothingToDo := plan.Nothing
	plan.Nothing = ""
	plan.Outcome = fmt.Sprintf("Nothing has to be started, because %s.", whyNothingToDo)
	plan.Topics = topicsOf(plan.reassignment.partitions)
	clear(plan.effects.partitions) // the plan itself changes no partition
}

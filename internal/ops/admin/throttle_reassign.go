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
	return func(p *Planner, via string) (*Plan, error) {
		plan, err := makePlan(p, via)
		if err != nil || plan.Refused() != "" {
			return plan, err
		}

		d := &draft{planner: p, plan: plan}
		if p.Throttle == 0 {
			d.planCleanUpIfThrottled()
		} else {
			d.throttleReassignment(p.Throttle)
		}

		if plan.Refused() != "" {
			plan.clearActions()
		}
		return plan, d.err
	}
}

// throttleReassignment adds a throttle to a finished plan, provided that its reassignments copy data. Like Kafka's
// tool, it throttles the other running reassignments too, because a broker has only one rate.
func (d *draft) throttleReassignment(rate throttle.Rate) {
	p := d.plan
	if onlyReordersReplicas := p.batches != nil; onlyReordersReplicas {
		d.addNote(noteNothingToThrottle)
		return
	}

	partitions := p.reassignment.partitions
	if len(partitions) == 0 {
		// There is nothing to start or wait for. But an earlier run of the same command may have stopped waiting
		// before the end, and left its throttle behind.
		configs := d.readAllConfigs()
		running := d.surveyMoves()
		p.throttle.throttledTopics = topicsWithLeftoverThrottle(configs, nil, running)
		return
	}

	moves := d.runningAndPlannedMoves()
	copiesData := func(tp model.TopicPartition) bool { return len(moves[tp].Destinations) > 0 }
	if !slices.ContainsFunc(partitions, copiesData) {
		d.addNote(noteNothingToThrottle)
		return
	}

	if UnderWay(&p.Plan) {
		p.turnWaitIntoChange()
	}
	d.planRate(moves, rate)
	p.Outcome += " " + d.describeCopying(moves, rate)
	d.planCleanUp(topicsOf(partitions))

	isInPlan := setOf(partitions)
	others := slices.DeleteFunc(moves.Partitions(), func(tp model.TopicPartition) bool { return isInPlan[tp] })
	if len(others) > 0 {
		d.warnOf(sideEffect, "the throttle will also apply to the running reassignments of %s",
			text.FirstOf(others, maxListed, ", "))
	}
}

// turnWaitIntoChange prepares a plan for a throttle if it only waits for reassignments that were requested earlier.
// Such a plan has a reason in Nothing, and so runs without confirmation, but a throttle has to be confirmed.
func (p *Plan) turnWaitIntoChange() {
	p.Outcome = fmt.Sprintf("Nothing has to be started, because %s.", p.Nothing)
	p.Nothing = ""
	p.Topics = topicsOf(p.reassignment.partitions)
	clear(p.effects.partitions) // the plan itself changes no partition
}

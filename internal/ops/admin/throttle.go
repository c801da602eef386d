package admin

import (
	"fmt"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/internal/config/throttle"
	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/znode"
)

// A throttle lives in the configs of topics and brokers (see package throttle). This file plans three things: the
// throttle that is written before a reassignment, a new rate for the running ones, and the removal of a throttle.
// throttle_cleanup.go removes a reassignment's own throttle when it ends.

// throttleDetails describes what a plan does to throttles.
type throttleDetails struct {
	edits []throttle.Edit
	steps []*Plan // the transactions that make the edits, before anything else is written or sent

	cluster  *state.Cluster // what the edits were planned from
	isDenied bool           // kstate may not make the edits
	rate     throttle.Rate
	replaced []string // describes the brokers' rates that the edits overwrite

	topics   []string // the topics that stay throttled if kstate doesn't clean up
	cleansUp bool     // the plan says that kstate removes the throttle of its partitions when they have moved
}

// SetThrottle prepares an operation that sets the rate of all running reassignments.
func (a *Administrator) SetThrottle(rate throttle.Rate) (*Operation, error) {
	return a.Prepare(func(p *Planner) (*Plan, error) { return p.SetThrottle(rate) })
}

// RemoveThrottle prepares an operation that removes the throttle of a topic, or of all topics if it is empty.
func (a *Administrator) RemoveThrottle(topic string) (*Operation, error) {
	return a.Prepare(func(p *Planner) (*Plan, error) { return p.RemoveThrottle(topic) })
}

// SetThrottle plans to set the rate of all running reassignments.
func (p *Planner) SetThrottle(rate throttle.Rate) (*Plan, error) {
	d := p.newDraft("throttle the running reassignments to "+rate.String(), "")
	moves := d.surveyMoves()
	if d.refused() {
		return d.finish()
	}
	if len(moves) == 0 {
		d.plan.Nothing = "no partition is being reassigned"
		return d.finish()
	}

	d.plan.Topics = moves.Topics()
	d.planRate(moves, rate)
	if len(d.plan.throttle.edits) == 0 {
		d.plan.Nothing = "the running reassignments already have this throttle"
		return d.finish()
	}

	d.plan.Outcome = fmt.Sprintf("This will throttle %s. %s",
		text.Plural(len(moves), "running reassignment"), d.describeCopying(moves, rate))
	d.plan.throttle.topics = moves.Topics()
	return d.finish()
}

// RemoveThrottle plans to remove the throttled replicas of a topic, or of all topics if it is empty, except for
// the partitions that are being reassigned. The brokers' rates go with the last throttled replica.
func (p *Planner) RemoveThrottle(topic string) (*Plan, error) {
	d := p.newDraft("remove the throttle of all topics", topic)
	topics := d.children(znode.TopicsPath)
	if topic != "" {
		d.plan.What = "remove the throttle of topic " + topic
		topics = []string{topic}
		d.readExistingTopic(topic)
	}
	if d.refused() {
		return d.finish()
	}

	configs := d.readAllConfigs()
	running := d.surveyMoves()
	d.checkConfigsUsable(configs, topicConfigPaths(topics))
	edits := configs.RemoveTopics(topics, running)
	isOutOfScope := func(name string) bool { return topic != "" && name != topic }
	kept := slices.DeleteFunc(configs.ThrottledAfter(edits), isOutOfScope)
	if len(edits) == 0 && len(kept) > 0 {
		d.refuse("a throttle is left over", refuseThrottleInUse, text.FirstOf(kept, maxListed, ", "))
	}
	if len(edits) > 0 || topic == "" {
		edits = append(edits, d.rateRemovals(configs, edits)...)
	}
	if d.refused() {
		return d.finish()
	}
	if len(edits) == 0 {
		d.plan.Nothing = "there is no throttle to remove"
		return d.finish()
	}

	d.planEdits(configs, edits)
	d.describeRemoval(configs, edits, kept)
	for _, edit := range edits {
		if edit.IsForTopic() {
			d.plan.Topics = append(d.plan.Topics, edit.Name)
		}
	}
	return d.finish()
}

// withThrottle returns a routedPlanFunc that adds Planner.Throttle, and the removal of any throttle at the end, to
// the plan of a reassignment or a cancellation.
func withThrottle(makePlan routedPlanFunc) routedPlanFunc {
	return func(p *Planner, via string) (*Plan, error) {
		plan, err := makePlan(p, via)
		if err != nil || plan.Refused() != "" {
			return plan, err
		}

		d := &draft{planner: p, plan: plan}
		switch {
		case p.Throttle == 0:
			d.planCleanUpIfThrottled()
		case plan.batches != nil:
			d.addNote(noteNothingToThrottle)
		case len(plan.reassignment.partitions) == 0:
			// An earlier run of the same command may have stopped waiting before the end.
			plan.throttle.topics = leftoverTopics(d.readAllConfigs(), nil, d.surveyMoves())
		default:
			d.throttleReassignment()
		}

		if plan.Refused() != "" {
			plan.clearActions()
		}
		return plan, d.err
	}
}

// throttleReassignment adds Planner.Throttle to a finished plan that starts reassignments or waits for them. Like
// Kafka's tool, it throttles the other running reassignments too, because a broker has only one rate.
func (d *draft) throttleReassignment() {
	p := d.plan
	moves := d.movesWithPlan()
	own := setOf(p.reassignment.partitions)
	copiesData := func(tp model.TopicPartition) bool { return len(moves[tp].Destinations) > 0 }
	if !slices.ContainsFunc(p.reassignment.partitions, copiesData) {
		d.addNote(noteNothingToThrottle)
		return
	}

	// Waiting needs no confirmation, but a throttle does.
	if UnderWay(&p.Plan) {
		p.Outcome = "Nothing has to be started, because " + p.Nothing + "."
		p.Nothing = ""
		p.Topics = topicsOf(p.reassignment.partitions)
		clear(p.effects.partitions)
	}

	d.planRate(moves, d.planner.Throttle)
	p.Outcome += " " + d.describeCopying(moves, d.planner.Throttle)
	d.planCleanUp(topicsOf(p.reassignment.partitions))

	others := slices.DeleteFunc(moves.Partitions(), func(tp model.TopicPartition) bool { return own[tp] })
	if len(others) > 0 {
		d.warnOf(sideEffect, "the throttle will also apply to the running reassignments of %s",
			text.FirstOf(others, maxListed, ", "))
	}
}

// surveyMoves surveys the cluster, and returns its running and requested reassignments.
func (d *draft) surveyMoves() throttle.Moves {
	// Before Kafka 2.4, only a requested partition's state shows which of its replicas are new.
	requested := d.requestedMoves()
	v := d.survey(nil, func(tp model.TopicPartition) bool { return requested[tp] != nil }).View
	return throttle.Running(v, requested)
}

// movesWithPlan is like surveyMoves, and includes the reassignments that the plan starts.
func (d *draft) movesWithPlan() throttle.Moves {
	moves := d.surveyMoves()
	for _, tp := range d.plan.reassignment.partitions {
		if planned, isPlanned := d.plan.effects.partitions[tp]; isPlanned {
			moves.Add(tp, d.lastSurvey.cluster.View().Assignment(tp), planned.to)
		}
	}
	return moves
}

// rateEdits returns the edits that throttle the moves of the last survey, and the configs that they apply to. It
// skips brokers that are down, which may never return.
func (d *draft) rateEdits(moves throttle.Moves, rate throttle.Rate) (*configZnodes, []throttle.Edit) {
	v := d.lastSurvey.cluster.View()
	brokers := slices.DeleteFunc(moves.Brokers(), func(id int32) bool { return !v.IsLive(id) })
	configs := d.readConfigs(moves.Topics(), brokers)
	return configs, configs.Set(moves, brokers, rate)
}

// planRate plans the edits that throttle the moves of the last survey.
func (d *draft) planRate(moves throttle.Moves, rate throttle.Rate) {
	configs, edits := d.rateEdits(moves, rate)
	d.plan.throttle.rate = rate
	d.planEdits(configs, edits)
	d.warnOfReplaced(configs, moves, rate)
	d.warnOfLowRate(moves, rate)
}

// rateRemovals returns the edits that remove the brokers' rates, if no topic needs them after the given edits.
func (d *draft) rateRemovals(configs *configZnodes, after []throttle.Edit) []throttle.Edit {
	edits := configs.RemoveRates(after)
	if path := configs.firstUnusableTopicPath(); path != "" && len(edits) > 0 {
		d.addNote("the brokers' rates will stay, because %s cannot be read and may need them", path)
		return nil
	}
	return edits
}

// changedThrottle describes how a fresh plan's throttle differs from the confirmed one, or returns "".
func changedThrottle(confirmed, fresh *Plan) string {
	for _, replaced := range fresh.throttle.replaced {
		if !slices.Contains(confirmed.throttle.replaced, replaced) {
			return "the throttle would now overwrite " + replaced
		}
	}

	// The lists follow the reassignments, some of which may end during any confirmation.
	if fresh.throttle.rate != 0 {
		return ""
	}
	return changedWrite(writesOnly(confirmed.ThrottleWrites), writesOnly(fresh.ThrottleWrites))
}

func writesOnly(writes []command.PlannedWrite) *Plan { return &Plan{Writes: writes} }

const (
	noteNothingToThrottle = "no throttle will be set, because no data will be copied"
	refuseThrottleInUse   = "the throttle of %s belongs to running reassignments. " +
		"To speed them up, pass a higher rate to --throttle"
)

package admin

import (
	"fmt"
	"maps"
	"slices"

	"kstate/internal/util/text"
	"kstate/model"
)

// This file cancels whichever reassignments are running, in one topic or in the whole cluster.

// CancelReassignments prepares an operation that cancels the running reassignments of a topic, or of
// all topics if topic is "".
func (a *Administrator) CancelReassignments(topic string) (*Operation, error) {
	return a.prepareReassignment(withThrottle(func(p *Planner, via string) (*Plan, error) {
		return p.CancelReassignments(topic, via)
	}))
}

// CancelReassignments plans a request that cancels the running reassignments of a topic, or of all
// topics if topic is "". The via argument says how the request reaches the controller.
func (p *Planner) CancelReassignments(topic, via string) (*Plan, error) {
	d := p.newDraft("cancel all reassignments", topic)
	var topics []string // nil for all
	if topic != "" {
		d.plan.What += " of topic " + topic
		topics = []string{topic}
		d.readExistingTopic(topic) // refuses the plan if the topic is missing or invalid
	}
	if d.refused() {
		return d.finish()
	}

	targets, skipped := d.findCancellations(topics)
	if d.err != nil {
		return d.finish()
	}
	if len(targets) == 0 {
		d.planNoCancellations(topic, skipped)
		return d.finish()
	}

	plan, err := p.AskReassignment(targets, via)
	if err != nil {
		return nil, err
	}
	plan.reassignment.cancelsAllRunning = true
	plan.reportSkipped(skipped)
	return plan, nil
}

// findCancellations returns a request entry for each running reassignment in the given topics, or in all
// topics if that is nil. It also describes the reassignments that can't be cancelled, with one item per reason:
//
//	orders-0, orders-1, because the topic is being deleted. See: kstate audit
func (d *draft) findCancellations(topics []string) (targets []model.ReassignmentTarget, skipped []string) {
	// Read the states of the partitions in /admin/reassign_partitions. Before Kafka 2.4, nothing else
	// shows whether they are moving.
	requested := d.requestedMoves()
	isRequested := func(tp model.TopicPartition) bool { return requested[tp] != nil }
	v := d.survey(topics, isRequested).View

	var beingDeleted, notStarted []model.TopicPartition
	for t := range v.Topics() {
		for n := range t.Partitions() {
			tp := model.TP(t.Name, n)
			isRunning := v.IsBeingReassigned(tp)
			switch {
			case isRunning && v.IsQueued(t.Name): // queued for deletion
				beingDeleted = append(beingDeleted, tp)
			case isRunning:
				targets = append(targets, model.ReassignmentTarget{TopicPartition: tp, Cancel: true})
			case isRequested(tp) && !slices.Equal(requested[tp], v.Assignment(tp).Replicas):
				notStarted = append(notStarted, tp)
			}
		}
	}

	if len(beingDeleted) > 0 {
		skipped = append(skipped, fmt.Sprintf("%s, because the topic is being deleted. See: kstate audit",
			text.FirstOf(beingDeleted, maxListed, ", ")))
	}
	if len(notStarted) > 0 {
		skipped = append(skipped, fmt.Sprintf(
			"%s, because the controller has not started the reassignment yet. See: kstate why controller",
			text.FirstOf(notStarted, maxListed, ", ")))
	}
	if unparsable := d.unparsableTopics(); len(unparsable) > 0 {
		skipped = append(skipped, fmt.Sprintf("%s, because the topic's znode cannot be read. See: kstate audit",
			text.FirstOf(unparsable, maxListed, ", ")))
	}
	return targets, skipped
}

// planNoCancellations completes a plan that has nothing to send. It refuses the plan if a reassignment
// was skipped.
func (d *draft) planNoCancellations(topic string, skipped []string) {
	switch {
	case len(skipped) > 0:
		d.refuse("the reassignments can be cancelled", "cannot cancel %s", skipped[0])
	case topic != "":
		d.plan.Nothing = fmt.Sprintf("no partition of topic %s is being reassigned", topic)
	default:
		d.plan.Nothing = "no partition is being reassigned"
	}
}

// withoutEndedMoves returns the confirmed plan without the reassignments that have ended since, for comparison
// with the fresh plan that is made just before sending. It also makes the fresh plan report them as skipped.
// While many reassignments run, some end during any confirmation, and that must not keep the operator from
// cancelling the rest.
//
// It returns confirmed itself if that is another kind of plan, or if a new reassignment has started.
func withoutEndedMoves(confirmed, fresh *Plan) *Plan {
	if !confirmed.reassignment.cancelsAllRunning {
		return confirmed
	}

	runningNow := setOf(fresh.reassignment.partitions)
	var ended []model.TopicPartition
	stillRunning := 0
	for _, tp := range confirmed.reassignment.partitions {
		if runningNow[tp] {
			stillRunning++
		} else {
			ended = append(ended, tp)
		}
	}
	hasNewMoves := len(runningNow) > stillRunning
	if len(ended) == 0 || hasNewMoves {
		return confirmed
	}

	remaining := *confirmed
	remaining.auditRequest = fresh.auditRequest
	remaining.effects.partitions = maps.Clone(confirmed.effects.partitions)
	for _, tp := range ended {
		delete(remaining.effects.partitions, tp)
	}

	skipped := fmt.Sprintf("%s, because the reassignment ended before it could be cancelled",
		text.FirstOf(ended, maxListed, ", "))
	fresh.reportSkipped([]string{skipped})
	return &remaining
}

package admin

import (
	"maps"
	"slices"

	"kstate/internal/util/text"
	"kstate/model"
)

// This file cancels whichever reassignments are running, in one topic or in the whole cluster.

// CancelReassignments prepares an operation that cancels the running reassignments of a topic, or of
// all topics if it is empty.
func (a *Administrator) CancelReassignments(topic string) (*Operation, error) {
	return a.prepareReassignment(withThrottle(func(p *Planner, via string) (*Plan, error) {
		return p.CancelReassignments(topic, via)
	}))
}

// CancelReassignments plans a request that cancels the running reassignments of a topic, or of all
// topics if it is empty.
func (p *Planner) CancelReassignments(topic, via string) (*Plan, error) {
	d := p.newDraft("cancel all reassignments", topic)
	var topics []string // nil for all
	if topic != "" {
		d.plan.What += " of topic " + topic
		topics = []string{topic}
		d.readExistingTopic(topic)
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
	plan.setShortfall(skipped)
	return plan, nil
}

// findCancellations returns an entry for each running reassignment in the given topics, or in all if
// that is nil. It also says which reassignments it has to skip.
func (d *draft) findCancellations(topics []string) (targets []model.ReassignmentTarget, skipped []string) {
	// Before Kafka 2.4, only a requested partition's state shows whether it is moving.
	requested := d.requestedMoves()
	v := d.survey(topics, func(tp model.TopicPartition) bool { return requested[tp] != nil }).View

	var beingDeleted, notStarted []model.TopicPartition
	for t := range v.Topics() {
		for n := range t.Partitions() {
			tp := model.TP(t.Name, n)
			isRunning := v.IsBeingReassigned(tp)
			switch {
			case isRunning && v.IsQueued(t.Name):
				beingDeleted = append(beingDeleted, tp)
			case isRunning:
				targets = append(targets, model.ReassignmentTarget{TopicPartition: tp, Cancel: true})
			case requested[tp] != nil && !slices.Equal(requested[tp], v.Assignment(tp).Replicas):
				notStarted = append(notStarted, tp)
			}
		}
	}

	if len(beingDeleted) > 0 {
		skipped = append(skipped, text.FirstOf(beingDeleted, maxListed, ", ")+skipBeingDeleted)
	}
	if len(notStarted) > 0 {
		skipped = append(skipped, text.FirstOf(notStarted, maxListed, ", ")+skipNotStarted)
	}
	if unparsable := d.unparsableTopics(); len(unparsable) > 0 {
		skipped = append(skipped, text.FirstOf(unparsable, maxListed, ", ")+skipUnparsable)
	}
	return targets, skipped
}

// planNoCancellations completes a plan that has nothing to send.
func (d *draft) planNoCancellations(topic string, skipped []string) {
	switch {
	case len(skipped) > 0:
		d.refuse("the reassignments can be cancelled", "cannot cancel %s", skipped[0])
	case topic != "":
		d.plan.Nothing = "no partition of topic " + topic + " is being reassigned"
	default:
		d.plan.Nothing = "no partition is being reassigned"
	}
}

// excuseEndedMoves returns the confirmed plan as it should be compared with a fresh one. While many
// reassignments run, some end during any confirmation, and that must not keep the operator from
// cancelling the rest. The fresh plan reports them as skipped.
func excuseEndedMoves(confirmed, fresh *Plan) *Plan {
	if !confirmed.reassignment.cancelsAllRunning {
		return confirmed
	}

	stillRuns := setOf(fresh.reassignment.partitions)
	ended := slices.DeleteFunc(slices.Clone(confirmed.reassignment.partitions),
		func(tp model.TopicPartition) bool { return stillRuns[tp] })
	hasNewMoves := len(stillRuns)+len(ended) > len(confirmed.reassignment.partitions)
	if len(ended) == 0 || hasNewMoves {
		return confirmed
	}

	rest := *confirmed
	rest.auditRequest = fresh.auditRequest
	rest.effects.partitions = maps.Clone(confirmed.effects.partitions)
	for _, tp := range ended {
		delete(rest.effects.partitions, tp)
	}
	fresh.setShortfall([]string{text.FirstOf(ended, maxListed, ", ") + skipEnded})
	return &rest
}

// The reasons for skipping a reassignment. Each follows a list of names.
const (
	skipBeingDeleted = ", because the topic is being deleted. See: kstate audit"
	skipNotStarted   = ", because the controller has not started the reassignment yet. See: kstate why controller"
	skipUnparsable   = ", because the topic's znode cannot be read. See: kstate audit"
	skipEnded        = ", because the reassignment ended before it could be cancelled"
)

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
// everyTopic.
func (a *Administrator) CancelReassignments(topic string) (*Operation, error) {
	return a.prepareReassignment(withThrottle(func(p *Planner, via changeRoute) (*Plan, error) {
		return p.CancelReassignments(topic, via)
	}))
}

// CancelReassignments plans a request that cancels the running reassignments of a topic, or of everyTopic.
func (p *Planner) CancelReassignments(topic string, via changeRoute) (*Plan, error) {
	// This draft finds the reassignments. It becomes the plan only if there is none to cancel.
	d := p.newDraft(cancelAllTitle(topic), topic)
	d.checkScopeExists(topic)
	if d.refused() {
		return d.finish()
	}

	entries, skipped := d.findCancellations(topic)
	if d.err != nil {
		return nil, d.err
	}
	if len(entries) == 0 {
		d.planNoCancellations(topic, skipped)
		return d.finish()
	}

	plan, err := p.ReassignByRequest(entries, via)
	if err != nil {
		return nil, err
	}
	plan.reassignment.cancelsAllRunning = true
	plan.reportSkipped(skipped)
	return plan, nil
}

func cancelAllTitle(topic string) string {
	if topic == everyTopic {
		return "cancel all reassignments"
	}
	return "cancel all reassignments of topic " + topic
}

// findCancellations returns a request entry for each running reassignment of a topic, or of everyTopic.
// It also describes the reassignments that can't be cancelled, with one item per reason:
//
//	orders-0, orders-1, because the topic is being deleted. See: kstate audit
func (d *draft) findCancellations(topic string) (entries []model.ReassignmentTarget, skipped []string) {
	var topics []string // nil for all
	if topic != everyTopic {
		topics = []string{topic}
	}

	// Read the states of the partitions in /admin/reassign_partitions. Before Kafka 2.4, nothing else
	// shows whether they are moving.
	requested := d.requestedMoves()
	isRequested := func(tp model.TopicPartition) bool { return requested[tp] != nil }
	survey := d.surveyZnodes(topics, isRequested)
	v := survey.cluster.View()

	var beingDeleted, notStarted []model.TopicPartition
	for t := range v.Topics() {
		for n := range t.Partitions() {
			tp := model.TP(t.Name, n)
			isRunning := v.IsBeingReassigned(tp)
			switch {
			case isRunning && v.IsQueued(t.Name): // queued for deletion
				beingDeleted = append(beingDeleted, tp)
			case isRunning:
				entries = append(entries, model.ReassignmentTarget{TopicPartition: tp, Cancel: true})
			case isRequested(tp) && !slices.Equal(requested[tp], v.Assignment(tp).Replicas):
				notStarted = append(notStarted, tp)
			}
		}
	}

	return entries, slices.Concat(
		describeUncancelled(beingDeleted, "the topic is being deleted. See: kstate audit"),
		describeUncancelled(notStarted,
			"the controller has not started the reassignment yet. See: kstate why controller"),
		describeUncancelled(survey.unparsableTopics(), "the topic's znode cannot be read. See: kstate audit"),
	)
}

// describeUncancelled returns one message that names the skipped partitions or topics and gives the reason, or none
// if nothing was skipped.
func describeUncancelled[T any](skipped []T, reason string) []string {
	if len(skipped) == 0 {
		return nil
	}
	return []string{fmt.Sprintf("%s, because %s", text.FirstOf(skipped, maxListed, ", "), reason)}
}

// planNoCancellations completes a plan that has nothing to send. It refuses the plan if a reassignment
// was skipped.
func (d *draft) planNoCancellations(topic string, skipped []string) {
	switch {
	case len(skipped) > 0:
		const checkName = "the reassignments can be cancelled"
		d.refuse(checkName, "cannot cancel %s", skipped[0])
	case topic != everyTopic:
		d.plan.Nothing = fmt.Sprintf("no partition of topic %s is being reassigned", topic)
	default:
		d.plan.Nothing = "no partition is being reassigned"
	}
}

// skipEndedMoves lets a cancellation go ahead although some of its reassignments have ended during the
// confirmation, which is likely while many run. It makes the fresh plan, which is made just before sending, report
// them as skipped. It returns the confirmed plan without them, which the fresh plan must then match.
//
// If the confirmed plan is of another kind, or if a new reassignment has started, it returns that plan as it is.
func skipEndedMoves(confirmed, fresh *Plan) (expected *Plan) {
	if !confirmed.reassignment.cancelsAllRunning {
		return confirmed
	}
	ended := partitionsExcept(confirmed.reassignment.partitions, fresh.reassignment.partitions)
	started := partitionsExcept(fresh.reassignment.partitions, confirmed.reassignment.partitions)
	if len(ended) == 0 || len(started) > 0 {
		return confirmed
	}

	fresh.reportSkipped(describeUncancelled(ended, "the reassignment ended before it could be cancelled"))

	expected = new(*confirmed)
	expected.auditRequest = fresh.auditRequest // the request's text, which lists only the remaining partitions
	expected.effects.partitions = maps.Clone(confirmed.effects.partitions)
	for _, tp := range ended {
		delete(expected.effects.partitions, tp)
	}
	return expected
}

// partitionsExcept returns the partitions that are in list but not in other.
func partitionsExcept(list, other []model.TopicPartition) []model.TopicPartition {
	isInOther := setOf(other)
	return slices.DeleteFunc(slices.Clone(list), func(tp model.TopicPartition) bool { return isInOther[tp] })
}

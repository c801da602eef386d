package hold

import (
	"kstate/model"
	"kstate/model/frame"
)

// This file checks whether a paused controller's pending step is outdated, meaning that the state it
// was based on has changed in a way that makes the step harmful. For example, the step may make
// broker 2 a partition's leader although broker 2 has died during the pause.
//
// The functions here collect the decisions that the controller has made or is about to make. A review
// (see review.go) checks each of them.

// A reviewScope selects how much of the controller's pending work a review checks.
type reviewScope uint8

const (
	nextStep reviewScope = iota + 1
	allWork              // also the predictable steps before the controller handles the change
)

// cachedReview caches the result of the most recent review.
type cachedReview struct {
	revision int // the value of Hold.revision at the time
	scope    reviewScope
	outdated *frame.Outdated
}

// Outdated returns the reason why changes in the cluster have made the pending step harmful. It
// returns nil if the step is still safe or no such change has been detected yet.
func (h *Hold) Outdated() *frame.Outdated { return h.reviewPendingWork(allWork) }

// Explain returns the reason why a step is outdated, phrased as a clause for use in a longer message.
func Explain(o *frame.Outdated) string { return o.Change + ", and taking the step would " + o.Cost }

// reviewPendingWork is like Outdated, but checks only the work in the given scope.
func (h *Hold) reviewPendingWork(scope reviewScope) *frame.Outdated {
	step := h.engine.At()
	call, isCall := step.(*model.Call)
	isWrite := isCall && call.Writes()

	// Two kinds of change matter: those to brokers, and those to other znodes that the event relies on.
	// In the scope nextStep, only a write is checked against broker changes.
	checksBrokers := h.polls.brokerEpochs != nil && (isWrite || scope == allWork)
	brokenPaths := h.brokenPreconditions()
	if step == nil || (!checksBrokers && brokenPaths == nil) {
		return nil
	}
	if h.lastReview.revision == h.revision && h.lastReview.scope == scope {
		return h.lastReview.outdated
	}

	r := h.newReview()
	for _, path := range brokenPaths {
		r.checkPrecondition(path, h.work.unwrittenChoices)
	}
	if checksBrokers && isWrite {
		r.checkWrite(call, &h.work.lastStateRead)
	}
	if checksBrokers && scope == allWork {
		// If the step is a write, it contains the chosen leaders, so they have just been checked.
		if !isWrite {
			r.checkChoices(h.work.unwrittenChoices)
		}
		h.reviewDeletions(r)
		r.checkReplicaTransition(step)
		h.reviewRequests(r)
	}

	h.lastReview = cachedReview{revision: h.revision, scope: scope, outdated: r.result()}
	return h.lastReview.outdated
}

func (h *Hold) newReview() *review {
	return &review{
		view:    h.engine.View(),
		changes: h.brokerChanges(),
		gone:    h.DepartedBrokers(),
		isUp:    h.isRegistered,
		causes:  map[string]bool{},
	}
}

// reviewDeletions checks the current event's topic deletions that haven't deleted any logs yet.
func (h *Hold) reviewDeletions(r *review) {
	for _, topic := range h.work.deletingTopics {
		if d := h.deletions[topic]; d != nil && !d.logsGone {
			r.checkDeletion(r.view.Topic(topic))
		}
	}
}

// reviewRequests checks the requested elections and reassignments, looking as far ahead as the next
// BrokerChange event. Work that can't be predicted is checked later, just before it is written to
// ZooKeeper.
func (h *Hold) reviewRequests(r *review) {
	for _, q := range h.Events() {
		if isBrokerChange(q) {
			return
		}
		if request := h.requestOf(q); h.isUndecidedElection(request) {
			r.checkElection(request, h.engine.Config().IBP)
		}
		if event, ok := q.Event.(*model.ApiPartitionReassignment); ok {
			for _, target := range event.Request.Partitions {
				r.checkReassignment(target, h.invitesUncleanElection(target))
			}
		}
	}
}

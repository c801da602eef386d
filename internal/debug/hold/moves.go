package hold

import (
	"cmp"
	"slices"

	"kstate/model"
)

// This file builds reassignment requests. Each remembers the assignments that it replaces, so that
// the operator can withdraw it while the controller is paused.

// A move is the reassignment of a single partition.
type move struct {
	model.TopicPartition
	target []int32

	// previous is the assignment before the request. It preserves the order of the original replicas,
	// which Kafka loses. That is why Kafka's own cancellation can change the preferred leader.
	previous model.ReplicaAssignment
}

// moveOf returns r's reassignment of tp, or nil if r is nil or does not reassign tp.
func (r *request) moveOf(tp model.TopicPartition) *move {
	if r == nil {
		return nil
	}
	i, found := slices.BinarySearchFunc(r.moves, tp, move.Compare)
	if !found {
		return nil
	}
	return &r.moves[i]
}

// withMoves returns a copy of r that reassigns partitions to the given targets. It skips
// cancellations and unknown partitions, and returns nil if no targets remain.
func (h *Hold) withMoves(r request, targets []model.ReassignmentTarget) *request {
	view := h.engine.View()
	for _, to := range targets {
		if !to.Cancel {
			tp := to.TopicPartition
			h.addMove(&r, move{TopicPartition: tp, target: to.Target, previous: view.Assignment(tp)})
		}
	}
	if r.moves == nil {
		return nil
	}

	slices.SortStableFunc(r.moves, func(a, b move) int { return a.Compare(b.TopicPartition) })
	return &r
}

// addMove adds m to r and makes r a reassignment request, unless m's partition is unknown.
func (h *Hold) addMove(r *request, m move) {
	isUnknown := len(m.previous.Origin()) == 0
	if isUnknown {
		return
	}

	// If the last request is already moving the partition to the same target, as when a client retries,
	// m continues that request. The partition's original assignment is then the one from before both.
	earlier := h.lastRequest.moveOf(m.TopicPartition)
	continuesEarlier := earlier != nil &&
		slices.Equal(earlier.target, m.target) &&
		slices.Equal(m.previous.Target(), m.target)
	if continuesEarlier {
		m.previous = earlier.previous
		r.accepted = h.lastRequest.accepted
		r.origin = cmp.Or(r.origin, h.lastRequest.origin)
	}

	r.kind = reassignmentRequest
	r.moves = append(r.moves, m)
	r.partitions = append(r.partitions, m.TopicPartition)
}

// completedMoves returns a request containing the reassignments that the current event is completing.
// These were in progress when the event began, and all their target replicas are now in sync. If there
// are none, the request's kind is zero.
func (h *Hold) completedMoves() *request {
	r := &request{}
	if h.work.viewAtStart == nil {
		return r
	}

	view := h.engine.View()
	for t := range h.work.viewAtStart.Topics() {
		if t.Reassigning == 0 {
			continue
		}
		for n, atStart := range t.Partitions() {
			tp := model.TP(t.Name, n)
			now := view.Partition(tp) // nil if the event has gone on to delete the topic
			if !atStart.Reassigning || now == nil {
				continue
			}

			target := atStart.Assignment.Target()
			if lagging := model.Without(target, now.ISR()); len(lagging) == 0 {
				h.addMove(r, move{TopicPartition: tp, target: target, previous: *atStart.Assignment})
			}
		}
	}
	return r
}

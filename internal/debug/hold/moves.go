package hold

import (
	"cmp"
	"fmt"
	"slices"

	"kstate/model"
)

// This file describes reassignments, and what it takes to abandon them.

// A move is the reassignment of a single partition.
type move struct {
	model.TopicPartition
	target []int32
	// previous is the assignment before the request. It has the order of the original replicas, which a reassignment
	// loses: Kafka's own cancellation can change the preferred leader.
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
	memory := h.engine.View()
	for _, to := range targets {
		if !to.Cancel {
			h.addMove(&r, move{to.TopicPartition, to.Target, memory.Assignment(to.TopicPartition)})
		}
	}
	if r.moves == nil {
		return nil
	}
	slices.SortStableFunc(r.moves, func(a, b move) int { return a.Compare(b.TopicPartition) })
	return &r
}

// addMove adds the reassignment m to r, unless its partition is unknown. If the previous request
// had the same target, as when a client retries, m is treated as a continuation of that request. In
// that case, m takes the partition's original assignment from the previous request.
func (h *Hold) addMove(r *request, m move) {
	if len(m.previous.Origin()) == 0 {
		return
	}
	earlier := h.lastRequest.moveOf(m.TopicPartition)
	if earlier != nil && slices.Equal(earlier.target, m.target) && slices.Equal(m.previous.Target(), m.target) {
		m.previous = earlier.previous
		r.accepted = h.lastRequest.accepted
		r.origin = cmp.Or(r.origin, h.lastRequest.origin)
	}
	r.kind = reassignmentRequest
	r.moves = append(r.moves, m)
	r.partitions = append(r.partitions, m.TopicPartition)
}

// completedMoves returns a request containing the reassignments that the current event is
// completing. If there are none, the request's kind is zero.
func (h *Hold) completedMoves() *request {
	r := &request{}
	if h.work.viewAtStart == nil {
		return r
	}
	memory := h.engine.View()
	for t := range h.work.viewAtStart.Topics() {
		if t.Reassigning == 0 {
			continue
		}
		for n, p := range t.Partitions() {
			tp := model.TP(t.Name, n)
			now := memory.Partition(tp) // nil if the event has gone on to delete the topic
			if p.Reassigning && now != nil && len(model.Without(p.Assignment.Target(), now.ISR())) == 0 {
				h.addMove(r, move{tp, p.Assignment.Target(), *p.Assignment})
			}
		}
	}
	return r
}

// describeReassignment describes the progress of a reassignment request and how the operator can withdraw
// it. It returns nil if none of the request's reassignments is pending or in progress.
func (h *Hold) describeReassignment(asked *request) *description {
	memory := h.engine.View()
	begun := cmp.Or(h.work.viewAtStart, memory)
	isPending := asked.eventSeq > h.lastEndedEvent
	stored := h.reassignmentIn(h.znode(model.ReassignPartitionsPath).Data)
	r := newDescription(asked)
	var late []model.TopicPartition
	var whyLate string
	anyWritten := false
	for _, m := range asked.moves {
		tp := m.TopicPartition
		p := memory.Partition(tp)
		if p == nil || p.Assignment == nil {
			continue
		}
		was := begun.Assignment(tp)
		hasChanged := !p.Assignment.Equal(m.previous)
		isComplete := hasChanged && !was.Equal(m.previous) && !was.IsBeingReassigned()
		isStored := stored.moveOf(tp) != nil
		isUnderWay := p.Reassigning && (!isPending || isStored)
		written := hasChanged || isUnderWay
		if !isPending && (isComplete || !written) {
			continue
		}
		if why := h.whyTooLate(m, isComplete); written && why != "" {
			late = append(late, tp)
			whyLate = why
			continue
		}
		r.partitions = append(r.partitions, tp)
		anyWritten = anyWritten || written
		if written || isStored {
			back := model.ReassignmentTarget{TopicPartition: tp, Target: m.previous.Origin()}
			r.Withdrawal.Reassignments = append(r.Withdrawal.Reassignments, back)
		} else {
			r.InMemory = true
		}
	}
	switch {
	case r.partitions == nil && late == nil:
		return nil
	case r.partitions == nil:
		return describeTooLate(asked, "the reassignment of "+nameFew(late, "partition"), whyLate)
	}
	describeMoves(r, anyWritten)
	h.offerToForbidUnclean(r, h.offlineAmong(r.Withdrawal.Reassignments))
	if late != nil {
		r.Done += fmt.Sprintf(" It is too late for %s: %s.", nameFew(late, "partition"), whyLate)
	}
	if asked.accepted {
		r.markAccepted()
	}
	return r
}

// offlineAmong returns the partitions in the given reassignments that are gaining replicas but have
// no live in-sync replica. The added replicas are empty, and the controller could elect one of them
// in a new epoch before it removes them.
func (h *Hold) offlineAmong(moves []model.ReassignmentTarget) (partitions []model.TopicPartition) {
	for _, move := range moves {
		p := h.engine.View().Partition(move.TopicPartition)
		if len(p.Assignment.Adding) > 0 && !slices.ContainsFunc(p.ISR(), h.isRegistered) {
			partitions = append(partitions, move.TopicPartition)
		}
	}
	return partitions
}

// describeMoves fills in r's messages for reassignments that the operator can still withdraw. The
// messages say what has been done so far and what withdrawing would do. The boolean indicates
// whether any new assignment is already in ZooKeeper.
func describeMoves(r *description, written bool) {
	r.What = "the reassignment of " + nameFew(r.partitions, "partition")
	if !written {
		r.Done = nothingDone
		r.Returns = "The replicas stay where they are."
		return
	}
	r.Done = "The new assignment is in ZooKeeper. No replica has been deleted."
	r.Returns = "Each partition reverts to its original replicas, and any added replicas are deleted."
	if len(r.partitions) == 1 {
		back := r.Withdrawal.Reassignments[0]
		r.Returns = fmt.Sprintf("%s reverts to replicas %s, with %d as the preferred leader. Any added replicas are deleted.",
			back.TopicPartition, model.JoinIDs(back.Target), back.Target[0])
	}
}

// whyTooLate returns the reason why m's partition can no longer revert to its original replicas, or "" if
// it still can. isComplete indicates that an earlier event finished the reassignment.
func (h *Hold) whyTooLate(m move, isComplete bool) string {
	tp := m.TopicPartition
	memory := h.engine.View()
	isr := memory.Partition(tp).ISR()
	mayLead := func(id int32) bool { return slices.Contains(isr, id) && memory.IsReplicaOnline(id, tp, false) }
	switch {
	case isComplete:
		return "it is complete"
	case h.work.replicaDeleted[tp]:
		return "the brokers have been told to delete the old replicas"
	case !slices.ContainsFunc(m.previous.Origin(), mayLead) && slices.ContainsFunc(isr, mayLead):
		return "none of the original replicas is in sync"
	}
	return ""
}

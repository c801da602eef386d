package hold

import (
	"cmp"
	"fmt"
	"slices"

	"kstate/model"
)

// This file describes reassignments, and what it takes to abandon them.

// requestedMoves returns the partitions that an event asks to reassign, in order, or nil.
func (h *Hold) requestedMoves(event model.Event) (partitions []model.TopicPartition) {
	switch event := event.(type) {
	case *model.ApiPartitionReassignment:
		for _, to := range event.Request.Partitions {
			if !to.Cancel {
				partitions = append(partitions, to.TopicPartition)
			}
		}
	case *model.ZkPartitionReassignment:
		z := h.znode(model.ReassignPartitionsPath)
		moves, _ := model.DecodeReassignPartitions(z.Path, z.Data) // the controller reports an invalid one
		for _, move := range moves {
			partitions = append(partitions, move.TopicPartition)
		}
	}
	slices.SortFunc(partitions, model.TopicPartition.Compare)
	return partitions
}

func isAmong(tp model.TopicPartition, sorted []model.TopicPartition) bool {
	_, found := slices.BinarySearchFunc(sorted, tp, model.TopicPartition.Compare)
	return found
}

// movesOf returns the partitions that an event reassigns, and whether it is the request for that.
func (h *Hold) movesOf(q model.QueuedEvent) (partitions []model.TopicPartition, requested bool) {
	if moves := h.requestedMoves(q.Event); moves != nil {
		return moves, true
	}
	if q.Seq != h.engine.EventSeq() || h.work.begun == nil {
		return nil, false
	}
	memory := h.engine.View()
	for t := range h.work.begun.Topics() {
		if t.Reassigning == 0 {
			continue
		}
		for n, p := range t.Partitions() {
			tp := model.TP(t.Name, n)
			now := memory.Partition(tp)                                                                   // nil if the event has gone on to delete the topic
			if p.Reassigning && now != nil && len(model.Without(p.Assignment.Target(), now.ISR())) == 0 { // so the event completes it
				partitions = append(partitions, tp)
			}
		}
	}
	return partitions, false
}

// describeMoves describes the reassignment of partitions. requested says that the request itself is current or
// queued. The result is nil if none of them is being reassigned.
func (h *Hold) describeMoves(partitions []model.TopicPartition, requested bool) *request {
	memory := h.engine.View()
	begun := cmp.Or(h.work.begun, memory)
	inZnode := h.requestedMoves(&model.ZkPartitionReassignment{})
	r := &request{}
	var late []model.TopicPartition
	var whyLate string
	anyWritten := false
	for _, tp := range partitions {
		p := memory.Partition(tp)
		if p == nil || p.Assignment == nil {
			continue
		}
		was := begun.Assignment(tp)
		isRepeated := requested && h.wasMoved(tp, was)
		written := !p.Assignment.Equal(was) || isRepeated || (p.Reassigning && !requested)
		if !written && !requested {
			continue
		}
		if why := h.pastCancelling(tp, was, isRepeated); written && why != "" {
			late = append(late, tp)
			whyLate = why
			continue
		}
		r.partitions = append(r.partitions, tp)
		r.accepted = r.accepted || (h.stepped.accepted && isAmong(tp, h.stepped.moves))
		anyWritten = anyWritten || written
		if written || isAmong(tp, inZnode) {
			back := model.ReassignmentTarget{TopicPartition: tp, Target: h.formerOrder(tp, was.Origin())}
			r.Withdrawal.Reassignments = append(r.Withdrawal.Reassignments, back)
		} else {
			r.InMemory = true
		}
	}
	switch {
	case r.partitions == nil && late == nil:
		return nil
	case r.partitions == nil:
		return tooLate("the reassignment of "+nameFew(late, "partition"), whyLate)
	}
	wordMoves(r, anyWritten)
	h.offerToForbidUnclean(r, h.offlineAmong(r.Withdrawal.Reassignments))
	if late != nil {
		r.Done += fmt.Sprintf(" It is too late for %s: %s.", nameFew(late, "partition"), whyLate)
	}
	return r
}

// offlineAmong returns the partitions that are being moved and have no replica in sync. A new term would find their added
// replicas, which are empty, before it has removed them.
func (h *Hold) offlineAmong(moves []model.ReassignmentTarget) (partitions []model.TopicPartition) {
	for _, move := range moves {
		p := h.engine.View().Partition(move.TopicPartition)
		if len(p.Assignment.Adding) > 0 && !slices.ContainsFunc(p.ISR(), h.isRegistered) {
			partitions = append(partitions, move.TopicPartition)
		}
	}
	return partitions
}

// wordMoves says what has been done for the reassignments that can be abandoned, and what they return to.
func wordMoves(r *request, written bool) {
	r.What = "the reassignment of " + nameFew(r.partitions, "partition")
	if !written {
		r.Done = nothingDone
		r.Returns = "The replicas stay where they are."
		return
	}
	r.Done = "The new assignment is in ZooKeeper. No replica has been deleted."
	r.Returns = "Each partition returns to its original replicas, and the added ones are deleted."
	if len(r.partitions) == 1 {
		back := r.Withdrawal.Reassignments[0]
		r.Returns = fmt.Sprintf("%s returns to the replicas %s, with %d as the preferred leader. Any added one is deleted.",
			back.TopicPartition, model.JoinIDs(back.Target), back.Target[0])
	}
}

// wasMoved reports whether an assignment comes from the request that the operator has stepped through.
func (h *Hold) wasMoved(tp model.TopicPartition, a model.ReplicaAssignment) bool {
	return isAmong(tp, h.stepped.moves) && !a.Equal(h.stepped.unmoved.Assignment(tp))
}

// formerOrder gives the original replicas their order back, if the operator has stepped through the request. The
// assignment no longer shows it, so Kafka's own cancellation can change the preferred leader.
func (h *Hold) formerOrder(tp model.TopicPartition, origin []int32) []int32 {
	if h.stepped.unmoved == nil {
		return origin
	}
	former := h.stepped.unmoved.Assignment(tp).Replicas
	if len(former) != len(origin) || len(model.Without(former, origin)) > 0 {
		return origin
	}
	return former
}

// pastCancelling returns why a partition cannot go back to its original replicas, or "" if it can. was is its
// assignment when the current event began, and isRepeated says that this is the second copy of a request.
func (h *Hold) pastCancelling(tp model.TopicPartition, was model.ReplicaAssignment, isRepeated bool) string {
	memory := h.engine.View()
	isr := memory.Partition(tp).ISR()
	mayLead := func(id int32) bool { return slices.Contains(isr, id) && memory.IsReplicaOnline(id, tp, false) }
	switch {
	case isRepeated && !was.IsBeingReassigned():
		return "it is complete"
	case h.work.emptied[tp]:
		return "the brokers have been told to delete the old replicas"
	case !slices.ContainsFunc(was.Origin(), mayLead) && slices.ContainsFunc(isr, mayLead):
		return "none of the original replicas is in sync"
	}
	return ""
}

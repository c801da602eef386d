package hold

import (
	"cmp"
	"fmt"
	"slices"

	"kstate/model"
	"kstate/model/znode"
)

// This file tells the operator how far a paused reassignment has got, and what withdrawing it would do.
// That differs for each move, which is the reassignment of one partition:
//
//   - If ZooKeeper has no trace of the move, the controller only has to forget it.
//   - If the move has been written, the partition is reassigned back to its original replicas.
//   - If the original replicas can no longer take over, it is too late (see whyTooLate).

// describeReassignment describes the progress of the reassignment r and how the operator can withdraw
// it. It returns nil if none of r's moves is pending or in progress.
func (h *Hold) describeReassignment(r *request) *description {
	view := h.engine.View()
	viewAtStart := cmp.Or(h.work.viewAtStart, view)
	isPending := r.eventSeq > h.lastEndedEvent // the request's own event hasn't ended yet
	inZnode := h.reassignmentIn(h.znode(znode.ReassignPartitionsPath).Data)

	d := newDescription(r)
	var tooLate []model.TopicPartition
	var whyTooLate string
	anyWritten := false
	for _, m := range r.moves {
		tp := m.TopicPartition
		p := view.Partition(tp)
		if p == nil || p.Assignment == nil {
			continue
		}

		// Work out how far the move has got.
		isInZnode := inZnode.moveOf(tp) != nil
		isUnderWay := p.Reassigning && (!isPending || isInZnode)
		hasChanged := !p.Assignment.Equal(m.previous)
		isWritten := hasChanged || isUnderWay
		isComplete := hasChanged && m.isCompleteIn(viewAtStart)

		// After the request's own event, only the moves that are still in progress matter.
		if !isPending && (isComplete || !isWritten) {
			continue
		}
		if why := h.whyTooLate(m, isComplete); isWritten && why != "" {
			tooLate = append(tooLate, tp)
			whyTooLate = why
			continue
		}

		// The move can be withdrawn.
		d.partitions = append(d.partitions, tp)
		anyWritten = anyWritten || isWritten
		if isWritten || isInZnode {
			revert := model.ReassignmentTarget{TopicPartition: tp, Target: m.previous.Origin()}
			d.Withdrawal.Reassignments = append(d.Withdrawal.Reassignments, revert)
		} else {
			d.InMemory = true
		}
	}

	if d.partitions == nil {
		if tooLate == nil {
			return nil
		}
		return describeTooLate(r, "the reassignment of "+nameFew(tooLate, "partition"), whyTooLate)
	}

	d.What = "the reassignment of " + nameFew(d.partitions, "partition")
	if anyWritten {
		d.Done = "The new assignment is in ZooKeeper. No replica has been deleted."
		d.Returns = describeRevert(d)
	} else {
		d.Done = nothingDone
		d.Returns = "The replicas stay where they are."
	}

	h.offerToForbidUnclean(d, h.offlineAmong(d.Withdrawal.Reassignments))
	if tooLate != nil {
		d.Done += fmt.Sprintf(" It is too late for %s: %s.", nameFew(tooLate, "partition"), whyTooLate)
	}
	if r.accepted {
		d.markAccepted()
	}
	return d
}

// isCompleteIn reports whether view shows m's partition with a new assignment that is no longer changing.
func (m move) isCompleteIn(view *model.View) bool {
	assignment := view.Assignment(m.TopicPartition)
	return !assignment.Equal(m.previous) && !assignment.IsBeingReassigned()
}

// whyTooLate returns the reason why m's partition can no longer revert to its original replicas, or "" if
// it still can. isComplete indicates that an earlier event finished the reassignment.
func (h *Hold) whyTooLate(m move, isComplete bool) string {
	tp := m.TopicPartition
	view := h.engine.View()
	isr := view.Partition(tp).ISR()
	canLead := func(id int32) bool { return slices.Contains(isr, id) && view.IsReplicaOnline(id, tp, false) }

	switch {
	case isComplete:
		return "it is complete"
	case h.work.replicaDeleted[tp]:
		return "the brokers have been told to delete the old replicas"
	case !slices.ContainsFunc(m.previous.Origin(), canLead) && slices.ContainsFunc(isr, canLead):
		// Only a new replica can lead, so reverting would take the partition offline.
		return "none of the original replicas is in sync"
	}
	return ""
}

// describeRevert says what withdrawing would do to the reassignment d, which is already in ZooKeeper.
func describeRevert(d *description) string {
	if len(d.partitions) != 1 {
		return "Each partition reverts to its original replicas, and any added replicas are deleted."
	}
	revert := d.Withdrawal.Reassignments[0]
	return fmt.Sprintf("%s reverts to replicas %s, with %d as the preferred leader. Any added replicas are deleted.",
		revert.TopicPartition, model.JoinIDs(revert.Target), revert.Target[0])
}

// offlineAmong returns the partitions in the given reassignments that are gaining replicas but have
// no live in-sync replica. The added replicas are empty, and the controller could elect one of them
// in a new epoch before it removes them.
func (h *Hold) offlineAmong(reassignments []model.ReassignmentTarget) (partitions []model.TopicPartition) {
	for _, r := range reassignments {
		p := h.engine.View().Partition(r.TopicPartition)
		if len(p.Assignment.Adding) > 0 && !slices.ContainsFunc(p.ISR(), h.isRegistered) {
			partitions = append(partitions, r.TopicPartition)
		}
	}
	return partitions
}

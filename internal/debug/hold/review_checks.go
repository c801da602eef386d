package hold

import (
	"fmt"
	"slices"

	"kstate/engine"
	"kstate/model"
	"kstate/model/znode"
)

// This file decides whether a paused controller's pending change of a leader or an ISR has become harmful.
// Nearly every decision of the controller ends in such a write, and checkState compares it with the
// previous state. The rules for deletions, reassignments and the znodes that an event relies on are in
// review_requests.go.
//
// Treating a broker that has come back as still down is harmless, because it may have lost the end
// of its log.
//
// Most rules pass the result of brokerChanges.find straight to flag. That result is a cause such as
// "broker 4 is down", or "" if none of the brokers has changed, in which case nothing is flagged.

// isAffected reports whether tp has a replica on a broker that has stopped, started or restarted. It returns
// false for topics queued for deletion. Most partitions are unaffected and need no further checks.
func (r *review) isAffected(tp model.TopicPartition) bool {
	hasChanged := func(replica model.ReplicaStatus) bool {
		return r.changes[replica.Broker] != unchanged || slices.Contains(r.gone, replica.Broker)
	}
	p := r.view.Partition(tp)
	return p != nil && slices.ContainsFunc(p.Replicas, hasChanged) && !r.view.IsQueued(tp.Topic)
}

// checkState checks a pending change of tp's leader and ISR from old to next. It flags tp with the
// first harm that it finds, if brokers have since stopped or started.
func (r *review) checkState(tp model.TopicPartition, old, next *model.LeaderAndIsr) {
	name := tp.String()
	replicas := r.view.Assignment(tp).Replicas
	added := model.Without(next.ISR, old.ISR)
	removed := model.Without(old.ISR, next.ISR)

	// An unclean election is wrong if a better candidate has returned: a member of the old ISR, or a
	// replica that comes before the new leader in the assignment.
	isUnclean := slices.Contains(added, next.Leader)
	if isUnclean {
		passedOver := replicas[:max(0, slices.Index(replicas, next.Leader))]
		if cause := r.changes.find(slices.Concat(old.ISR, passedOver), cameBack, restarted); cause != "" {
			r.flag(losesRecords, name, cause)
			return
		}
	}

	// The leader must still be there if it is new, or if the ISR gives up a replica that could replace it.
	reliesOnLeader := next.Leader != old.Leader || slices.ContainsFunc(removed, r.isUp)
	if reliesOnLeader {
		cause := r.changes.findLost(next.Leader)
		switch r.changes[next.Leader] {
		case wentDown:
			r.flag(takesOffline, name, cause)
			return
		case restarted:
			r.flag(misplacesLeader, name, cause)
			return
		}
	}

	// A reassignment may remove the old replicas only while all the new ones are in sync.
	if isCompletingReassignment(r.view.Partition(tp)) {
		if cause := r.changes.findLost(replicas...); cause != "" {
			r.flag(removesOldReplicas, name, cause)
			return
		}
	}

	if len(added) > 0 {
		r.flag(misstatesISR, name, r.changes.findLost(added...))
	} else {
		r.flag(trustsStaleReplica, name, r.findEarlyDeparture(old, next))
	}
}

// findEarlyDeparture returns a message if the new ISR keeps a broker that went down early and omits
// the brokers that stayed up longest. Otherwise it returns "". Such an ISR is possible because a
// BrokerChange event ignores the order in which brokers went down.
func (r *review) findEarlyDeparture(old, next *model.LeaderAndIsr) string {
	survivors := old.WithoutBrokers(r.gone).ISR
	isKept := func(id int32) bool { return slices.Contains(next.ISR, id) }
	if len(next.ISR) == 0 || slices.ContainsFunc(survivors, isKept) {
		return ""
	}
	return fmt.Sprintf("broker %d stayed up longer than broker %d", survivors[0], next.ISR[0])
}

// isCompletingReassignment reports whether p is in the last stage of a reassignment, where the controller
// has found the new replicas to be in sync but has not yet removed the old ones.
func isCompletingReassignment(p *model.Partition) bool {
	if !p.Reassigning || p.Assignment == nil || p.Assignment.IsBeingReassigned() {
		return false
	}
	isUnassigned := func(replica model.ReplicaStatus) bool {
		return !slices.Contains(p.Assignment.Replicas, replica.Broker)
	}
	return slices.ContainsFunc(p.Replicas, isUnassigned)
}

// checkWrite runs checkState on each partition state that the given call writes, skipping
// partitions that no broker change affects. The previous state comes from lastRead if possible, and
// otherwise from the controller's in-memory state.
func (r *review) checkWrite(call *model.Call, lastRead *stateRead) {
	for i := range call.Ops {
		op := &call.Ops[i]
		ref := znode.ParsePath(op.Path)
		tp := ref.TopicPartition()
		writesState := op.Data != nil && ref.Kind == znode.PartitionStateKind
		if !writesState || !r.isAffected(tp) {
			continue
		}

		next, present, err := znode.DecodePartitionState(op.Path, op.Data)
		if !present || err != nil {
			continue
		}
		old := lastRead.replacedBy(op)
		if old == nil {
			old = r.stateInMemory(tp)
		}
		r.checkState(tp, old, &next.LeaderAndIsr)
	}
}

// stateInMemory returns tp's leader and ISR from the controller's in-memory state. A new partition is
// treated as having no leader and all replicas in sync.
func (r *review) stateInMemory(tp model.TopicPartition) *model.LeaderAndIsr {
	if l := r.view.Leadership(tp); l != nil {
		return &l.LeaderAndIsr
	}
	return &model.LeaderAndIsr{Leader: model.NoLeader, ISR: r.view.Assignment(tp).Replicas}
}

// checkChoices checks an election that has chosen its leaders but has not written them yet.
func (r *review) checkChoices(choices []*model.Elect) {
	for _, choice := range choices {
		if choice.Verdict.New != nil && r.isAffected(choice.TopicPartition) {
			r.checkState(choice.TopicPartition, choice.Was, choice.Verdict.New)
		}
	}
}

// checkElection checks an election that has not chosen its leaders yet. It predicts the result from
// the controller's in-memory state and passes it to checkState.
func (r *review) checkElection(election *request, ibp model.InterBrokerProtocol) {
	isUnaffected := func(tp model.TopicPartition) bool { return !r.isAffected(tp) }
	affected := slices.DeleteFunc(slices.Clone(election.partitions), isUnaffected)

	// An election that is unclean because of the topic's config is checked later, at its write.
	neverUnclean := func(topic string) (bool, error) { return false, nil }
	for _, result := range engine.Preview(r.view, ibp, election.strategy, affected, neverUnclean) {
		if result.Verdict.New != nil {
			r.checkState(result.TopicPartition, r.stateInMemory(result.TopicPartition), result.Verdict.New)
		}
	}
}

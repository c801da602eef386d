package broker

import (
	"maps"
	"slices"

	"kstate/model"
)

// A leader can't change its ISR alone. It makes a Proposal, which is recorded in two places:
//
//   - It is in Replicas.sendQueue until the controller or ZooKeeper has responded to it.
//   - It is partition.pending, which blocks other changes to the partition, until it is confirmed,
//     rolled back or superseded by a LeaderAndIsr request.
//
// This file queues proposals and applies the responses. alter.go and announce.go send them.

// A Proposal is an ISR change requested by a partition's leader. It must be confirmed by the
// controller through AlterPartition or, with older protocols, by a write to ZooKeeper. Proposals
// are shared and must not be modified.
//
// Kafka: PendingPartitionChange, AlterPartitionItem.
type Proposal struct {
	model.TopicPartition
	TopicID         model.Uuid
	To              model.LeaderAndIsr
	ControllerEpoch int32
}

// propose queues a change of p's ISR and makes it pending. It does nothing while an earlier change
// is still queued, as happens when a LeaderAndIsr request overtakes the response to that change.
//
// Kafka: AlterPartitionManager.submit.
func (r *Replicas) propose(p *partition, isr []int32) {
	if r.sendQueue[p.tp] != nil {
		return
	}

	p.pending = &Proposal{
		TopicPartition:  p.tp,
		TopicID:         r.loadTopicID(p),
		ControllerEpoch: p.controllerEpoch,
		To: model.LeaderAndIsr{
			Leader:         r.id,
			LeaderEpoch:    p.leaderEpoch,
			ISR:            isr,
			Recovery:       p.recovery,
			PartitionEpoch: p.partitionEpoch,
		},
	}
	r.sendQueue[p.tp] = p.pending
}

// Proposals returns the queued ISR changes that are awaiting confirmation, sorted by partition.
func (r *Replicas) Proposals() []*Proposal {
	var proposals []*Proposal
	for _, tp := range slices.SortedFunc(maps.Keys(r.sendQueue), model.TopicPartition.Compare) {
		proposals = append(proposals, r.sendQueue[tp])
	}
	return proposals
}

// A Decision is the controller's response to one Proposal.
type Decision struct {
	Code  int16              // a Kafka error code
	State model.LeaderAndIsr // the confirmed state, if there is no error
}

// ApplyDecisions applies the controller's decisions to a batch of proposals. Proposals with no
// decision stay queued. If backOff is true, the caller should wait before sending the next request.
// The caller should also call Touch for each partition in rolledBack at the next fetch.
//
// Kafka: DefaultAlterPartitionManager.handleAlterPartitionResponse.
func (r *Replicas) ApplyDecisions(
	batch []*Proposal, decisions map[model.TopicPartition]Decision,
) (backOff bool, rolledBack []model.TopicPartition) {
	for _, proposal := range batch {
		decision, ok := decisions[proposal.TopicPartition]
		if !ok {
			backOff = true
			continue
		}
		if decision.Code == codeNone {
			r.applyConfirmation(proposal, decision.State)
			continue
		}

		outcome := r.applyRejection(proposal, decision.Code)
		switch outcome {
		case proposalRequeued:
			backOff = true
		case proposalRolledBack:
			rolledBack = append(rolledBack, proposal.TopicPartition)
		}
	}
	return backOff, rolledBack
}

// ApplyWriteResult handles the result of an ISR change that the leader wrote directly to
// ZooKeeper. If the write succeeded, version is the new version of the partition state znode.
func (r *Replicas) ApplyWriteResult(proposal *Proposal, version int32, succeeded bool) {
	if !succeeded {
		r.applyRejection(proposal, codeInvalidUpdateVersion)
		return
	}
	state := proposal.To
	state.PartitionEpoch = version
	r.applyConfirmation(proposal, state)
}

// applyConfirmation updates a partition with the confirmed state of its proposed ISR change. It
// ignores a state with a different leader epoch or an older partition epoch, and any state if the
// partition is no longer waiting for the proposal.
//
// Kafka: Partition.handleAlterPartitionUpdate.
func (r *Replicas) applyConfirmation(proposal *Proposal, state model.LeaderAndIsr) {
	p := r.dequeue(proposal)
	if p == nil || state.LeaderEpoch != p.leaderEpoch || state.PartitionEpoch < p.partitionEpoch {
		return
	}

	p.isr = slices.Clone(state.ISR)
	p.partitionEpoch = state.PartitionEpoch
	p.recovery = state.Recovery
	p.pending = nil
	r.Touch(p.tp)
}

// A rejectionOutcome describes what happens to a proposed ISR change after it is rejected.
type rejectionOutcome uint8

const (
	proposalObsolete   rejectionOutcome = iota // the partition was no longer waiting for it
	proposalRolledBack                         // it is withdrawn, and may be proposed again at the next fetch
	proposalStuck                              // it stays pending until the next LeaderAndIsr request
	proposalRequeued                           // it is queued to be sent again
)

// applyRejection handles the rejection of a proposal with the given error code and returns what
// becomes of the proposal.
//
// Kafka: Partition.handleAlterPartitionError.
func (r *Replicas) applyRejection(proposal *Proposal, code int16) rejectionOutcome {
	p := r.dequeue(proposal)
	if p == nil {
		return proposalObsolete
	}

	switch code {
	case codeOperationNotAttempted, codeIneligibleReplica:
		p.pending = nil
		return proposalRolledBack
	case codeUnknownTopicOrPartition, codeUnknownTopicID, codeFencedLeaderEpoch,
		codeInvalidUpdateVersion, codeInvalidRequest, codeNewLeaderElected:
		return proposalStuck
	default:
		r.sendQueue[proposal.TopicPartition] = proposal
		return proposalRequeued
	}
}

// dequeue removes a proposal from the queue. It returns the partition if the proposal is still
// pending there. Otherwise it returns nil and touches the partition, so that any change that the
// queued proposal has blocked is proposed.
func (r *Replicas) dequeue(proposal *Proposal) *partition {
	tp := proposal.TopicPartition
	if r.sendQueue[tp] == proposal {
		delete(r.sendQueue, tp)
	}
	if p := r.partitions[tp]; p != nil && p.pending == proposal {
		return p
	}
	r.Touch(tp)
	return nil
}

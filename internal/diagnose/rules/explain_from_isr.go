package rules

import (
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/finding"
)

// This file writes the answer of "kstate why" for a partition or a replica from nothing but the leader, the
// ISR and the assignment. That is all there is to go by if a KRaft controller has taken over the cluster,
// or if the user supplied the pasted output of a tool such as kafka-topics.sh --describe.
//
// Each explain method returns an opening: the answer's first sentence, and a provisional verdict that the
// subject is healthy, unhealthy or undecided.

// explainPartitionFromISR explains whether a partition is online.
func (e *explanationBuilder) explainPartitionFromISR(tp model.TopicPartition, p *model.Partition) opening {
	e.State = state.PartitionStateName(p)
	e.Availability, e.Leadership = availabilityAndLeadership(p)
	e.Facts = append(e.Facts, e.stateEvidence(tp), e.assignmentEvidence(tp, p))

	online := p.State == model.OnlinePartition
	if e.leadersMayBeOutdated() {
		if online {
			return undecidedOpening("%s seems to be online: its last leader, broker %d, is up. But %s",
				tp, p.Leader(), e.znodes.Outdated())
		}
		e.Availability = notKnown
		e.Leadership = notKnown
		return undecidedOpening("Cannot tell whether %s is online: %s", tp, e.znodes.Outdated())
	}
	if online {
		return healthyOpening("%s is online, led by broker %d", tp, p.Leader())
	}

	cause := e.leaderlessCause(tp, p)
	e.Causes = append(e.Causes, cause)
	e.Why = e.offlineKeywords(tp)
	return unhealthyOpening("%s is offline: %s", tp, cause.Text)
}

// explainReplicaFromISR explains whether the replica of tp on broker id is online and in sync.
func (e *explanationBuilder) explainReplicaFromISR(tp model.TopicPartition, p *model.Partition, id int32) opening {
	e.State = notKnown
	if replica, _ := p.Replica(id); replica.State != model.NoReplicaState {
		e.State = replica.State.String()
	}
	e.Facts = append(e.Facts, e.stateEvidence(tp), e.assignmentEvidence(tp, p))

	if e.leadersMayBeOutdated() {
		return undecidedOpening("Cannot tell what state the %s replica on broker %d is in: %s",
			tp, id, e.znodes.Outdated())
	}
	if p.State != model.OnlinePartition {
		cause := e.leaderlessCause(tp, p)
		cause.Remedies = seePartitionHint(tp)
		e.Causes = append(e.Causes, cause)
		return unhealthyOpening("The %s replica on broker %d cannot be used: %s", tp, id, cause.Text)
	}

	switch {
	case p.Leader() == id:
		return healthyOpening("The %s replica on broker %d is online and is the leader", tp, id)
	case slices.Contains(p.Leadership.ISR, id):
		return healthyOpening("The %s replica on broker %d is online and in sync", tp, id)
	case p.IsObserver(id):
		return healthyOpening("The %s replica on broker %d is an observer and doesn't need to be in sync", tp, id)
	}

	cause := finding.Cause{
		Kind:     NotInISR,
		Text:     "it has not caught up with its leader",
		Blocking: true,
		Evidence: []finding.Evidence{e.stateEvidence(tp)},
		Remedies: e.hints(e.bringReplicasIntoISR(tp, p, id)...),
	}
	e.Causes = append(e.Causes, cause)
	return unhealthyOpening("The %s replica on broker %d is not in sync: %s", tp, id, cause.Text)
}

// leadersMayBeOutdated reports whether the leaders and ISRs come from znodes that the KRaft controller may
// have stopped updating. It updates them only in the dual-write phase of a migration.
func (e *explanationBuilder) leadersMayBeOutdated() bool {
	return !e.inDualWriteMode() && !e.isPastedOutput()
}

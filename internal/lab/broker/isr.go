package broker

import (
	"maps"
	"slices"
	"time"

	"kstate/model"
)

// This file has the leader's side of replication: it tracks the followers and changes the ISR.
//
// No Fetch requests are sent. Instead, Replication.Review tells the leader when a follower starts or
// stops fetching, and a follower has caught up once it has fetched for its catch-up time.
//
// When a follower catches up or lags for too long, the leader makes a Proposal. The proposal is
// queued (Replicas.sendQueue) until the controller or ZooKeeper has responded to it. It is also pending
// (partition.pending), which blocks other changes to the partition, until it is confirmed, rolled
// back or superseded by a LeaderAndIsr request.

// A follower holds a partition leader's replication state for one of its followers.
type follower struct {
	id           int32
	state        followerState
	lastCaughtUp time.Time

	// A fetchPeriod is one uninterrupted period of fetching.
	fetchPeriod   int           // numbers the sessions, so that an earlier one's timer can be ignored
	fetchingSince time.Time     // the start of the session
	catchUpLeft   time.Duration // the fetching needed from the start of the session, or unknownCatchUpTime

	throttled      bool // it lacks records, and can't catch up in time because of a throttle
	fetchScheduled bool // a call to Cluster.fetchOnce is scheduled
}

// unknownCatchUpTime means that the catch-up time is determined when the follower next starts to fetch.
const unknownCatchUpTime time.Duration = -1

// A followerState says how far a follower has come. It is catchingUp when it starts to fetch, and
// caughtUp once its catch-up time has passed. It returns to notFetching whenever it stops.
type followerState uint8

const (
	notFetching followerState = iota
	catchingUp
	caughtUp
)

func (f *follower) isFetching() bool { return f.state != notFetching }
func (f *follower) isCaughtUp() bool { return f.state == caughtUp }

// stopFetching ends the follower's session. A follower that was catching up keeps its progress.
func (f *follower) stopFetching(now time.Time) {
	switch f.state {
	case caughtUp:
		f.lastCaughtUp = now
		f.catchUpLeft = unknownCatchUpTime
	case catchingUp:
		fetchedFor := now.Sub(f.fetchingSince)
		f.catchUpLeft = max(f.catchUpLeft-fetchedFor, time.Nanosecond) // 0 would mean caught up
	}
	f.state = notFetching
}

// followerList lists a partition's followers in replica assignment order.
type followerList []*follower

// find returns the follower on the given broker, or nil.
func (all followerList) find(id int32) *follower {
	for _, f := range all {
		if f.id == id {
			return f
		}
	}
	return nil
}

// resetFollowers prepares p.followers for a new leader epoch. Members of the ISR count as having
// been caught up until now. The others keep their progress if the leader is the same as before.
//
// Kafka: Replica.resetReplicaState.
func (p *partition) resetFollowers(leader int32, now time.Time, wasLeader bool) {
	previous := p.followers
	p.followers = make(followerList, 0, len(p.replicas))
	for _, id := range p.replicas {
		isDuplicate := p.followers.find(id) != nil
		if id == leader || isDuplicate {
			continue
		}

		f := previous.find(id)
		if f == nil || !wasLeader {
			f = &follower{id: id, catchUpLeft: unknownCatchUpTime}
		}
		f.stopFetching(now)
		if slices.Contains(p.isr, id) {
			f.lastCaughtUp = now
			f.catchUpLeft = 0
		}
		p.followers = append(p.followers, f)
	}
}

// ledPartition returns the broker's replica of tp if the broker leads it, or nil.
func (r *Replicas) ledPartition(tp model.TopicPartition) *partition {
	if p := r.partitions[tp]; p != nil && p.leader == r.id {
		return p
	}
	return nil
}

// Follows reports whether the broker is fetching tp from leader in the given leader epoch.
func (r *Replicas) Follows(tp model.TopicPartition, leader, epoch int32) bool {
	p := r.partitions[tp]
	return p != nil && p.fetching && p.leader == leader && p.leaderEpoch == epoch
}

// setFetching tells the leader of tp whether follower id is fetching from it. It calls catchUpTime
// if the follower starts to catch up from scratch. If wait is positive, the caller must call
// markCaughtUp with the returned session after that time.
func (r *Replicas) setFetching(
	now time.Time, tp model.TopicPartition, id int32, fetching bool, catchUpTime func() time.Duration,
) (session int, wait time.Duration) {
	p := r.ledPartition(tp)
	if p == nil {
		return 0, 0
	}
	f := p.followers.find(id)
	if f == nil || f.isFetching() == fetching {
		return 0, 0
	}
	if !fetching {
		f.stopFetching(now)
		return 0, 0
	}

	f.state = catchingUp
	f.fetchPeriod++
	f.fetchingSince = now
	if slices.Contains(p.isr, id) {
		f.catchUpLeft = 0
	} else if f.catchUpLeft == unknownCatchUpTime {
		f.catchUpLeft = catchUpTime()
	}

	if f.catchUpLeft <= 0 {
		r.markCaughtUp(now, tp, id, f.fetchPeriod)
		return 0, 0
	}
	return f.fetchPeriod, f.catchUpLeft
}

// markCaughtUp records that follower id has caught up, unless the given session has ended or the
// follower is throttled.
func (r *Replicas) markCaughtUp(now time.Time, tp model.TopicPartition, id int32, session int) {
	p := r.ledPartition(tp)
	if p == nil {
		return
	}
	f := p.followers.find(id)
	if f == nil || !f.isFetching() || f.fetchPeriod != session || f.throttled {
		return
	}

	f.state = caughtUp
	f.lastCaughtUp = now
	r.maybeExpandISR(p)
}

// maybeExpandISR proposes to add one follower to the ISR: the first that has caught up and is alive
// according to the metadata cache.
//
// Kafka: Partition.maybeExpandIsr.
func (r *Replicas) maybeExpandISR(p *partition) {
	if p.pending != nil {
		return
	}
	for _, id := range p.replicas {
		f := p.followers.find(id)
		if f != nil && f.isCaughtUp() && !slices.Contains(p.isr, id) && r.cache.isAlive(id) {
			r.propose(p, append(slices.Clone(p.isr), id))
			return
		}
	}
}

// maybeShrinkISR proposes to remove the members that have lagged for maxLag from tp's ISR. If there
// are none, it returns the time at which a member that is lagging now will have lagged for that long.
// It returns the zero time if no further check is needed.
//
// Kafka: Partition.maybeShrinkIsr.
func (r *Replicas) maybeShrinkISR(now time.Time, tp model.TopicPartition, maxLag time.Duration) (nextCheck time.Time) {
	p := r.ledPartition(tp)
	if p == nil || p.pending != nil {
		return time.Time{}
	}

	inSync := make([]int32, 0, 8) // a constant capacity keeps this on the stack
	for _, id := range p.isr {
		f := p.followers.find(id)
		if id == r.id || (f != nil && f.isCaughtUp()) {
			inSync = append(inSync, id)
			continue
		}
		if f == nil {
			continue
		}

		// A lagging follower stays in the ISR until its deadline.
		deadline := f.lastCaughtUp.Add(maxLag)
		if now.Before(deadline) {
			inSync = append(inSync, id)
			if nextCheck.IsZero() || deadline.Before(nextCheck) {
				nextCheck = deadline
			}
		}
	}

	if len(inSync) < len(p.isr) {
		r.propose(p, slices.Clone(inSync))
		return time.Time{}
	}
	return nextCheck
}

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

// ApplyDecisions applies the controller's decisions to a batch of proposed ISR changes. Proposals with no
// decision stay queued. If pause is true, the caller should wait before sending the next request.
// The caller should also call Touch for each partition in rolledBack at the next fetch.
//
// Kafka: DefaultAlterPartitionManager.handleAlterPartitionResponse.
func (r *Replicas) ApplyDecisions(batch []*Proposal, decisions map[model.TopicPartition]Decision) (pause bool, rolledBack []model.TopicPartition) {
	for _, proposal := range batch {
		decision, ok := decisions[proposal.TopicPartition]
		if !ok {
			pause = true
			continue
		}
		if decision.Code == codeNone {
			r.applyConfirmation(proposal, decision.State)
			continue
		}

		verdict := r.applyRejection(proposal, decision.Code)
		switch verdict {
		case proposalRequeued:
			pause = true
		case proposalRolledBack:
			rolledBack = append(rolledBack, proposal.TopicPartition)
		}
	}
	return pause, rolledBack
}

// ApplyWriteResult handles the result of an ISR change that the leader wrote directly to ZooKeeper. The ok argument
// says whether the write succeeded. If it did, version is the new version of the partition state znode.
func (r *Replicas) ApplyWriteResult(proposal *Proposal, version int32, ok bool) {
	if !ok {
		r.applyRejection(proposal, codeInvalidUpdateVersion)
		return
	}
	state := proposal.To
	state.PartitionEpoch = version
	r.applyConfirmation(proposal, state)
}

// applyConfirmation updates a partition with the confirmed state of its proposed ISR change. It ignores a
// state with a different leader epoch or an older partition epoch. It also ignores the state if the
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

// applyRejection handles the rejection of a proposal with the given error code and returns what becomes of
// the proposal.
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

package broker

import (
	"maps"
	"slices"
	"time"

	"kstate/model"
)

// A follower holds a partition leader's replication state for one of its followers.
type follower struct {
	id             int32
	state          followerState
	session        int // counts the times that fetching began
	lastCaughtUp   time.Time
	fetchingSince  time.Time     // fetching since
	catchUpLeft    time.Duration // fetching still needed; unknownCatchUpTime: not known yet
	throttled      bool          // it lacks records, and a throttle holds them back
	fetchScheduled bool          // its next fetch is on the agenda
}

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

// followers lists a partition's followers in replica assignment order.
type followers []*follower

// find is nil for a broker that is none.
func (all followers) find(id int32) *follower {
	for _, f := range all {
		if f.id == id {
			return f
		}
	}
	return nil
}

const unknownCatchUpTime time.Duration = -1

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

// resetFollowers begins a new leadership: members of the ISR count as caught up
// now, what the others had fetched from this leader is not lost.
// Kafka: Replica.resetReplicaState.
func (p *partition) resetFollowers(me int32, now time.Time, wasLeader bool) {
	before := p.followers
	p.followers = make(followers, 0, len(p.replicas))
	for _, id := range p.replicas {
		if id == me || p.followers.find(id) != nil {
			continue
		}
		f := before.find(id)
		if f == nil || !wasLeader {
			f = &follower{id: id, catchUpLeft: unknownCatchUpTime}
		}
		f.pause(now)
		if slices.Contains(p.isr, id) {
			f.lastCaughtUp, f.catchUpLeft = now, 0
		}
		p.followers = append(p.followers, f)
	}
}

func (f *follower) pause(now time.Time) {
	if !f.isFetching() {
		return
	}
	wasCaughtUp := f.isCaughtUp()
	f.state = notFetching
	if wasCaughtUp {
		f.lastCaughtUp, f.catchUpLeft = now, unknownCatchUpTime
		return
	}
	f.catchUpLeft = max(f.catchUpLeft-now.Sub(f.fetchingSince), 1)
}

// ledPartition returns the partition if this broker leads it.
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

// setFetching tells the leader of tp that a follower fetches from it, or no longer.
// When the follower has to catch up first, the owner calls markCaughtUp with the
// returned session after that time. delay draws how long it takes from nothing.
func (r *Replicas) setFetching(now time.Time, tp model.TopicPartition, id int32, on bool, delay func() time.Duration) (session int, in time.Duration) {
	p := r.ledPartition(tp)
	if p == nil || p.followers.find(id) == nil || p.followers.find(id).isFetching() == on {
		return 0, 0
	}
	f := p.followers.find(id)
	if !on {
		f.pause(now)
		return 0, 0
	}
	f.state, f.fetchingSince = catchingUp, now
	f.session++
	switch {
	case slices.Contains(p.isr, id):
		f.catchUpLeft = 0
	case f.catchUpLeft == unknownCatchUpTime:
		f.catchUpLeft = delay()
	}
	if f.catchUpLeft <= 0 {
		r.markCaughtUp(now, tp, id, f.session)
		return 0, 0
	}
	return f.session, f.catchUpLeft
}

// markCaughtUp: the follower has everything, if that session of fetching is still on.
func (r *Replicas) markCaughtUp(now time.Time, tp model.TopicPartition, id int32, session int) {
	p := r.ledPartition(tp)
	if p == nil || p.followers.find(id) == nil {
		return
	}
	if f := p.followers.find(id); f.isFetching() && f.session == session && !f.throttled {
		f.state, f.lastCaughtUp = caughtUp, now
		r.maybeExpandISR(p)
	}
}

// maybeExpandISR proposes the first follower that is caught up, not in the ISR and alive
// by the metadata cache. One change at a time.
// Kafka: Partition.maybeExpandIsr.
func (r *Replicas) maybeExpandISR(p *partition) {
	if p.pending != nil {
		return
	}
	for _, id := range p.replicas {
		if f := p.followers.find(id); f != nil && f.isCaughtUp() && !slices.Contains(p.isr, id) && r.cache.isAlive(id) {
			r.propose(p, append(slices.Clone(p.isr), id))
			return
		}
	}
}

// maybeShrinkISR proposes the ISR without the members that have lagged for the given
// time. It returns when the next one is due; zero when nobody lags.
// Kafka: Partition.maybeShrinkIsr.
func (r *Replicas) maybeShrinkISR(now time.Time, tp model.TopicPartition, lag time.Duration) (next time.Time) {
	p := r.ledPartition(tp)
	if p == nil || p.pending != nil {
		return time.Time{}
	}
	stay := make([]int32, 0, 8) // on the stack
	for _, id := range p.isr {
		f := p.followers.find(id)
		switch {
		case id == r.id, f != nil && f.isCaughtUp():
			stay = append(stay, id)
		case f == nil || !now.Before(f.lastCaughtUp.Add(lag)):
			// out
		default:
			stay = append(stay, id)
			if due := f.lastCaughtUp.Add(lag); next.IsZero() || due.Before(next) {
				next = due
			}
		}
	}
	if len(stay) < len(p.isr) {
		r.propose(p, slices.Clone(stay))
		return time.Time{}
	}
	return next
}

// propose makes the change pending and queues it. While an earlier change of the
// same partition is still on its way (a LeaderAndIsr has overtaken it), the new
// one is not attempted. Kafka: AlterPartitionManager.submit.
func (r *Replicas) propose(p *partition, isr []int32) {
	if r.queued[p.tp] != nil {
		return
	}
	p.pending = &Proposal{TopicPartition: p.tp, TopicID: r.loadTopicID(p), ControllerEpoch: p.controllerEpoch,
		To: model.LeaderAndIsr{Leader: r.id, LeaderEpoch: p.leaderEpoch, ISR: isr, Recovery: p.recovery, PartitionEpoch: p.partitionEpoch}}
	r.queued[p.tp] = p.pending
}

// Proposals returns the queued ISR changes that are awaiting confirmation, sorted by partition.
func (r *Replicas) Proposals() []*Proposal {
	var out []*Proposal
	for _, tp := range slices.SortedFunc(maps.Keys(r.queued), model.TopicPartition.Compare) {
		out = append(out, r.queued[tp])
	}
	return out
}

// A Decision is the controller's response to one Proposal.
type Decision struct {
	Code  int16
	State model.LeaderAndIsr // without an error
}

// Decided applies the controller's decisions (got) to a batch of proposed ISR changes. Proposals
// with no decision stay queued. If pause is true, the caller should wait before sending the next
// request. The caller should also call Touch for each partition in rolledBack at the next fetch.
//
// Kafka: DefaultAlterPartitionManager.handleAlterPartitionResponse.
func (r *Replicas) Decided(batch []*Proposal, got map[model.TopicPartition]Decision) (pause bool, rolledBack []model.TopicPartition) {
	for _, x := range batch {
		d, ok := got[x.TopicPartition]
		switch {
		case !ok:
			pause = true
		case d.Code == codeNone:
			r.Settled(x, d.State)
		default:
			switch r.Refused(x, d.Code) {
			case Again:
				pause = true
			case RolledBack:
				rolledBack = append(rolledBack, x.TopicPartition)
			}
		}
	}
	return pause, rolledBack
}

// Written handles the result of an ISR change x that the leader wrote directly to ZooKeeper. The ok argument
// says whether the write succeeded. If it did, version is the new version of the partition state znode.
func (r *Replicas) Written(x *Proposal, version int32, ok bool) {
	if !ok {
		r.Refused(x, codeInvalidUpdateVersion)
		return
	}
	state := x.To
	state.PartitionEpoch = version
	r.Settled(x, state)
}

// Settled updates a partition with the confirmed state of its proposed ISR change x. It ignores a
// state with a different leader epoch or an older partition epoch. It also ignores the state if the
// partition is no longer waiting for x.
//
// Kafka: Partition.handleAlterPartitionUpdate.
func (r *Replicas) Settled(x *Proposal, state model.LeaderAndIsr) {
	p := r.decided(x)
	if p == nil || state.LeaderEpoch != p.leaderEpoch || state.PartitionEpoch < p.partitionEpoch {
		return
	}
	p.isr, p.partitionEpoch, p.recovery, p.pending = slices.Clone(state.ISR), state.PartitionEpoch, state.Recovery, nil
	r.Touch(p.tp)
}

// A Verdict describes what happens to a proposed ISR change after it is rejected.
type Verdict uint8

const (
	Dropped    Verdict = iota // no longer of interest
	RolledBack                // the ISR is what it was; the next fetch proposes again
	Stuck                     // pending until the next LeaderAndIsr
	Again                     // sent again
)

// Refused handles the rejection of proposal x with the given error code and returns what becomes of
// the proposal.
//
// Kafka: Partition.handleAlterPartitionError.
func (r *Replicas) Refused(x *Proposal, code int16) Verdict {
	p := r.decided(x)
	if p == nil {
		return Dropped
	}
	switch code {
	case codeOperationNotAttempted, codeIneligibleReplica:
		p.pending = nil
		return RolledBack
	case codeUnknownTopicOrPartition, codeUnknownTopicID, codeFencedLeaderEpoch, codeInvalidUpdateVersion, codeInvalidRequest, codeNewLeaderElected:
		return Stuck
	}
	r.queued[x.TopicPartition] = x
	return Again
}

// decided takes the proposal off the queue and returns its partition if that
// still waits for it; if not, what the proposal has held up gets its turn.
func (r *Replicas) decided(x *Proposal) *partition {
	if r.queued[x.TopicPartition] == x {
		delete(r.queued, x.TopicPartition)
	}
	if p := r.partitions[x.TopicPartition]; p != nil && p.pending == x {
		return p
	}
	r.Touch(x.TopicPartition)
	return nil
}

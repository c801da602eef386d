package broker

import (
	"slices"
	"time"

	"kstate/model"
)

// This file has the leader's side of replication: it tracks the followers and changes the ISR.
//
// No Fetch requests are sent. Instead, Replication.Review tells the leader when a follower starts or
// stops fetching, and a follower has caught up once it has fetched for its catch-up time.
//
// When a follower catches up or lags for too long, the leader proposes a new ISR. See proposal.go.

// A follower holds a partition leader's replication state for one of its followers.
type follower struct {
	id           int32
	state        followerState
	lastCaughtUp time.Time

	// A period is an uninterrupted stretch of fetching.
	fetchPeriod   int           // numbers the periods, so that an earlier one's timer can be ignored
	fetchingSince time.Time     // the start of the period
	catchUpLeft   time.Duration // the fetching needed from the start of the period, or unknownCatchUpTime

	throttled      bool // it lacks records, and can't catch up in time because of a throttle
	fetchScheduled bool // a call to Cluster.fetchOnce is scheduled
}

// Special values of follower.catchUpLeft.
const (
	unknownCatchUpTime time.Duration = -1 // to be determined when the follower next starts to fetch
	noCatchUpTime      time.Duration = 0  // the follower is caught up as soon as it fetches

	// minCatchUpTime is the least that an interrupted catch-up has left, since 0 would mean caught up.
	minCatchUpTime = time.Nanosecond
)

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

// startFetching begins a new period.
func (f *follower) startFetching(now time.Time) {
	f.state = catchingUp
	f.fetchPeriod++
	f.fetchingSince = now
}

// stopFetching ends the follower's period. A follower that was catching up keeps its progress.
func (f *follower) stopFetching(now time.Time) {
	switch f.state {
	case caughtUp:
		f.lastCaughtUp = now
		f.catchUpLeft = unknownCatchUpTime
	case catchingUp:
		fetchedFor := now.Sub(f.fetchingSince)
		f.catchUpLeft = max(f.catchUpLeft-fetchedFor, minCatchUpTime)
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
			f.catchUpLeft = noCatchUpTime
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
// markCaughtUp with the returned period after that time.
func (r *Replicas) setFetching(
	now time.Time, tp model.TopicPartition, id int32, fetching bool, catchUpTime func() time.Duration,
) (period int, wait time.Duration) {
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

	f.startFetching(now)
	if slices.Contains(p.isr, id) {
		f.catchUpLeft = noCatchUpTime
	} else if f.catchUpLeft == unknownCatchUpTime {
		f.catchUpLeft = catchUpTime()
	}

	if f.catchUpLeft > 0 {
		return f.fetchPeriod, f.catchUpLeft
	}
	r.markCaughtUp(now, tp, id, f.fetchPeriod)
	return 0, 0
}

// markCaughtUp records that follower id has caught up, unless the given period has ended or the
// follower is throttled.
func (r *Replicas) markCaughtUp(now time.Time, tp model.TopicPartition, id int32, period int) {
	p := r.ledPartition(tp)
	if p == nil {
		return
	}
	f := p.followers.find(id)
	if f == nil || !f.isFetching() || f.fetchPeriod != period || f.throttled {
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

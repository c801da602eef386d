package broker

import (
	"time"

	"kstate/model"
)

// Replication is shared by the two owners of Replicas: a Cluster, and a simulation that runs on
// virtual time. It therefore gets the time and the state of other brokers through callbacks.

// Replication simulates followers catching up and leaders adjusting their ISRs accordingly. Its
// callbacks run on the caller's goroutine.
type Replication struct {
	Now func() time.Time

	// Fetches reports whether broker id is fetching tp from leader in the given leader epoch.
	Fetches func(id int32, tp model.TopicPartition, leader, epoch int32) bool

	// CatchUp returns how long broker id takes to catch up if it starts with an empty log.
	CatchUp func(id int32) time.Duration
}

// LagChecks records, for each partition, when its leader will next check for lagging followers. It must
// be initialized before use.
type LagChecks map[model.TopicPartition]time.Time

// Review records which followers of tp have started or stopped fetching and proposes any resulting
// ISR change. It does nothing unless leader leads tp. The maxLag argument is that broker's
// replica.lag.time.max.ms. Review defers work by calling schedule, which must run the callback
// after the given delay unless the broker has stopped.
func (x *Replication) Review(
	leader *Replicas, checks LagChecks, maxLag time.Duration, tp model.TopicPartition,
	schedule func(time.Duration, func()),
) {
	p := leader.ledPartition(tp)
	if p == nil {
		return
	}

	now := x.Now()
	for _, f := range p.followers {
		id := f.id
		fetching := x.Fetches(id, tp, leader.id, p.leaderEpoch)
		catchUpTime := func() time.Duration { return x.CatchUp(id) }
		period, wait := leader.setFetching(now, tp, id, fetching, catchUpTime)
		if wait > 0 {
			schedule(wait, func() { leader.markCaughtUp(x.Now(), tp, id, period) })
		}
	}

	leader.maybeExpandISR(p)
	lag := lagChecker{now: x.Now, leader: leader, tp: tp, maxLag: maxLag, scheduled: checks, schedule: schedule}
	lag.check()
}

// A lagChecker removes lagging followers from the ISR of one partition. Its fields are the clock and
// the arguments of Review.
type lagChecker struct {
	now       func() time.Time
	leader    *Replicas
	tp        model.TopicPartition
	maxLag    time.Duration
	scheduled LagChecks
	schedule  func(time.Duration, func())
}

// check proposes to remove the followers that have lagged for maxLag. If a follower hasn't lagged
// for that long yet, it schedules another check, unless one is already due by then.
func (c lagChecker) check() {
	nextCheck := c.leader.maybeShrinkISR(c.now(), c.tp, c.maxLag)
	if nextCheck.IsZero() {
		return
	}
	if scheduledAt, ok := c.scheduled[c.tp]; ok && !scheduledAt.After(nextCheck) {
		return
	}

	c.scheduled[c.tp] = nextCheck
	c.schedule(nextCheck.Sub(c.now()), func() {
		delete(c.scheduled, c.tp)
		c.check()
	})
}

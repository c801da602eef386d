package broker

import (
	"slices"

	"kstate/model"
)

// A Status is a summary of a broker's state that is cheaper to obtain than a Snapshot.
type Status struct {
	ID       int32
	Up       bool
	Session  int64 // the ZooKeeper session ID, or 0 if there is no session
	Behavior Behavior
	Lost     []model.TopicPartition // the logs in failed directories; the caller must not modify it
	Repaired bool                   // a failed directory will be back after a restart
}

// Status returns the broker's current status.
func (b *Broker) Status() (s Status) {
	b.cluster.withLock(func() { s = b.status() })
	return s
}

func (b *Broker) status() Status {
	s := Status{
		ID:       b.id,
		Behavior: b.behavior,
		Lost:     b.disk.lost,
		Repaired: slices.ContainsFunc(b.disk.dirs, func(dir *logDir) bool { return dir.repaired }),
	}
	if b.process != nil && b.process.session != nil {
		s.Up = b.isUp()
		s.Session = b.process.session.conn.SessionID()
	}
	return s
}

// Statuses returns the status of every broker as of the last completed change, sorted by ID. It
// doesn't wait for a change in progress, which can take seconds in a large cluster. The caller must
// not modify the result.
func (c *Cluster) Statuses() []Status { return *c.statuses.Load() }

// publishStatuses updates the result of Statuses. It runs under the lock, after each change.
func (c *Cluster) publishStatuses() {
	isCurrent := func(s Status, id int32) bool { return s.equal(c.brokers[id].status()) }
	if slices.EqualFunc(c.Statuses(), c.ids, isCurrent) {
		return
	}

	statuses := make([]Status, len(c.ids))
	for i, id := range c.ids {
		statuses[i] = c.brokers[id].status()
	}
	c.statuses.Store(&statuses)
}

func (s Status) equal(o Status) bool {
	// A disk replaces its list of lost logs instead of modifying it, so comparing addresses is enough.
	sameLost := len(s.Lost) == len(o.Lost) && (len(s.Lost) == 0 || &s.Lost[0] == &o.Lost[0])
	return sameLost &&
		s.ID == o.ID &&
		s.Up == o.Up &&
		s.Session == o.Session &&
		s.Behavior == o.Behavior &&
		s.Repaired == o.Repaired
}

// ExpectsISRChange reports whether an ISR change is expected for any partition that the broker leads,
// assuming that nothing else happens. It ignores out-of-sync followers that are throttled.
func (b *Broker) ExpectsISRChange() (changes bool) {
	b.cluster.withLock(func() { changes = b.isResponsive() && b.process.replicas.expectsISRChange() })
	return changes
}

func (r *Replicas) expectsISRChange() bool {
	if len(r.sendQueue) > 0 {
		return true
	}

	for _, p := range r.partitions {
		// A pending change that isn't queued blocks further ones until the next LeaderAndIsr request.
		if p.pending != nil {
			continue
		}
		for _, f := range p.followers {
			willLeave := !f.isCaughtUp() && slices.Contains(p.isr, f.id)
			willJoin := f.state == catchingUp && !f.throttled
			if willLeave || willJoin {
				return true
			}
		}
	}
	return false
}

package broker

import (
	"slices"

	"kstate/model"
)

// A Status is a summary of a broker's state that is cheaper to obtain than a Snapshot.
type Status struct {
	ID       int32
	Up       bool
	Session  int64 // with ZooKeeper; 0 if there is none
	Behavior Behavior
	Lost     []model.TopicPartition // the logs in failed directories; do not change the list
	Repaired bool                   // they will be back after a restart
}

// Status returns the broker's current status.
func (b *Broker) Status() (s Status) {
	b.cluster.withLock(func() { s = b.status() })
	return s
}

func (b *Broker) status() Status {
	s := Status{ID: b.id, Behavior: b.behavior, Lost: b.disk.lost, Repaired: slices.ContainsFunc(b.disk.dirs, func(dir *logDir) bool { return dir.repaired })}
	if r := b.process; r != nil && r.session != nil {
		s.Up, s.Session = b.isUp(), r.session.conn.SessionID()
	}
	return s
}

// Statuses returns the status of every broker as of the last completed change, sorted by ID. It
// doesn't wait for a change in progress, which can take seconds in a large cluster. The caller must
// not modify the result.
func (c *Cluster) Statuses() []Status { return *c.statuses.Load() }

// publishStatuses runs under the lock, after each change.
func (c *Cluster) publishStatuses() {
	if slices.EqualFunc(c.Statuses(), c.ids, func(s Status, id int32) bool { return s.equal(c.brokers[id].status()) }) {
		return
	}
	all := make([]Status, len(c.ids))
	for i, id := range c.ids {
		all[i] = c.brokers[id].status()
	}
	c.statuses.Store(&all)
}

func (s Status) equal(o Status) bool {
	sameLost := len(s.Lost) == len(o.Lost) && (len(s.Lost) == 0 || &s.Lost[0] == &o.Lost[0]) // the list is replaced, never changed
	return sameLost && s.ID == o.ID && s.Up == o.Up && s.Session == o.Session && s.Behavior == o.Behavior && s.Repaired == o.Repaired
}

// ChangesISR reports whether an ISR change is expected for any partition that the broker leads,
// assuming that nothing else happens. It ignores out-of-sync followers that are throttled.
func (b *Broker) ChangesISR() (changes bool) {
	b.cluster.withLock(func() {
		if !b.isActive() {
			return
		}
		changes = len(b.process.replicas.queued) > 0
		for _, p := range b.process.replicas.partitions {
			changes = changes || p.pending == nil && slices.ContainsFunc(p.followers, func(f *follower) bool {
				return !f.isCaughtUp() && (slices.Contains(p.isr, f.id) || f.isFetching() && !f.throttled)
			})
		}
	})
	return changes
}

package broker

import (
	"slices"

	"kstate/model"
)

// Status is the little of a broker's state that is quick to get.
type Status struct {
	ID       int32
	Up       bool
	Session  int64 // with ZooKeeper; 0 if there is none
	Behavior Behavior
	Lost     []model.TopicPartition // the logs in failed directories; do not change the list
	Repaired bool                   // they will be back after a restart
}

// Status of this broker.
func (b *Broker) Status() (s Status) {
	b.c.look(func() { s = b.status() })
	return s
}

func (b *Broker) status() Status {
	s := Status{ID: b.id, Behavior: b.behavior, Lost: b.disk.lost, Repaired: slices.ContainsFunc(b.disk.dirs, func(dir *logDir) bool { return dir.repaired })}
	if r := b.run; r != nil && r.session != nil {
		s.Up, s.Session = r.up, r.session.conn.SessionID()
	}
	return s
}

// Statuses are those of all brokers after the last change, in order. It does not wait for a change that is
// under way, which can take seconds in a large cluster. Do not change the list.
func (c *Cluster) Statuses() []Status { return *c.statuses.Load() }

// publishStatuses runs under the lock, after each change.
func (c *Cluster) publishStatuses() {
	if slices.EqualFunc(c.Statuses(), c.order, func(s Status, id int32) bool { return s.same(c.brokers[id].status()) }) {
		return
	}
	all := make([]Status, len(c.order))
	for i, id := range c.order {
		all[i] = c.brokers[id].status()
	}
	c.statuses.Store(&all)
}

func (s Status) same(o Status) bool {
	sameLost := len(s.Lost) == len(o.Lost) && (len(s.Lost) == 0 || &s.Lost[0] == &o.Lost[0]) // the list is replaced, never changed
	return sameLost && s.ID == o.ID && s.Up == o.Up && s.Session == o.Session && s.Behavior == o.Behavior && s.Repaired == o.Repaired
}

// ChangesISR tells whether the broker, as a leader, is going to change an ISR without anything else happening.
// A follower that a throttle holds back does not count.
func (b *Broker) ChangesISR() (changes bool) {
	b.c.look(func() {
		if !b.works() {
			return
		}
		changes = len(b.run.replicas.unsent) > 0
		for _, p := range b.run.replicas.parts {
			changes = changes || p.pending == nil && slices.ContainsFunc(p.followers, func(f *follower) bool {
				return !f.caughtUp && (slices.Contains(p.isr, f.id) || f.fetching && !f.throttled)
			})
		}
	})
	return changes
}

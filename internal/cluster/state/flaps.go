package state

import (
	"maps"
	"slices"
	"time"

	"kstate/model"
)

// What happens flapLimit times within FlapWindow is flapping. An upgrade restarts each broker twice.
const (
	flapLimit  = 3
	FlapWindow = 10 * time.Minute
)

// Flaps holds the brokers that keep reregistering and the replicas that keep dropping out of the
// ISR, with a count for each. It is immutable.
type Flaps struct {
	Registrations map[int32]int
	ISRExits      map[model.Replica]int
}

// A FlapTracker detects flapping brokers and replicas, which a single snapshot can't reveal. The
// zero value is ready to use.
type FlapTracker struct {
	registrations occurrences[int32]
	exits         occurrences[model.Replica]
	stopping      map[int32]bool // brokers seen in a controlled shutdown, whose next registration does not count
	returning     map[int32]bool // brokers that have registered, and joined no ISR since

	counted, newest int64 // zxids: a look at the past brings the same changes again
	due             int64 // when the Flaps must be worked out again
}

// occurrences maps each broker or replica to the times of its events, in Unix milliseconds.
type occurrences[K comparable] map[K][]int64

// frequent returns the event count of each key that has at least flapLimit events. It first
// discards events older than FlapWindow.
func (o occurrences[K]) frequent(now int64) map[K]int {
	counts := map[K]int{}
	for subject, times := range o {
		times = slices.DeleteFunc(times, func(at int64) bool { return now-at > FlapWindow.Milliseconds() })
		o[subject] = times
		switch {
		case len(times) == 0:
			delete(o, subject)
		case len(times) >= flapLimit && times[flapLimit-1] <= now:
			counts[subject] = len(times)
		}
	}
	return counts
}

// NoteZnode records a znode change that is about to be applied to s. Changes before the first
// Update are not counted.
func (t *FlapTracker) NoteZnode(s *Cluster, z *model.Znode, now int64) {
	t.newest = max(t.newest, z.Stat.Mzxid)
	if t.exits == nil || z.Stat.Mzxid <= t.counted {
		return
	}
	switch ref := model.ParsePath(z.Path); ref.Kind {
	case model.BrokerZnode:
		if was, up := s.registered[ref.Broker]; !up || was.Epoch != z.Stat.Czxid {
			if !t.stopping[ref.Broker] {
				t.registrations[ref.Broker] = append(t.registrations[ref.Broker], now)
			}
			delete(t.stopping, ref.Broker)
			t.returning[ref.Broker] = true
			t.due = 0
		}
	case model.PartitionStateZnode:
		for _, id := range t.noteISR(s, ref.TopicPartition(), z) {
			r := model.Replica{TopicPartition: ref.TopicPartition(), Broker: id}
			t.exits[r] = append(t.exits[r], now)
			if len(t.exits[r]) >= flapLimit {
				t.due = 0
			}
		}
	}
}

// noteISR returns the followers that tp's leader removed from the ISR when it wrote the new state
// z. It returns nil if the leader epoch changed. Such a write comes from the controller, which
// removes replicas for a shutdown, reassignment or deletion.
func (t *FlapTracker) noteISR(s *Cluster, tp model.TopicPartition, z *model.Znode) (dropouts []int32) {
	was := s.cluster.Leadership(tp)
	now, _ := decodeState(z)
	if was == nil || now.leadership == nil {
		return nil
	}
	for _, id := range model.Without(now.leadership.ISR, was.ISR) {
		delete(t.stopping, id)
		delete(t.returning, id)
	}
	left := model.Without(was.ISR, now.leadership.ISR)
	if was.LeaderEpoch == now.leadership.LeaderEpoch {
		return left
	}
	for _, id := range left {
		_, registered := s.registered[id] // one that has crashed loses its registration first
		stays := slices.Contains(s.cluster.Assignment(tp).Target(), id) && !s.Lookup(model.DeleteTopicPath(tp.Topic)).Exists
		if registered && stays && !t.returning[id] { // the controller may handle a crash only after the return
			t.stopping[id] = true
		}
	}
	return nil
}

// Update recomputes s.Flaps at most once every 10 seconds and reports whether the result changed.
func (t *FlapTracker) Update(s *Cluster, now int64) (changed bool) {
	const period = 10_000 // ms
	if t.exits == nil {
		t.registrations = occurrences[int32]{}
		t.returning = map[int32]bool{}
		t.stopping = map[int32]bool{}
		t.exits = occurrences[model.Replica]{}
	}
	t.counted = t.newest
	if now < t.due && now >= t.due-period {
		return false
	}
	t.due = now + period
	was := s.flaps
	s.flaps = Flaps{t.registrations.frequent(now), t.exits.frequent(now)}
	return !maps.Equal(was.Registrations, s.flaps.Registrations) || !maps.Equal(was.ISRExits, s.flaps.ISRExits)
}

// Flaps returns the flapping brokers and replicas. The result is empty unless a FlapTracker is
// updating the cluster.
func (s *Cluster) Flaps() Flaps { return s.flaps }

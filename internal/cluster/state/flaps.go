package state

import (
	"maps"
	"slices"
	"time"

	"kstate/model"
	"kstate/model/znode"
)

// An event counts as flapping if it happens flapLimit times within FlapWindow. The limit is three
// because an upgrade restarts each broker twice.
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

// A FlapTracker detects flapping brokers and replicas, which a single snapshot can't reveal. It
// counts two kinds of events: a broker that registers without having shut down cleanly, and a
// follower that its leader drops from the ISR. The zero value is ready to use.
type FlapTracker struct {
	started bool // Update has been called, and has made the maps

	registrations eventTimes[int32]
	isrExits      eventTimes[model.Replica]
	phases        map[int32]restartPhase // by broker

	// Viewing the cluster's past replays changes, which must not be counted twice.
	newestZxid  int64 // the highest zxid of any change
	countedZxid int64 // newestZxid at the last Update; changes up to this one are ignored

	nextUpdateAt int64 // when Update must recompute the Flaps, in Unix milliseconds; 0 for at once
}

// A restartPhase says how far a broker has got in a restart. A clean restart goes from
// brokerRunning through brokerStopping and brokerReturning back to brokerRunning. A crash skips
// brokerStopping.
type restartPhase uint8

const (
	brokerRunning   restartPhase = iota
	brokerStopping               // it was seen in a controlled shutdown, so its next registration doesn't count
	brokerReturning              // it has registered, but has not joined any ISR since
)

// eventTimes maps each broker or replica to the times of its events, in Unix milliseconds.
type eventTimes[K comparable] map[K][]int64

// dropExpired discards the events that are older than FlapWindow.
func (e eventTimes[K]) dropExpired(now int64) {
	for key, times := range e {
		e[key] = slices.DeleteFunc(times, func(at int64) bool { return now-at > FlapWindow.Milliseconds() })
		if len(e[key]) == 0 {
			delete(e, key)
		}
	}
}

// frequent returns the event count of each key that had reached flapLimit events by the given time.
func (e eventTimes[K]) frequent(now int64) map[K]int {
	counts := map[K]int{}
	for key, times := range e {
		if len(times) >= flapLimit && times[flapLimit-1] <= now {
			counts[key] = len(times)
		}
	}
	return counts
}

// NoteZnode records a znode change that is about to be applied to s. Changes before the first
// Update are not counted.
func (t *FlapTracker) NoteZnode(s *Cluster, z *model.Znode, now int64) {
	t.newestZxid = max(t.newestZxid, z.Stat.Mzxid)
	if !t.started || z.Stat.Mzxid <= t.countedZxid {
		return
	}

	switch ref := znode.ParsePath(z.Path); ref.Kind {
	case znode.BrokerKind:
		// A broker's epoch is the zxid that created its znode, so a mere rewrite keeps it.
		if previous, wasUp := s.registered[ref.Broker]; !wasUp || previous.Epoch != z.Stat.Czxid {
			t.recordRegistration(ref.Broker, now)
		}
	case znode.PartitionStateKind:
		t.recordStateChange(s, ref.TopicPartition(), z, now)
	}
}

// recordRegistration counts a new registration of broker id, unless it follows a controlled shutdown.
func (t *FlapTracker) recordRegistration(id int32, now int64) {
	if t.phases[id] != brokerStopping {
		t.registrations[id] = append(t.registrations[id], now)
	}
	t.phases[id] = brokerReturning
	t.nextUpdateAt = 0
}

// recordStateChange records which replicas join or leave tp's ISR with the new state z.
func (t *FlapTracker) recordStateChange(s *Cluster, tp model.TopicPartition, z *model.Znode, now int64) {
	before := s.cluster.Leadership(tp)
	decoded, _ := decodeState(z)
	after := decoded.leadership
	if before == nil || after == nil {
		return
	}

	for _, id := range model.Without(after.ISR, before.ISR) {
		t.phases[id] = brokerRunning
	}

	// Only the controller changes the leader epoch. It removes replicas for reasons of its own, such
	// as a shutdown, whereas the leader removes followers that lag.
	writtenByLeader := before.LeaderEpoch == after.LeaderEpoch
	for _, id := range model.Without(before.ISR, after.ISR) {
		if writtenByLeader {
			t.recordISRExit(model.Replica{TopicPartition: tp, Broker: id}, now)
		} else if t.isControlledShutdown(s, tp, id) {
			t.phases[id] = brokerStopping
		}
	}
}

func (t *FlapTracker) recordISRExit(r model.Replica, now int64) {
	t.isrExits[r] = append(t.isrExits[r], now)
	if len(t.isrExits[r]) >= flapLimit {
		t.nextUpdateAt = 0
	}
}

// isControlledShutdown reports whether the controller is removing broker id from tp's ISR because
// of a controlled shutdown, as opposed to a crash, a reassignment or a topic deletion.
func (t *FlapTracker) isControlledShutdown(s *Cluster, tp model.TopicPartition, id int32) bool {
	// A broker that has crashed loses its registration first. But it may be registered again by the
	// time the controller handles the crash, and is then in the phase brokerReturning.
	_, registered := s.registered[id]
	keepsReplica := slices.Contains(s.cluster.Assignment(tp).Target(), id) &&
		!s.Lookup(znode.DeleteTopicPath(tp.Topic)).Exists
	return registered && keepsReplica && t.phases[id] != brokerReturning
}

// Update recomputes s.Flaps and reports whether the result changed. It does so at most once every
// 10 seconds, unless a new event may have changed the result.
func (t *FlapTracker) Update(s *Cluster, now int64) (changed bool) {
	const periodMillis = 10_000

	if !t.started {
		t.started = true
		t.registrations = eventTimes[int32]{}
		t.isrExits = eventTimes[model.Replica]{}
		t.phases = map[int32]restartPhase{}
	}
	t.countedZxid = t.newestZxid

	// The last result is also out of date if time has gone back, as it does in a view of the past.
	isUpToDate := now < t.nextUpdateAt && now >= t.nextUpdateAt-periodMillis
	if isUpToDate {
		return false
	}
	t.nextUpdateAt = now + periodMillis

	t.registrations.dropExpired(now)
	t.isrExits.dropExpired(now)

	previous := s.flaps
	s.flaps = Flaps{Registrations: t.registrations.frequent(now), ISRExits: t.isrExits.frequent(now)}
	return !maps.Equal(previous.Registrations, s.flaps.Registrations) ||
		!maps.Equal(previous.ISRExits, s.flaps.ISRExits)
}

// Flaps returns the flapping brokers and replicas. The result is empty unless a FlapTracker is
// updating the cluster.
func (s *Cluster) Flaps() Flaps { return s.flaps }

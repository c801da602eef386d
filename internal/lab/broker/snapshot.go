package broker

import (
	"maps"
	"slices"

	"kstate/model"
)

// A Snapshot is an independent copy of a broker's state at one moment.
type Snapshot struct {
	ID              int32
	Up              bool
	Stopping        bool
	Port            int32
	Epoch           int64 // broker epoch; -1 when it is not registered
	ControllerEpoch int32 // highest seen since the start
	Controller      int32 // by its metadata cache; -1: none
	Alive           []int32
	Cached          []model.TopicPartition // partitions in its metadata cache, sorted
	Hosted          []Hosted               // sorted; nothing when it is down
	Dirs            []LogDir
}

// Hosted describes one replica on a broker.
type Hosted struct {
	model.TopicPartition
	TopicID         model.Uuid
	Dir             string // of its log; "" when it has none yet
	Offline         bool   // its directory failed
	Leader          int32  // -1: not told yet
	LeaderEpoch     int32  // -1: not told yet
	PartitionEpoch  int32
	ControllerEpoch int32
	Replicas        []int32
	Adding          []int32
	Removing        []int32
	Fetching        bool    // from the leader
	ISR             []int32 // as the leader: committed
	Pending         []int32 // as the leader: proposed, not decided
	CaughtUp        []int32 // as the leader: followers that have everything, sorted
}

// Snapshot returns a copy of the broker's current state.
func (b *Broker) Snapshot() (s Snapshot) {
	b.cluster.withLock(func() { s = b.snapshot() })
	return s
}

// Dirs returns the broker's log directories. It is cheaper than taking a full Snapshot.
func (b *Broker) Dirs() (dirs []LogDir) {
	b.cluster.withLock(func() { dirs = b.disk.Dirs() })
	return dirs
}

// Find returns the broker's replica of tp and reports whether it has one.
func (s Snapshot) Find(tp model.TopicPartition) (Hosted, bool) {
	i, ok := slices.BinarySearchFunc(s.Hosted, tp, func(h Hosted, tp model.TopicPartition) int { return h.TopicPartition.Compare(tp) })
	if !ok {
		return Hosted{}, false
	}
	return s.Hosted[i], true
}

func (b *Broker) snapshot() Snapshot {
	s := Snapshot{ID: b.id, Port: b.port, Epoch: unknownBrokerEpoch, Controller: model.NoLeader, Dirs: b.disk.Dirs()}
	if b.process == nil {
		return s
	}
	r := b.process.replicas
	s.Up = b.isUp()
	s.Stopping = b.process.phase == phaseShuttingDown || b.process.phase == phaseClosing
	s.Epoch, s.ControllerEpoch, s.Controller = r.brokerEpoch, r.controllerEpoch, r.cache.controller
	s.Alive = slices.Sorted(maps.Keys(r.cache.brokers))
	for _, c := range r.Cached() {
		s.Cached = append(s.Cached, c.TopicPartition)
	}
	for _, tp := range r.sortedPartitions() {
		s.Hosted = append(s.Hosted, r.describe(r.partitions[tp]))
	}
	return s
}

func (r *Replicas) describe(p *partition) Hosted {
	h := Hosted{TopicPartition: p.tp, TopicID: p.topicID, Offline: p.offline, Leader: p.leader, LeaderEpoch: p.leaderEpoch,
		PartitionEpoch: p.partitionEpoch, ControllerEpoch: p.controllerEpoch, Replicas: slices.Clone(p.replicas),
		Adding: slices.Clone(p.adding), Removing: slices.Clone(p.removing), Fetching: p.fetching, ISR: slices.Clone(p.isr)}
	if p.log != nil {
		h.Dir = p.log.dir.path
	}
	if p.pending != nil {
		h.Pending = slices.Clone(p.pending.To.ISR)
	}
	for _, f := range p.followers {
		if f.isCaughtUp() {
			h.CaughtUp = append(h.CaughtUp, f.id)
		}
	}
	slices.Sort(h.CaughtUp)
	return h
}

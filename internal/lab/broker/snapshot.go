package broker

import (
	"maps"
	"slices"

	"kstate/model"
)

// A Snapshot is an independent copy of a broker's state at one moment.
type Snapshot struct {
	ID       int32
	Up       bool
	Stopping bool
	Port     int32

	Epoch           int64 // the broker epoch, or -1 if the broker is not registered
	ControllerEpoch int32 // the highest one that the broker has seen since it started

	// The contents of the metadata cache.
	Controller int32                  // model.NoLeader if there is none
	Alive      []int32                // the live brokers, sorted
	Cached     []model.TopicPartition // sorted

	Hosted []Hosted // sorted by partition; empty while the broker is down
	Dirs   []LogDir
}

// Hosted describes one replica on a broker.
type Hosted struct {
	model.TopicPartition
	TopicID model.Uuid
	Dir     string // the directory of its log, or "" if it has no log
	Offline bool   // its directory has failed

	// The state from the controller. Leader and LeaderEpoch are -1 until it has been received.
	Leader          int32
	LeaderEpoch     int32
	PartitionEpoch  int32
	ControllerEpoch int32
	Replicas        []int32
	Adding          []int32
	Removing        []int32

	Fetching bool // the replica is a follower that fetches from the leader

	// These fields are set only on the leader.
	ISR      []int32 // the committed ISR
	Pending  []int32 // the proposed ISR, while it is not confirmed
	CaughtUp []int32 // the followers that have the whole log, sorted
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
	i, found := slices.BinarySearchFunc(s.Hosted, tp, func(h Hosted, tp model.TopicPartition) int {
		return h.TopicPartition.Compare(tp)
	})
	if !found {
		return Hosted{}, false
	}
	return s.Hosted[i], true
}

func (b *Broker) snapshot() Snapshot {
	s := Snapshot{ID: b.id, Port: b.port, Epoch: unknownBrokerEpoch, Controller: model.NoLeader, Dirs: b.disk.Dirs()}
	if b.process == nil {
		return s
	}

	s.Up = b.isUp()
	s.Stopping = b.process.phase == phaseShuttingDown || b.process.phase == phaseClosing

	r := b.process.replicas
	s.Epoch = r.brokerEpoch
	s.ControllerEpoch = r.controllerEpoch
	s.Controller = r.cache.controller
	s.Alive = slices.Sorted(maps.Keys(r.cache.brokers))
	for _, c := range r.Cached() {
		s.Cached = append(s.Cached, c.TopicPartition)
	}
	s.Hosted = r.Hosted()
	return s
}

// Hosted returns a description of each replica on the broker, sorted by partition.
func (r *Replicas) Hosted() []Hosted {
	var hosted []Hosted
	for _, tp := range r.sortedPartitions() {
		hosted = append(hosted, r.partitions[tp].describe())
	}
	return hosted
}

func (p *partition) describe() Hosted {
	h := Hosted{
		TopicPartition:  p.tp,
		TopicID:         p.topicID,
		Offline:         p.offline,
		Leader:          p.leader,
		LeaderEpoch:     p.leaderEpoch,
		PartitionEpoch:  p.partitionEpoch,
		ControllerEpoch: p.controllerEpoch,
		Replicas:        slices.Clone(p.replicas),
		Adding:          slices.Clone(p.adding),
		Removing:        slices.Clone(p.removing),
		Fetching:        p.fetching,
		ISR:             slices.Clone(p.isr),
	}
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

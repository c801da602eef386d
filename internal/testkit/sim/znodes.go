package sim

import (
	"encoding/binary"

	"kstate/internal/zk/server"
	"kstate/model"
	"kstate/model/znode"
)

// The methods in this file read and change ZooKeeper directly, without a session and without
// network delay. The simulated operators and the checks use them.

const noSession = 0

func (s *Sim) apply(op server.Op) server.Code {
	result, _ := s.store.Apply(noSession, op)
	return result.Code
}

// createZnode creates a persistent znode and its missing parents.
func (s *Sim) createZnode(path string, data []byte) server.Code {
	for i := 1; i < len(path); i++ {
		if parent := path[:i]; path[i] == '/' && !s.hasZnode(parent) {
			s.apply(server.Create(parent, nil, 0))
		}
	}
	return s.apply(server.Create(path, data, 0))
}

func (s *Sim) hasZnode(path string) bool {
	_, code := s.store.Exists(path)
	return code == server.OK
}

func (s *Sim) deleteRecursive(path string) {
	children, _, _ := s.store.Children(path)
	for _, child := range children {
		s.deleteRecursive(path + "/" + child)
	}
	s.apply(server.Delete(path, server.AnyVersion))
}

// partitionState reads a partition's state znode. ok is false if the znode is missing or invalid.
func (s *Sim) partitionState(tp model.TopicPartition) (state model.LeaderIsrAndControllerEpoch, stat server.Stat, ok bool) {
	path := znode.TopicPartitionStatePath(tp)
	data, stat, code := s.store.Get(path)
	if code != server.OK {
		return state, stat, false
	}
	state, present, err := znode.DecodePartitionState(path, data)
	state.PartitionEpoch = stat.Version
	return state, stat, present && err == nil
}

// assignment reads a topic's znode. It returns false if the znode is missing or invalid.
func (s *Sim) assignment(topic string) (znode.TopicAssignment, bool) {
	path := znode.TopicPath(topic)
	data, _, code := s.store.Get(path)
	if code != server.OK {
		return znode.TopicAssignment{}, false
	}
	assignment, present, err := znode.DecodeTopic(path, data)
	return assignment, present && err == nil
}

// topics returns the names of the topics that have a znode.
func (s *Sim) topics() []string {
	names, _, _ := s.store.Children(znode.TopicsPath)
	return names
}

// seededBytes is a deterministic random source for the embedded ZooKeeper. The same initial state
// always produces the same bytes.
type seededBytes struct{ state uint64 }

func (r *seededBytes) Read(p []byte) (int, error) {
	const increment = 0x9e3779b97f4a7c15 // as in SplitMix64
	for i := 0; i < len(p); i += 8 {
		r.state += increment
		var chunk [8]byte
		binary.BigEndian.PutUint64(chunk[:], r.state^(r.state>>29))
		copy(p[i:], chunk[:])
	}
	return len(p), nil
}

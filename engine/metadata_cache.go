package engine

import (
	"maps"
	"slices"

	"kstate/internal/util/cow"
	"kstate/model"
)

// A metadataCache records the partition leaders that the controller last sent to the brokers. Admin
// requests use it to look up topics and to wait for their changes to take effect. In Kafka, they
// use the metadata cache of the controller's own broker.
// Kafka: ZkMetadataCache.
type metadataCache struct{ topics cow.Map[*cachedTopic] }

// A cachedTopic maps a topic's partition numbers to their leaders. A missing partition maps to
// noEntry. Negative and very large partition numbers, which occur only in a corrupt topic znode,
// are stored in the sparse field.
//
// A cachedTopic that is shared with a forked engine is copied before it is modified.
type cachedTopic struct {
	gen     uint64
	leaders []int32
	sparse  map[int32]int32
	entries int
}

const (
	noEntry int32 = -3
	dense         = 1 << 20
)

// merge adds the partitions of an UpdateMetadata request. A leader of -2 removes the
// partition. When the last one is gone, the topic is, too.
func (m *metadataCache) merge(gen uint64, list []model.UpdateMetadataEntry) {
	var t *cachedTopic
	for i := range list {
		x := &list[i]
		if i == 0 || list[i-1].Topic != x.Topic {
			t = nil
		}
		removed := x.Leadership.Leader == model.LeaderDuringDelete
		if removed && !m.has(x.Topic) {
			continue
		}
		if t == nil {
			t = m.own(gen, x.Topic)
		}
		switch {
		case !removed:
			t.put(x.Partition, x.Leadership.Leader)
		case t.remove(x.Partition):
			cow.Remove(&m.topics, gen, x.Topic)
			t = nil
		}
	}
}

// forgetDeleted removes the topics that have lost partitions under another controller: they were deleted, and perhaps
// created again. A broker would have heard of that, but this cache has only its own controller's requests.
func (m *metadataCache) forgetDeleted(gen uint64, memory *model.View) {
	for _, name := range cow.Keys(&m.topics) {
		if !memory.KnowsTopic(name) || memory.Topic(name).PartitionCount() < m.partitions(name) {
			cow.Remove(&m.topics, gen, name)
		}
	}
}

// own returns a topic that may be changed. If there is none, it adds one.
func (m *metadataCache) own(gen uint64, topic string) *cachedTopic {
	t, ok := cow.Get(&m.topics, topic)
	if ok && t.gen == gen {
		return t
	}
	own := &cachedTopic{gen: gen}
	if ok {
		own.leaders = slices.Clone(t.leaders)
		own.sparse = maps.Clone(t.sparse)
		own.entries = t.entries
	}
	cow.Put(&m.topics, gen, topic, own)
	return own
}

func (m *metadataCache) topic(name string) *cachedTopic {
	t, _ := cow.Get(&m.topics, name)
	return t
}

// at points to the leader of a partition. If there is no place for it, grow makes one;
// without grow the result is nil.
func (t *cachedTopic) at(partition int32, grow bool) *int32 {
	if t == nil || (!grow && int(partition) >= len(t.leaders)) {
		return nil
	}
	for len(t.leaders) <= int(partition) {
		t.leaders = append(t.leaders, noEntry)
	}
	return &t.leaders[partition]
}

func (t *cachedTopic) get(partition int32) int32 {
	if t != nil && odd(partition) {
		if leader, ok := t.sparse[partition]; ok {
			return leader
		}
		return noEntry
	}
	if p := t.at(partition, false); p != nil {
		return *p
	}
	return noEntry
}

func (t *cachedTopic) put(partition, leader int32) {
	if t.get(partition) == noEntry {
		t.entries++
	}
	if !odd(partition) {
		*t.at(partition, true) = leader
		return
	}
	if t.sparse == nil {
		t.sparse = map[int32]int32{}
	}
	t.sparse[partition] = leader
}

// remove removes a partition, and tells whether the topic has none left.
func (t *cachedTopic) remove(partition int32) bool {
	if t.get(partition) != noEntry {
		t.put(partition, noEntry)
		t.entries--
		delete(t.sparse, partition)
	}
	return t.entries == 0
}

func (m *metadataCache) has(topic string) bool { return cow.Has(&m.topics, topic) }

// partitions is how many of the topic's partitions are known.
func (m *metadataCache) partitions(topic string) int {
	if t := m.topic(topic); t != nil {
		return t.entries
	}
	return 0
}

// led tells whether the partition has a leader.
func (m *metadataCache) led(topic string, partition int32) bool {
	return m.topic(topic).get(partition) >= 0
}

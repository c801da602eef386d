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
//
// An engine shares the cache with its forks, copy-on-write. The methods that modify it therefore
// take gen, the engine's generation number, which changes with each fork. Data from an earlier
// generation may be shared, and is copied before it is modified. See package cow.
// Kafka: ZkMetadataCache.
type metadataCache struct {
	topics cow.Map[*cachedTopic]
}

// A cachedTopic maps a topic's partition numbers to their leaders.
type cachedTopic struct {
	gen            uint64 // the generation that may modify it in place
	partitionCount int    // how many partitions are cached

	// leaders is indexed by partition number, with partitionNotCached in the gaps. Negative and very
	// large partition numbers, which occur only in a corrupt topic znode, are stored in sparse.
	leaders []int32
	sparse  map[int32]int32
}

// partitionNotCached stands in for the leader of a partition that isn't in the cache. It differs
// from model.NoLeader (-1) and model.LeaderDuringDelete (-2).
const partitionNotCached int32 = -3

// merge applies the entries of an UpdateMetadata request. An entry whose leader is
// model.LeaderDuringDelete removes its partition. A topic is removed with its last partition.
func (m *metadataCache) merge(gen uint64, updates []model.UpdateMetadataEntry) {
	// A topic's entries are adjacent, so the topic is looked up once and then reused.
	var topic *cachedTopic
	for i := range updates {
		update := &updates[i]
		if i > 0 && update.Topic != updates[i-1].Topic {
			topic = nil
		}

		isDeletion := update.Leadership.Leader == model.LeaderDuringDelete
		if isDeletion && !m.has(update.Topic) {
			continue
		}
		if topic == nil {
			topic = m.writableTopic(gen, update.Topic)
		}
		if !isDeletion {
			topic.put(update.Partition, update.Leadership.Leader)
			continue
		}

		topic.remove(update.Partition)
		if topic.partitionCount == 0 {
			cow.Remove(&m.topics, gen, update.Topic)
			topic = nil
		}
	}
}

// forgetDeleted removes the topics that are missing from current or have fewer partitions there.
// They were deleted under another controller, and perhaps created again. A broker would have heard
// of that, but this cache sees only the requests of its own controller.
func (m *metadataCache) forgetDeleted(gen uint64, current *model.View) {
	for _, name := range cow.Keys(&m.topics) {
		if !current.KnowsTopic(name) || current.Topic(name).PartitionCount() < m.partitionCount(name) {
			cow.Remove(&m.topics, gen, name)
		}
	}
}

// writableTopic returns the named topic for modification. It first adds the topic if it is missing,
// or copies it if it may be shared with a fork.
func (m *metadataCache) writableTopic(gen uint64, name string) *cachedTopic {
	existing, found := cow.Get(&m.topics, name)
	if found && existing.gen == gen {
		return existing
	}

	writable := &cachedTopic{gen: gen}
	if found {
		writable.partitionCount = existing.partitionCount
		writable.leaders = slices.Clone(existing.leaders)
		writable.sparse = maps.Clone(existing.sparse)
	}
	cow.Put(&m.topics, gen, name, writable)
	return writable
}

// topic returns the named topic for reading, or nil if it isn't cached.
func (m *metadataCache) topic(name string) *cachedTopic {
	t, _ := cow.Get(&m.topics, name)
	return t
}

func (m *metadataCache) has(topic string) bool { return cow.Has(&m.topics, topic) }

// partitionCount returns how many of a topic's partitions are cached.
func (m *metadataCache) partitionCount(topic string) int {
	if t := m.topic(topic); t != nil {
		return t.partitionCount
	}
	return 0
}

// hasLeader reports whether a partition is cached and has a leader.
func (m *metadataCache) hasLeader(topic string, partition int32) bool {
	return m.topic(topic).get(partition) >= 0
}

// get returns a partition's leader, or partitionNotCached. The receiver may be nil.
func (t *cachedTopic) get(partition int32) int32 {
	if t == nil {
		return partitionNotCached
	}
	if isSparsePartition(partition) {
		if leader, ok := t.sparse[partition]; ok {
			return leader
		}
		return partitionNotCached
	}
	if int(partition) < len(t.leaders) {
		return t.leaders[partition]
	}
	return partitionNotCached
}

// put sets a partition's leader, adding the partition if necessary.
func (t *cachedTopic) put(partition, leader int32) {
	if t.get(partition) == partitionNotCached {
		t.partitionCount++
	}

	if isSparsePartition(partition) {
		if t.sparse == nil {
			t.sparse = map[int32]int32{}
		}
		t.sparse[partition] = leader
		return
	}

	for len(t.leaders) <= int(partition) {
		t.leaders = append(t.leaders, partitionNotCached)
	}
	t.leaders[partition] = leader
}

// remove removes a partition if it is cached.
func (t *cachedTopic) remove(partition int32) {
	if t.get(partition) == partitionNotCached {
		return
	}

	t.partitionCount--
	if isSparsePartition(partition) {
		delete(t.sparse, partition)
	} else {
		t.leaders[partition] = partitionNotCached
	}
}

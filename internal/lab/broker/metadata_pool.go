package broker

import (
	"cmp"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/model"
)

// The brokers of a cluster nearly always receive the same metadata. This file keeps the memory and
// time for their caches from growing with partitions times brokers, in two ways:
//
//   - Cache entries are immutable, and a metadataPool lets brokers share those that are equal.
//   - A topicUpdate remembers its results, so only the first broker with a given entry computes the
//     new one. The others look it up.

// partitionMetadata is a partition's entry in a broker's metadata cache.
type partitionMetadata = kmsg.UpdateMetadataRequestTopicPartition

// topicMetadata is a topic's entry in a broker's metadata cache. It is immutable because brokers
// share it. Its methods treat nil as a topic with no ID and no partitions.
type topicMetadata struct {
	id         model.Uuid
	partitions []*partitionMetadata // sorted by number
}

func (t *topicMetadata) allPartitions() []*partitionMetadata {
	if t == nil {
		return nil
	}
	return t.partitions
}

func (t *topicMetadata) topicID() model.Uuid {
	if t == nil {
		return model.Uuid{}
	}
	return t.id
}

// partition returns the partition with the given number, or nil.
func (t *topicMetadata) partition(number int32) *partitionMetadata {
	if i, found := t.search(number); found {
		return t.partitions[i]
	}
	return nil
}

// search returns the index at which a partition is, or would be inserted.
func (t *topicMetadata) search(number int32) (index int, found bool) {
	return slices.BinarySearchFunc(t.allPartitions(), number, func(p *partitionMetadata, number int32) int {
		return cmp.Compare(p.Partition, number)
	})
}

// A metadataPool lets a cluster's brokers share identical topic metadata. It has an entry for every
// topic that any of them has seen.
type metadataPool map[string]*pooledTopic

type pooledTopic struct {
	index  int            // the topic's position in each broker's metadataCache.topics
	latest *topicMetadata // the entry that any broker computed last
}

// add adds a topic to the pool if it is missing, and returns its entry.
func (pool metadataPool) add(name string) *pooledTopic {
	if pool[name] == nil {
		pool[name] = &pooledTopic{index: len(pool)}
	}
	return pool[name]
}

// intern returns the pooled partition that equals p, or else a copy of p. Keeping p itself would
// keep its whole request in memory.
func (pooled *pooledTopic) intern(p *partitionMetadata) *partitionMetadata {
	if existing := pooled.latest.partition(p.Partition); existing != nil && samePartitionState(existing, p) {
		return existing
	}
	return new(*p)
}

func samePartitionState(a, b *partitionMetadata) bool {
	return a.Leader == b.Leader &&
		a.LeaderEpoch == b.LeaderEpoch &&
		a.ZKVersion == b.ZKVersion &&
		slices.Equal(a.Replicas, b.Replicas) &&
		slices.Equal(a.ISR, b.ISR) &&
		slices.Equal(a.OfflineReplicas, b.OfflineReplicas)
}

// A metadataUpdate is a decoded UpdateMetadata request, shared by all the brokers in a metadataPool
// that receive it.
type metadataUpdate struct {
	request *kmsg.UpdateMetadataRequest
	brokers map[int32]*liveBroker
	topics  []topicUpdate
}

// A topicUpdate is the part of an UpdateMetadata request that concerns one topic.
type topicUpdate struct {
	name       string
	id         *model.Uuid // nil in the versions that don't group partitions by topic
	partitions []partitionMetadata
	results    []topicChange // one for each distinct entry that the update was applied to
}

type topicChange struct{ from, to *topicMetadata }

func newMetadataUpdate(req *kmsg.UpdateMetadataRequest) *metadataUpdate {
	u := &metadataUpdate{request: req, brokers: map[int32]*liveBroker{}}
	for i := range req.LiveBrokers {
		b := &req.LiveBrokers[i]
		u.brokers[b.ID] = &liveBroker{endpoints: decodeEndpoints(req.Version, b), rack: b.Rack}
	}

	// Older versions have a flat list of partitions. Split it into runs with the same topic.
	rest := req.PartitionStates
	for len(rest) > 0 {
		topic := rest[0].Topic
		count := 1
		for count < len(rest) && rest[count].Topic == topic {
			count++
		}
		u.topics = append(u.topics, topicUpdate{name: topic, partitions: rest[:count]})
		rest = rest[count:]
	}

	for _, t := range req.TopicStates {
		id := model.Uuid(t.TopicID)
		u.topics = append(u.topics, topicUpdate{name: t.Topic, id: &id, partitions: t.PartitionStates})
	}
	return u
}

// apply returns the entry that results from applying u to from. It records the result in u and in
// pooled, for other brokers to reuse.
func (u *topicUpdate) apply(from *topicMetadata, pooled *pooledTopic) *topicMetadata {
	for _, change := range u.results {
		if change.from == from {
			return change.to
		}
	}

	merged := u.merge(from, pooled)
	alreadyPooled := merged.id == pooled.latest.topicID() && slices.Equal(merged.partitions, pooled.latest.allPartitions())
	if !alreadyPooled {
		pooled.latest = merged
	}
	u.results = append(u.results, topicChange{from: from, to: pooled.latest})
	return pooled.latest
}

// merge returns a copy of from with u's partitions added or replaced. It removes the partitions that
// are being deleted, and removes the topic ID along with the last one.
func (u *topicUpdate) merge(from *topicMetadata, pooled *pooledTopic) *topicMetadata {
	to := &topicMetadata{id: from.topicID(), partitions: slices.Clone(from.allPartitions())}
	if u.id != nil {
		to.id = *u.id
	}

	for n := range u.partitions {
		p := &u.partitions[n]
		i, found := to.search(p.Partition)
		deleted := p.Leader == model.LeaderDuringDelete
		switch {
		case !deleted && found:
			to.partitions[i] = pooled.intern(p)
		case !deleted:
			to.partitions = slices.Insert(to.partitions, i, pooled.intern(p))
		case found && len(to.partitions) == 1:
			*to = topicMetadata{}
		case found:
			to.partitions = slices.Delete(to.partitions, i, i+1)
		}
	}
	return to
}

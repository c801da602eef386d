package broker

import (
	"cmp"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/model"
)

// The brokers of a cluster are nearly always told the same. So their caches share what is equal, and only
// the first broker works out what a request changes: neither memory nor time grows with partitions x brokers.

// partitionMetadata is a partition's entry in a broker's metadata cache.
type partitionMetadata = kmsg.UpdateMetadataRequestTopicPartition

// topicMetadata is a topic's entry in a broker's metadata cache. It is immutable because brokers
// share it. A nil *topicMetadata has no partitions.
type topicMetadata struct {
	id         model.Uuid
	partitions []*partitionMetadata // in order
}

// allPartitions is empty for a topic that is not known.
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

func (t *topicMetadata) search(n int32) (int, bool) {
	return slices.BinarySearchFunc(t.allPartitions(), n, func(p *partitionMetadata, n int32) int { return cmp.Compare(p.Partition, n) })
}

// partition is nil if there is none of that number.
func (t *topicMetadata) partition(n int32) *partitionMetadata {
	if i, found := t.search(n); found {
		return t.partitions[i]
	}
	return nil
}

// A metadataPool lets a cluster's brokers share identical topic metadata. It has an entry for every
// topic that any of them has seen.
type metadataPool map[string]*pooledTopic

type pooledTopic struct {
	index  int            // in metadata.topics
	newest *topicMetadata // that was worked out
}

func (pool metadataPool) add(name string) *pooledTopic {
	if pool[name] == nil {
		pool[name] = &pooledTopic{index: len(pool)}
	}
	return pool[name]
}

// intern returns a partition that equals p.
func (pooled *pooledTopic) intern(p *partitionMetadata) *partitionMetadata {
	if o := pooled.newest.partition(p.Partition); o != nil && o.Leader == p.Leader && o.LeaderEpoch == p.LeaderEpoch && o.ZKVersion == p.ZKVersion &&
		slices.Equal(o.Replicas, p.Replicas) && slices.Equal(o.ISR, p.ISR) && slices.Equal(o.OfflineReplicas, p.OfflineReplicas) {
		return o
	}
	return new(*p) // p would keep its whole request alive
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
	id         *model.Uuid // nil if the version has no place for it
	partitions []partitionMetadata
	applied    []topicChange // one for each state in which it has found the topic
}

type topicChange struct{ from, to *topicMetadata }

func newMetadataUpdate(req *kmsg.UpdateMetadataRequest) *metadataUpdate {
	u := &metadataUpdate{request: req, brokers: map[int32]*liveBroker{}}
	for i := range req.LiveBrokers {
		b := &req.LiveBrokers[i]
		u.brokers[b.ID] = &liveBroker{endpoints: endpoints(req.Version, b), rack: b.Rack}
	}
	for rest := req.PartitionStates; len(rest) > 0; {
		n := 1
		for n < len(rest) && rest[n].Topic == rest[0].Topic {
			n++
		}
		u.topics, rest = append(u.topics, topicUpdate{name: rest[0].Topic, partitions: rest[:n]}), rest[n:]
	}
	for _, t := range req.TopicStates {
		u.topics = append(u.topics, topicUpdate{name: t.Topic, id: new(model.Uuid(t.TopicID)), partitions: t.PartitionStates})
	}
	return u
}

// apply returns what becomes of a topic.
func (u *topicUpdate) apply(from *topicMetadata, pooled *pooledTopic) *topicMetadata {
	if i := slices.IndexFunc(u.applied, func(c topicChange) bool { return c.from == from }); i >= 0 {
		return u.applied[i].to
	}
	to := u.merge(from, pooled)
	if to.id != pooled.newest.topicID() || !slices.Equal(to.partitions, pooled.newest.allPartitions()) {
		pooled.newest = to
	}
	u.applied = append(u.applied, topicChange{from, pooled.newest})
	return pooled.newest
}

// merge takes each partition in, or out when its topic is being deleted; the last one takes the id along.
func (u *topicUpdate) merge(from *topicMetadata, pooled *pooledTopic) *topicMetadata {
	to := &topicMetadata{id: from.topicID(), partitions: slices.Clone(from.allPartitions())}
	if u.id != nil {
		to.id = *u.id
	}
	for n := range u.partitions {
		p := &u.partitions[n]
		switch i, found := to.search(p.Partition); {
		case p.Leader != model.LeaderDuringDelete && found:
			to.partitions[i] = pooled.intern(p)
		case p.Leader != model.LeaderDuringDelete:
			to.partitions = slices.Insert(to.partitions, i, pooled.intern(p))
		case found && len(to.partitions) == 1:
			*to = topicMetadata{}
		case found:
			to.partitions = slices.Delete(to.partitions, i, i+1)
		}
	}
	return to
}

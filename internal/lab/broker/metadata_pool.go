package broker

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/model"
)

// metadataPool lets the brokers of a cluster share the entries of their caches. They are nearly always
// told the same, and a copy for each would take gigabytes in a large lab. A nil pool shares nothing.
type metadataPool struct {
	newest map[model.TopicPartition]*kmsg.UpdateMetadataRequestTopicPartition
}

// intern returns an entry that equals p.
func (pool *metadataPool) intern(topic string, p *kmsg.UpdateMetadataRequestTopicPartition) *kmsg.UpdateMetadataRequestTopicPartition {
	if pool == nil {
		return p
	}
	tp := model.TP(topic, p.Partition)
	if o := pool.newest[tp]; o != nil && o.Leader == p.Leader && o.LeaderEpoch == p.LeaderEpoch && o.ZKVersion == p.ZKVersion &&
		slices.Equal(o.Replicas, p.Replicas) && slices.Equal(o.ISR, p.ISR) && slices.Equal(o.OfflineReplicas, p.OfflineReplicas) {
		return o
	}
	own := new(*p) // p would keep its whole request alive
	pool.newest[tp] = own
	return own
}

func (pool *metadataPool) forget(topic string, partition int32) {
	if pool != nil {
		delete(pool.newest, model.TP(topic, partition))
	}
}

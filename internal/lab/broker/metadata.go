package broker

import (
	"maps"
	"slices"

	"kstate/model"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// A metadataCache holds what a broker has learned from UpdateMetadata requests, and is the source of
// its Metadata responses. The brokers of a cluster share the entries that are equal. See metadataPool.
//
// Kafka: ZkMetadataCache.
type metadataCache struct {
	controller int32                 // noController if there is none
	brokers    map[int32]*liveBroker // shared, so it must be replaced rather than modified
	topics     []*topicMetadata      // indexed by pooledTopic.index
	pool       metadataPool
}

const noController = model.NoLeader // both are -1 in the protocol

// A liveBroker describes a broker listed in the latest UpdateMetadata request.
type liveBroker struct {
	endpoints []model.Endpoint
	rack      *string
}

func newMetadataCache() *metadataCache {
	return &metadataCache{controller: noController, pool: metadataPool{}}
}

// find returns a topic's entry. For an unknown topic, that is nil or an entry without partitions.
func (m *metadataCache) find(name string) *topicMetadata {
	if pooled := m.pool[name]; pooled != nil && pooled.index < len(m.topics) {
		return m.topics[pooled.index]
	}
	return nil
}

func (m *metadataCache) hasTopic(name string) bool { return len(m.find(name).allPartitions()) > 0 }

// topicNames returns the names of the known topics, sorted.
func (m *metadataCache) topicNames() []string {
	names := slices.Sorted(maps.Keys(m.pool))
	return slices.DeleteFunc(names, func(name string) bool { return !m.hasTopic(name) })
}

func (m *metadataCache) isAlive(id int32) bool { return m.brokers[id] != nil }

// endpoint returns a broker's endpoint for a listener. It returns false if the broker is not alive
// or lacks that listener.
func (m *metadataCache) endpoint(id int32, listener string) (model.Endpoint, bool) {
	b := m.brokers[id]
	if b == nil {
		return model.Endpoint{}, false
	}
	for _, e := range b.endpoints {
		if e.Listener == listener {
			return e, true
		}
	}
	return model.Endpoint{}, false
}

// updateMetadata handles an UpdateMetadata request. The update u must have been made from req, or
// from a request that differs only in its broker epoch.
//
// Kafka: KafkaApis.handleUpdateMetadataRequest, ZkMetadataCache.updateMetadata.
func (r *Replicas) updateMetadata(req *kmsg.UpdateMetadataRequest, u *metadataUpdate) kmsg.Response {
	resp := req.ResponseKind().(*kmsg.UpdateMetadataResponse)
	resp.ErrorCode = r.acceptEpochs(req.BrokerEpoch, req.ControllerEpoch)
	if resp.ErrorCode != codeNone {
		return resp
	}

	previousBrokers := r.cache.brokers
	r.cache.apply(u)

	// A follower can join an ISR only while it is alive in the cache, so one may have been waiting.
	for id := range r.cache.brokers {
		if previousBrokers[id] == nil {
			r.touchExpandable()
			break
		}
	}
	return resp
}

// touchExpandable asks for a review of the partitions that this broker leads and in which a follower
// has caught up but is not in the ISR.
func (r *Replicas) touchExpandable() {
	for tp, p := range r.partitions {
		if p.leader != r.id {
			continue
		}
		for _, f := range p.followers {
			if f.isCaughtUp() && !slices.Contains(p.isr, f.id) {
				r.Touch(tp)
				break
			}
		}
	}
}

// apply replaces the controller and the live brokers, and merges in the partitions of u.
func (m *metadataCache) apply(u *metadataUpdate) {
	m.brokers = u.brokers
	m.controller = u.request.ControllerID
	if m.controller < 0 {
		m.controller = noController
	}

	for i := range u.topics {
		topic := &u.topics[i]
		pooled := m.pool.add(topic.name)
		if pooled.index >= len(m.topics) {
			// The topic is new to this broker. Make room for all the topics in the pool.
			missing := len(m.pool) - len(m.topics)
			m.topics = append(m.topics, make([]*topicMetadata, missing)...)
		}
		m.topics[pooled.index] = topic.apply(m.topics[pooled.index], pooled)
	}
}

// securityProtocols is indexed by a protocol's number on the wire.
var securityProtocols = []string{"PLAINTEXT", "SSL", "SASL_PLAINTEXT", "SASL_SSL"}

// decodeEndpoints returns the endpoints of a broker in an UpdateMetadata request. Version 0 has a single
// plaintext address. Below version 3, listeners are named after their security protocol.
func decodeEndpoints(version int16, b *kmsg.UpdateMetadataRequestLiveBroker) []model.Endpoint {
	if version == 0 {
		return []model.Endpoint{{Listener: "PLAINTEXT", Protocol: "PLAINTEXT", Host: b.Host, Port: b.Port}}
	}

	var all []model.Endpoint
	for _, e := range b.Endpoints {
		endpoint := model.Endpoint{Listener: e.ListenerName, Host: e.Host, Port: e.Port}
		if i := int(e.SecurityProtocol); i >= 0 && i < len(securityProtocols) {
			endpoint.Protocol = securityProtocols[i]
		}
		if version < 3 {
			endpoint.Listener = endpoint.Protocol
		}
		all = append(all, endpoint)
	}
	return all
}

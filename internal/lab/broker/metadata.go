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
	controller int32                 // model.NoLeader if there is none
	brokers    map[int32]*liveBroker // shared, so it must be replaced rather than modified
	topics     []*topicMetadata      // indexed by pooledTopic.index
	pool       metadataPool
}

// A liveBroker describes a broker listed in the latest UpdateMetadata request.
type liveBroker struct {
	endpoints []model.Endpoint
	rack      *string
}

func newMetadataCache() *metadataCache {
	return &metadataCache{controller: model.NoLeader, pool: metadataPool{}}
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

// touchExpandable touches the led partitions in which a follower has caught up but is not in the ISR.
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
		m.controller = model.NoLeader
	}

	for i := range u.topics {
		topic := &u.topics[i]
		pooled := m.pool.add(topic.name)
		if pooled.index >= len(m.topics) {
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

// metadataResponse responds to a Metadata request from a client of the given listener. Like a broker
// with auto.create.topics.enable=false, it creates no topics.
//
// Kafka: KafkaApis.handleTopicMetadataRequest, ZkMetadataCache.getTopicMetadata.
func (m *metadataCache) metadataResponse(req *kmsg.MetadataRequest, clusterID, listener string) kmsg.Response {
	resp := req.ResponseKind().(*kmsg.MetadataResponse)
	resp.ClusterID = &clusterID
	resp.ControllerID = m.controller

	for _, id := range slices.Sorted(maps.Keys(m.brokers)) {
		e, ok := m.endpoint(id, listener)
		if !ok {
			continue
		}
		b := kmsg.NewMetadataResponseBroker()
		b.NodeID = id
		b.Host = e.Host
		b.Port = e.Port
		b.Rack = m.brokers[id].rack
		resp.Brokers = append(resp.Brokers, b)
	}

	for _, requested := range m.requestedTopics(req) {
		resp.Topics = append(resp.Topics, m.describeTopic(req.Version, requested, listener))
	}
	return resp
}

// requestedTopics returns the topics that req asks for. A null list asks for all of them, and in
// version 0 so does an empty list.
func (m *metadataCache) requestedTopics(req *kmsg.MetadataRequest) []kmsg.MetadataRequestTopic {
	wantsAll := req.Topics == nil || (req.Version == 0 && len(req.Topics) == 0)
	if !wantsAll {
		return req.Topics
	}

	var topics []kmsg.MetadataRequestTopic
	for _, name := range m.topicNames() {
		topics = append(topics, kmsg.MetadataRequestTopic{Topic: &name})
	}
	return topics
}

// describeTopic returns the response's entry for a topic that is requested by ID or by name.
func (m *metadataCache) describeTopic(version int16, requested kmsg.MetadataRequestTopic, listener string) kmsg.MetadataResponseTopic {
	t := kmsg.NewMetadataResponseTopic()
	t.Topic = requested.Topic
	t.TopicID = requested.TopicID
	if id := model.Uuid(requested.TopicID); !id.IsZero() {
		t.Topic = m.topicNameByID(id)
		if t.Topic == nil {
			t.ErrorCode = codeUnknownTopicID
			return t
		}
	}
	if t.Topic == nil {
		t.ErrorCode = codeInvalidRequest
		return t
	}

	name := *t.Topic
	t.TopicID = m.find(name).topicID()
	t.IsInternal = model.IsInternalTopic(name)
	switch {
	case m.hasTopic(name):
		for _, p := range m.find(name).allPartitions() {
			t.Partitions = append(t.Partitions, m.describePartition(version, p, listener))
		}
	case model.ValidateTopicName(name) != nil:
		t.ErrorCode = codeInvalidTopic
	default:
		t.ErrorCode = codeUnknownTopicOrPartition
	}
	return t
}

// topicNameByID returns the name of the known topic with the given ID, or nil.
func (m *metadataCache) topicNameByID(id model.Uuid) *string {
	for name := range m.pool {
		if m.find(name).topicID() == id && m.hasTopic(name) {
			return new(name)
		}
	}
	return nil
}

func (m *metadataCache) describePartition(version int16, cached *partitionMetadata, listener string) kmsg.MetadataResponseTopicPartition {
	p := kmsg.NewMetadataResponseTopicPartition()
	p.Partition = cached.Partition
	p.Leader = cached.Leader
	p.LeaderEpoch = cached.LeaderEpoch
	p.Replicas = cached.Replicas
	p.ISR = cached.ISR
	p.OfflineReplicas = cached.OfflineReplicas

	// Version 0 omits the replicas that the client can't reach, and reports that as an error.
	if version == 0 {
		p.Replicas = m.reachable(cached.Replicas, listener)
		p.ISR = m.reachable(cached.ISR, listener)
		if len(p.Replicas) < len(cached.Replicas) || len(p.ISR) < len(cached.ISR) {
			p.ErrorCode = codeReplicaNotAvailable
		}
	}

	// An unreachable leader takes precedence over that error.
	if _, ok := m.endpoint(cached.Leader, listener); !ok {
		p.Leader = model.NoLeader
		p.ErrorCode = codeLeaderNotAvailable
		if version >= 6 && m.isAlive(cached.Leader) {
			p.ErrorCode = codeListenerNotFound
		}
	}
	return p
}

// reachable returns the brokers among ids that are alive and have the given listener.
func (m *metadataCache) reachable(ids []int32, listener string) []int32 {
	var reachable []int32
	for _, id := range ids {
		if _, ok := m.endpoint(id, listener); ok {
			reachable = append(reachable, id)
		}
	}
	return reachable
}

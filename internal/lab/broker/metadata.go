package broker

import (
	"maps"
	"slices"

	"kstate/model"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// metadataCache is a broker's metadata cache, built from the UpdateMetadata requests it has received.
//
// Kafka: ZkMetadataCache.
type metadataCache struct {
	controller int32                 // NoLeader: none
	brokers    map[int32]*liveBroker // shared: it is replaced, never changed
	topics     []*topicMetadata      // by pooledTopic.index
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

// find may return nil, or a topic without partitions, for one that is not known.
func (m *metadataCache) find(name string) *topicMetadata {
	if pooled := m.pool[name]; pooled != nil && pooled.index < len(m.topics) {
		return m.topics[pooled.index]
	}
	return nil
}

func (m *metadataCache) hasTopic(topic string) bool { return len(m.find(topic).allPartitions()) > 0 }

// topicNames lists the known topics in order.
func (m *metadataCache) topicNames() []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(m.pool)), func(name string) bool { return !m.hasTopic(name) })
}

func (m *metadataCache) isAlive(id int32) bool { return m.brokers[id] != nil }

// endpoint is the address of a live broker on a listener.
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

// updateMetadata replaces controller and brokers, and merges the partitions. u is made of req, or of
// one that differs only in the broker epoch.
// Kafka: KafkaApis.handleUpdateMetadataRequest, ZkMetadataCache.updateMetadata.
func (r *Replicas) updateMetadata(req *kmsg.UpdateMetadataRequest, u *metadataUpdate) kmsg.Response {
	resp := req.ResponseKind().(*kmsg.UpdateMetadataResponse)
	if resp.ErrorCode = r.acceptEpochs(req.BrokerEpoch, req.ControllerEpoch); resp.ErrorCode != codeNone {
		return resp
	}
	before := r.cache.brokers
	r.cache.update(u)
	for id := range r.cache.brokers {
		if before[id] == nil {
			r.reviewWaiting()
			break
		}
	}
	return resp
}

// reviewWaiting has the partitions looked at where a follower is ready for the
// ISR: a broker has become alive in the cache.
func (r *Replicas) reviewWaiting() {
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

func (m *metadataCache) update(u *metadataUpdate) {
	m.controller, m.brokers = u.request.ControllerID, u.brokers
	if m.controller < 0 {
		m.controller = model.NoLeader
	}
	for i := range u.topics {
		pooled := m.pool.add(u.topics[i].name)
		if pooled.index >= len(m.topics) {
			m.topics = append(m.topics, make([]*topicMetadata, len(m.pool)-len(m.topics))...)
		}
		m.topics[pooled.index] = u.topics[i].apply(m.topics[pooled.index], pooled)
	}
}

// securityProtocols by their number on the wire.
var securityProtocols = []string{"PLAINTEXT", "SSL", "SASL_PLAINTEXT", "SASL_SSL"}

// endpoints of a broker in the request: one plain address in version 0; below
// version 3 listeners are called after their protocol.
func endpoints(version int16, b *kmsg.UpdateMetadataRequestLiveBroker) []model.Endpoint {
	if version == 0 {
		return []model.Endpoint{{Listener: "PLAINTEXT", Protocol: "PLAINTEXT", Host: b.Host, Port: b.Port}}
	}
	var out []model.Endpoint
	for _, e := range b.Endpoints {
		protocol := ""
		if i := int(e.SecurityProtocol); i >= 0 && i < len(securityProtocols) {
			protocol = securityProtocols[i]
		}
		listener := e.ListenerName
		if version < 3 {
			listener = protocol
		}
		out = append(out, model.Endpoint{Listener: listener, Protocol: protocol, Host: e.Host, Port: e.Port})
	}
	return out
}

// metadataResponse is the Metadata response for clients of that listener. Topics are not
// created on the way, which is what a broker does whose
// auto.create.topics.enable is off.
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
		b.NodeID, b.Host, b.Port, b.Rack = id, e.Host, e.Port, m.brokers[id].rack
		resp.Brokers = append(resp.Brokers, b)
	}
	for _, want := range m.wanted(req) {
		resp.Topics = append(resp.Topics, m.topic(req.Version, want, listener))
	}
	return resp
}

// wanted resolves the topics of a request: none means all (null from version 1
// on, empty in version 0).
func (m *metadataCache) wanted(req *kmsg.MetadataRequest) []kmsg.MetadataRequestTopic {
	if req.Topics != nil && (req.Version > 0 || len(req.Topics) > 0) {
		return req.Topics
	}
	var out []kmsg.MetadataRequestTopic
	for _, name := range m.topicNames() {
		out = append(out, kmsg.MetadataRequestTopic{Topic: &name})
	}
	return out
}

func (m *metadataCache) topic(version int16, want kmsg.MetadataRequestTopic, listener string) kmsg.MetadataResponseTopic {
	t := kmsg.NewMetadataResponseTopic()
	t.Topic, t.TopicID = want.Topic, want.TopicID
	if id := model.Uuid(want.TopicID); !id.IsZero() {
		t.ErrorCode = codeUnknownTopicID
		for name := range m.pool {
			if m.find(name).topicID() == id && m.hasTopic(name) {
				t.Topic, t.ErrorCode = &name, codeNone
			}
		}
		if t.ErrorCode != codeNone {
			t.Topic = nil
			return t
		}
	}
	if t.Topic == nil {
		t.ErrorCode = codeInvalidRequest
		return t
	}
	name := *t.Topic
	t.TopicID, t.IsInternal = m.find(name).topicID(), model.IsInternalTopic(name)
	switch {
	case m.hasTopic(name):
		for _, p := range m.find(name).allPartitions() {
			t.Partitions = append(t.Partitions, m.partition(version, p, listener))
		}
	case model.ValidateTopicName(name) != nil:
		t.ErrorCode = codeInvalidTopic
	default:
		t.ErrorCode = codeUnknownTopicOrPartition
	}
	return t
}

func (m *metadataCache) partition(version int16, s *partitionMetadata, listener string) kmsg.MetadataResponseTopicPartition {
	p := kmsg.NewMetadataResponseTopicPartition()
	p.Partition, p.Leader, p.LeaderEpoch = s.Partition, s.Leader, s.LeaderEpoch
	p.Replicas, p.ISR, p.OfflineReplicas = s.Replicas, s.ISR, s.OfflineReplicas
	missing := false
	if version == 0 { // version 0 hides replicas that can't be reached, and says so
		reachable := func(ids []int32) []int32 {
			var out []int32
			for _, id := range ids {
				if _, ok := m.endpoint(id, listener); ok {
					out = append(out, id)
				}
			}
			return out
		}
		p.Replicas, p.ISR = reachable(s.Replicas), reachable(s.ISR)
		missing = len(p.Replicas) < len(s.Replicas) || len(p.ISR) < len(s.ISR)
	}
	_, ok := m.endpoint(s.Leader, listener)
	switch {
	case !ok && version >= 6 && m.isAlive(s.Leader):
		p.Leader, p.ErrorCode = model.NoLeader, codeListenerNotFound
	case !ok:
		p.Leader, p.ErrorCode = model.NoLeader, codeLeaderNotAvailable
	case missing:
		p.ErrorCode = codeReplicaNotAvailable
	}
	return p
}

package broker

import (
	"maps"
	"slices"

	"kstate/model"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// This file responds to Metadata and DescribeCluster from a broker's metadata cache. A client sees
// only the brokers that have the listener on which it has connected.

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
func (m *metadataCache) describeTopic(
	version int16, requested kmsg.MetadataRequestTopic, listener string,
) kmsg.MetadataResponseTopic {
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

func (m *metadataCache) describePartition(
	version int16, cached *partitionMetadata, listener string,
) kmsg.MetadataResponseTopicPartition {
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
		const listenerNotFoundVersion = 6
		if version >= listenerNotFoundVersion && m.isAlive(cached.Leader) {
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

// describeCluster responds to DescribeCluster, which is like Metadata without the topics.
//
// Kafka: KafkaApis.handleDescribeCluster.
func (m *metadataCache) describeCluster(req *kmsg.DescribeClusterRequest, clusterID, listener string) kmsg.Response {
	const endpointTypeController = 2 // only a KRaft quorum has such endpoints

	resp := req.ResponseKind().(*kmsg.DescribeClusterResponse)
	if req.Version >= 1 && req.EndpointType == endpointTypeController {
		resp.ErrorCode = codeUnsupportedEndpointType
		return resp
	}

	resp.ClusterID = clusterID
	resp.ControllerID = m.controller
	resp.EndpointType = req.EndpointType
	for _, id := range slices.Sorted(maps.Keys(m.brokers)) {
		if e, ok := m.endpoint(id, listener); ok {
			b := kmsg.NewDescribeClusterResponseBroker()
			b.NodeID = id
			b.Host = e.Host
			b.Port = e.Port
			b.Rack = m.brokers[id].rack
			resp.Brokers = append(resp.Brokers, b)
		}
	}
	return resp
}

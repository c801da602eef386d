package broker

import (
	"maps"
	"slices"

	"kstate/model"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// handleRequest carries out any request that the broker serves. It has come in on that listener.
func (b *Broker) handleRequest(req kmsg.Request, shared *metadataUpdate, listener string) kmsg.Response {
	r := b.process.replicas
	if resp := r.handle(b.cluster.clock.Now(), req, shared); resp != nil {
		return resp
	}
	if b.behavior.Mode == model.Denying {
		if resp := b.deniedResponse(req, listener); resp != nil {
			return resp
		}
	}
	switch req := req.(type) {
	case *kmsg.ApiVersionsRequest:
		return b.apiVersions(req)
	case *kmsg.MetadataRequest:
		return r.cache.metadataResponse(req, b.cluster.clusterID(), listener)
	case *kmsg.ListOffsetsRequest:
		return r.listOffsets(req)
	case *kmsg.ListGroupsRequest:
		return req.ResponseKind() // the lab has no consumers
	case *kmsg.DescribeLogDirsRequest:
		return b.describeLogDirs(req)
	case *kmsg.DescribeConfigsRequest:
		return b.describeConfigs(req)
	case *kmsg.DescribeClusterRequest:
		return r.cache.describe(req, b.cluster.clusterID(), listener)
	}
	return r.notController(req)
}

// apiVersions lists what the release serves. Kafka: ApiVersionManager.
func (b *Broker) apiVersions(req *kmsg.ApiVersionsRequest) kmsg.Response {
	resp := req.ResponseKind().(*kmsg.ApiVersionsResponse)
	for _, key := range slices.Sorted(maps.Keys(supportedVersions)) {
		if v, ok := maxVersion(b.settings.Release, key); ok {
			k := kmsg.NewApiVersionsResponseApiKey()
			k.ApiKey, k.MaxVersion = key, v
			resp.ApiKeys = append(resp.ApiKeys, k)
		}
	}
	return resp
}

// describe is Metadata without topics. Kafka: KafkaApis.handleDescribeCluster.
func (m *metadataCache) describe(req *kmsg.DescribeClusterRequest, clusterID, listener string) kmsg.Response {
	resp := req.ResponseKind().(*kmsg.DescribeClusterResponse)
	if req.Version >= 1 && req.EndpointType == 2 { // controllers: only a KRaft quorum has them
		resp.ErrorCode = codeUnsupportedEndpointType
		return resp
	}
	resp.ClusterID, resp.ControllerID, resp.EndpointType = clusterID, m.controller, req.EndpointType
	for _, id := range slices.Sorted(maps.Keys(m.brokers)) {
		if e, ok := m.endpoint(id, listener); ok {
			b := kmsg.NewDescribeClusterResponseBroker()
			b.NodeID, b.Host, b.Port, b.Rack = id, e.Host, e.Port, m.brokers[id].rack
			resp.Brokers = append(resp.Brokers, b)
		}
	}
	return resp
}

// notController is what a broker that is not the controller answers to what only
// the controller does: NOT_CONTROLLER, where the request has a place for it.
// Kafka: KafkaApis (handlers of the controller's requests).
func (r *Replicas) notController(req kmsg.Request) kmsg.Response {
	const code = codeNotController
	out := req.ResponseKind()
	switch resp := out.(type) {
	case *kmsg.ControlledShutdownResponse:
		resp.ErrorCode = codeStaleControllerEpoch // "controller moved" has this code
	case *kmsg.AlterPartitionResponse:
		resp.ErrorCode = code
	case *kmsg.AllocateProducerIDsResponse:
		resp.ErrorCode = code
	case *kmsg.UpdateFeaturesResponse:
		resp.ErrorCode = code
	case *kmsg.AlterPartitionAssignmentsResponse:
		resp.ErrorCode = code
	case *kmsg.ListPartitionReassignmentsResponse:
		resp.ErrorCode = code
	case *kmsg.CreateTopicsResponse:
		for _, t := range req.(*kmsg.CreateTopicsRequest).Topics {
			x := kmsg.NewCreateTopicsResponseTopic()
			x.Topic, x.ErrorCode = t.Topic, code
			resp.Topics = append(resp.Topics, x)
		}
	case *kmsg.DeleteTopicsResponse:
		refuseDeleteTopics(req.(*kmsg.DeleteTopicsRequest), resp)
	case *kmsg.CreatePartitionsResponse:
		for _, t := range req.(*kmsg.CreatePartitionsRequest).Topics {
			x := kmsg.NewCreatePartitionsResponseTopic()
			x.Topic, x.ErrorCode = t.Topic, code
			resp.Topics = append(resp.Topics, x)
		}
	case *kmsg.ElectLeadersResponse:
		r.refuseElectLeaders(req.(*kmsg.ElectLeadersRequest), resp)
	case *kmsg.AlterUserSCRAMCredentialsResponse:
		refuseScram(req.(*kmsg.AlterUserSCRAMCredentialsRequest), resp)
	default:
		return nil
	}
	return out
}

func refuseDeleteTopics(req *kmsg.DeleteTopicsRequest, resp *kmsg.DeleteTopicsResponse) {
	for _, name := range req.TopicNames {
		x := kmsg.NewDeleteTopicsResponseTopic()
		x.Topic, x.ErrorCode = &name, codeNotController
		resp.Topics = append(resp.Topics, x)
	}
	for _, t := range req.Topics {
		x := kmsg.NewDeleteTopicsResponseTopic()
		x.Topic, x.TopicID, x.ErrorCode = t.Topic, t.TopicID, codeNotController
		resp.Topics = append(resp.Topics, x)
	}
}

// refuseElectLeaders names each partition; a request without topics means all
// that the metadata cache knows.
func (r *Replicas) refuseElectLeaders(req *kmsg.ElectLeadersRequest, resp *kmsg.ElectLeadersResponse) {
	topics := req.Topics
	if topics == nil {
		for _, name := range r.cache.topicNames() {
			t := kmsg.ElectLeadersRequestTopic{Topic: name}
			for _, p := range r.cache.find(name).allPartitions() {
				t.Partitions = append(t.Partitions, p.Partition)
			}
			topics = append(topics, t)
		}
	}
	for _, t := range topics {
		x := kmsg.NewElectLeadersResponseTopic()
		x.Topic = t.Topic
		for _, n := range t.Partitions {
			p := kmsg.NewElectLeadersResponseTopicPartition()
			p.Partition, p.ErrorCode = n, codeNotController
			x.Partitions = append(x.Partitions, p)
		}
		resp.Topics = append(resp.Topics, x)
	}
}

func refuseScram(req *kmsg.AlterUserSCRAMCredentialsRequest, resp *kmsg.AlterUserSCRAMCredentialsResponse) {
	var users []string
	for _, d := range req.Deletions {
		users = append(users, d.Name)
	}
	for _, u := range req.Upsertions {
		users = append(users, u.Name)
	}
	slices.Sort(users)
	for _, user := range slices.Compact(users) {
		x := kmsg.NewAlterUserSCRAMCredentialsResponseResult()
		x.User, x.ErrorCode = user, codeNotController
		resp.Results = append(resp.Results, x)
	}
}

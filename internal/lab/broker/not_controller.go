package broker

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// A simulated broker is never the controller, so it rejects the requests that are meant for one.

// notControllerResponse rejects a request that only the controller can execute, or returns nil for
// any other request. Depending on the API, the error goes at the top level or in each item.
//
// Kafka: KafkaApis (handlers of the controller's requests).
func (r *Replicas) notControllerResponse(req kmsg.Request) kmsg.Response {
	response := req.ResponseKind()
	switch resp := response.(type) {
	case *kmsg.ControlledShutdownResponse:
		resp.ErrorCode = codeStaleControllerEpoch // the code of Kafka's "controller moved" error
	case *kmsg.AlterPartitionResponse:
		resp.ErrorCode = codeNotController
	case *kmsg.AllocateProducerIDsResponse:
		resp.ErrorCode = codeNotController
	case *kmsg.UpdateFeaturesResponse:
		resp.ErrorCode = codeNotController
	case *kmsg.AlterPartitionAssignmentsResponse:
		resp.ErrorCode = codeNotController
	case *kmsg.ListPartitionReassignmentsResponse:
		resp.ErrorCode = codeNotController
	case *kmsg.CreateTopicsResponse:
		rejectCreateTopics(req.(*kmsg.CreateTopicsRequest), resp)
	case *kmsg.DeleteTopicsResponse:
		rejectDeleteTopics(req.(*kmsg.DeleteTopicsRequest), resp)
	case *kmsg.CreatePartitionsResponse:
		rejectCreatePartitions(req.(*kmsg.CreatePartitionsRequest), resp)
	case *kmsg.ElectLeadersResponse:
		r.rejectElectLeaders(req.(*kmsg.ElectLeadersRequest), resp)
	case *kmsg.AlterUserSCRAMCredentialsResponse:
		rejectAlterScram(req.(*kmsg.AlterUserSCRAMCredentialsRequest), resp)
	default:
		return nil
	}
	return response
}

func rejectCreateTopics(req *kmsg.CreateTopicsRequest, resp *kmsg.CreateTopicsResponse) {
	for _, t := range req.Topics {
		result := kmsg.NewCreateTopicsResponseTopic()
		result.Topic = t.Topic
		result.ErrorCode = codeNotController
		resp.Topics = append(resp.Topics, result)
	}
}

func rejectDeleteTopics(req *kmsg.DeleteTopicsRequest, resp *kmsg.DeleteTopicsResponse) {
	// Older versions fill TopicNames, and newer ones Topics.
	for _, name := range req.TopicNames {
		result := kmsg.NewDeleteTopicsResponseTopic()
		result.Topic = &name
		result.ErrorCode = codeNotController
		resp.Topics = append(resp.Topics, result)
	}
	for _, t := range req.Topics {
		result := kmsg.NewDeleteTopicsResponseTopic()
		result.Topic = t.Topic
		result.TopicID = t.TopicID
		result.ErrorCode = codeNotController
		resp.Topics = append(resp.Topics, result)
	}
}

func rejectCreatePartitions(req *kmsg.CreatePartitionsRequest, resp *kmsg.CreatePartitionsResponse) {
	for _, t := range req.Topics {
		result := kmsg.NewCreatePartitionsResponseTopic()
		result.Topic = t.Topic
		result.ErrorCode = codeNotController
		resp.Topics = append(resp.Topics, result)
	}
}

func (r *Replicas) rejectElectLeaders(req *kmsg.ElectLeadersRequest, resp *kmsg.ElectLeadersResponse) {
	// A null list stands for all the partitions in the metadata cache.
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
		result := kmsg.NewElectLeadersResponseTopic()
		result.Topic = t.Topic
		for _, number := range t.Partitions {
			p := kmsg.NewElectLeadersResponseTopicPartition()
			p.Partition = number
			p.ErrorCode = codeNotController
			result.Partitions = append(result.Partitions, p)
		}
		resp.Topics = append(resp.Topics, result)
	}
}

func rejectAlterScram(req *kmsg.AlterUserSCRAMCredentialsRequest, resp *kmsg.AlterUserSCRAMCredentialsResponse) {
	var users []string
	for _, d := range req.Deletions {
		users = append(users, d.Name)
	}
	for _, u := range req.Upsertions {
		users = append(users, u.Name)
	}
	slices.Sort(users)

	for _, user := range slices.Compact(users) {
		result := kmsg.NewAlterUserSCRAMCredentialsResponseResult()
		result.User = user
		result.ErrorCode = codeNotController
		resp.Results = append(resp.Results, result)
	}
}

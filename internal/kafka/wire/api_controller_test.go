package wire

import (
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/model"
)

// These tests cover special cases in the translation between Kafka's requests and the controller's.
// They play both the client and the controller, with the rig in server_helpers_test.go. The number
// that follows a request is its version.

// translateRequest sends request, and returns it as the controller gets it.
func translateRequest[R model.Request](t *testing.T, server *testServer, request kmsg.Request, version int16) R {
	t.Helper()
	server.connect(t).send(request, version)
	return server.nextRequest(t).Request.(R)
}

// translateReply sends request, has the controller reply, and returns what the client gets.
// The connection must stay open, even if the reply is an error.
func translateReply[R kmsg.Response](t *testing.T, request kmsg.Request, version int16, reply model.Response) R {
	t.Helper()
	server := startServer(t)
	client := server.connect(t)
	sent := client.send(request, version)
	server.replyToNext(t, reply)
	response := receive[R](client, sent)
	client.expectOpen()
	return response
}

func TestElectLeadersPartitionList(t *testing.T) {
	server := startServer(t)
	repeated := kmsg.ElectLeadersRequestTopic{Topic: "a", Partitions: []int32{1, 0, 1}}
	tests := []struct {
		name   string
		topics []kmsg.ElectLeadersRequestTopic
		want   []model.TopicPartition
	}{
		{name: "null means all", topics: nil, want: nil},
		{name: "empty means none", topics: []kmsg.ElectLeadersRequestTopic{}, want: []model.TopicPartition{}},
		{
			name:   "duplicates are removed",
			topics: []kmsg.ElectLeadersRequestTopic{repeated, repeated},
			want:   []model.TopicPartition{model.TP("a", 0), model.TP("a", 1)},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			request := kmsg.NewPtrElectLeadersRequest()
			request.Topics = tt.topics

			got := translateRequest[*model.ElectLeaders](t, server, request, 2)

			checkEqual(t, "partitions (nil and empty differ)", got.Partitions, tt.want)
		})
	}
}

func TestListReassignmentsDistinguishesNullFromEmpty(t *testing.T) {
	server := startServer(t)
	request := kmsg.NewPtrListPartitionReassignmentsRequest()

	got := translateRequest[*model.ListPartitionReassignments](t, server, request, 0)
	checkEqual(t, "All for a null list", got.All, true)

	request.Topics = []kmsg.ListPartitionReassignmentsRequestTopic{}
	got = translateRequest[*model.ListPartitionReassignments](t, server, request, 0)
	checkEqual(t, "All for an empty list", got.All, false)
	checkEqual(t, "partitions for an empty list", len(got.Partitions), 0)
}

func TestAlterReassignmentsCancelsOnlyForNullReplicas(t *testing.T) {
	request := kmsg.NewPtrAlterPartitionAssignmentsRequest()
	request.Topics = []kmsg.AlterPartitionAssignmentsRequestTopic{{
		Topic: "a",
		Partitions: []kmsg.AlterPartitionAssignmentsRequestTopicPartition{
			{Partition: 1, Replicas: []int32{1}}, // overridden by the last entry
			{Partition: 0, Replicas: []int32{}},
			{Partition: 1, Replicas: nil},
		},
	}}

	got := translateRequest[*model.AlterPartitionReassignments](t, startServer(t), request, 0).Partitions

	if len(got) != 2 {
		t.Fatalf("got targets %+v, want one for each of the two partitions", got)
	}
	checkEqual(t, "Cancel of partition 0", got[0].Cancel, false)
	checkEqual(t, "replicas of partition 0", len(got[0].Target), 0)
	checkEqual(t, "Cancel of partition 1", got[1].Cancel, true)
}

func TestUpdateFeaturesPassesOnUnknownUpgradeType(t *testing.T) {
	request := kmsg.NewPtrUpdateFeaturesRequest()
	request.FeatureUpdates = []kmsg.UpdateFeaturesRequestFeatureUpdate{{Feature: "f", UpgradeType: 9}}

	got := translateRequest[*model.UpdateFeatures](t, startServer(t), request, 1)

	checkEqual(t, "upgrade type", got.Updates[0].Type, model.UpgradeUnknown)
}

func TestElectLeadersForAllPartitionsOmitsUnneededElections(t *testing.T) {
	reply := &model.ElectLeadersResponse{Results: []model.ElectionResult{
		{TopicPartition: model.TP("a", 0), Error: model.ErrElectionNotNeeded},
		{TopicPartition: model.TP("a", 1), Error: model.ErrNotController},
	}}

	response := translateReply[*kmsg.ElectLeadersResponse](t, kmsg.NewPtrElectLeadersRequest(), 2, reply)

	checkCode(t, "response", response.ErrorCode, model.ErrNone)
	topic := mustBeSingle(t, response.Topics)
	partition := mustBeSingle(t, topic.Partitions)
	checkCode(t, "partition", partition.ErrorCode, model.ErrNotController)
	checkEqual(t, "message", *partition.ErrorMessage, "NOT_CONTROLLER")
}

func TestElectLeadersRejectsUnknownElectionType(t *testing.T) {
	request := kmsg.NewPtrElectLeadersRequest()
	request.ElectionType = 7
	request.Topics = []kmsg.ElectLeadersRequestTopic{{Topic: "a", Partitions: []int32{3}}}

	response := roundTrip[*kmsg.ElectLeadersResponse](startServer(t).connect(t), request, 2)

	checkCode(t, "response", response.ErrorCode, model.ErrUnknownServerError)
	checkCode(t, "partition", response.Topics[0].Partitions[0].ErrorCode, model.ErrUnknownServerError)
}

func TestControllerErrorBecomesTopLevelErrorCode(t *testing.T) {
	t.Run("AlterPartition", func(t *testing.T) {
		reply := &model.AlterPartitionResponse{Error: model.ErrStaleBrokerEpoch}
		response := translateReply[*kmsg.AlterPartitionResponse](t, kmsg.NewPtrAlterPartitionRequest(), 3, reply)

		checkCode(t, "response", response.ErrorCode, model.ErrStaleBrokerEpoch)
		checkEqual(t, "number of topics", len(response.Topics), 0)
	})

	t.Run("AllocateProducerIds", func(t *testing.T) {
		request := kmsg.NewPtrAllocateProducerIDsRequest()
		reply := &model.AllocateProducerIDsResponse{Error: model.ErrBrokerIDNotRegistered, Start: 1, Len: 1}
		response := translateReply[*kmsg.AllocateProducerIDsResponse](t, request, 0, reply)

		checkCode(t, "response", response.ErrorCode, model.ErrBrokerIDNotRegistered)
		checkEqual(t, "ProducerIDLen", response.ProducerIDLen, 0)
	})

	t.Run("AlterPartitionReassignments", func(t *testing.T) {
		request := kmsg.NewPtrAlterPartitionAssignmentsRequest()
		reply := &model.AlterPartitionReassignmentsResponse{Error: model.ErrNotController}
		response := translateReply[*kmsg.AlterPartitionAssignmentsResponse](t, request, 0, reply)

		checkCode(t, "response", response.ErrorCode, model.ErrNotController)
		checkEqual(t, "message", *response.ErrorMessage, "NOT_CONTROLLER")
	})

	t.Run("ListPartitionReassignments", func(t *testing.T) {
		request := kmsg.NewPtrListPartitionReassignmentsRequest()
		reply := &model.ListPartitionReassignmentsResponse{Error: model.ErrNotController}
		response := translateReply[*kmsg.ListPartitionReassignmentsResponse](t, request, 0, reply)

		checkCode(t, "response", response.ErrorCode, model.ErrNotController)
	})

	// Version 2 has no results for single features, so one feature's error stands for all.
	t.Run("UpdateFeatures", func(t *testing.T) {
		reply := &model.UpdateFeaturesResponse{Features: []model.FeatureResult{
			{Feature: "f"},
			{Feature: "g", Error: model.ErrInvalidRequest, Message: "no"},
		}}
		response := translateReply[*kmsg.UpdateFeaturesResponse](t, kmsg.NewPtrUpdateFeaturesRequest(), 2, reply)

		checkCode(t, "response", response.ErrorCode, model.ErrInvalidRequest)
		checkEqual(t, "message", *response.ErrorMessage, "no")
		checkEqual(t, "results", response.Results, nil)
	})
}

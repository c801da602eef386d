package wire

import (
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/model"
)

// These tests check that the server enforces ACLs on the requests that it doesn't forward. The
// client is User:ANONYMOUS, and the cluster has two brokers and topic "a" (see
// server_helpers_test.go). The number that follows a request is its version.

const (
	clusterDenied = model.ErrClusterAuthorizationFailed
	topicDenied   = model.ErrTopicAuthorizationFailed
)

var unknownTopicID = model.Uuid{9}

// connectWithoutPermissions returns a client of a server that allows it nothing. None of its
// requests may reach the controller.
func connectWithoutPermissions(t *testing.T) *testClient {
	t.Helper()
	server := startServer(t, withACLs(t, ""))
	t.Cleanup(func() { checkEqual(t, "requests to the controller", len(server.controllerRequests), 0) })
	return server.connect(t)
}

func TestClusterRequestsAreDeniedWithoutPermission(t *testing.T) {
	client := connectWithoutPermissions(t)

	alterPartition := roundTrip[*kmsg.AlterPartitionResponse](client, kmsg.NewPtrAlterPartitionRequest(), 3)
	checkCode(t, "AlterPartition", alterPartition.ErrorCode, clusterDenied)

	shutdown := roundTrip[*kmsg.ControlledShutdownResponse](client, kmsg.NewPtrControlledShutdownRequest(), 3)
	checkCode(t, "ControlledShutdown", shutdown.ErrorCode, clusterDenied)

	producerIDs := roundTrip[*kmsg.AllocateProducerIDsResponse](client, kmsg.NewPtrAllocateProducerIDsRequest(), 0)
	checkCode(t, "AllocateProducerIds", producerIDs.ErrorCode, clusterDenied)

	features := roundTrip[*kmsg.UpdateFeaturesResponse](client, kmsg.NewPtrUpdateFeaturesRequest(), 1)
	checkCode(t, "UpdateFeatures", features.ErrorCode, clusterDenied)

	list := roundTrip[*kmsg.ListPartitionReassignmentsResponse](client, kmsg.NewPtrListPartitionReassignmentsRequest(), 0)
	checkCode(t, "ListPartitionReassignments", list.ErrorCode, clusterDenied)

	logDirs := roundTrip[*kmsg.DescribeLogDirsResponse](client, kmsg.NewPtrDescribeLogDirsRequest(), 4)
	checkCode(t, "DescribeLogDirs", logDirs.ErrorCode, clusterDenied)
}

func TestDenialIsReportedForEachPartition(t *testing.T) {
	client := connectWithoutPermissions(t)

	elect := kmsg.NewPtrElectLeadersRequest()
	elect.Topics = []kmsg.ElectLeadersRequestTopic{{Topic: "a", Partitions: []int32{0}}}
	elected := roundTrip[*kmsg.ElectLeadersResponse](client, elect, 2)
	checkCode(t, "ElectLeaders", elected.ErrorCode, clusterDenied)
	checkCode(t, "ElectLeaders partition", elected.Topics[0].Partitions[0].ErrorCode, clusterDenied)

	reassign := kmsg.NewPtrAlterPartitionAssignmentsRequest()
	reassign.Topics = []kmsg.AlterPartitionAssignmentsRequestTopic{{
		Topic:      "a",
		Partitions: []kmsg.AlterPartitionAssignmentsRequestTopicPartition{{Partition: 0}},
	}}
	reassigned := roundTrip[*kmsg.AlterPartitionAssignmentsResponse](client, reassign, 0)
	checkCode(t, "AlterPartitionReassignments", reassigned.ErrorCode, clusterDenied)
	checkCode(t, "AlterPartitionReassignments partition", reassigned.Topics[0].Partitions[0].ErrorCode, clusterDenied)

	const acksLeader = 1
	produced := roundTrip[*kmsg.ProduceResponse](client, newProduceRequest("a", 0, acksLeader), 9)
	checkCode(t, "Produce partition", produced.Topics[0].Partitions[0].ErrorCode, topicDenied)
}

func TestDescribeClusterNeedsNoPermission(t *testing.T) {
	request := kmsg.NewPtrDescribeClusterRequest()
	request.IncludeClusterAuthorizedOperations = true

	response := roundTrip[*kmsg.DescribeClusterResponse](connectWithoutPermissions(t), request, 1)

	checkCode(t, "response", response.ErrorCode, model.ErrNone)
	checkEqual(t, "number of brokers", len(response.Brokers), 2)
	checkEqual(t, "authorized operations", response.ClusterAuthorizedOperations, 0)
}

func TestMetadataHidesTopicsWithoutPermission(t *testing.T) {
	client := connectWithoutPermissions(t)

	// A request for all topics lists only the brokers.
	all := roundTrip[*kmsg.MetadataResponse](client, kmsg.NewPtrMetadataRequest(), 12)
	checkEqual(t, "number of brokers", len(all.Brokers), 2)
	checkEqual(t, "number of topics", len(all.Topics), 0)

	// A request by name doesn't reveal whether the topic exists.
	byName := roundTrip[*kmsg.MetadataResponse](client, newMetadataRequestByName("a", "none"), 12)
	checkEqual(t, "number of topics by name", len(byName.Topics), 2)
	for _, topic := range byName.Topics {
		checkCode(t, "topic by name", topic.ErrorCode, topicDenied)
		checkEqual(t, "ID of topic by name", topic.TopicID, [16]byte{})
		checkEqual(t, "partitions of topic by name", len(topic.Partitions), 0)
	}

	// A request by ID doesn't reveal the topic's name.
	byID := roundTrip[*kmsg.MetadataResponse](client, newMetadataRequestByID(topicIDA, unknownTopicID), 12)
	if len(byID.Topics) != 2 {
		t.Fatalf("got topics %+v, want 2", byID.Topics)
	}
	checkCode(t, "known ID", byID.Topics[0].ErrorCode, topicDenied)
	checkEqual(t, "name for known ID", byID.Topics[0].Topic, nil)
	checkEqual(t, "known ID in the response", byID.Topics[0].TopicID, topicIDA)
	checkCode(t, "unknown ID", byID.Topics[1].ErrorCode, model.ErrUnknownTopicID)
}

// A request with both allowed and denied topics reaches the controller, with the denied ones marked.
func TestTopicsAreAuthorizedIndividually(t *testing.T) {
	server := startServer(t, withACLs(t, `
--allow-principal User:ANONYMOUS --operation Create --operation Alter --operation Delete --topic mine- --resource-pattern-type prefixed
--allow-principal User:* --allow-host 127.0.0.1 --operation Describe --topic a
--deny-principal User:ANONYMOUS --operation Delete --topic mine-but-kept`))

	t.Run("CreateTopics", func(t *testing.T) {
		server.connect(t).send(newCreateTopicsRequest("mine-1", "yours"), 7)

		got := server.nextRequest(t).Request.(*model.CreateTopics).Topics
		checkEqual(t, "mine-1 is denied", got[0].Denied, false)
		checkEqual(t, "yours is denied", got[1].Denied, true)
	})

	t.Run("CreatePartitions", func(t *testing.T) {
		request := kmsg.NewPtrCreatePartitionsRequest()
		request.Topics = []kmsg.CreatePartitionsRequestTopic{{Topic: "mine-1", Count: 2}, {Topic: "a", Count: 2}}
		server.connect(t).send(request, 3)

		got := server.nextRequest(t).Request.(*model.CreatePartitions).Topics
		checkEqual(t, "mine-1 is denied", got[0].Denied, false)
		checkEqual(t, "a is denied", got[1].Denied, true)
	})

	t.Run("DeleteTopics", func(t *testing.T) {
		request := kmsg.NewPtrDeleteTopicsRequest()
		request.Topics = []kmsg.DeleteTopicsRequestTopic{
			{Topic: new("mine-1")},
			{Topic: new("mine-but-kept")},
			{Topic: new("a")},
			{TopicID: topicIDA},
			{TopicID: unknownTopicID},
		}
		server.connect(t).send(request, 6)

		got := server.nextRequest(t).Request.(*model.DeleteTopics).Access
		checkEqual(t, "access", got, []model.TopicAccess{
			{Topic: "mine-1", Describe: true, Delete: true},
			{Topic: "mine-but-kept", Describe: true, Delete: false},
			{Topic: "a", Describe: true, Delete: false},
			{Topic: "a", Describe: true, Delete: false},
			{Topic: "", Describe: false, Delete: false},
		})
	})

	t.Run("Metadata", func(t *testing.T) {
		const describeBit = 1 << 8
		request := kmsg.NewPtrMetadataRequest()
		request.IncludeTopicAuthorizedOperations = true

		response := roundTrip[*kmsg.MetadataResponse](server.connect(t), request, 12)

		checkEqual(t, "operations on topic a", mustBeSingle(t, response.Topics).AuthorizedOperations, describeBit)
	})
}

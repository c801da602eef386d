package broker

import (
	"testing"

	"kstate/model"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// These tests send requests over sockets to a broker in a testLab (lab_test.go). They cover framing,
// version negotiation, and the requests that only a controller can serve.

func TestBadFrameClosesOnlyItsConnection(t *testing.T) {
	// A frame starts with its length (4 bytes), API key (2), version (2) and correlation ID (4).
	badFrames := map[string][]byte{
		"length over the limit":       {0x7f, 0xff, 0xff, 0xff},
		"negative length":             {0xff, 0xff, 0xff, 0xff},
		"truncated header":            {0, 0, 0, 2, 0, 18},
		"LeaderAndIsr without a body": {0, 0, 0, 14, 0, 4, 0, 7, 0, 0, 0, 1, 0xff, 0xff, 0, 0, 0, 0},
		"Fetch, which isn't served":   {0, 0, 0, 10, 0, 1, 0, 11, 0, 0, 0, 1, 0xff, 0xff},
		"unknown API key":             {0, 0, 0, 10, 3, 231, 0, 0, 0, 0, 0, 1, 0xff, 0xff},
		"Metadata version 99":         {0, 0, 0, 10, 0, 3, 0, 99, 0, 0, 0, 1, 0xff, 0xff},
	}
	lab := startLab(t, labOptions{brokers: []int32{1}})
	otherConn := lab.mustDial(1)

	for name, frame := range badFrames {
		conn := lab.mustDial(1)
		_, err := conn.Write(frame)
		must(t, err)
		if _, err := conn.Read(make([]byte, 1)); err == nil {
			t.Errorf("%s: got a response, want the connection closed", name)
		}
	}

	if _, err := otherConn.call(kmsg.NewPtrMetadataRequest()); err != nil {
		t.Errorf("a request on another connection failed: %v", err)
	}
	lab.waitFor("an event for each bad frame", func() bool { return len(lab.events(1, BadFrame)) == len(badFrames) })
}

func TestPipelinedRequestsAreAnsweredInOrder(t *testing.T) {
	const requests = 50
	lab := startLab(t, labOptions{brokers: []int32{1}})
	conn := lab.mustDial(1)
	req := kmsg.NewPtrMetadataRequest()

	var frames []byte
	for correlation := int32(1); correlation <= requests; correlation++ {
		frames = appendRequest(frames, req, correlation, "c")
	}
	_, err := conn.Write(frames)
	must(t, err)

	for correlation := int32(1); correlation <= requests; correlation++ {
		if _, err := conn.receive(req, correlation); err != nil {
			t.Fatalf("response %d: %v", correlation, err)
		}
	}
}

func TestApiVersionsDependOnRelease(t *testing.T) {
	tests := []struct {
		release model.InterBrokerProtocol

		// The highest version of each request.
		wantLeaderAndISR, wantStopReplica, wantUpdateMetadata int16
	}{
		{model.IBP_0_11_0_IV2, 0, 0, 3},
		{model.IBP_1_0_IV0, 1, 0, 4},
		{model.IBP_2_2_IV0, 2, 1, 5},
		{model.IBP_2_4_IV0, 4, 2, 6},
		{model.IBP_2_6_IV0, 4, 3, 6},
		{model.IBP_2_8_IV0, 5, 3, 7},
		{model.IBP_3_2_IV0, 6, 3, 7},
		{model.IBP_3_9_IV0, 7, 4, 8},
	}
	for _, tt := range tests {
		t.Run(tt.release.String(), func(t *testing.T) {
			settings := Settings{Release: tt.release, InterBrokerProtocol: model.IBP_0_11_0_IV0}
			lab := startLab(t, labOptions{brokers: []int32{1}, settings: settings})

			resp := lab.mustCall(1, kmsg.NewPtrApiVersionsRequest()).(*kmsg.ApiVersionsResponse)
			highest := map[int16]int16{}
			for _, api := range resp.ApiKeys {
				highest[api.ApiKey] = api.MaxVersion
			}
			checkEqual(t, "LeaderAndIsr", highest[keyLeaderAndISR], tt.wantLeaderAndISR)
			checkEqual(t, "StopReplica", highest[keyStopReplica], tt.wantStopReplica)
			checkEqual(t, "UpdateMetadata", highest[keyUpdateMetadata], tt.wantUpdateMetadata)

			// No ZooKeeper-mode release supports ApiVersions version 5. The rejection is in version 0.
			conn := lab.mustDial(1)
			must(t, conn.send(&kmsg.ApiVersionsRequest{Version: 5}))
			received, err := conn.receive(&kmsg.ApiVersionsRequest{Version: 0}, conn.correlation)
			must(t, err)
			rejection := received.(*kmsg.ApiVersionsResponse)
			checkEqual(t, "error for version 5", rejection.ErrorCode, codeUnsupportedVersion)
			checkEqual(t, "APIs listed in the rejection", len(rejection.ApiKeys), 1)
		})
	}
}

func TestBrokerRejectsRequestsMeantForController(t *testing.T) {
	lab := startLab(t, labOptions{brokers: []int32{1}})
	lab.sendMetadata(1)

	createTopics := kmsg.NewPtrCreateTopicsRequest()
	createTopics.Topics = []kmsg.CreateTopicsRequestTopic{{Topic: "t", NumPartitions: 1, ReplicationFactor: 1}}
	requests := []kmsg.Request{
		createTopics,
		&kmsg.DeleteTopicsRequest{Version: 6, Topics: []kmsg.DeleteTopicsRequestTopic{{Topic: new("t")}}},
		&kmsg.DeleteTopicsRequest{Version: 0, TopicNames: []string{"t"}},
		&kmsg.CreatePartitionsRequest{Topics: []kmsg.CreatePartitionsRequestTopic{{Topic: "t", Count: 2}}},
		&kmsg.ElectLeadersRequest{
			Version: 2,
			Topics:  []kmsg.ElectLeadersRequestTopic{{Topic: "t", Partitions: []int32{0}}},
		},
		&kmsg.AlterUserSCRAMCredentialsRequest{Deletions: []kmsg.AlterUserSCRAMCredentialsRequestDeletion{{Name: "u"}}},
		kmsg.NewPtrAlterPartitionRequest(),
		kmsg.NewPtrAllocateProducerIDsRequest(),
		kmsg.NewPtrUpdateFeaturesRequest(),
		kmsg.NewPtrAlterPartitionAssignmentsRequest(),
		kmsg.NewPtrListPartitionReassignmentsRequest(),
	}
	for _, req := range requests {
		if got := firstErrorCode(t, lab.mustCall(1, req)); got != codeNotController {
			t.Errorf("%T version %d: got error %d, want NOT_CONTROLLER", req, req.GetVersion(), got)
		}
	}

	// ControlledShutdown is rejected with a different error.
	shutdown := kmsg.NewPtrControlledShutdownRequest()
	shutdown.Version = 3
	checkEqual(t, "ControlledShutdown error", firstErrorCode(t, lab.mustCall(1, shutdown)), codeStaleControllerEpoch)

	// An ElectLeaders request without topics is rejected for the partitions in the metadata cache.
	lab.mustCall(1, withoutBrokerEpoch.updateMetadata(clusterMetadata{
		controller: controllerID,
		live:       []int32{1},
		leaders:    []partitionLeader{{tp: tp0, id: topicID, leader: 1}},
	}))
	elections := lab.mustCall(1, &kmsg.ElectLeadersRequest{Version: 2}).(*kmsg.ElectLeadersResponse)
	mustEqual(t, "topics in the ElectLeaders response", len(elections.Topics), 1)
	checkEqual(t, "ElectLeaders topic", elections.Topics[0].Topic, "t")
	checkEqual(t, "ElectLeaders error", firstErrorCode(t, elections), codeNotController)

	// DescribeCluster tells the client where to go instead.
	cluster := lab.mustCall(1, kmsg.NewPtrDescribeClusterRequest()).(*kmsg.DescribeClusterResponse)
	checkEqual(t, "controller", cluster.ControllerID, controllerID)
	checkEqual(t, "number of brokers", len(cluster.Brokers), 1)
	checkEqual(t, "cluster ID", cluster.ClusterID, labClusterID)
}

// firstErrorCode returns the error code of a response, or of its first item if the API reports
// errors by item.
func firstErrorCode(t *testing.T, resp kmsg.Response) int16 {
	t.Helper()
	switch resp := resp.(type) {
	case *kmsg.CreateTopicsResponse:
		return resp.Topics[0].ErrorCode
	case *kmsg.DeleteTopicsResponse:
		return resp.Topics[0].ErrorCode
	case *kmsg.CreatePartitionsResponse:
		return resp.Topics[0].ErrorCode
	case *kmsg.ElectLeadersResponse:
		return resp.Topics[0].Partitions[0].ErrorCode
	case *kmsg.AlterUserSCRAMCredentialsResponse:
		return resp.Results[0].ErrorCode
	case *kmsg.AlterPartitionResponse:
		return resp.ErrorCode
	case *kmsg.AllocateProducerIDsResponse:
		return resp.ErrorCode
	case *kmsg.UpdateFeaturesResponse:
		return resp.ErrorCode
	case *kmsg.AlterPartitionAssignmentsResponse:
		return resp.ErrorCode
	case *kmsg.ListPartitionReassignmentsResponse:
		return resp.ErrorCode
	case *kmsg.ControlledShutdownResponse:
		return resp.ErrorCode
	}
	t.Fatalf("unexpected response %T", resp)
	return 0
}

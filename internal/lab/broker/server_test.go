package broker

import (
	"math"
	"testing"

	"kstate/model"

	"github.com/twmb/franz-go/pkg/kbin"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// These tests send requests over sockets to a broker in a testLab (lab_test.go). They cover framing,
// version negotiation, and the requests that only a controller can serve. The first argument of
// mustCall, mustDial and events is a broker ID.

// rawRequest returns a request frame with any API key, version and body, valid or not.
func rawRequest(key, version int16, body ...byte) []byte {
	const correlationID, nullClientID = 1, -1
	header := kbin.AppendInt16(nil, key)
	header = kbin.AppendInt16(header, version)
	header = kbin.AppendInt32(header, correlationID)
	header = kbin.AppendInt16(header, nullClientID)
	return withLength(append(header, body...))
}

// withLength puts the length prefix in front of a frame's content.
func withLength(content []byte) []byte {
	return append(kbin.AppendInt32(nil, int32(len(content))), content...)
}

func TestBadFrameClosesOnlyItsConnection(t *testing.T) {
	const fetchKey, metadataKey, leaderAndISRKey, apiVersionsKey, unknownKey = 1, 3, 4, 18, 999
	badFrames := map[string][]byte{
		"length over the limit":                 kbin.AppendInt32(nil, math.MaxInt32),
		"negative length":                       kbin.AppendInt32(nil, -1),
		"header with only an API key":           withLength(kbin.AppendInt16(nil, apiVersionsKey)),
		"LeaderAndIsr v7 with a truncated body": rawRequest(leaderAndISRKey, 7, make([]byte, 4)...),
		"Fetch v11, which isn't served":         rawRequest(fetchKey, 11),
		"unknown API key":                       rawRequest(unknownKey, 0),
		"Metadata v99":                          rawRequest(metadataKey, 99),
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

// releases has the highest version of each controller request that a Kafka release supports.
var releases = []struct {
	release                                   model.InterBrokerProtocol
	leaderAndISR, stopReplica, updateMetadata int16
}{
	{release: model.IBP_0_11_0_IV2, leaderAndISR: 0, stopReplica: 0, updateMetadata: 3},
	{release: model.IBP_1_0_IV0, leaderAndISR: 1, stopReplica: 0, updateMetadata: 4},
	{release: model.IBP_2_2_IV0, leaderAndISR: 2, stopReplica: 1, updateMetadata: 5},
	{release: model.IBP_2_4_IV0, leaderAndISR: 4, stopReplica: 2, updateMetadata: 6},
	{release: model.IBP_2_6_IV0, leaderAndISR: 4, stopReplica: 3, updateMetadata: 6},
	{release: model.IBP_2_8_IV0, leaderAndISR: 5, stopReplica: 3, updateMetadata: 7},
	{release: model.IBP_3_2_IV0, leaderAndISR: 6, stopReplica: 3, updateMetadata: 7},
	{release: model.IBP_3_9_IV0, leaderAndISR: 7, stopReplica: 4, updateMetadata: 8},
}

// startBrokerOfRelease starts a lab with one broker, whose inter-broker protocol is older than its release.
func startBrokerOfRelease(t *testing.T, release model.InterBrokerProtocol) *testLab {
	settings := Settings{Release: release, InterBrokerProtocol: model.IBP_0_11_0_IV0}
	return startLab(t, labOptions{brokers: []int32{1}, settings: settings})
}

func TestApiVersionsDependOnRelease(t *testing.T) {
	for _, want := range releases {
		t.Run(want.release.String(), func(t *testing.T) {
			lab := startBrokerOfRelease(t, want.release)

			resp := lab.mustCall(1, kmsg.NewPtrApiVersionsRequest()).(*kmsg.ApiVersionsResponse)

			highest := map[int16]int16{}
			for _, api := range resp.ApiKeys {
				highest[api.ApiKey] = api.MaxVersion
			}
			checkEqual(t, "LeaderAndIsr", highest[keyLeaderAndISR], want.leaderAndISR)
			checkEqual(t, "StopReplica", highest[keyStopReplica], want.stopReplica)
			checkEqual(t, "UpdateMetadata", highest[keyUpdateMetadata], want.updateMetadata)
		})
	}
}

// No ZooKeeper-mode release supports ApiVersions version 5. The rejection is in version 0.
func TestApiVersionsVersion5IsRejected(t *testing.T) {
	for _, tt := range releases {
		t.Run(tt.release.String(), func(t *testing.T) {
			conn := startBrokerOfRelease(t, tt.release).mustDial(1)

			must(t, conn.send(&kmsg.ApiVersionsRequest{Version: 5}))
			received, err := conn.receive(&kmsg.ApiVersionsRequest{Version: 0}, conn.correlation)
			must(t, err)

			rejection := received.(*kmsg.ApiVersionsResponse)
			checkEqual(t, "error", rejection.ErrorCode, codeUnsupportedVersion)
			checkEqual(t, "APIs listed in the rejection", len(rejection.ApiKeys), 1)
		})
	}
}

func TestBrokerRejectsRequestsMeantForController(t *testing.T) {
	lab := startLab(t, labOptions{brokers: []int32{1}})
	lab.sendMetadata(toBrokers(1))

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
}

// Kafka reports "controller moved" with the code of STALE_CONTROLLER_EPOCH.
func TestBrokerRejectsControlledShutdown(t *testing.T) {
	lab := startLab(t, labOptions{brokers: []int32{1}})
	lab.sendMetadata(toBrokers(1))
	req := kmsg.NewPtrControlledShutdownRequest()
	req.Version = 3

	resp := lab.mustCall(1, req)

	checkEqual(t, "error", firstErrorCode(t, resp), codeStaleControllerEpoch)
}

// startBrokerWithCachedTopic starts broker 1, and sends it metadata that has t-0 and no other live broker.
func startBrokerWithCachedTopic(t *testing.T) *testLab {
	lab := startLab(t, labOptions{brokers: []int32{1}})
	lab.sendMetadata(toBrokers(1)) // lists the controller as live too, which the next request must undo
	metadata := clusterMetadata{
		controller: controllerID,
		live:       []int32{1},
		leaders:    []partitionLeader{{tp: tp0, id: topicID, leader: 1}},
	}
	lab.mustCall(1, withoutBrokerEpoch.updateMetadata(metadata)) // any broker accepts a request without an epoch
	return lab
}

func TestElectLeadersWithoutTopicsIsRejectedForCachedPartitions(t *testing.T) {
	lab := startBrokerWithCachedTopic(t)

	resp := lab.mustCall(1, &kmsg.ElectLeadersRequest{Version: 2}).(*kmsg.ElectLeadersResponse)

	mustEqual(t, "topics in the response", len(resp.Topics), 1)
	checkEqual(t, "topic", resp.Topics[0].Topic, "t")
	checkEqual(t, "error", firstErrorCode(t, resp), codeNotController)
}

func TestDescribeClusterNamesController(t *testing.T) {
	lab := startBrokerWithCachedTopic(t)

	resp := lab.mustCall(1, kmsg.NewPtrDescribeClusterRequest()).(*kmsg.DescribeClusterResponse)

	checkEqual(t, "controller", resp.ControllerID, controllerID)
	checkEqual(t, "number of brokers", len(resp.Brokers), 1)
	checkEqual(t, "cluster ID", resp.ClusterID, labClusterID)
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

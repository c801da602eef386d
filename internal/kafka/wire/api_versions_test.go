package wire

import (
	"fmt"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/model"
)

// These tests check which API versions the server advertises, and how it treats the others. The rig
// is in server_helpers_test.go. The number passed to send and roundTrip is the request's version.

func TestApiVersionsListsServedAPIs(t *testing.T) {
	want := []string{
		"Produce 0-11",
		"Fetch 0-17",
		"Metadata 0-12",
		"ControlledShutdown 0-3",
		"JoinGroup 0-9",
		"ListGroups 0-5",
		"SASLHandshake 0-1",
		"ApiVersions 0-4",
		"CreateTopics 0-7",
		"DeleteTopics 0-6",
		"DescribeLogDirs 0-4",
		"SASLAuthenticate 0-2",
		"CreatePartitions 0-3",
		"ElectLeaders 0-2",
		"AlterPartitionAssignments 0-0",
		"ListPartitionReassignments 0-0",
		"AlterPartition 0-3",
		"UpdateFeatures 0-2",
		"DescribeCluster 0-1",
		"ListTransactions 0-1",
		"AllocateProducerIDs 0-0",
	}
	golden := loadGoldenFrames(t)
	server := startServer(t)

	forEachVersion(t, 4, func(t *testing.T, version int16) {
		// Send the request as Kafka's own client encodes it.
		client := server.connect(t)
		client.writeFrame(golden.request(t, fmt.Sprintf("ApiVersions/%d", version)))
		request := &kmsg.ApiVersionsRequest{Version: version}
		sent := sentRequest{correlationID: goldenCorrelationID, response: request.ResponseKind()}
		response := receive[*kmsg.ApiVersionsResponse](client, sent)

		var got []string
		for _, api := range response.ApiKeys {
			got = append(got, fmt.Sprintf("%s %d-%d", kmsg.NameForKey(api.ApiKey), api.MinVersion, api.MaxVersion))
		}
		checkCode(t, "ApiVersions", response.ErrorCode, model.ErrNone)
		checkEqual(t, "APIs", got, want)
		checkEqual(t, "FinalizedFeaturesEpoch", response.FinalizedFeaturesEpoch, -1)
	})
}

func TestApiVersionsRejectsInvalidSoftwareName(t *testing.T) {
	client := startServer(t).connect(t)
	request := kmsg.NewPtrApiVersionsRequest()
	request.ClientSoftwareName = "no spaces, please"
	request.ClientSoftwareVersion = "1"

	response := roundTrip[*kmsg.ApiVersionsResponse](client, request, 3)

	checkCode(t, "ApiVersions", response.ErrorCode, model.ErrInvalidRequest)
	client.expectOpen()
}

// A client that is too new gets a response in version 0, which names the versions to retry with.
func TestApiVersionsFallsBackToVersion0(t *testing.T) {
	client := startServer(t).connect(t)

	sent := client.send(kmsg.NewPtrApiVersionsRequest(), 99)
	sent.response.SetVersion(0)
	response := receive[*kmsg.ApiVersionsResponse](client, sent)

	checkCode(t, "ApiVersions", response.ErrorCode, model.ErrUnsupportedVersion)
	api := mustBeSingle(t, response.ApiKeys)
	checkEqual(t, "listed API", kmsg.Key(api.ApiKey), kmsg.ApiVersions)
	checkEqual(t, "MaxVersion", api.MaxVersion, 4)
}

// If the response has a top-level error code, the server can reject the request with it.
func TestUnsupportedRequestGetsErrorCode(t *testing.T) {
	client := startServer(t).connect(t)

	coordinator := roundTrip[*kmsg.FindCoordinatorResponse](client, kmsg.NewPtrFindCoordinatorRequest(), 2)
	checkCode(t, "FindCoordinator without a relay", coordinator.ErrorCode, model.ErrUnsupportedVersion)

	reassign := kmsg.NewPtrAlterPartitionAssignmentsRequest()
	reassigned := roundTrip[*kmsg.AlterPartitionAssignmentsResponse](client, reassign, 1)
	checkCode(t, "AlterPartitionReassignments version 1", reassigned.ErrorCode, model.ErrUnsupportedVersion)

	client.send(kmsg.NewPtrMetadataRequest(), 13) // the first version with such a code
	if client.readFrame() == nil {
		t.Error("Metadata version 13 closed the connection, want a response")
	}
}

func TestUnsupportedRequestWithoutErrorCodeClosesConnection(t *testing.T) {
	server := startServer(t)
	tests := []struct {
		name    string // as it appears in the reported error
		request kmsg.Request
		version int16
	}{
		{"OffsetCommit version 3", kmsg.NewPtrOffsetCommitRequest(), 3},
		{"Metadata version 99", kmsg.NewPtrMetadataRequest(), 99},
		{"ElectLeaders version -1", kmsg.NewPtrElectLeadersRequest(), -1},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			client := server.connect(t)
			client.send(tt.request, tt.version)

			client.expectClosed()
			checkErrorContains(t, server.nextFailure(t), tt.name)
		})
	}
}

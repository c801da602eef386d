package wire

import (
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/model"
)

// The server forwards requests under its own identity, so it must check the client's permissions
// itself. In these tests, the client is User:ANONYMOUS, and the broker is a fakeUpstream (see
// fake_upstream_test.go). The number that follows a request is its version.

// connectToAuthorizingRelay returns a client that may only configure topic "open" and read group "g".
// A denial must not close the connection, so it must still be open at the end of the test.
func connectToAuthorizingRelay(t *testing.T, upstream *fakeUpstream) *testClient {
	t.Helper()
	acls := withACLs(t, `
--allow-principal User:ANONYMOUS --operation AlterConfigs --topic open
--allow-principal User:ANONYMOUS --operation Read --group g`)
	relay := &Relay{Versions: relayedVersionsUpTo(20), Dial: upstream.dial}
	client := startServer(t, acls, func(o *ServerOptions) { o.Relay = relay }).connect(t)
	t.Cleanup(client.expectOpen)
	return client
}

func TestDeniedRequestIsNotForwarded(t *testing.T) {
	upstream := new(fakeUpstream)

	t.Run("CreateAcls", func(t *testing.T) {
		request := kmsg.NewPtrCreateACLsRequest()
		request.Creations = make([]kmsg.CreateACLsRequestCreation, 2)

		results := roundTrip[*kmsg.CreateACLsResponse](connectToAuthorizingRelay(t, upstream), request, 2).Results

		if len(results) != 2 {
			t.Fatalf("got results %+v, want 2", results)
		}
		checkCode(t, "second ACL", results[1].ErrorCode, clusterDenied)
	})

	t.Run("DescribeAcls", func(t *testing.T) {
		request := kmsg.NewPtrDescribeACLsRequest()

		response := roundTrip[*kmsg.DescribeACLsResponse](connectToAuthorizingRelay(t, upstream), request, 2)

		checkCode(t, "response", response.ErrorCode, clusterDenied)
	})

	t.Run("InitProducerId", func(t *testing.T) {
		request := kmsg.NewPtrInitProducerIDRequest()

		response := roundTrip[*kmsg.InitProducerIDResponse](connectToAuthorizingRelay(t, upstream), request, 4)

		checkCode(t, "response", response.ErrorCode, clusterDenied)
		checkEqual(t, "ProducerID", response.ProducerID, -1)
	})

	t.Run("FindCoordinator", func(t *testing.T) {
		request := kmsg.NewPtrFindCoordinatorRequest()
		request.CoordinatorKey = "other"

		response := roundTrip[*kmsg.FindCoordinatorResponse](connectToAuthorizingRelay(t, upstream), request, 2)

		checkEqual(t, "error", codeName(response.ErrorCode), "GROUP_AUTHORIZATION_FAILED")
	})

	t.Run("AlterClientQuotas", func(t *testing.T) {
		request := kmsg.NewPtrAlterClientQuotasRequest()
		request.Entries = []kmsg.AlterClientQuotasRequestEntry{
			{Entity: []kmsg.AlterClientQuotasRequestEntryEntity{{Type: "user"}}},
		}

		response := roundTrip[*kmsg.AlterClientQuotasResponse](connectToAuthorizingRelay(t, upstream), request, 1)

		entry := mustBeSingle(t, response.Entries)
		checkCode(t, "entry", entry.ErrorCode, clusterDenied)
		checkEqual(t, "entity type", entry.Entity[0].Type, "user")
	})

	t.Run("AlterConfigs", func(t *testing.T) {
		request := kmsg.NewPtrAlterConfigsRequest()
		request.Resources = []kmsg.AlterConfigsRequestResource{
			{ResourceType: kmsg.ConfigResourceTypeBroker},
			{ResourceType: kmsg.ConfigResourceTypeTopic, ResourceName: "closed"},
		}

		results := roundTrip[*kmsg.AlterConfigsResponse](connectToAuthorizingRelay(t, upstream), request, 2).Resources

		if len(results) != 2 {
			t.Fatalf("got results %+v, want 2", results)
		}
		checkCode(t, "brokers", results[0].ErrorCode, clusterDenied)
		checkCode(t, "topic", results[1].ErrorCode, topicDenied)
	})

	checkEqual(t, "forwarded requests", upstream.requests.Load(), 0)
}

// The allowed resources are forwarded, and the denied ones are appended to the broker's response.
func TestPartlyDeniedRequestIsForwardedInPart(t *testing.T) {
	upstream := new(fakeUpstream)
	client := connectToAuthorizingRelay(t, upstream)
	want := []string{"open NONE", "closed TOPIC_AUTHORIZATION_FAILED"}

	describe := kmsg.NewPtrDescribeConfigsRequest()
	describe.Resources = []kmsg.DescribeConfigsRequestResource{
		{ResourceType: kmsg.ConfigResourceTypeTopic, ResourceName: "closed"},
		{ResourceType: kmsg.ConfigResourceTypeTopic, ResourceName: "open"},
	}
	var described []string
	for _, result := range roundTrip[*kmsg.DescribeConfigsResponse](client, describe, 4).Resources {
		described = append(described, result.ResourceName+" "+codeName(result.ErrorCode))
	}
	checkEqual(t, "DescribeConfigs", described, want)

	alter := kmsg.NewPtrIncrementalAlterConfigsRequest()
	alter.Resources = []kmsg.IncrementalAlterConfigsRequestResource{
		{ResourceType: kmsg.ConfigResourceTypeTopic, ResourceName: "closed"},
		{ResourceType: kmsg.ConfigResourceTypeTopic, ResourceName: "open"},
	}
	var altered []string
	for _, result := range roundTrip[*kmsg.IncrementalAlterConfigsResponse](client, alter, 1).Resources {
		altered = append(altered, result.ResourceName+" "+codeName(result.ErrorCode))
	}
	checkEqual(t, "IncrementalAlterConfigs", altered, want)

	checkEqual(t, "forwarded requests", upstream.requests.Load(), 2)
}

// The server also rewrites a request about its own configs (node 1000). That must not lose a denial.
func TestDenialSurvivesRewriteOfOwnConfigs(t *testing.T) {
	acls := withACLs(t, "--allow-principal User:ANONYMOUS --operation DescribeConfigs --cluster")
	client := startServer(t, acls, withRelayTo(new(fakeUpstream))).connect(t)
	request := kmsg.NewPtrDescribeConfigsRequest()
	request.Resources = []kmsg.DescribeConfigsRequestResource{
		{ResourceType: kmsg.ConfigResourceTypeBroker, ResourceName: "1000"},
		{ResourceType: kmsg.ConfigResourceTypeTopic, ResourceName: "closed"},
	}

	results := roundTrip[*kmsg.DescribeConfigsResponse](client, request, 4).Resources

	if len(results) != 2 {
		t.Fatalf("got results %+v, want 2", results)
	}
	checkCode(t, "own configs", results[0].ErrorCode, model.ErrNone)
	checkEqual(t, "second resource", results[1].ResourceName, "closed")
	checkCode(t, "second resource", results[1].ErrorCode, topicDenied)
}

// If the brokers may have an authorizer but the server has no ACLs, forwarding a change would let
// any client bypass that authorizer.
func TestRelayWithoutACLsForwardsOnlyReadsToSecuredBrokers(t *testing.T) {
	upstream := new(fakeUpstream)
	server := startServer(t, withRelayTo(upstream), func(o *ServerOptions) {
		o.Relay.NoAuthorizer = func() bool { return false }
	})

	for _, key := range relayedKeys {
		name := kmsg.NameForKey(key)
		isRead := strings.HasPrefix(name, "Describe") || strings.HasPrefix(name, "Find")
		t.Run(name, func(t *testing.T) {
			upstream.requests.Store(0)
			client := server.connect(t)

			client.send(kmsg.RequestForKey(key), 0)
			response := client.readFrame()

			checkEqual(t, "got a response", response != nil, isRead)
			checkEqual(t, "was forwarded", upstream.requests.Load() > 0, isRead)
		})
	}
}

package wire

import (
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/model"
)

// Tools read and change the configs of every node that Metadata lists, including a controller that
// is not a broker. Here that controller is node 1000, and it forwards to broker 1, a fakeUpstream
// (see fake_upstream_test.go). The number that follows a request is its version.

func newDescribeBrokerConfigsRequest(id string) *kmsg.DescribeConfigsRequest {
	request := kmsg.NewPtrDescribeConfigsRequest()
	request.Resources = []kmsg.DescribeConfigsRequestResource{
		{ResourceType: kmsg.ConfigResourceTypeBroker, ResourceName: id},
	}
	return request
}

func TestDescribeOwnConfigsReturnsBrokerConfigs(t *testing.T) {
	server := startServer(t, withRelayTo(new(fakeUpstream)))

	forEachVersion(t, 4, func(t *testing.T, version int16) {
		request := newDescribeBrokerConfigsRequest("1000")
		response := roundTrip[*kmsg.DescribeConfigsResponse](server.connect(t), request, version)

		resource := mustBeSingle(t, response.Resources)
		checkCode(t, "resource", resource.ErrorCode, model.ErrNone)
		checkEqual(t, "node in the response", resource.ResourceName, "1000")
		checkEqual(t, "node that the broker was asked about", *resource.Configs[0].Value, "1")
	})
}

func TestDescribeOtherBrokerConfigsIsNotRewritten(t *testing.T) {
	client := startServer(t, withRelayTo(new(fakeUpstream))).connect(t)

	response := roundTrip[*kmsg.DescribeConfigsResponse](client, newDescribeBrokerConfigsRequest("1"), 4)

	checkEqual(t, "node in the response", response.Resources[0].ResourceName, "1")
}

// The controller has no configs to set. Deleting one must succeed, because tools remove throttles
// from every node.
func TestAlterOwnConfigsAllowsOnlyDeletion(t *testing.T) {
	const throttle = "leader.replication.throttled.rate"
	server := startServer(t, withRelayTo(new(fakeUpstream)))

	forEachVersion(t, 1, func(t *testing.T, version int16) {
		client := server.connect(t)
		alter := func(op kmsg.IncrementalAlterConfigOp, value *string) (errorCode int16) {
			request := kmsg.NewPtrIncrementalAlterConfigsRequest()
			request.Resources = []kmsg.IncrementalAlterConfigsRequestResource{{
				ResourceType: kmsg.ConfigResourceTypeBroker,
				ResourceName: "1000",
				Configs:      []kmsg.IncrementalAlterConfigsRequestResourceConfig{{Name: throttle, Op: op, Value: value}},
			}}
			response := roundTrip[*kmsg.IncrementalAlterConfigsResponse](client, request, version)
			return mustBeSingle(t, response.Resources).ErrorCode
		}

		checkCode(t, "delete", alter(kmsg.IncrementalAlterConfigOpDelete, nil), model.ErrNone)
		checkCode(t, "set", alter(kmsg.IncrementalAlterConfigOpSet, new("1")), model.ErrInvalidRequest)
	})
}

package wire

import (
	"fmt"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/internal/kafka/security"
	"kstate/model"
)

// From version 1 on, a DescribeCluster request says which kind of node it wants listed.
const (
	brokerEndpointType     = 1
	controllerEndpointType = 2
)

// describeClusterAPI lists the brokers that have an endpoint for the listener on which the request
// arrived. It names the controller only if that is one of them.
// Kafka: AuthHelper.computeDescribeClusterResponse.
func describeClusterAPI() api {
	return localAPI(upToVersion(1), describeClusterResponse)
}

func describeClusterResponse(c *call, q *kmsg.DescribeClusterRequest) kmsg.Response {
	out := q.ResponseKind().(*kmsg.DescribeClusterResponse)
	if q.Version >= 1 && q.EndpointType != brokerEndpointType {
		code := errUnsupportedEndpointType
		text := fmt.Sprintf("endpoint type %d does not exist", q.EndpointType)
		if q.EndpointType == controllerEndpointType {
			code = errMismatchedEndpointType
			text = "this endpoint describes brokers, not KRaft controllers"
		}
		out.ErrorCode = int16(code)
		out.ErrorMessage = &text
		return out
	}

	out.EndpointType = brokerEndpointType
	out.ClusterID = c.cluster.ClusterID
	if q.IncludeClusterAuthorizedOperations {
		out.ClusterAuthorizedOperations = 0 // kmsg's default means "not requested"
		if c.allowedOnCluster(security.Describe) {
			out.ClusterAuthorizedOperations = c.authorizedOperations(security.Cluster, security.ClusterName)
		}
	}

	out.ControllerID = model.NoBroker
	for _, n := range c.cluster.nodes(c.conn.listener) {
		b := kmsg.NewDescribeClusterResponseBroker()
		b.NodeID = n.id
		b.Host = n.host
		b.Port = n.port
		b.Rack = n.rack
		out.Brokers = append(out.Brokers, b)
		if n.id == c.cluster.ControllerID {
			out.ControllerID = n.id
		}
	}
	return out
}

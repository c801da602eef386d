package wire

import (
	"fmt"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/internal/kafka/security"
)

// describeClusterAPI lists the brokers that have an endpoint for the listener on which the
// request came. It names the controller only if that is one of them.
// Kafka: AuthHelper.computeDescribeClusterResponse.
func describeClusterAPI() api {
	return localAPI(0, 1, func(c *call, q *kmsg.DescribeClusterRequest) kmsg.Response {
		out := q.ResponseKind().(*kmsg.DescribeClusterResponse)
		const brokers, controllers = 1, 2
		if q.Version >= 1 && q.EndpointType != brokers {
			code, text := errUnsupportedEndpointType, fmt.Sprintf("endpoint type %d does not exist", q.EndpointType)
			if q.EndpointType == controllers {
				code, text = errMismatchedEndpointType, "this endpoint describes brokers, not KRaft controllers"
			}
			out.ErrorCode, out.ErrorMessage = int16(code), &text
			return out
		}
		cluster := c.cluster
		out.EndpointType = brokers
		out.ClusterID = cluster.ClusterID
		out.ControllerID = -1
		if q.IncludeClusterAuthorizedOperations {
			out.ClusterAuthorizedOperations = 0
			if c.mayCluster(security.Describe) {
				out.ClusterAuthorizedOperations = c.operations(security.Cluster, security.ClusterName)
			}
		}
		for _, n := range cluster.nodes(c.conn.listener) {
			b := kmsg.NewDescribeClusterResponseBroker()
			b.NodeID, b.Host, b.Port, b.Rack = n.id, n.host, n.port, n.rack
			out.Brokers = append(out.Brokers, b)
			if n.id == cluster.ControllerID {
				out.ControllerID = n.id
			}
		}
		return out
	})
}

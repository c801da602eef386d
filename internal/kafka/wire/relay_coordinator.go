package wire

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/model"
)

// These are constants of the FindCoordinator API.
const (
	firstBatchedFindCoordinator = 4  // from this version on, a request has a list of keys
	transactionCoordinatorType  = 1  // the keys are transactional IDs, not group IDs
	noPort                      = -1 // accompanies an error
)

// translateCoordinators returns an edit that gives each coordinator in a FindCoordinator response
// its address on the client's listener. The broker reports addresses on the listener that the
// request was forwarded to. The result is nil if those are the same listener, or if c is another
// kind of request. Kafka: KafkaApis.getCoordinator.
func translateCoordinators(c *call) responseEdit {
	_, isFindCoordinator := c.request.(*kmsg.FindCoordinatorRequest)
	if !isFindCoordinator || c.conn.listener == c.conn.server.opt.Relay.Listener {
		return nil
	}

	return func(response kmsg.Response) {
		out := response.(*kmsg.FindCoordinatorResponse)
		if out.Version < firstBatchedFindCoordinator && out.ErrorCode == int16(model.ErrNone) {
			n, code := c.coordinatorNode(out.NodeID)
			out.NodeID, out.Host, out.Port = n.id, n.host, n.port
			out.ErrorCode = int16(code)
		}

		for i := range out.Coordinators {
			coordinator := &out.Coordinators[i]
			if coordinator.ErrorCode == int16(model.ErrNone) {
				n, code := c.coordinatorNode(coordinator.NodeID)
				coordinator.NodeID, coordinator.Host, coordinator.Port = n.id, n.host, n.port
				coordinator.ErrorCode = int16(code)
			}
		}
	}
}

// coordinatorNode returns broker id's address on the client's listener. If it has none, the results
// are a placeholder and an error code.
func (c *call) coordinatorNode(id int32) (node, model.KafkaError) {
	for _, n := range c.cluster.nodes(c.conn.listener) {
		if n.id == id {
			return n, model.ErrNone
		}
	}
	return node{id: model.NoBroker, port: noPort}, errCoordinatorNotAvailable
}

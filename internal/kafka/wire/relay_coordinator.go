package wire

import "github.com/twmb/franz-go/pkg/kmsg"

// translateCoordinators gives coordinators their address on the client's listener: a broker answers with the one
// on which it was asked. It is nil if there is nothing to translate. Kafka: KafkaApis.getCoordinator.
func translateCoordinators(c *call) responseEdit {
	_, finds := c.request.(*kmsg.FindCoordinatorRequest)
	if !finds || c.conn.listener == c.conn.server.opt.Relay.Listener {
		return nil
	}
	locate := func(id int32) (_ int32, host string, port int32, code int16) {
		for _, n := range c.cluster.nodes(c.conn.listener) {
			if n.id == id {
				return id, n.host, n.port, 0
			}
		}
		return -1, "", -1, int16(errCoordinatorNotAvailable)
	}
	return func(response kmsg.Response) {
		out := response.(*kmsg.FindCoordinatorResponse)
		if out.Version < 4 && out.ErrorCode == 0 {
			out.NodeID, out.Host, out.Port, out.ErrorCode = locate(out.NodeID)
		}
		for i := range out.Coordinators {
			found := &out.Coordinators[i]
			if found.ErrorCode == 0 {
				found.NodeID, found.Host, found.Port, found.ErrorCode = locate(found.NodeID)
			}
		}
	}
}

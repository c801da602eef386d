package rules

import (
	"fmt"
	"net"
	"strconv"

	"kstate/internal/cluster/state"
	"kstate/internal/util/text"
	"kstate/model"
)

// This file finds brokers that advertise an address, such as localhost, that other machines can't reach.

// A localAddress is an advertised endpoint that is reachable only from the broker's own machine.
type localAddress struct {
	broker int32
	model.Endpoint
	interBroker bool // the controller and the followers connect to this endpoint
}

// addressOf formats an endpoint as host:port.
func addressOf(e model.Endpoint) string { return net.JoinHostPort(e.Host, strconv.Itoa(int(e.Port))) }

func (a localAddress) String() string {
	if a.interBroker {
		return fmt.Sprintf("broker %d advertises %s, which no other machine can reach", a.broker, addressOf(a.Endpoint))
	}
	return fmt.Sprintf("broker %d advertises %s for listener %s, which clients on other machines cannot reach",
		a.broker, addressOf(a.Endpoint), text.Printable(a.Listener))
}

// findLocalAddresses returns the local-only address of each broker that advertises one.
func (c *knownCluster) findLocalAddresses() map[int32]localAddress {
	// The name of the inter-broker listener may be inferred rather than known.
	interBrokerListener := c.znodes.Config().Listener()

	byBroker := map[int32]localAddress{}
	for id, address := range state.LocalAddresses(c.view, interBrokerListener) {
		byBroker[id] = localAddress{broker: id, Endpoint: address.Endpoint, interBroker: address.InterBroker}
	}
	return byBroker
}

// localInterBrokerAddress reports whether other brokers can't connect to the broker because it
// advertises a local-only inter-broker address. If so, it also returns the address.
func (c *knownCluster) localInterBrokerAddress(id int32) (localAddress, bool) {
	address := c.localAddresses()[id]
	return address, address.interBroker
}

// unreachableHosts returns the local-only addresses advertised by brokers that host the topic. The
// controller can't reach these brokers to delete their replicas. The result excludes the
// controller's own broker, which is always reachable.
func (c *knownCluster) unreachableHosts(topic string) (addresses []localAddress) {
	if len(c.localAddresses()) == 0 {
		return nil
	}

	for _, id := range c.topicHosts(topic) {
		if address, isLocal := c.localInterBrokerAddress(id); isLocal && id != c.controllerStatus().ID {
			addresses = append(addresses, address)
		}
	}
	return addresses
}

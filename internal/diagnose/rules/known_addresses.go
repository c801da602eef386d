package rules

import (
	"fmt"
	"net"
	"slices"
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

func (a localAddress) String() string {
	if a.interBroker {
		return fmt.Sprintf("broker %d advertises %s, which no other machine can reach",
			a.broker, formatEndpoint(a.Endpoint))
	}
	return fmt.Sprintf("broker %d advertises %s for listener %s, which clients on other machines cannot reach",
		a.broker, formatEndpoint(a.Endpoint), text.Printable(a.Listener))
}

// formatEndpoint formats an endpoint as host:port.
func formatEndpoint(e model.Endpoint) string {
	return net.JoinHostPort(e.Host, strconv.Itoa(int(e.Port)))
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

// IsLocalHost reports whether host is a loopback, wildcard or link-local address. See
// state.IsLocalHost.
func IsLocalHost(host string) bool { return state.IsLocalHost(host) }

// localInterBrokerAddress reports whether other brokers can't connect to the broker because it
// advertises a local-only inter-broker address. If so, it also returns the address.
func (c *knownCluster) localInterBrokerAddress(id int32) (localAddress, bool) {
	address := c.localAddresses()[id]
	return address, address.interBroker
}

// isUnreachableFromController reports whether the controller seems unable to connect to the broker, because the
// broker advertises a local-only address.
func (c *knownCluster) isUnreachableFromController(id int32) bool {
	if _, isLocal := c.localInterBrokerAddress(id); !isLocal {
		return false
	}
	if id == c.controllerStatus().ID {
		return false // the controller always reaches its own broker
	}

	// The address is only a hint. The broker's responses may show that the controller's requests arrive.
	return !c.hearsFromController(id)
}

// unreachableHosts returns the brokers that have replicas of the topic, and that the controller seems unable
// to connect to. It can't delete their replicas.
func (c *knownCluster) unreachableHosts(topic string) []int32 {
	if len(c.localAddresses()) == 0 {
		return nil
	}
	return slices.DeleteFunc(c.topicHosts(topic), func(id int32) bool { return !c.isUnreachableFromController(id) })
}

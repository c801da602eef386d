package state

import (
	"net/netip"
	"slices"
	"strings"

	"kstate/model"
)

// A LocalAddress is an advertised endpoint that is reachable only from the broker's own machine.
type LocalAddress struct {
	model.Endpoint
	InterBroker bool // the controller and followers use it
}

// loopbackNames are the usual names for the loopback address in /etc/hosts.
var loopbackNames = []string{"localhost", "localhost4", "localhost6", "ip6-localhost", "ip6-loopback"}

// IsLocalHost reports whether host is a name or address that can't be routed to another machine,
// such as localhost or a link-local address.
func IsLocalHost(host string) bool {
	if ip, err := netip.ParseAddr(host); err == nil {
		return !ip.Unmap().IsGlobalUnicast() // private addresses count as global unicast
	}

	host = strings.TrimSuffix(strings.ToLower(host), ".")
	if host == "" || strings.HasSuffix(host, ".localhost") {
		return true
	}

	name, domain, _ := strings.Cut(host, ".")
	hasLocalDomain := domain == "" || strings.HasPrefix(domain, "localdomain")
	return slices.Contains(loopbackNames, name) && hasLocalDomain
}

// LocalAddresses finds the brokers that advertise an address that other machines can't reach, such
// as localhost. It returns one such endpoint per broker. It ignores a listener that is local on
// every broker, because the brokers may share a machine or use port forwarding.
func LocalAddresses(v *model.View, interBrokerListener string) map[int32]LocalAddress {
	// Find the listeners for which at least one broker advertises a routable address.
	routableListeners := map[string]bool{}
	for _, b := range v.Brokers() {
		for _, e := range b.Endpoints {
			// A simulation makes up such a host name for a broker that it starts.
			madeUp := strings.HasSuffix(e.Host, ".invalid")
			if !IsLocalHost(e.Host) && !madeUp {
				routableListeners[e.Listener] = true
			}
		}
	}

	// If a broker has several local endpoints, prefer the one that other brokers use.
	found := map[int32]LocalAddress{}
	for _, b := range v.Brokers() {
		allLocal := !slices.ContainsFunc(b.Endpoints, func(e model.Endpoint) bool { return !IsLocalHost(e.Host) })
		for _, e := range b.Endpoints {
			if routableListeners[e.Listener] && IsLocalHost(e.Host) && !found[b.ID].InterBroker {
				found[b.ID] = LocalAddress{Endpoint: e, InterBroker: allLocal || e.Listener == interBrokerListener}
			}
		}
	}
	return found
}

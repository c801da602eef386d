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

// IsLocalHost reports whether host is a name or address that can't be routed to another machine,
// such as localhost or a link-local address.
func IsLocalHost(host string) bool {
	if ip, err := netip.ParseAddr(host); err == nil {
		return !ip.Unmap().IsGlobalUnicast() // which private addresses are
	}
	host = strings.TrimSuffix(strings.ToLower(host), ".")
	first, domain, _ := strings.Cut(host, ".")
	return host == "" || strings.HasSuffix(host, ".localhost") ||
		slices.Contains([]string{"localhost", "localhost4", "localhost6", "ip6-localhost", "ip6-loopback"}, first) && (domain == "" || strings.HasPrefix(domain, "localdomain"))
}

// LocalAddresses finds the brokers that advertise an address that other machines can't reach, such
// as localhost. It returns one such endpoint per broker. It ignores a listener that is local on
// every broker, because the brokers may share a machine or use port forwarding.
func LocalAddresses(v *model.View, interBrokerListener string) map[int32]LocalAddress {
	routable := map[string]bool{} // by listener
	for _, b := range v.Brokers() {
		for _, e := range b.Endpoints {
			madeUp := strings.HasSuffix(e.Host, ".invalid") // by a copy, for a broker that it starts
			routable[e.Listener] = routable[e.Listener] || !IsLocalHost(e.Host) && !madeUp
		}
	}
	found := map[int32]LocalAddress{}
	for _, b := range v.Brokers() {
		allLocal := !slices.ContainsFunc(b.Endpoints, func(e model.Endpoint) bool { return !IsLocalHost(e.Host) })
		for _, e := range b.Endpoints {
			if routable[e.Listener] && IsLocalHost(e.Host) && !found[b.ID].InterBroker {
				found[b.ID] = LocalAddress{e, allLocal || e.Listener == interBrokerListener}
			}
		}
	}
	return found
}

package state

import (
	"net/netip"
	"slices"
	"strings"

	"kstate/model"
)

// LocalAddress is an endpoint that only the broker's own machine can reach.
type LocalAddress struct {
	model.Endpoint
	InterBroker bool // the controller and followers use it
}

// IsLocalHost recognises hosts that never lead to another machine, or not through a router.
func IsLocalHost(host string) bool {
	if ip, err := netip.ParseAddr(host); err == nil {
		return !ip.Unmap().IsGlobalUnicast() // which private addresses are
	}
	host = strings.TrimSuffix(strings.ToLower(host), ".")
	first, domain, _ := strings.Cut(host, ".")
	return host == "" || strings.HasSuffix(host, ".localhost") ||
		slices.Contains([]string{"localhost", "localhost4", "localhost6", "ip6-localhost", "ip6-loopback"}, first) && (domain == "" || strings.HasPrefix(domain, "localdomain"))
}

// LocalAddresses has at most one endpoint for each broker. A listener that is local on all brokers
// is taken as intended: they share a machine, or its ports are forwarded.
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

package rules

import (
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// AddressNotRoutable is the kind of finding about the address that a broker advertises.
const AddressNotRoutable Kind = "address-not-routable"

var addressRules = []Rule{
	{
		Kind: AddressNotRoutable, Severity: model.SeverityError, Needs: state.LiveBrokers | state.Registrations,
		Means: "a broker advertises a loopback, wildcard or link-local address while other brokers do not (a warning if only clients use " +
			"that listener; info while it is in sync and no deletion is waiting for it)",
		Many: "brokers advertise an address that no other machine can reach",
		Cluster: func(r *finder) {
			for _, id := range sorted(r.localAddresses()) {
				bad := r.localAddresses()[id]
				switch f := r.add(model.Finding{Broker: &id, Endpoint: addressOf(bad.Endpoint)}, "%s", bad); {
				case !bad.interBroker:
					f.Severity = model.SeverityWarning
				case r.seemsReached(id):
					f.Severity = model.SeverityInfo
				}
			}
		},
		Root:  kindAndBrokerAsRoot,
		Since: func(_ *knownCluster, f *model.Finding) []string { return []string{model.BrokerIDPath(*f.Broker)} },
		Explain: func(e *explainer, f *model.Finding, x *model.Cause) {
			*x = e.addressCause(e.localAddresses()[*f.Broker])
			x.Holds = f.Severity == model.SeverityError
		},
		Remedies: only(func(_ *adviser, f *model.Finding) Plan {
			return correctAddress(*f.Broker)
		}),
	},
}

// IsLocalHost reports whether host is a loopback, wildcard or link-local address. See
// state.IsLocalHost.
func IsLocalHost(host string) bool { return state.IsLocalHost(host) }

// seemsReached reports whether a broker seems reachable despite advertising a local-only address,
// as happens when all brokers share a machine. Its replicas must be in sync, and it must not host a
// topic that is being deleted.
func (r *finder) seemsReached(id int32) bool {
	for topic := range r.view.TopicsToBeDeleted.All() {
		if slices.Contains(r.hosts(topic), id) {
			return false
		}
	}
	return r.replication().synced[id] && r.replication().behind[id] == 0
}

func correctAddress(id int32) Plan {
	return startByHand([]int32{id}, "set broker %d's advertised.listeners to an address that other machines can reach, then restart it", id)
}

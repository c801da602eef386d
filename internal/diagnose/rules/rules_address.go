package rules

import (
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model/finding"
	"kstate/model/znode"
)

// AddressNotRoutable is the kind of finding about the address that a broker advertises.
const AddressNotRoutable Kind = "address-not-routable"

var addressRules = []Rule{addressNotRoutableRule}

var addressNotRoutableRule = Rule{
	Kind:     AddressNotRoutable,
	Severity: finding.SeverityError,
	Description: "a broker advertises a loopback, wildcard or link-local address while other brokers do not " +
		"(a warning if only clients use that listener; info while it is in sync and no deletion is waiting for it)",
	Summary:      "%d brokers advertise an address that no other machine can reach",
	Needs:        state.LiveBrokers | state.Registrations,
	CheckCluster: findAddressNotRoutable,
	RootCauseID:  kindAndBrokerAsRoot,
	DatedBy:      func(_ *knownCluster, f *finding.Finding) []string { return []string{znode.BrokerIDPath(*f.Broker)} },
	Explain:      explainAddressNotRoutable,
	Remedies:     []Proposer{onePlanPerFinding(func(_ *remedyPlanner, f *finding.Finding) Plan { return correctAddress(*f.Broker) })},
}

func findAddressNotRoutable(pass *checkPass) {
	addresses := pass.localAddresses()
	for _, id := range sortedKeys(addresses) {
		address := addresses[id]
		f := pass.reportf(finding.Finding{Broker: &id, Endpoint: addressOf(address.Endpoint)}, "%s", address)

		switch {
		case !address.interBroker:
			// The controller and the followers use another listener, so only clients are affected.
			f.Severity = finding.SeverityWarning
		case pass.seemsReachable(id):
			f.Severity = finding.SeverityInfo
		}
	}
}

func explainAddressNotRoutable(e *explanationBuilder, f *finding.Finding, cause *finding.Cause) {
	*cause = e.addressCause(e.localAddresses()[*f.Broker])

	// Only at this severity does the address cut the broker off from the rest of the cluster.
	cause.Blocking = f.Severity == finding.SeverityError
}

// IsLocalHost reports whether host is a loopback, wildcard or link-local address. See
// state.IsLocalHost.
func IsLocalHost(host string) bool { return state.IsLocalHost(host) }

// seemsReachable reports whether a broker seems reachable despite advertising a local-only address,
// as happens when all brokers share a machine. Its replicas must be in sync, and no deletion may be
// waiting for the controller to reach it.
func (pass *checkPass) seemsReachable(id int32) bool {
	for topic := range pass.view.TopicsToBeDeleted.All() {
		if !pass.hearsController(id) && slices.Contains(pass.topicHosts(topic), id) {
			return false
		}
	}

	replication := pass.replication()
	return replication.synced[id] && replication.behind[id] == 0
}

func correctAddress(id int32) Plan {
	return manualStartStep([]int32{id},
		"set broker %d's advertised.listeners to an address that other machines can reach, then restart it", id)
}

package rules

import (
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model/finding"
	"kstate/model/znode"
)

// AddressNotRoutable is the kind of finding about the address that a broker advertises.
const AddressNotRoutable Kind = "address-not-routable"

// addressRules report brokers that advertise a local address, one that works only on their own machine.
var addressRules = []Rule{addressNotRoutableRule}

var addressNotRoutableRule = Rule{
	Kind:     AddressNotRoutable,
	Severity: finding.SeverityError,
	Description: "a broker advertises a loopback, wildcard or link-local address while other brokers do not " +
		"(a warning if only clients use that listener; info while it is in sync and no deletion is waiting for it)",
	Summary:      "%d brokers advertise an address that no other machine can reach",
	Needs:        state.LiveBrokers | state.Registrations,
	CheckCluster: findAddressNotRoutable,
	RootCauseID:  brokerProblemAsRootCause,
	DatedBy:      datedByBrokerRegistration,
	Explain:      explainAddressNotRoutable,
	Remedies:     []Proposer{onePlanPerFinding(fixAddressNotRoutable)},
}

// findAddressNotRoutable reports each broker with a local address, as in
//
//	broker 2 advertises localhost:9092, which no other machine can reach
func findAddressNotRoutable(pass *checkPass) {
	addresses := pass.localAddresses()
	for _, id := range sortedKeys(addresses) {
		address := addresses[id]
		pass.report(finding.Finding{
			Severity: pass.localAddressSeverity(id, address),
			Text:     address.String(),
			Broker:   &id,
			Endpoint: formatEndpoint(address.Endpoint),
		})
	}
}

func (pass *checkPass) localAddressSeverity(id int32, address localAddress) finding.Severity {
	switch {
	case !address.interBroker:
		// The controller and the followers use another listener, so only clients are affected.
		return finding.SeverityWarning
	case pass.isFullyInSync(id) && !pass.mayHoldUpDeletion(id):
		// The broker seems reachable anyway, as happens when all brokers share a machine.
		return finding.SeverityInfo
	default:
		return finding.SeverityError
	}
}

// isFullyInSync reports whether a broker shares an ISR with another broker and has no lagging replica.
func (pass *checkPass) isFullyInSync(id int32) bool {
	replication := pass.replication()
	return replication.sharesISR[id] && replication.unexplainedLags[id] == 0
}

// mayHoldUpDeletion reports whether a topic's deletion may be waiting for the controller to reach the broker.
func (pass *checkPass) mayHoldUpDeletion(id int32) bool {
	if pass.hearsFromController(id) {
		return false
	}
	for topic := range pass.view.TopicsToBeDeleted.All() {
		if slices.Contains(pass.topicHosts(topic), id) {
			return true
		}
	}
	return false
}

// datedByBrokerRegistration is a Rule.DatedBy for findings that depend only on their broker's registration.
func datedByBrokerRegistration(_ *knownCluster, f *finding.Finding) []string {
	return []string{znode.BrokerIDPath(*f.Broker)}
}

func explainAddressNotRoutable(e *explanationBuilder, f *finding.Finding, cause *finding.Cause) {
	*cause = e.addressCause(e.localAddresses()[*f.Broker])

	// Only at this severity does the address cut the broker off from the rest of the cluster.
	cause.Blocking = f.Severity == finding.SeverityError
}

// addressCause returns the cause to report for a broker that advertises a local-only address.
func (rp *remedyPlanner) addressCause(a localAddress) finding.Cause {
	return finding.Cause{
		Kind:      string(AddressNotRoutable),
		Text:      a.String(),
		Blocking:  true,
		BlockedBy: []string{downBrokerCauseID(a.broker)},
		Evidence:  []finding.Evidence{rp.registrationEvidence(a.broker, rp.view.Broker(a.broker))},
		Remedies:  rp.hints(correctAddress(a.broker)),
	}
}

func fixAddressNotRoutable(_ *remedyPlanner, f *finding.Finding) Plan {
	return correctAddress(*f.Broker)
}

// correctAddress returns the remedy for a broker that advertises a local address.
func correctAddress(id int32) Plan {
	return manualStartStep([]int32{id},
		"set broker %d's advertised.listeners to an address that other machines can reach, then restart it", id)
}

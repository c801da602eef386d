package rules

import (
	"fmt"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/finding"
	"kstate/model/znode"
)

// Kinds of findings about a broker's registration, its ephemeral znode under /brokers/ids.
const (
	BrokerZnodeUnparsable Kind = "broker-znode-unparsable"
	BrokerIDNotInteger    Kind = "broker-id-not-integer"
	BrokerZnodePersistent Kind = "broker-znode-persistent"
	DuplicateEndpoint     Kind = "duplicate-endpoint"
	ListenerMismatch      Kind = "listener-mismatch"
	RackMissing           Kind = "rack-missing"
)

var brokerZnodeUnparsableRule = Rule{
	Kind:         BrokerZnodeUnparsable,
	Severity:     finding.SeverityError,
	Description:  "a broker's registration can't be read",
	Summary:      "%d registrations cannot be read",
	Needs:        state.Znodes,
	CheckCluster: findBrokerZnodeUnparsable,
	RootCauseID:  downBrokerAsRootCause,
	DatedBy:      datedByZnode,
	Explain:      explainBrokerZnodeUnparsable,
	Remedies: []Proposer{perFinding(func(rp *remedyPlanner, f *finding.Finding) []Plan {
		return []Plan{repairRegistration(*f.Broker), rp.deleteZnodes(f.Path)}
	})},
}

func findBrokerZnodeUnparsable(pass *checkPass) {
	for _, znodeErr := range pass.unparsableZnodesOf(znode.BrokerKind) {
		id := znode.ParsePath(znodeErr.Path).Broker
		pass.reportf(finding.Finding{Path: znodeErr.Path, Broker: &id},
			"broker %d's registration cannot be read; the broker is registered and may be running", id)
	}
}

func explainBrokerZnodeUnparsable(_ *explanationBuilder, _ *finding.Finding, cause *finding.Cause) {
	cause.Text = "its registration cannot be read, and no other broker can become the controller while it is there"
	cause.Blocking = true
}

var brokerIDNotIntegerRule = Rule{
	Kind:         BrokerIDNotInteger,
	Severity:     finding.SeverityError,
	Description:  "a znode below `/brokers/ids` is not a broker id",
	Summary:      "%d registrations have no broker id",
	Needs:        state.Znodes,
	CheckCluster: findBrokerIDNotInteger,
	DatedBy:      datedByZnode,
	Remedies:     []Proposer{removeItsZnode},
}

func findBrokerIDNotInteger(pass *checkPass) {
	for _, z := range pass.indexedZnodes().byParent[znode.BrokerIDsPath] {
		if _, ok := znode.ParseID(znode.ChildName(z.Path)); !ok {
			pass.reportf(aboutZnode(z.Path),
				"%s is not a broker id: no controller can start until you delete it", z.Path)
		}
	}
}

var brokerZnodePersistentRule = Rule{
	Kind:         BrokerZnodePersistent,
	Severity:     finding.SeverityError,
	Description:  "a registration is not tied to a session, so it will remain after the broker stops",
	Summary:      "%d registrations are not tied to a session",
	Needs:        state.Znodes,
	CheckCluster: findBrokerZnodePersistent,
	DatedBy:      datedByZnode,
	Remedies: []Proposer{onePlanPerFinding(func(rp *remedyPlanner, f *finding.Finding) Plan {
		return sequence(stop(*f.Broker), rp.deleteZnodes(f.Path), start(*f.Broker))
	})},
}

func findBrokerZnodePersistent(pass *checkPass) {
	for _, z := range pass.znodesOf(znode.BrokerKind) {
		isPersistent := z.Err == "" && z.Stat.EphemeralOwner == 0
		if isPersistent {
			id := znode.ParsePath(z.Path).Broker
			pass.reportf(finding.Finding{Path: z.Path, Broker: &id},
				"broker %d's registration is not tied to a session and won't expire", id)
		}
	}
}

var duplicateEndpointRule = Rule{
	Kind:         DuplicateEndpoint,
	Severity:     finding.SeverityError,
	Description:  "two brokers have the same address",
	Summary:      "%d addresses are shared by several brokers",
	Needs:        state.Znodes | state.LiveBrokers,
	CheckCluster: findDuplicateEndpoint,
	Explain:      explainDuplicateEndpoint,
	ManualRemedy: "give each of them its own address (advertised.listeners)",
}

func findDuplicateEndpoint(pass *checkPass) {
	brokersAt := map[string][]int32{}
	for _, b := range pass.view.Brokers() {
		for _, endpoint := range b.Endpoints {
			address := fmt.Sprintf("%s:%d", endpoint.Host, endpoint.Port)
			if !slices.Contains(brokersAt[address], b.ID) {
				brokersAt[address] = append(brokersAt[address], b.ID)
			}
		}
	}

	for _, address := range sortedKeys(brokersAt) {
		if ids := brokersAt[address]; len(ids) > 1 {
			pass.reportf(finding.Finding{Brokers: ids, Endpoint: address}, "%s have the same address, %s",
				model.NameBrokers(ids), address)
		}
	}
}

func explainDuplicateEndpoint(e *explanationBuilder, f *finding.Finding, cause *finding.Cause) {
	cause.Text = f.Text + ", so requests for one reach the other"
	cause.Blocking = true

	cause.Evidence = nil
	for _, id := range f.Brokers {
		cause.Evidence = append(cause.Evidence, e.registrationEvidence(id, e.view.Broker(id)))
	}
}

var listenerMismatchRule = Rule{
	Kind:         ListenerMismatch,
	Severity:     finding.SeverityError,
	Description:  "a broker is missing a listener that all the others have",
	Summary:      "%d brokers are missing a listener",
	Needs:        state.LiveBrokers | state.Registrations,
	CheckCluster: findListenerMismatch,
	Remedies:     []Proposer{onePlanPerFinding(fixListenerMismatch)},
}

func findListenerMismatch(pass *checkPass) {
	brokers := pass.view.Brokers()
	brokersWith := map[string][]int32{} // by listener name
	for _, b := range brokers {
		for _, endpoint := range b.Endpoints {
			if !slices.Contains(brokersWith[endpoint.Listener], b.ID) {
				brokersWith[endpoint.Listener] = append(brokersWith[endpoint.Listener], b.ID)
			}
		}
	}

	for _, listener := range sortedKeys(brokersWith) {
		ids := brokersWith[listener]
		exactlyOneLacksIt := len(ids) == len(brokers)-1
		if !exactlyOneLacksIt {
			continue
		}
		for _, b := range brokers {
			endpointsKnown := len(b.Endpoints) > 0
			if endpointsKnown && !slices.Contains(ids, b.ID) {
				pass.reportf(aboutBroker(b.ID),
					"broker %d is missing listener %s, which all other brokers have", b.ID, listener)
			}
		}
	}
}

func fixListenerMismatch(_ *remedyPlanner, f *finding.Finding) Plan {
	id := *f.Broker
	return manualStartStep([]int32{id}, "add the listener to broker %d's server.properties and restart it", id)
}

var rackMissingRule = Rule{
	Kind:         RackMissing,
	Severity:     finding.SeverityInfo,
	Description:  "a broker has no rack but others do, so Kafka can't assign replicas for new topics",
	Summary:      "%d brokers have no rack, but others do",
	Needs:        state.LiveBrokers | state.Registrations,
	CheckCluster: findRackMissing,
	Remedies:     []Proposer{onePlanPerFinding(fixRackMissing)},
}

func findRackMissing(pass *checkPass) {
	live := pass.view.Brokers()
	usesRacks := slices.ContainsFunc(live, func(b model.Broker) bool { return b.Rack != "" })
	if !usesRacks {
		return
	}

	for _, b := range live {
		if b.Rack == "" && !pass.hasUnparsableRegistration(b.ID) {
			pass.reportf(aboutBroker(b.ID), "broker %d has no rack while other brokers do: "+
				"Kafka won't create topics or partitions unless you assign the replicas yourself", b.ID)
		}
	}
}

func fixRackMissing(_ *remedyPlanner, f *finding.Finding) Plan {
	id := *f.Broker
	return manualStartStep([]int32{id}, "set broker.rack on broker %d and restart it", id)
}

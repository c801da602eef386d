package rules

import (
	"kstate/internal/cluster/state"
	"kstate/model/finding"
)

// ProtocolUnsupported is the kind of finding about a broker that was left behind in an upgrade.
const ProtocolUnsupported Kind = "protocol-unsupported"

var protocolRules = []Rule{
	{
		Kind:     ProtocolUnsupported,
		Severity: finding.SeverityWarning,
		Needs:    state.Znodes | state.LiveBrokers,
		Means: "from the brokers: a broker's release is older than the `inter.broker.protocol.version` " +
			"on other brokers, so it may not understand their requests",
		Cluster:  eachAnswer(findProtocolUnsupported),
		Root:     kindAndBrokerAsRoot,
		Remedies: []Proposer{each(fixProtocolUnsupported)},
	},
}

// findProtocolUnsupported reports broker id if other brokers use a protocol version that is too new for it.
func findProtocolUnsupported(r *finder, id int32, _ *state.BrokerAnswer) {
	if newerBrokers := r.tooNewFor(id); newerBrokers != nil {
		r.add(ofBroker(id), "%s", r.protocolText(id))
	}
}

func fixProtocolUnsupported(adv *adviser, f *finding.Finding) []Plan {
	return adv.matchProtocols(*f.Broker)
}

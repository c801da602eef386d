package rules

import (
	"kstate/internal/cluster/state"
	"kstate/model/finding"
)

// ProtocolUnsupported is the kind of finding about a broker that was left behind in an upgrade.
const ProtocolUnsupported Kind = "protocol-unsupported"

var protocolRules = []Rule{protocolUnsupportedRule}

var protocolUnsupportedRule = Rule{
	Kind:     ProtocolUnsupported,
	Severity: finding.SeverityWarning,
	Needs:    state.Znodes | state.LiveBrokers,
	Description: "from the brokers: a broker's release is older than the `inter.broker.protocol.version` " +
		"on other brokers, so it may not understand their requests",
	CheckCluster: perBrokerAnswer(findProtocolUnsupported),
	RootCauseID:  brokerProblemAsRootCause,
	Remedies:     []Proposer{perFinding(fixProtocolUnsupported)},
}

// findProtocolUnsupported reports broker id if other brokers use a protocol version that is too new for it:
//
//	broker 1's release (...) is too old for inter.broker.protocol.version=3.6 on broker 2
func findProtocolUnsupported(pass *checkPass, id int32, _ *state.BrokerAnswer) {
	if len(pass.brokersTooNewFor(id)) == 0 {
		return
	}

	f := aboutBroker(id)
	f.Text = pass.describeProtocolMismatch(id)
	pass.report(f)
}

func fixProtocolUnsupported(rp *remedyPlanner, f *finding.Finding) []Plan {
	return rp.matchProtocols(*f.Broker)
}

package rules

import (
	"fmt"

	"kstate/internal/cluster/state"
	"kstate/model/finding"
)

// BrokerAbsent is the kind of finding about a broker that doesn't respond while a KRaft controller is in charge.
const BrokerAbsent Kind = "broker-absent-in-migration"

var brokerAbsentRule = Rule{
	Kind:     BrokerAbsent,
	Severity: finding.SeverityWarning,
	Needs:    state.Znodes,
	Description: "from the brokers: in [dual-write](migration.md#dual-write), a broker in either mode doesn't respond " +
		"while others do (an error if it accepts connections)",
	CheckCluster: findAbsentBrokers,
	Remedies:     []Proposer{alwaysPropose(referToMigrateStatus())},
}

func findAbsentBrokers(pass *checkPass) {
	roll := pass.answers().RollCall
	for _, id := range roll.Absent() {
		response := roll[id]
		if response.Address == "" {
			pass.reportf(aboutBroker(id), "broker %d is down or hung: %s", id, response.Err)
			continue
		}

		f := aboutQueriedListener(id, response)
		f.Text = fmt.Sprintf("broker %d is not responding at %s: %s", id, response.Address, response.Err)
		if response.Contact == state.Silent {
			f.Severity = finding.SeverityError
		}
		pass.report(f)
	}
}

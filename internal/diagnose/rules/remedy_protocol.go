package rules

import (
	"fmt"

	"kstate/internal/config"
	"kstate/model"
	"kstate/model/finding"
)

// matchProtocols returns the plans for a broker whose Kafka release is too old for the inter-broker
// protocol of others: upgrade it, or lower their protocol.
func (rp *remedyPlanner) matchProtocols(old int32) []Plan {
	newer := rp.tooNewFor(old)
	allOld := rp.tooOldFor(newer)

	upgrade := manualStartStep([]int32{old},
		"upgrade broker %d to the same release as %s and restart it", old, model.NameBrokers(newer))
	if others := model.Without(allOld, []int32{old}); len(others) > 0 {
		upgrade = upgrade.withSideEffect(finding.HarmsWrites, fmt.Sprintf(
			"on the new protocol, broker %d can't fetch from %s, so writes may fail until every broker is upgraded",
			old, model.NameBrokers(others)))
	}

	setting := fmt.Sprintf("the same %s as %s", config.Protocol, model.NameBrokers(allOld))
	if protocol, known := rp.lowestProtocol(allOld); known {
		setting = fmt.Sprintf("%s=%s", config.Protocol, protocol)
	}
	downgrade := manualStartStep(newer, "restart %s with %s", brokersInTurn(newer), setting).
		withLowerRank().
		withCaveat("Kafka doesn't support this once the newer protocol has changed stored data, such as topic ids")
	downgrade.cures = allOld
	return []Plan{upgrade, downgrade}
}

package rules

import (
	"fmt"

	"kstate/internal/config"
	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/finding"
)

// matchProtocols returns two plans for a broker whose Kafka release is too old for the inter-broker
// protocol that other brokers use: upgrade it, or lower their protocol.
func (rp *remedyPlanner) matchProtocols(oldBroker int32) []Plan {
	newBrokers := rp.brokersTooNewFor(oldBroker)  // their protocol is too new for oldBroker
	oldBrokers := rp.brokersTooOldFor(newBrokers) // oldBroker, and any others with the same problem
	return []Plan{
		upgradeOldBroker(oldBroker, oldBrokers, newBrokers),
		rp.downgradeProtocol(oldBrokers, newBrokers),
	}
}

// upgradeOldBroker returns a plan that upgrades one of oldBrokers to the release of newBrokers.
func upgradeOldBroker(id int32, oldBrokers, newBrokers []int32) Plan {
	upgrade := manualStartStep([]int32{id},
		"upgrade broker %d to the same release as %s and restart it", id, model.NameBrokers(newBrokers))

	stillOld := model.Without(oldBrokers, []int32{id})
	if len(stillOld) == 0 {
		return upgrade
	}
	return upgrade.withSideEffect(finding.HarmsWrites, fmt.Sprintf(
		"on the new protocol, broker %d can't fetch from %s, so writes may fail until every broker is upgraded",
		id, model.NameBrokers(stillOld)))
}

// downgradeProtocol returns a plan that restarts newBrokers with the protocol of oldBrokers, one at a time.
func (rp *remedyPlanner) downgradeProtocol(oldBrokers, newBrokers []int32) Plan {
	var restart Plan
	if protocol, known := rp.lowestProtocol(oldBrokers); known {
		restart = manualStartStep(newBrokers, "restart %s with %s=%s",
			brokersInTurn(newBrokers), config.Protocol, protocol)
	} else {
		restart = manualStartStep(newBrokers, "restart %s with the same %s as %s",
			brokersInTurn(newBrokers), config.Protocol, model.NameBrokers(oldBrokers))
	}

	// The restarts repair the old brokers' faults, so those faults don't count against the restarts.
	restart.repairedBrokers = oldBrokers

	return restart.
		withLowerRank().
		withCaveat("Kafka doesn't support this once the newer protocol has changed stored data, such as topic ids")
}

// brokersInTurn returns a phrase such as "broker 1" or "brokers 1 and 2 one at a time".
func brokersInTurn(ids []int32) string {
	return text.Pluralf(len(ids), "%s", "%s one at a time", model.NameBrokers(ids))
}

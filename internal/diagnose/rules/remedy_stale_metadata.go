package rules

import (
	"fmt"

	"kstate/model/finding"
)

// This file has the remedies for a broker that is running but is missing the controller's updates.

// refreshStaleMetadata returns the plans for a broker whose metadata is stale because it is missing the
// controller's updates.
func (rp *remedyPlanner) refreshStaleMetadata(f *finding.Finding) (plans []Plan) {
	id := *f.Broker
	switch {
	case rp.protocolTooNewFor(rp.controllerStatus().ID, id):
		return rp.matchProtocols(id)

	case rp.missedReturnRoot(id) != "":
		// The controller missed the broker's restart.
		return []Plan{moveController().withoutSimulation()}

	case rp.brokersIfAllIgnoreController() != nil && !rp.mayBeBusy(id):
		// No broker hears the controller. Simulated brokers remember no controller epoch, so they
		// can't reproduce that.
		for _, p := range rp.makeControllerHeard() {
			plans = append(plans, p.withoutSimulation())
		}
		return plans

	case rp.epochIsTooLow() || rp.epochWasReset():
		// A low epoch may affect only some brokers, because a restarted broker accepts any epoch.
		find := rp.findCauseAtController(id, "a controller epoch that is too low, or else "+connectionFaults)
		plans = append(plans, sequence(find, rp.raiseEpoch()).withoutSimulation())
	}
	return append(plans, rp.reconnectStaleBroker(id)...)
}

// reconnectStaleBroker returns the plans for a broker that the controller may be unable to reach.
func (rp *remedyPlanner) reconnectStaleBroker(id int32) []Plan {
	controller := rp.controllerStatus().ID
	words := fmt.Sprintf("fix the cause so that the controller (broker %d) can reach broker %d, "+
		"which will then catch up on its own", controller, id)
	repair := repairNetwork(words, controller, id)
	find := rp.findCauseAtController(id, connectionFaults)
	caveat := fmt.Sprintf("until then, don't elect broker %d as a leader", id)

	if rp.mayBeBusy(id) {
		pause := waitStep(fmt.Sprintf("wait 30 seconds, because broker %d may only be busy", id))
		return []Plan{sequence(pause, find.withTextAppended(" if it is still behind"), repair).withCaveat(caveat)}
	}

	plans := []Plan{sequence(find, repair).withCaveat(caveat)}
	if rp.knowsNoPartition(id) {
		missedRestart := fmt.Sprintf("if the controller's log shows no attempt to reach broker %d "+
			"since that broker last started", id)
		return append(plans, moveController().withCondition(missedRestart).withCaveat(newConnectionsCaveat).withoutSimulation())
	}
	if rp.othersCanTakeOver(id) {
		handOver := stop(id).withTextAppended(" if that will take a while, so that other replicas can take over")
		plans = append(plans, handOver.withLowerRank())
	}
	return plans
}

// newConnectionsCaveat warns against moving a controller whose connections fail. Open connections
// outlive an expired certificate or a revoked login. A new controller needs new ones, so a move can
// cut off the brokers that still hear the current one.
const newConnectionsCaveat = "if it shows failed connections, don't move the controller: a new one may reach no broker at all"

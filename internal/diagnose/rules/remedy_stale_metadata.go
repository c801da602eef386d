package rules

import (
	"fmt"
)

// This file has the remedies for a broker that is running but is missing the controller's updates, so
// that its metadata is stale. The cause may lie with the controller, or with the connection between the two.
//
// Plans that deal with a rejected controller epoch skip the simulation, whose brokers remember no epoch.

// remediesForStaleBroker returns the plans for a broker that is missing the controller's updates.
func (rp *remedyPlanner) remediesForStaleBroker(id int32) (plans []Plan) {
	if rp.sendsTooNewProtocol(rp.controllerStatus().ID, id) {
		return rp.matchProtocols(id)
	}

	if rp.controllerMissedRestartOf(id) {
		return []Plan{moveController().withoutSimulation()}
	}

	if rp.noBrokerHearsController() && !rp.mayBeBusy(id) {
		for _, plan := range rp.ignoredControllerRemedies() {
			plans = append(plans, plan.withoutSimulation())
		}
		return plans
	}

	// A low controller epoch may affect only some brokers, because a restarted broker accepts any epoch.
	if rp.controllerEpochIsTooLow() || rp.controllerEpochWasReset() {
		findEpochFault := rp.findCauseAtController(id, "a controller epoch that is too low, or else "+connectionFaults)
		plans = append(plans, sequence(findEpochFault, rp.raiseEpoch()).withoutSimulation())
	}
	return append(plans, rp.reconnectStaleBroker(id)...)
}

// controllerMissedRestartOf reports whether the controller is idle although it has yet to handle the broker's restart.
func (rp *remedyPlanner) controllerMissedRestartOf(id int32) bool {
	return rp.missedRestartCauseID(id) != ""
}

// noBrokerHearsController reports whether none of the responding brokers seems to have heard from the controller.
func (rp *remedyPlanner) noBrokerHearsController() bool {
	return len(rp.brokersControllerFailsToReach()) > 0
}

// reconnectStaleBroker returns the plans for a broker that the controller may be unable to reach.
// The first plan repairs the connection. A second one, if any, moves the controller or stops the broker.
func (rp *remedyPlanner) reconnectStaleBroker(id int32) []Plan {
	diagnose := rp.findCauseAtController(id, connectionFaults)
	repair := rp.repairControllerConnection(id)

	if rp.mayBeBusy(id) {
		wait := waitStep(fmt.Sprintf("wait 30 seconds, because broker %d may only be busy", id))
		return []Plan{sequence(wait, diagnose.withTextAppended(" if it is still behind"), repair)}
	}
	reconnect := sequence(diagnose, repair)

	// A broker that has received no metadata since it started may have restarted without the controller noticing.
	if rp.knowsNoPartition(id) {
		return []Plan{reconnect, moveControllerIfUnawareOf(id)}
	}

	if rp.othersCanTakeOver(id) {
		stopBroker := stop(id).withTextAppended(" if that will take a while, so that other replicas can take over")
		return []Plan{reconnect, stopBroker.withLowerRank()}
	}
	return []Plan{reconnect}
}

// repairControllerConnection returns a step that repairs the connection from the controller to a broker.
func (rp *remedyPlanner) repairControllerConnection(id int32) Plan {
	controller := rp.controllerStatus().ID
	description := fmt.Sprintf(
		"fix the cause so that the controller (broker %d) can reach broker %d, which will then catch up on its own",
		controller, id)
	return repairNetwork(description, controller, id).
		withCaveat(fmt.Sprintf("until then, don't elect broker %d as a leader", id))
}

// moveControllerIfUnawareOf returns a plan that moves the controller if it has missed the broker's restart.
func moveControllerIfUnawareOf(id int32) Plan {
	condition := fmt.Sprintf(
		"if the controller's log shows no attempt to reach broker %d since that broker last started", id)
	return moveController().withCondition(condition).withCaveat(newConnectionsCaveat).withoutSimulation()
}

// newConnectionsCaveat must follow a condition about the controller's log, to which its "it" refers.
//
// Open connections outlive an expired certificate or a revoked login. A new controller needs new ones,
// so a move can cut off the brokers that the current one still reaches.
const newConnectionsCaveat = "if it shows failed connections, don't move the controller: a new one may reach no broker at all"

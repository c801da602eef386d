package rules

import (
	"fmt"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/finding"
)

// drainingFirst returns the plans for a hung broker, given the plan that repairs it. If the other replicas can take
// over, the first plan drains the broker beforehand. That needs no access to its host, and leaves its process there to
// be examined.
func (rp *remedyPlanner) drainingFirst(id int32, repair Plan) []Plan {
	if !rp.drainRestoresWrites(id) {
		return []Plan{repair}
	}

	drain := planOf(action{
		verb:    finding.ActionRun,
		words:   fmt.Sprintf("move leadership off broker %d; writes resume once it has left the ISRs", id),
		command: kstate("elect drain", []string{fmt.Sprint(id)}),
	})
	restore := planOf(action{
		verb:    finding.ActionRun,
		words:   "once it is in sync, give leadership back with the file that the drain has saved",
		command: kstate("elect restore", []string{placeholder}),
	})
	return []Plan{sequence(drain, repair, restore), repair}
}

// drainRestoresWrites reports whether the controller works, and each replicated partition that broker id leads has
// enough in-sync replicas that respond to take acks=all writes without it.
func (rp *remedyPlanner) drainRestoresWrites(id int32) bool {
	controller := rp.controllerStatus().ID
	if rp.controllerTrouble() != "" || rp.brokerFault(controller) != "" || rp.facts.Hold.Paused {
		return false
	}

	anyDrainable := false
	for tp, p := range partitionsNotBeingDeleted(rp.view) {
		if p.Leader() != id || len(p.Assignment.Replicas) == 1 {
			continue
		}

		isUnfit := func(other int32) bool { return rp.condition(other) != state.BrokerUp }
		remaining := slices.DeleteFunc(model.Without(p.ISR(), []int32{id}), isUnfit)
		if len(remaining) == 0 || p.Reassigning {
			return false
		}
		if rp.minISR.TakesWritesWith(rp.view, tp, remaining).Obstacle != state.NoObstacle {
			return false
		}
		anyDrainable = true
	}
	return anyDrainable
}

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
func (adv *adviser) drainingFirst(id int32, repair Plan) []Plan {
	if !adv.drainRestoresWrites(id) {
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
	return []Plan{then(drain, repair, restore), repair}
}

// drainRestoresWrites reports whether the controller works, and each replicated partition that broker id leads has
// enough in-sync replicas that respond to take acks=all writes without it.
func (adv *adviser) drainRestoresWrites(id int32) bool {
	controller := adv.controllerStatus().ID
	if adv.controllerTrouble() != "" || adv.brokerFault(controller) != "" || adv.facts.Hold.Paused {
		return false
	}

	anyDrainable := false
	for tp, p := range partitionsNotBeingDeleted(adv.view) {
		if p.Leader() != id || len(p.Assignment.Replicas) == 1 {
			continue
		}

		isUnfit := func(other int32) bool { return adv.condition(other) != state.BrokerUp }
		remaining := slices.DeleteFunc(model.Without(p.ISR(), []int32{id}), isUnfit)
		if len(remaining) == 0 || p.Reassigning {
			return false
		}
		if adv.minISR.TakesWritesWith(adv.view, tp, remaining).Obstacle != state.NoObstacle {
			return false
		}
		anyDrainable = true
	}
	return anyDrainable
}

package rules

import (
	"fmt"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/finding"
)

// A hung broker is still registered and keeps its leaderships, so writes to its partitions fail. To drain it
// is to hand those leaderships to other replicas. That needs no access to its host, and leaves its process
// there to be examined.

// drainBeforeRepair returns the alternative plans for a hung broker, given the plan that repairs it. If a
// drain would restore writes, the first plan drains the broker, repairs it and moves leadership back.
// The last plan is always the repair alone.
func (rp *remedyPlanner) drainBeforeRepair(id int32, repair Plan) []Plan {
	if !rp.drainRestoresWrites(id) {
		return []Plan{repair}
	}

	drain := planOf(action{
		verb:        finding.ActionRun,
		description: fmt.Sprintf("move leadership off broker %d; writes resume once it has left the ISRs", id),
		command:     kstate("elect drain", []string{fmt.Sprint(id)}),
	})
	restore := planOf(action{
		verb:        finding.ActionRun,
		description: "once it is in sync, give leadership back with the file that the drain has saved",
		command:     kstate("elect restore", []string{unknownLocation}), // the operator fills in the file
	})
	return []Plan{sequence(drain, repair, restore), repair}
}

// drainRestoresWrites reports whether draining the broker would let all the replicated partitions that
// it leads accept acks=all writes again. It returns false if there are no such partitions.
func (rp *remedyPlanner) drainRestoresWrites(id int32) bool {
	// The elections need a working controller.
	controllerIsHealthy := rp.controllerProblem() == "" && rp.brokerFault(rp.controllerStatus().ID) == ""
	if !controllerIsHealthy || rp.facts.Hold.Paused {
		return false
	}

	anyDrainable := false
	for tp, p := range partitionsNotBeingDeleted(rp.view) {
		if p.Leader() != id || len(p.Assignment.Replicas) == 1 {
			continue
		}
		if p.Reassigning || !rp.acceptsWritesWithoutLeader(tp, p) {
			return false
		}
		anyDrainable = true
	}
	return anyDrainable
}

// acceptsWritesWithoutLeader reports whether enough of p's in-sync followers are up to accept acks=all
// writes by themselves.
func (rp *remedyPlanner) acceptsWritesWithoutLeader(tp model.TopicPartition, p *model.Partition) bool {
	followers := model.Without(p.ISR(), []int32{p.Leader()})
	up := slices.DeleteFunc(followers, func(id int32) bool { return rp.brokerCondition(id) != state.BrokerUp })
	if len(up) == 0 {
		return false
	}
	return rp.minISR.TakesWritesWith(rp.view, tp, up).Obstacle == state.NoObstacle
}

package admin

import (
	"errors"
	"strings"

	"kstate/internal/cluster/state"
	"kstate/internal/config/throttle"
	"kstate/internal/diagnose/placement"
	"kstate/model"
	"kstate/model/znode"
)

// The operator may save a repair and start it later. Where kstate may not write a throttle, or the repair is too
// large for a znode, Kafka's own tool has to do that. This file plans such a repair, and works out how the tool has
// to be run.

// viaTool is the route of a change that Kafka's tool carries out, as plans show it.
const viaTool = "kafka-reassign-partitions.sh"

// RepairForLater is like Repair, but the plan is only saved. It sets no throttle, but works out the edits for
// Planner.Throttle (see Operation.ThrottleEdits).
func (a *Administrator) RepairForLater(goal placement.Goal) (*Operation, error) {
	return a.prepareRequest(func(p *Planner, via string) (*Plan, error) { return p.repairForLater(goal, via) })
}

// repairForLater normally returns the same plan as a dry run, because scripts read its writes or its
// request. That plan may be refused for a reason that doesn't apply to the tool, such as the size of
// its znode. In that case, the moves are checked as the tool would send or write them.
func (p *Planner) repairForLater(goal placement.Goal, via string) (*Plan, error) {
	plan, err := p.Repair(goal, via)
	isRefused := err == nil && plan.Refused() != ""
	needsTool := isRefused && plan.needsRequest == "" // kstate can send a request when the time comes
	if isRefused {
		plan, err = p.Repair(goal, viaTool)
	}
	if err != nil || plan.Refused() != "" || plan.reassignment.repair == nil {
		return plan, err
	}

	d := &draft{planner: p, plan: plan}
	if moves := d.movesWithPlan(); len(plan.reassignment.copies) > 0 {
		configs, edits := d.rateEdits(moves, p.Throttle)
		plan.throttle.rate = p.Throttle
		plan.throttle.edits = edits
		needsTool = needsTool || d.whyDenied(configs, edits) != ""
		plan.Outcome += " " + d.describeCopying(moves, p.Throttle)
	}
	plan.reassignment.repair.NeedsTool = needsTool
	return plan, d.err
}

// ToolAsksBrokers reports whether kafka-reassign-partitions should be run with --bootstrap-server.
// The tool can work without ZooKeeper as of Kafka 2.6, and requires --bootstrap-server as of 3.0.
func (r *Repair) ToolAsksBrokers() bool {
	releases := r.Cluster.Releases()
	return releases.Has(model.IBP_2_6_IV0) || !releases.Lacks(model.IBP_3_0_IV0)
}

// ToolCanThrottle reports whether the --throttle flag of kafka-reassign-partitions will work. With
// --bootstrap-server, the tool sets the rate on every broker involved in the plan or in a running
// reassignment, and it times out if one of them is down.
// Kafka: ReassignPartitionsCommand.calculateProposedMoveMap, modifyInterBrokerThrottle.
func (r *Repair) ToolCanThrottle() bool {
	if !r.ToolAsksBrokers() {
		return true
	}

	v := r.Cluster.View()
	involved := partitionsOfMoves(r.Moves)
	for _, running := range Moves(v) {
		involved = append(involved, model.TP(running.Topic, running.Partition))
	}
	for _, tp := range involved {
		if down := model.Without(v.Assignment(tp).Replicas, v.Live()); len(down) > 0 {
			return false
		}
	}
	return true
}

// ThrottleEdits returns the plan's changes to the throttle, for an operator who makes them with Kafka's tools.
func (c *Operation) ThrottleEdits() []throttle.Edit { return c.plan.throttle.edits }

// IsThrottleDenied reports whether the operation has failed with err because kstate may not write its throttle.
func (c *Operation) IsThrottleDenied(err error) bool {
	failure, ok := errors.AsType[*WriteError](err)
	wasRejected := ok && failure.Code == model.CodeNoAuth && strings.HasPrefix(failure.Op.Path, znode.ConfigPath+"/")
	return c.plan.throttle.isDenied || (wasRejected && len(c.plan.throttle.edits) > 0)
}

// Cluster returns the cluster as the throttle's plan saw it.
func (c *Operation) Cluster() *state.Cluster { return c.plan.throttle.cluster }

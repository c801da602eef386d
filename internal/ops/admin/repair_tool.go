package admin

import (
	"kstate/internal/diagnose/placement"
	"kstate/model"
)

// A repair is a reassignment whose new replicas kstate has chosen. The operator may save one and start it later, with
// kstate or with Kafka's tool, kafka-reassign-partitions.sh. Only the tool will do if kstate may not write a throttle,
// or if the repair is too large for a znode. This file plans such a repair, and works out how to run the tool.

// RepairForLater prepares a repair that the operator only wants to save. It writes no throttle, but
// Operation.ThrottleEdits lists the config edits that one would need.
func (a *Administrator) RepairForLater(goal placement.Goal) (*Operation, error) {
	return a.prepareRouted(func(p *Planner, via changeRoute) (*Plan, error) { return p.repairForLater(goal, via) })
}

// repairForLater plans a repair that is only saved, and decides whether it needs the tool.
func (p *Planner) repairForLater(goal placement.Goal, via changeRoute) (*Plan, error) {
	// Prefer kstate's own plan, because only that shows what kstate would write or send.
	plan, err := p.Repair(goal, via)
	if err != nil {
		return nil, err
	}

	// If the moves were refused only because no znode can express them, kstate can send a request when the time comes.
	isRefused := plan.Refused() != ""
	onlyNeedsRequest := plan.changeNeedingRequest != ""
	kstateCanStart := !isRefused || onlyNeedsRequest

	// The reason for a refusal may not apply to the tool.
	if isRefused {
		if plan, err = p.Repair(goal, viaTool); err != nil {
			return nil, err
		}
	}

	repair := plan.reassignment.repair // nil if there is nothing to start
	if plan.Refused() != "" || repair == nil {
		return plan, nil
	}

	configs, err := p.previewThrottle(plan)
	repair.NeedsTool = !kstateCanStart || p.mayNotWriteThrottle(plan, configs)
	return plan, err
}

// previewThrottle adds the throttle's config edits and the duration of the copy to a finished plan, without planning
// any writes. It returns the configs that the edits apply to, or nil if the plan copies nothing.
func (p *Planner) previewThrottle(plan *Plan) (*configZnodes, error) {
	d := &draft{planner: p, plan: plan}
	moves, cluster := d.runningAndPlannedMoves()
	if len(plan.reassignment.copies) == 0 {
		return nil, d.err
	}

	configs, edits := p.rateEdits(cluster, moves, p.Throttle)
	plan.throttle.rate = p.Throttle
	plan.throttle.edits = edits
	plan.Outcome += " " + d.describeCopying(moves, p.Throttle)
	return configs, d.err
}

// mayNotWriteThrottle reports whether the plan needs a throttle, but ZooKeeper's ACLs deny kstate its edits.
func (p *Planner) mayNotWriteThrottle(plan *Plan, configs *configZnodes) bool {
	copiesData := len(plan.reassignment.copies) > 0
	return copiesData && p.whyEditsDenied(configs, plan.throttle.edits) != ""
}

// ToolUsesBootstrapServer reports whether kafka-reassign-partitions should be run with --bootstrap-server.
// The tool can work without ZooKeeper as of Kafka 2.6, and requires --bootstrap-server as of 3.0.
func (r *Repair) ToolUsesBootstrapServer() bool {
	releases := r.Cluster.Releases() // the range of releases that the cluster may run
	surelySupportsFlag := releases.Has(model.IBP_2_6_IV0)
	mayRequireFlag := !releases.Lacks(model.IBP_3_0_IV0)
	return surelySupportsFlag || mayRequireFlag
}

// ToolCanThrottle reports whether the --throttle flag of kafka-reassign-partitions will work. With
// --bootstrap-server, the tool sets the rate on every broker involved in the plan or in a running
// reassignment, and it times out if one of them is down.
// Kafka: ReassignPartitionsCommand.calculateProposedMoveMap, modifyInterBrokerThrottle.
func (r *Repair) ToolCanThrottle() bool {
	if !r.ToolUsesBootstrapServer() {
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

package admin

import (
	"kstate/internal/diagnose/placement"
	"kstate/model"
)

// A repair is a reassignment whose new replicas kstate has chosen. The operator may save one and start it later, with
// kstate or with Kafka's tool, kafka-reassign-partitions.sh. Only the tool will do if kstate may not write a throttle,
// or if the repair is too large for a znode. This file plans such a repair, and works out how to run the tool.

// RepairForLater is like Repair, but the plan is only saved. It sets no throttle, but works out the config edits
// that Planner.Throttle would take (see Operation.ThrottleEdits).
func (a *Administrator) RepairForLater(goal placement.Goal) (*Operation, error) {
	return a.prepareRequest(func(p *Planner, via string) (*Plan, error) { return p.repairForLater(goal, via) })
}

// repairForLater plans a repair that is only saved, and sets its NeedsTool field.
func (p *Planner) repairForLater(goal placement.Goal, via string) (*Plan, error) {
	plan, needsTool, err := p.repairByKstateOrTool(goal, via)
	if err != nil {
		return nil, err
	}
	repair := plan.reassignment.repair // nil if there is nothing to start
	if plan.Refused() != "" || repair == nil {
		return plan, nil
	}

	// Work out the throttle, without planning its writes.
	d := &draft{planner: p, plan: plan}
	moves := d.runningAndPlannedMoves()
	if copiesData := len(plan.reassignment.copies) > 0; copiesData {
		configs, edits := d.rateEdits(moves, p.Throttle)
		plan.throttle.rate = p.Throttle
		plan.throttle.edits = edits
		plan.Outcome += " " + d.describeCopying(moves, p.Throttle)
		needsTool = needsTool || d.whyEditsDenied(configs, edits) != ""
	}
	repair.NeedsTool = needsTool
	return plan, d.err
}

// repairByKstateOrTool plans a repair as a dry run would, because scripts read that plan's writes or its request.
// If that plan is refused, it plans for the tool instead, to which the reason may not apply.
func (p *Planner) repairByKstateOrTool(goal placement.Goal, via string) (plan *Plan, needsTool bool, err error) {
	plan, err = p.Repair(goal, via)
	if err != nil || plan.Refused() == "" {
		return plan, false, err
	}

	// If the moves only need a request to the brokers instead of a znode, kstate can send that when the time comes.
	kstateCanRequest := plan.changeNeedingRequest != ""
	plan, err = p.Repair(goal, viaTool)
	return plan, !kstateCanRequest, err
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

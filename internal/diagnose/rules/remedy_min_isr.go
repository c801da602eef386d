package rules

import (
	"fmt"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/placement"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/finding"
	"kstate/model/znode"
)

// This file has the remedies for a partition that is below min.insync.replicas.

// meetMinISR returns plans that satisfy min.insync.replicas for tp's topic, either by adding
// replicas or by lowering the setting.
func (rp *remedyPlanner) meetMinISR(tp model.TopicPartition, p *model.Partition) (plans []Plan) {
	minISR, _ := rp.minISR.Setting(tp.Topic, p.Leader())
	if len(p.Assignment.Replicas) < minISR {
		liveBrokers := len(rp.view.Live())
		switch {
		case liveBrokers >= minISR:
			plans = append(plans, rp.addReplicas(tp.Topic, minISR))
		case liveBrokers+len(rp.downBrokers()) >= minISR:
			plans = append(plans, rp.addReplicas(tp.Topic, minISR).withTextAppended(" as soon as %d brokers are up", minISR))
		}
	}

	achievable := len(p.Assignment.Replicas)
	if rp.writeObstacle(tp, p) == state.TooFewInSync {
		achievable = len(p.ISR())
	}
	return append(plans, rp.lowerMinISR(tp.Topic, max(achievable, 1)))
}

// addReplicas returns a plan that raises topic's replication factor to at least the given number.
// If some partitions can't be reassigned until something else is repaired, the plan is manual and
// can't be simulated.
func (rp *remedyPlanner) addReplicas(topic string, factor int) Plan {
	a := action{
		kind:    AddReplicas,
		verb:    finding.ActionOther,
		words:   fmt.Sprintf("raise the replication factor of %s to at least %d", topic, factor),
		command: kstate("reassign", option("--topic", topic), option("--replication-factor", fmt.Sprint(factor))),
	}
	placed := placement.Plan(rp.znodes, rp.view, placement.Goal{Topic: topic, Factor: factor}, rp.unfitToLead)
	if len(placed.LeftOut) > 0 {
		return planOf(a)
	}
	a.verb = finding.ActionRun

	// The dashboard asks for confirmation of each reassignment, so it offers only a few.
	if len(placed.Moves) <= FewLines {
		for _, move := range placed.Moves {
			reassign := command.Reassign{TopicPartition: move.TopicPartition, Target: move.Replicas}
			a.dashboardCommands = append(a.dashboardCommands, reassign)
		}
	}

	// Before Kafka 2.4, a reassignment can be requested only through a znode.
	if rp.mayPredate24() {
		request := znode.EncodeReassignPartitions(placed.Moves)
		a.changes = []finding.Change{writeChange(znodeCreated, znode.ReassignPartitionsPath, request)}
		return planOf(a)
	}

	targets := map[string][]int32{}
	for _, move := range placed.Moves {
		targets[move.TopicPartition.String()] = move.Replicas
	}
	a.command = rp.viaBrokers(a.command)
	a.changes = []finding.Change{reassignRequests(targets)}
	return planOf(a)
}

// withSpareBrokers returns replicas extended to length n with healthy live brokers, preferring those that
// host the fewest replicas. The result is shorter if there aren't enough brokers.
func (rp *remedyPlanner) withSpareBrokers(replicas []int32, n int) []int32 {
	spare := slices.DeleteFunc(slices.Clone(rp.view.Live()), func(id int32) bool {
		return slices.Contains(replicas, id) || rp.unfitToLead(id)
	})
	slices.SortStableFunc(spare, func(a, b int32) int { return rp.view.Hosts(a) - rp.view.Hosts(b) })

	all := slices.Concat(replicas, spare)
	return all[:min(n, len(all))]
}

package rules

import (
	"fmt"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/internal/util/term"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/finding"
)

// This file builds the individual repairs for followers whose replication has stalled.
// planStallRemedies chooses among them.

// repairFetching returns a plan to diagnose and fix a follower that can't fetch from the given leaders.
func repairFetching(follower int32, leaders ...int32) Plan {
	words := fmt.Sprintf("fix the cause so that broker %d can fetch from the %s, %s",
		follower, singularOrPlural(leaders, "leader", "leaders"), model.NameBrokers(leaders))
	repair := repairNetwork(words, append([]int32{follower}, leaders...)...)
	return sequence(findCause(follower, slowness+", or else "+connectionFaults, serverLog), repair)
}

// repairISRWrites returns a plan for a leader whose ISR updates aren't reaching the controller or ZooKeeper.
func (rp *remedyPlanner) repairISRWrites(stall *replicationStall) Plan {
	causes := connectionFaults
	if !rp.protocol().AlterPartition() { // the leader writes the ISR to ZooKeeper itself
		causes = "the network, its ZooKeeper session, or the state znode's version or ACL"
	}

	words := fmt.Sprintf("fix the cause so that broker %d can reach %s", stall.leader, rp.isrWriter())
	return sequence(findCause(stall.leader, causes, serverLog), repairNetwork(words, stall.connectionEnds...))
}

// moveIfISRChangesFail returns a plan that moves the controller, so that a leader is sent its
// partitions' states again. That doesn't help a leader that can't connect, and a new controller
// would need new connections itself.
func moveIfISRChangesFail(leader int32) Plan {
	condition := fmt.Sprintf("if broker %d's server.log shows no connection errors, "+
		"but its ISR changes are rejected or get no response", leader)
	return moveController().withCondition(condition).withoutSimulation()
}

// replaceLogs returns a plan that sets a follower's damaged logs aside, so that it replicates them afresh.
func replaceLogs(stall *replicationStall) Plan {
	follower := stall.followers[0]
	logs := "only the damaged logs named there"
	if len(stall.partitions) == 1 {
		logs = stall.partitions[0].String()
	}

	plan := manualStartStep([]int32{follower},
		"stop broker %d, move %s out of its log directories, and start it again", follower, logs)
	return plan.withCondition("if its server.log shows that the follower's own log is damaged")
}

// electOtherLeaders returns a plan that elects new leaders for the first few partitions in the stall.
// It returns nil if none of them has a suitable replica.
func (rp *remedyPlanner) electOtherLeaders(stall *replicationStall) []Plan {
	var steps []Plan
	for _, tp := range term.First(stall.partitions, maxCommands) {
		p := rp.view.Partition(tp)
		i := slices.IndexFunc(p.ISR(), func(id int32) bool { return rp.canReplaceStalledLeader(tp, id) })
		if i >= 0 && !p.Reassigning {
			steps = append(steps, electInSync(tp, p.ISR()[i]))
		}
	}
	if steps == nil {
		return nil
	}

	if len(stall.partitions) > maxCommands {
		steps = append(steps, auditAgain().withTextAppended(" for the other partitions"))
	}
	return []Plan{sequence(steps...)}
}

// canReplaceStalledLeader reports whether an in-sync replica of tp is healthy and has no stalled
// followers of its own.
func (rp *remedyPlanner) canReplaceStalledLeader(tp model.TopicPartition, id int32) bool {
	hasStalledFollowers := slices.ContainsFunc(rp.stalls().list, func(stall *replicationStall) bool {
		return slices.Contains(stall.leaders(), id)
	})
	return !hasStalledFollowers &&
		rp.flapRoot(tp, id) == "" &&
		rp.znodes.ReplicaMayLead(tp, id).Verdict == state.Yes
}

// electInSync returns a plan that makes the given in-sync replica the leader of tp.
func electInSync(tp model.TopicPartition, leader int32) Plan {
	return planOf(action{
		kind:    ElectNamed,
		verb:    finding.ActionRun,
		words:   fmt.Sprintf("make broker %d the leader of %s", leader, tp),
		command: kstate("elect run", option("--leader", fmt.Sprint(leader)), partitionOptions(tp)),
		dashboardCommands: []command.Command{command.MoveLeaders{
			Goal:   command.NamedLeader,
			Scope:  model.Scope{Subject: model.PartitionAsSubject(tp)},
			Leader: leader,
		}},
	})
}

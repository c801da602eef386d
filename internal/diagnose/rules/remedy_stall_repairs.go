package rules

import (
	"fmt"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/internal/util/term"
	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/finding"
)

// This file builds the individual repairs for a replicationStall, which is a group of replicas that
// stay out of sync for the same reason. planStallRemedies chooses among them.

// repairFetching returns a plan for a follower that can't fetch from the given leaders:
//
//	find the cause in broker 3's server.log (a slow link, disk or broker, or else the network connection, ...)
//	fix the cause so that broker 3 can fetch from the leader, broker 1
func repairFetching(follower int32, leaders ...int32) Plan {
	causes := fmt.Sprintf("%s, or else %s", slownessCauses, connectionFaults)
	fix := text.Pluralf(len(leaders),
		"fix the cause so that broker %d can fetch from the leader, %s",
		"fix the cause so that broker %d can fetch from the leaders, %s",
		follower, model.NameBrokers(leaders))
	connectionEnds := append([]int32{follower}, leaders...)
	return sequence(findCause(follower, causes, serverLog), repairNetwork(fix, connectionEnds...))
}

// repairISRWrites returns a plan for a leader whose ISR updates aren't reaching the controller or
// ZooKeeper. connectionEnds are the brokers at the ends of the suspect connection.
func (rp *remedyPlanner) repairISRWrites(leader int32, connectionEnds []int32) Plan {
	causes := connectionFaults
	if !rp.protocol().AlterPartition() { // the leader writes the ISR to ZooKeeper itself
		causes = "the network, its ZooKeeper session, or the state znode's version or ACL"
	}

	destination := rp.isrUpdateRecipient() // "the controller (broker 1)" or "ZooKeeper"
	fix := fmt.Sprintf("fix the cause so that broker %d can reach %s", leader, destination)
	return sequence(findCause(leader, causes, serverLog), repairNetwork(fix, connectionEnds...))
}

// moveIfISRChangesFail returns a plan that moves the controller, so that a leader is sent its
// partitions' states again. That doesn't help a leader that can't connect, and a new controller
// would need new connections itself.
func moveIfISRChangesFail(leader int32) Plan {
	condition := fmt.Sprintf(
		"if broker %d's server.log shows no connection errors, but its ISR changes are rejected or get no response",
		leader)
	return moveController().withCondition(condition).withoutSimulation()
}

// replaceDamagedFollowerLogs returns a plan that sets a follower's damaged logs aside, so that it
// replicates them afresh.
func replaceDamagedFollowerLogs(stall *replicationStall) Plan {
	follower := stall.followers[0]
	logs := "only the damaged logs named there" // in the server.log of the condition, which is printed first
	if len(stall.partitions) == 1 {
		logs = stall.partitions[0].String()
	}

	plan := manualStartStep([]int32{follower},
		"stop broker %d, move %s out of its log directories, and start it again", follower, logs)
	return plan.withCondition("if its server.log shows that the follower's own log is damaged")
}

// electOtherLeaders returns a single plan that elects new leaders for the first few partitions in the
// stall, or nil if none of them has a suitable replica.
func (rp *remedyPlanner) electOtherLeaders(stall *replicationStall) []Plan {
	var steps []Plan
	for _, tp := range term.First(stall.partitions, maxSeparateCommands) {
		p := rp.view.Partition(tp)
		if p.Reassigning {
			continue
		}
		for _, id := range p.ISR() {
			if rp.canReplaceStalledLeader(tp, id) {
				steps = append(steps, electInSync(tp, id))
				break
			}
		}
	}
	if len(steps) == 0 {
		return nil
	}

	if len(stall.partitions) > maxSeparateCommands {
		steps = append(steps, auditAgain().withTextAppended(" for the other partitions"))
	}
	return []Plan{sequence(steps...)}
}

// canReplaceStalledLeader reports whether an in-sync replica of tp is healthy and has no stalled
// followers of its own.
func (rp *remedyPlanner) canReplaceStalledLeader(tp model.TopicPartition, id int32) bool {
	for _, stall := range rp.stalls().list {
		if slices.Contains(stall.leaders(), id) {
			return false
		}
	}
	isFlapping := rp.flappingRootCause(tp, id) != "" // it keeps re-registering or leaving the ISR
	return !isFlapping && rp.znodes.ReplicaMayLead(tp, id).Verdict == state.Yes
}

// electInSync returns a plan that makes the given in-sync replica the leader of tp.
func electInSync(tp model.TopicPartition, leader int32) Plan {
	return planOf(action{
		kind:        ElectNamed,
		verb:        finding.ActionRun,
		description: fmt.Sprintf("make broker %d the leader of %s", leader, tp),
		command:     kstate("elect run", option("--leader", fmt.Sprint(leader)), partitionOptions(tp)),
		dashboardCommands: []command.Command{command.MoveLeaders{
			Goal:   command.NamedLeader,
			Scope:  model.Scope{Subject: model.PartitionAsSubject(tp)},
			Leader: leader,
		}},
	})
}

package rules

import (
	"fmt"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/placement"
	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/finding"
	"kstate/model/znode"
)

// meetMinISR returns the plans for a partition that is below min.insync.replicas. The last plan
// lowers the setting. If the partition has too few replicas, a plan that adds some comes first.
func (rp *remedyPlanner) meetMinISR(tp model.TopicPartition, p *model.Partition) []Plan {
	// A lower setting helps only if the partition can meet it.
	achievable := len(p.Assignment.Replicas)
	if rp.writeObstacle(tp, p) == state.TooFewInSync {
		achievable = len(p.ISR())
	}
	lowerSetting := rp.lowerMinISR(tp.Topic, max(achievable, 1))

	minISR, _ := rp.minISR.Setting(tp.Topic, p.Leader())
	if len(p.Assignment.Replicas) >= minISR {
		return []Plan{lowerSetting}
	}

	// Each replica needs a broker of its own.
	liveBrokers := len(rp.view.Live())
	switch {
	case liveBrokers >= minISR:
		return []Plan{rp.addReplicas(tp.Topic, minISR), lowerSetting}
	case liveBrokers+len(rp.downBrokers()) >= minISR:
		addLater := rp.addReplicas(tp.Topic, minISR).withTextAppended(" as soon as %d brokers are up", minISR)
		return []Plan{addLater, lowerSetting}
	default:
		return []Plan{lowerSetting}
	}
}

// addReplicas returns a plan that raises topic's replication factor to at least factor:
//
//	kstate reassign --topic orders --replication-factor 3
func (rp *remedyPlanner) addReplicas(topic string, factor int) Plan {
	description := fmt.Sprintf("raise the replication factor of %s to at least %d", topic, factor)
	cmd := kstate("reassign", option("--topic", topic), option("--replication-factor", text.Itoa(factor)))

	placed := placement.Plan(rp.znodes, rp.view, placement.Goal{Topic: topic, Factor: factor}, rp.unfitToLead)
	if len(placed.LeftOut) > 0 {
		// Some partitions can't be reassigned until something else is repaired, so the step is
		// manual and has no changes to simulate.
		return planOf(action{kind: AddReplicas, verb: finding.ActionOther, description: description, command: cmd})
	}

	var request finding.Change
	if rp.mustAvoidKafka24Features() {
		// Before Kafka 2.4, a reassignment can be requested only through a znode.
		data := znode.EncodeReassignPartitions(placed.Moves)
		request = znodeWriteChange(znodeCreated, znode.ReassignPartitionsPath, data)
	} else {
		request = reassignRequests(targetsByPartitionName(placed.Moves))
		cmd = rp.asAdminRequest(cmd)
	}
	return planOf(action{
		kind:              AddReplicas,
		verb:              finding.ActionRun,
		description:       description,
		command:           cmd,
		dashboardCommands: dashboardReassignments(placed.Moves),
		changes:           []finding.Change{request},
	})
}

// targetsByPartitionName returns the target replicas of each reassignment, under keys such as "orders-0".
func targetsByPartitionName(reassignments []znode.PartitionReassignment) map[string][]int32 {
	targets := map[string][]int32{}
	for _, r := range reassignments {
		targets[r.TopicPartition.String()] = r.Replicas
	}
	return targets
}

// dashboardReassignments returns the dashboard commands that start the given reassignments. It
// returns nil if there are more than a few, because the dashboard asks for confirmation of each one.
func dashboardReassignments(reassignments []znode.PartitionReassignment) (commands []command.Command) {
	if len(reassignments) > ShortListLen {
		return nil
	}
	for _, r := range reassignments {
		commands = append(commands, command.Reassign{TopicPartition: r.TopicPartition, Target: r.Replicas})
	}
	return commands
}

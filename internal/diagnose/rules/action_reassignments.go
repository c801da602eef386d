package rules

import (
	"encoding/json"
	"fmt"

	"kstate/model"
	"kstate/model/command"
	"kstate/model/finding"
	"kstate/model/znode"
)

// This file builds the plans that start and cancel reassignments. Each has the commands for the operator and the
// dashboard, and the equivalent changes for kstate to simulate.

// reassign returns a plan that reassigns tp to the target replicas.
func (ab *actionBuilder) reassign(
	kind finding.RemedyKind, description string, tp model.TopicPartition, target []int32,
) Plan {
	shellCommand := kstate("reassign", partitionOptions(tp), option("--replicas", model.JoinIDs(target)))

	var simulated finding.Change
	if ab.reassignsByZnode(tp) {
		request := znode.EncodeReassignPartitions([]znode.PartitionReassignment{{TopicPartition: tp, Replicas: target}})
		simulated = znodeWriteChange(znodeCreated, znode.ReassignPartitionsPath, request)
	} else {
		shellCommand = ab.asAdminRequest(shellCommand)
		simulated = reassignRequest(tp, target)
	}

	return planOf(action{
		kind:              kind,
		verb:              finding.ActionRun,
		description:       description,
		command:           shellCommand,
		dashboardCommands: []command.Command{command.Reassign{TopicPartition: tp, Target: target}},
		changes:           []finding.Change{simulated},
	})
}

// reassignsByZnode reports whether to reassign tp through /admin/reassign_partitions, rather than with the
// admin request that Kafka 2.4 added.
func (ab *actionBuilder) reassignsByZnode(tp model.TopicPartition) bool {
	if ab.predatesKafka24() {
		return true
	}
	// If the release is uncertain, replacing a running reassignment still uses the admin request.
	return ab.mustAvoidKafka24Features() && !ab.view.Partition(tp).Reassigning
}

// mustAvoidKafka24Features reports whether a plan should avoid the requests and tools that Kafka 2.4 added. That is
// so if the brokers are known to be older than 2.4, or if they may be and are known to be older than 3.0.
func (ab *actionBuilder) mustAvoidKafka24Features() bool {
	if ab.predatesKafka24() {
		return true
	}
	releases := ab.releases()
	known24OrLater := releases.Has(model.IBP_2_4_IV0)
	knownBefore30 := releases.Lacks(model.IBP_3_0_IV0)
	return knownBefore30 && !known24OrLater
}

// cancelReassignment returns a plan that cancels tp's running reassignment. That undoes the operator's work,
// so other remedies are listed first.
func (ab *actionBuilder) cancelReassignment(tp model.TopicPartition) Plan {
	original := ab.view.Assignment(tp).Origin()
	return planOf(action{
		kind:              CancelMove,
		verb:              finding.ActionRun,
		description:       fmt.Sprintf("cancel the reassignment, leaving %s on %s", tp, model.NameBrokers(original)),
		command:           ab.asAdminRequest(kstate("reassign --cancel", partitionOptions(tp))),
		dashboardCommands: []command.Command{command.Reassign{TopicPartition: tp, Cancel: true}},
		changes:           []finding.Change{reassignRequest(tp, nil)},
	}).withLowerRank()
}

// reassignRequest returns a simulated request to reassign tp to target. A nil target cancels the
// reassignment.
func reassignRequest(tp model.TopicPartition, target []int32) finding.Change {
	return reassignRequests(map[string][]int32{tp.String(): target})
}

// reassignRequests is like reassignRequest for several partitions, keyed by names such as "orders-0".
func reassignRequests(byPartition map[string][]int32) finding.Change {
	targets, _ := json.Marshal(byPartition) // can't fail for this type
	return finding.Change{Do: "reassign", Partitions: targets}
}

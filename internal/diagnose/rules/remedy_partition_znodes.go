package rules

import (
	"fmt"
	"math"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/finding"
	"kstate/model/znode"
)

// This file has the remedies for a partition whose problem lies in its znodes: the assignment is
// empty, or the state is missing, unreadable or from a later controller epoch.

// repairPartitionZnodes returns the plans that repair tp's znodes, or nil if they are intact.
func (rp *remedyPlanner) repairPartitionZnodes(tp model.TopicPartition, p *model.Partition) []Plan {
	switch {
	case len(p.Assignment.Replicas) == 0:
		return []Plan{rp.assignReplicas(tp)}
	case p.Unreadable != "":
		return []Plan{rp.rewriteStateZnodes(tp), rp.thenMoveController(rp.removeState(tp))}
	case rp.hasLogsWithoutState(tp):
		return rp.statelessPartitionRemedies(tp)
	case rp.hasStateFromLaterEpoch(p):
		return []Plan{rp.raiseEpoch()}
	}
	return nil
}

// hasLogsWithoutState reports whether brokers seem to have logs for tp although it has no usable state znode.
func (rp *remedyPlanner) hasLogsWithoutState(tp model.TopicPartition) bool {
	return rp.leftoverData(tp) != state.NoLeftover
}

// assignReplicas returns a plan for a partition whose assignment is empty. Its write has no data,
// because the operator has to choose the replicas.
func (rp *remedyPlanner) assignReplicas(tp model.TopicPartition) Plan {
	path := znode.TopicPath(tp.Topic)
	description := fmt.Sprintf("write replicas for partition %d to %s", tp.Partition, path)
	return rp.thenMoveController(rp.writeZnode(description, path, nil))
}

// removeState returns a plan that deletes tp's state znode. The next controller will treat the
// partition as new and elect its first live replica, which may lose records.
func (rp *remedyPlanner) removeState(tp model.TopicPartition) Plan {
	warning := fmt.Sprintf("the first live replica will then lead %s, and any records it is missing will be lost", tp)
	return rp.deleteZnodes(znode.TopicPartitionStatePath(tp)).withRecordLossIn([]model.TopicPartition{tp}, warning)
}

// createState returns the plan for a partition that has a live replica but has never had a leader.
// The plan moves the controller, because a new controller will retry the initialization.
func (rp *remedyPlanner) createState(tp model.TopicPartition, _ *model.Partition) []Plan {
	if rp.hasLogsWithoutState(tp) || !rp.hasOnlineCleanCandidate(tp) {
		return nil
	}
	plan := moveController()

	// Without timestamps, the partition may have been added to its topic only a moment ago.
	creation := state.TaskID{Kind: state.CreateTopic, Topic: tp.Topic}
	if rp.taskStatus(creation) == state.AgeUnknown && rp.znodes.IsAdded(tp) {
		plan = ifLastedTwoMinutes(plan)
	}

	// An old partition whose znodes were removed can look like a new one.
	if rp.znodes.MayHaveLostState(tp) {
		plan = plan.withCaveat("if it had records and its znodes were removed by hand, this may lose them, " +
			"so check with --ask-brokers first")
	}
	return []Plan{plan}
}

// proposeRaisingEpoch proposes the plan of raiseEpoch, whatever the findings. The plan is safe by
// construction, so it is offered even if no simulation confirms that it helps.
func proposeRaisingEpoch(rp *remedyPlanner, _ []*finding.Finding) []Proposal {
	return []Proposal{{Plan: rp.raiseEpoch(), OfferIfUnconfirmed: true}}
}

// controllerEpochMargin is how far raiseEpoch goes beyond the highest known epoch. Brokers may
// remember a higher epoch than any znode shows, because an election needn't write a state znode.
// No cluster has this many such elections in a row.
//
// The margin must stay below electionsSinceBackup, because partitionsWithRepairedZnodes takes a jump of that size
// for the repair of a ZooKeeper rollback.
const controllerEpochMargin = electionsSinceBackup / 2

// raiseEpoch returns a plan that raises /controller_epoch so that the next controller can update
// partition states written in a later epoch. A broker ignores any controller whose epoch is below
// the highest it has seen. Kafka: ReplicaManager.becomeLeaderOrFollower.
func (rp *remedyPlanner) raiseEpoch() Plan {
	highest := max(HighestStateEpoch(rp.view), rp.view.Epoch, 0)
	margin := min(controllerEpochMargin, (math.MaxInt32-highest)/2) // leave room for later elections
	epoch := highest + margin

	const path = znode.ControllerEpochPath
	description := fmt.Sprintf("write %d (safely above any epoch the brokers remember) to %s", epoch, path)
	return rp.thenMoveController(rp.writeZnode(description, path, znode.EncodeControllerEpoch(epoch)))
}

// thenMoveController returns edit followed by a move of the controller, if there is a controller.
// Use it when edit changes a znode that the controller reads only at startup.
func (rp *remedyPlanner) thenMoveController(edit Plan) Plan {
	if rp.controllerStatus().ID < 0 {
		return edit
	}
	return sequence(edit, moveController())
}

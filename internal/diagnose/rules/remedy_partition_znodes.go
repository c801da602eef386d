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

// repairState returns the plans for a partition whose problem lies in its znodes, such as an empty
// assignment or an unreadable state. It returns nil if the znodes are intact.
func (rp *remedyPlanner) repairState(tp model.TopicPartition, p *model.Partition) []Plan {
	switch {
	case len(p.Assignment.Replicas) == 0:
		return []Plan{rp.assignReplicas(tp)}
	case p.Unreadable != "":
		return []Plan{rp.writeStateBack(tp), rp.thenMoveController(rp.removeState(tp))}
	case rp.leftover(tp) != state.NoLeftover: // it has logs but no state znode
		return rp.repairLeftover(tp)
	case rp.fromLaterEpoch(p):
		return []Plan{rp.raiseEpoch()}
	}
	return nil
}

// createState returns the plan for a partition that has a live replica but has never had a leader.
// The plan moves the controller, because a new controller will retry the initialization.
func (rp *remedyPlanner) createState(tp model.TopicPartition, _ *model.Partition) []Plan {
	if rp.leftover(tp) != state.NoLeftover || !rp.inSyncIsUp(tp) {
		return nil
	}

	// Without timestamps, the partition may have been added only a moment ago.
	plan := moveController()
	creation := state.TaskID{Kind: state.CreateTopic, Topic: tp.Topic}
	if rp.statusOf(creation) == state.AgeUnknown && rp.znodes.IsAdded(tp) {
		plan = ifItLasts(plan)
	}

	if rp.znodes.MayHaveLostState(tp) {
		plan = plan.withCaveat("if it had records and its znodes were removed by hand, this may lose them, " +
			"so check with --ask-brokers first")
	}
	return []Plan{plan}
}

// removeState returns a plan that deletes tp's state znode. The next controller will treat the
// partition as new and elect its first live replica, which may lose records.
func (rp *remedyPlanner) removeState(tp model.TopicPartition) Plan {
	plan := rp.remove(znode.TopicPartitionStatePath(tp))
	plan.loses = []model.TopicPartition{tp}
	warning := fmt.Sprintf("the first live replica will then lead %s, and any records it is missing will be lost", tp)
	return plan.withSideEffect(finding.LosesRecords, warning)
}

// assignReplicas returns a manual plan for a partition whose assignment is empty.
func (rp *remedyPlanner) assignReplicas(tp model.TopicPartition) Plan {
	path := znode.TopicPath(tp.Topic)
	words := fmt.Sprintf("write replicas for partition %d to %s", tp.Partition, path)
	return rp.thenMoveController(rp.write(words, path, nil))
}

// controllerEpochMargin exceeds the number of controller elections that a cluster has without any
// state znode being written. It must stay below electionsSinceBackup, the larger jump by which
// rolledForward recognizes the repair of a ZooKeeper rollback.
const controllerEpochMargin = electionsSinceBackup / 2

// raiseEpoch returns a plan that raises /controller_epoch so that the next controller can update
// partition states written in a later epoch. It adds a wide margin, because brokers may remember a
// higher epoch than any znode shows. A broker ignores any controller whose epoch is below the
// highest it has seen. Kafka: ReplicaManager.becomeLeaderOrFollower.
func (rp *remedyPlanner) raiseEpoch() Plan {
	highest := max(HighestEpoch(rp.view), rp.view.Epoch, 0)
	margin := min(controllerEpochMargin, (math.MaxInt32-highest)/2) // leave room for later elections
	epoch := highest + margin

	const path = znode.ControllerEpochPath
	words := fmt.Sprintf("write %d (safely above any epoch the brokers remember) to %s", epoch, path)
	return rp.thenMoveController(rp.write(words, path, znode.EncodeControllerEpoch(epoch)))
}

// raiseToHighestEpoch is the Proposer for raiseEpoch.
func raiseToHighestEpoch(rp *remedyPlanner, _ []*finding.Finding) []Proposal {
	return []Proposal{{Plan: rp.raiseEpoch(), Proven: true}}
}

// thenMoveController appends a step that moves the controller to the given plan. Use it when the plan
// changes a znode that the controller reads only at startup. It returns the plan unchanged if there
// is no controller.
func (rp *remedyPlanner) thenMoveController(edit Plan) Plan {
	if rp.controllerStatus().ID < 0 {
		return edit
	}
	return sequence(edit, moveController())
}

package rules

import (
	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/znode"
)

// This file decides whether the cluster has a working controller. Seen from outside, a controller works if
// /controller names a registered broker and the backlog is being worked off. The backlog is the controller's
// pending work according to ZooKeeper, such as elections and deletion requests.
//
// Three kinds of findings describe a controller that is elected but doesn't do that work:
//
//	ControllerNotDraining    it has made no progress on the backlog for a long time
//	ControllerNotReacting    it has ignored a broker's death or return
//	ControllerKeepsChanging   controllers keep being elected and resigning

// noKnownControllerProblem means that the controller is working, or that nothing shows otherwise.
const noKnownControllerProblem Kind = ""

// findControllerProblem returns the kind of finding that explains why the cluster has no working
// controller. Other code calls controllerProblem, which caches the result.
func (c *knownCluster) findControllerProblem() Kind {
	// With the controller's in-memory state at hand, there is no need to infer its condition from znodes.
	if c.knows(state.ControllerMemory) || !c.knows(state.ControllerID) {
		return noKnownControllerProblem
	}
	if c.isUnparsableZnode(znode.ControllerEpochPath) {
		return ControllerEpochUnparsable
	}

	// Unlike c.controllerStatus, Role also accounts for elections that took place while kstate was reading.
	switch c.znodes.Role().Status {
	case model.ControllerAbsent:
		return c.classifyAbsentController()
	case model.ControllerUnstable: // each broker that is elected fails to start
		return ControllerKeepsChanging
	case model.ControllerNotRegistered:
		return ControllerNotRegistered
	case model.ControllerPersistent:
		return ControllerZnodePersistent
	case model.ControllerKRaft:
		return KRaftController
	case model.ControllerUnparsable:
		return ControllerZnodeUnparsable
	default:
		return c.classifyControllerByBacklog()
	}
}

// classifyAbsentController returns the problem of a cluster without a /controller znode.
func (c *knownCluster) classifyAbsentController() Kind {
	if c.controllersKeepResigning() {
		return ControllerKeepsChanging
	}
	brokersStillHaveTimeToElect := c.Patience() == state.ForVacancy
	if brokersStillHaveTimeToElect {
		return noKnownControllerProblem
	}
	return NoController
}

// classifyControllerByBacklog returns the problem of a cluster whose /controller znode looks normal.
func (c *knownCluster) classifyControllerByBacklog() Kind {
	backlog := c.znodes.Backlog()
	editVerdict := backlog.ControllerEdited() // on whether somebody has overwritten /controller

	switch {
	case editVerdict == state.RoleEdited:
		return ControllerZnodeEdited
	case c.znodes.LostWatch() != "": // a znode that it watches was deleted and recreated
		return ControllerWatchLost
	case backlog.ControllerStopped():
		return ControllerNotDraining
	case backlog.Tasks(state.Neglected) != nil:
		return ControllerNotReacting
	case c.controllersKeepResigning():
		return ControllerKeepsChanging
	case editVerdict == state.RoleMaybeEdited: // a mere suspicion comes last
		return ControllerZnodeEdited
	}
	return noKnownControllerProblem
}

// controllersKeepResigning reports whether several controllers in a row have left the same work undone.
func (c *knownCluster) controllersKeepResigning() bool {
	_, found := c.znodes.Backlog().ControllerLoop()
	return found
}

// idleControllerCauseID returns the ID of the root cause (see Finding.Because) for work that the controller
// has left undone, or "" if no finding blames the controller.
func (c *knownCluster) idleControllerCauseID() string {
	switch kind := c.controllerProblem(); kind {
	case ControllerNotDraining, ControllerNotReacting, ControllerZnodeEdited:
		return brokerProblemCauseID(kind, c.controllerStatus().ID)
	}
	return ""
}

// missedRestartCauseID returns the result of idleControllerCauseID if the controller has yet to handle the
// broker's restart, and "" otherwise.
func (c *knownCluster) missedRestartCauseID(id int32) string {
	handleRestart := state.TaskID{Kind: state.HandleReturn, Broker: id}
	if c.taskStatus(handleRestart) == state.NotPending {
		return ""
	}
	return c.idleControllerCauseID()
}

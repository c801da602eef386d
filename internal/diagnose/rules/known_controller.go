package rules

import (
	"fmt"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/znode"
)

// This file decides whether the cluster has a working controller. Seen from outside, a controller works if
// /controller names a registered broker and the backlog is being worked off. The backlog is the controller's
// pending work according to ZooKeeper, such as elections and deletion requests.

// classifyController returns the kind of finding that explains why the cluster has no working
// controller. It returns "" if the controller is working or its condition is unknown. Other code calls
// controllerProblem, which caches the result.
func (c *knownCluster) classifyController() Kind {
	// With the controller's in-memory state at hand, there is no need to infer its condition from znodes.
	if c.knows(state.ControllerMemory) || !c.knows(state.ControllerID) {
		return ""
	}
	if c.isUnparsableZnode(znode.ControllerEpochPath) {
		return ControllerEpochUnparsable
	}

	switch c.znodes.Role().Status {
	case model.ControllerAbsent:
		return c.classifyAbsentController()
	case model.ControllerUnstable: // each broker that is elected fails to start
		return ControllerNotAnswering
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

// classifyAbsentController is classifyController for a cluster without a /controller znode.
func (c *knownCluster) classifyAbsentController() Kind {
	if _, controllersKeepFailing := c.znodes.Backlog().ControllerLoop(); controllersKeepFailing {
		return ControllerNotAnswering
	}
	if c.Patience() == state.ForVacancy {
		return "" // the brokers still have time to elect one
	}
	return NoController
}

// classifyControllerByBacklog is classifyController for a cluster whose /controller znode looks normal.
func (c *knownCluster) classifyControllerByBacklog() Kind {
	backlog := c.znodes.Backlog()
	manualEdit := backlog.ControllerEdited() // whether somebody has overwritten /controller
	_, controllersKeepFailing := backlog.ControllerLoop()

	switch {
	case manualEdit == state.RoleEdited:
		return ControllerZnodeEdited
	case c.znodes.LostWatch() != "":
		return ControllerWatchLost
	case backlog.ControllerStopped():
		return ControllerNotDraining
	case backlog.Tasks(state.Neglected) != nil: // it has ignored a broker's death or return
		return ControllerNotReacting
	case controllersKeepFailing:
		return ControllerNotAnswering
	case manualEdit == state.RoleMaybeEdited: // a mere suspicion comes last
		return ControllerZnodeEdited
	}
	return ""
}

// Patience returns the reason, if any, that the controller has a grace period before kstate judges the
// cluster. A takeover is one such reason.
func (c *knownCluster) Patience() state.Patience {
	// If every controller fails at startup, the grace period would restart with each election.
	if len(c.facts.StartupBlockers) > 0 {
		return state.NoPatience
	}
	return c.znodes.Backlog().Patience()
}

// ControllerLoopCaveat returns a caveat for the advice to wait for a new controller, or "" if no new
// controller is in its grace period. The caveat tells the operator how to notice that controllers keep
// failing, in which case waiting would never end.
func (c *knownCluster) ControllerLoopCaveat() string {
	controller := c.controllerStatus()
	if !c.znodes.Backlog().HasInheritedWork() || controller.Epoch < 0 || c.isOwnController(controller.ID) {
		return ""
	}
	return fmt.Sprintf("if the controller epoch has risen above %d by the next check, read broker %d's %s instead",
		controller.Epoch, controller.ID, controllerLog)
}

// idleControllerRootCause returns the ID of the root cause (see Finding.Because) for work that the controller
// has left undone, or "" if no finding blames the controller.
func (c *knownCluster) idleControllerRootCause() string {
	switch kind := c.controllerProblem(); kind {
	case ControllerNotDraining, ControllerNotReacting, ControllerZnodeEdited:
		return brokerProblemCauseID(kind, c.controllerStatus().ID)
	}
	return ""
}

// missedRestartRootCause returns the result of idleControllerRootCause if the controller has yet to handle the
// broker's restart, and "" otherwise.
func (c *knownCluster) missedRestartRootCause(id int32) string {
	handleRestart := state.TaskID{Kind: state.HandleReturn, Broker: id}
	if c.taskStatus(handleRestart) == state.NotPending {
		return ""
	}
	return c.idleControllerRootCause()
}

package rules

import (
	"cmp"
	"fmt"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/znode"
)

// This file decides whether the cluster has a working controller. The result of classifyController is
// cached, and other code reads it by calling controllerTrouble.

// classifyController returns the kind of finding that explains why the cluster has no working
// controller. It returns "" if the controller is working or its condition is unknown.
func (c *knownCluster) classifyController() Kind {
	if c.knows(state.ControllerMemory) || !c.knows(state.ControllerID) {
		return ""
	}

	// First check whether the znodes name a usable controller.
	if c.isUnparsableZnode(znode.ControllerEpochPath) {
		return ControllerEpochUnparsable
	}
	backlog := c.znodes.Backlog()
	_, isLooping := backlog.ControllerLoop()
	switch c.znodes.Role().Status {
	case model.ControllerUnstable:
		return ControllerNotAnswering
	case model.ControllerAbsent:
		if isLooping {
			return ControllerNotAnswering
		}
		if c.Patience() == state.ForVacancy {
			return "" // the brokers still have time to elect one
		}
		return NoController
	case model.ControllerNotRegistered:
		return ControllerNotRegistered
	case model.ControllerPersistent:
		return ControllerZnodePersistent
	case model.ControllerKRaft:
		return KRaftController
	case model.ControllerUnparsable:
		return ControllerZnodeUnparsable
	}

	// Then check whether it keeps up with its backlog, which is its pending work according to ZooKeeper.
	switch {
	case backlog.ControllerEdited() == state.RoleEdited:
		return ControllerZnodeEdited
	case c.znodes.LostWatch() != "":
		return ControllerWatchLost
	case backlog.ControllerStopped():
		return ControllerNotDraining
	case backlog.Tasks(state.Neglected) != nil:
		return ControllerNotReacting
	case isLooping:
		return ControllerNotAnswering
	case backlog.ControllerEdited() == state.RoleMaybeEdited:
		return ControllerZnodeEdited
	}
	return ""
}

// Patience returns the work that the controller is being given time to finish. It gets none if no
// broker can complete a takeover, because each new controller would then get the time anew.
func (c *knownCluster) Patience() state.Patience {
	if len(c.facts.StartupBlockers) > 0 {
		return state.NoPatience
	}
	return c.znodes.Backlog().Patience()
}

// IfControllerFails tells the operator how to recognize controllers that keep failing, each of which would
// get time for the same work anew. It returns "" unless a new controller is being given such time.
func (c *knownCluster) IfControllerFails() string {
	controller := c.controllerStatus()
	if !c.znodes.Backlog().HasInheritedWork() || controller.Epoch < 0 || c.isOwnController(controller.ID) {
		return ""
	}
	return fmt.Sprintf("if the controller epoch has risen above %d by the next check, read broker %d's %s instead",
		controller.Epoch, controller.ID, controllerLog)
}

// idleControllerRoot returns the Finding.Because value (the root cause) for work that the controller
// has left undone, or "" if no finding blames the controller.
func (c *knownCluster) idleControllerRoot() string {
	switch kind := c.controllerTrouble(); kind {
	case ControllerNotDraining, ControllerNotReacting, ControllerZnodeEdited:
		return rootOf(kind, c.controllerStatus().ID)
	}
	return ""
}

// missedReturnRoot returns the Finding.Because value that blames the controller for not handling a
// broker's restart. It returns "" unless the restart is still unhandled and there is a finding that
// blames the controller.
func (c *knownCluster) missedReturnRoot(id int32) string {
	if c.statusOf(state.TaskID{Kind: state.HandleReturn, Broker: id}) == state.NotPending {
		return ""
	}
	return c.idleControllerRoot()
}

// successor returns the broker that has taken over as controller while kstate's own controller
// still considers itself active. It compares epochs as well as IDs, because the cached znodes may
// lag and still name the previous controller.
func (c *knownCluster) successor(own model.ControllerStatus) (id int32, ok bool) {
	controllerZnode, exists := c.readZnode(znode.ControllerPath)
	epochZnode, _ := c.readZnode(znode.ControllerEpochPath)
	if !own.Self || !exists {
		return 0, false
	}

	id, namesBroker, idErr := znode.DecodeController(controllerZnode.Path, controllerZnode.Data)
	epoch, epochErr := znode.DecodeControllerEpoch(epochZnode.Path, epochZnode.Data)
	isValid := namesBroker && idErr == nil && epochErr == nil
	return id, isValid && id != own.ID && epoch > own.Epoch
}

// missedWithout maps the path of a znode to what a controller misses if it loses its watch on it.
var missedWithout = map[string]string{
	znode.DeleteTopicsPath:            "topic deletion requests",
	znode.TopicsPath:                  "new topics",
	znode.BrokerIDsPath:               "brokers starting or stopping",
	znode.IsrChangeNotificationPath:   "ISR changes",
	znode.LogDirEventNotificationPath: "failed log directories",
}

// describeController returns a phrase that describes who the controller is.
func describeController(controller model.ControllerStatus) string {
	switch controller.Status {
	case model.ControllerUnparsable:
		return "not a JSON object with brokerid"
	case model.ControllerKRaft:
		return fmt.Sprintf("%d is a KRaft controller", controller.ID)
	case model.ControllerPersistent:
		return fmt.Sprintf("it names broker %d, but the znode is not tied to a session and will never expire",
			controller.ID)
	case model.ControllerUnknown:
		return "no controller is named"
	}

	if controller.ID < 0 {
		return "there is no controller"
	}
	return fmt.Sprintf("broker %d is the controller", controller.ID)
}

// epochUnknown reports whether /controller_epoch is unreadable or invalid. If so, it is unknown which
// partition states the controller may change.
func (c *knownCluster) epochUnknown() bool {
	_, hasError := c.znodes.ZnodeError(znode.ControllerEpochPath)
	return hasError
}

// EpochMissing reports whether /controller_epoch is known not to exist.
func (c *knownCluster) EpochMissing() bool {
	return c.isKnownToBeAbsent(znode.ControllerEpochPath)
}

// startupBlockerText describes a znode that keeps any new controller from starting.
func (c *knownCluster) startupBlockerText(bad *state.ZnodeError) string {
	culprit := cmp.Or(bad.Path, "this: "+bad.Err)
	if c.controllerStatus().Status != model.ControllerActive {
		return "no broker can become the controller: startup fails on " + culprit
	}
	return "no other broker can become the controller: startup fails on " + culprit +
		". If the current controller is working, don't restart it until you have fixed this"
}

package rules

import (
	"cmp"
	"fmt"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/znode"
)

// This file reads and describes /controller, /controller_epoch and the other znodes that a controller
// depends on.

// describeController summarizes the contents of /controller, for use as evidence.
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

// successorController returns the broker that has taken over as controller while kstate's own controller, whose
// status is given, still considers itself active.
func (c *knownCluster) successorController(own model.ControllerStatus) (id int32, ok bool) {
	controllerZnode, exists := c.readZnode(znode.ControllerPath)
	epochZnode, _ := c.readZnode(znode.ControllerEpochPath)
	if !own.Self || !exists {
		return 0, false
	}

	id, namesBroker, idErr := znode.DecodeController(controllerZnode.Path, controllerZnode.Data)
	epoch, epochErr := znode.DecodeControllerEpoch(epochZnode.Path, epochZnode.Data)
	isValid := namesBroker && idErr == nil && epochErr == nil

	// A different ID isn't enough, because the cached znodes may lag and still name the previous controller.
	return id, isValid && id != own.ID && epoch > own.Epoch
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

// startupBlockerText describes a bad znode that keeps any new controller from starting:
//
//	no broker can become the controller: startup fails on /brokers/topics/orders
//
// If the znode's path is unknown, the message quotes the error instead: "startup fails on this: <error>".
func (c *knownCluster) startupBlockerText(bad *state.ZnodeError) string {
	culprit := cmp.Or(bad.Path, "this: "+bad.Err)
	if c.controllerStatus().Status != model.ControllerActive {
		return fmt.Sprintf("no broker can become the controller: startup fails on %s", culprit)
	}
	return fmt.Sprintf("no other broker can become the controller: startup fails on %s. "+
		"If the current controller is working, don't restart it until you have fixed this", culprit)
}

// missedWithoutWatch maps the path of a znode to what a controller misses if it loses its watch on it. The
// phrases complete "the controller won't notice ...".
var missedWithoutWatch = map[string]string{
	znode.DeleteTopicsPath:            "topic deletion requests",
	znode.TopicsPath:                  "new topics",
	znode.BrokerIDsPath:               "brokers starting or stopping",
	znode.IsrChangeNotificationPath:   "ISR changes",
	znode.LogDirEventNotificationPath: "failed log directories",
}

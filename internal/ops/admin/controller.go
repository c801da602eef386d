package admin

import (
	"fmt"
	"time"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/znode"
)

// MoveController plans a controller election by deleting /controller. The delete is conditional, so
// it fails if another controller has taken over in the meantime.
func (p *Planner) MoveController() (*Plan, error) {
	const confirmWord = "controller"
	d := p.newDraft("move the controller", confirmWord)
	if d.get(znode.ControllerPath).Missing {
		d.refuse("there is a controller to move", "there is no controller at the moment")
		return d.finish()
	}

	if follower, planned := d.planControllerElection(); planned {
		d.plan.followerFactory = func() Follower { return follower }
	}
	d.plan.failover.kind = brokerElection // as opposed to a takeover by kstate's own controller
	d.plan.Outcome = describeSuccessor(d.brokers())
	return d.finish()
}

// describeSuccessor says who will be the next controller, given the brokers that are up.
func describeSuccessor(brokers []model.Broker) string {
	switch len(brokers) {
	case 0:
		return "No broker is up to take over."
	case 1:
		return fmt.Sprintf("Broker %d, the only one that is up, will take over.", brokers[0].ID)
	}
	return fmt.Sprintf("One of %d brokers will take over.", len(brokers))
}

// planControllerElection adds the deletion of /controller to the plan, and returns a follower that waits
// for the next controller. It plans nothing if there is no controller, or if the plan is refused.
func (d *draft) planControllerElection() (follower Follower, planned bool) {
	controller := d.get(znode.ControllerPath)
	epoch := d.get(znode.ControllerEpochPath)
	if controller.Missing {
		return nil, false
	}

	d.checkControllerMovable(controller, epoch)
	brokers := d.brokers()
	if d.refused() {
		return nil, false
	}

	// A successor's /controller may have the same version, so the delete depends on the epoch too.
	d.requireUnchanged(epoch)
	d.delete(controller)

	if len(brokers) < 2 {
		d.warn("the same controller may take over again, because fewer than two brokers are up")
	}
	d.expect("a broker (possibly the same one) will become the controller, " +
		"reload everything from ZooKeeper, and send LeaderAndIsr and UpdateMetadata to all brokers")
	d.warnOf(sideEffect, "no leaders can be elected and no topics created or deleted until the new controller "+
		"has started, which can take many seconds on a large cluster")

	d.plan.Follow = "which broker becomes the controller"
	return newControllerMoveFollower(controller, epoch), true
}

// checkControllerMovable checks that /controller is ephemeral and that /controller_epoch exists.
func (d *draft) checkControllerMovable(controller, epoch model.Znode) {
	d.pass("there is a controller to move",
		"%s at version %d, %s", controller.Path, controller.Stat.Version, controller.Data)
	if isPersistent := controller.Stat.EphemeralOwner == 0; isPersistent {
		d.refuse("it is tied to a session",
			"%s is a persistent znode, created by hand or left behind by a migration. "+
				"No broker can become the controller until you delete it", controller.Path)
	}
	if epoch.Missing {
		d.refuse("the epoch is known", "the controller's epoch is unknown, because %s does not exist", epoch.Path)
	}
}

// A controllerMoveFollower waits for a new controller to be elected. Its fields describe the old one
// and never change, so it can be shared.
type controllerMoveFollower struct {
	oldID    int32 // its broker ID
	oldEpoch int32
	oldCzxid int64 // the czxid of its /controller znode
}

// anyEpoch is lower than every controller epoch, so waiting for a higher epoch accepts any.
const anyEpoch int32 = -1

// newControllerMoveFollower returns a follower that waits for a successor of the controller in the
// given /controller and /controller_epoch znodes.
func newControllerMoveFollower(controller, epoch model.Znode) *controllerMoveFollower {
	oldID, _, _ := znode.DecodeController(controller.Path, controller.Data) // only used in messages
	oldEpoch, err := znode.DecodeControllerEpoch(epoch.Path, epoch.Data)
	if err != nil {
		oldEpoch = anyEpoch
	}
	return &controllerMoveFollower{oldID: oldID, oldEpoch: oldEpoch, oldCzxid: controller.Stat.Czxid}
}

func (f *controllerMoveFollower) Poll(cluster *state.Cluster, _ time.Time) Progress {
	current := cluster.Controller()
	z, exists := cluster.Znode(znode.ControllerPath)

	// The new epoch and the new znode may become visible in either order, so wait for both.
	isOldEpoch := current.Epoch <= f.oldEpoch
	isOldZnode := exists && z.Stat.Czxid == f.oldCzxid
	if isOldEpoch || isOldZnode {
		status := fmt.Sprintf("waiting for broker %d to resign; no broker has taken over yet", f.oldID)
		return Progress{State: "running", Text: status}
	}
	if current.ID < 0 {
		return Progress{State: "running", Text: "there is no controller"}
	}

	status := fmt.Sprintf("broker %d is the controller, epoch %d", current.ID, current.Epoch)
	if current.ID == f.oldID {
		status = fmt.Sprintf("broker %d is the controller again, epoch %d", current.ID, current.Epoch)
	}
	return Progress{State: "done", Result: Done, Text: status}
}

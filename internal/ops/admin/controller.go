package admin

import (
	"fmt"

	"kstate/model"
)

// MoveController plans a controller election by deleting /controller. The delete is conditional, so
// it fails if another controller has taken over in the meantime.
func (p *Planner) MoveController() (*Plan, error) {
	d := p.newDraft("move the controller", "controller")
	if z := d.get(model.ControllerPath); z.Missing {
		d.check("there is a controller to move", false, "there is no controller at the moment")
		return d.finish()
	}
	d.moveController()
	d.plan.onlyMovesController = true
	d.plan.Outcome = fmt.Sprintf("One of %s will take over.", model.Plural(len(d.brokers()), "broker"))
	return d.finish()
}

// moveController plans the same as a part of a change, if there is a controller.
func (d *draft) moveController() {
	z, epoch := d.get(model.ControllerPath), d.get(model.ControllerEpochPath)
	if z.Missing {
		return
	}
	d.check("there is a controller to move", true, "%s at version %d, %s", z.Path, z.Stat.Version, z.Data)
	if z.Stat.EphemeralOwner == 0 {
		d.check("it is tied to a session", false, "%s is a persistent znode, created by hand or left behind by a migration. No broker can become the controller until you delete it", z.Path)
	}
	if epoch.Missing {
		d.check("the epoch is known", false, "the controller's epoch is unknown, because %s does not exist", epoch.Path)
	}
	brokers := d.brokers()
	if d.refused() {
		return
	}
	was, _, _ := model.DecodeController(z.Path, z.Data)
	if len(brokers) < 2 {
		d.warn("the same controller may take over again, because fewer than two brokers are up")
	}
	d.requireUnchanged(epoch)
	d.delete(z)
	d.expect("a broker (possibly the same one) will become the controller, reload everything from ZooKeeper, and send LeaderAndIsr and " +
		"UpdateMetadata to all brokers")
	d.warnOf(sideEffect, "no leaders can be elected and no topics created or deleted until the new controller has started, which can "+
		"take many seconds on a large cluster")
	d.plan.Follow = "which broker becomes the controller"
	from := int32(-1)
	if n, err := model.DecodeControllerEpoch(epoch.Path, epoch.Data); err == nil {
		from = n
	}
	d.plan.follower = func() Follower { return &controllerMoveFollower{from: was, epoch: from, czxid: z.Stat.Czxid} }
}

package admin

import (
	"context"
	"fmt"
	"time"

	"kstate/engine"
	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/znode"
)

// In a takeover, kstate's own controller (the engine) takes the place of the broker that is the cluster's controller.
// The engine writes the znodes itself, so the plan has no writes and only describes them.

// TakeOver prepares an operation that makes a.Engine the cluster's controller.
func (a *Administrator) TakeOver() (*Operation, error) {
	op, err := a.Prepare(func(p *Planner) (*Plan, error) {
		const confirmWord = "controller"
		d := p.newDraft("take over as the controller", confirmWord)
		d.planTakeover(a.Engine)
		return d.finish()
	})
	if err != nil {
		return nil, err
	}

	// This runs once the operator has confirmed the plan.
	op.callController = func(context.Context) (string, error) {
		a.Engine.TakeOver(op.plan.failover.oldController)
		return "requested", nil
	}
	return op, nil
}

// planTakeover plans a takeover by e.
func (d *draft) planTakeover(e Engine) {
	p := d.plan
	p.failover.kind = engineTakeover
	p.failover.engineID = e.ID()
	p.failover.fixes = e.Fixes() // the bugs of Kafka's controller that the engine doesn't have

	// The engine says how it differs from the brokers' controller. Its warnings replace those of newDraft, which
	// may claim that nothing will happen until a controller is elected.
	notes, warnings, refusal := e.Terms()
	p.Notes = notes
	p.Warnings = command.OtherWarnings(warnings...)

	// Terms may query the brokers, which can take a while, so read the controller afterwards.
	p.failover.oldController = engine.NoController
	controller := d.get(znode.ControllerPath)
	if !controller.Missing {
		// If the znode is invalid, newDraft has already refused the plan.
		p.failover.oldController, _, _ = znode.DecodeController(controller.Path, controller.Data)
		p.What = fmt.Sprintf("take over from broker %d as the controller", p.failover.oldController)
	}

	if refusal != nil {
		const checkName = "kstate can stand in for the brokers' controller"
		d.refuse(checkName, "%v", refusal)
		return
	}
	d.warnOfUnhealthyBrokers()

	p.Request = describeTakeoverWrites(e.ID(), controller)
	p.auditRequest = p.Request
	p.Follow = "who becomes the controller"
	p.followerFactory = func() Follower {
		return &takeoverFollower{oldController: p.failover.oldController, engineID: e.ID()}
	}
}

// describeTakeoverWrites returns the lines that show the engine's transaction to the operator.
func describeTakeoverWrites(engineID int32, controller model.Znode) []string {
	controllerWrite := "create " + znode.ControllerPath
	if !controller.Missing {
		controllerWrite = fmt.Sprintf("replace %s, which is %s", controller.Path, controller.Data)
	}
	return []string{
		fmt.Sprintf("kstate, with id %d, in one transaction:", engineID),
		controllerWrite,
		"raise " + znode.ControllerEpochPath,
	}
}

// A takeoverFollower waits for kstate to become the controller.
type takeoverFollower struct {
	oldController int32
	engineID      int32
}

func (f *takeoverFollower) Poll(s *state.Cluster, _ time.Time) Progress {
	id := s.Controller().ID
	hasController := id >= 0
	switch {
	case id == f.engineID:
		return Progress{State: "done", Result: Done, Text: "kstate is the controller"}
	case hasController && id != f.oldController:
		message := fmt.Sprintf("broker %d has become the controller instead", id)
		return Progress{State: "refused", Result: Refused, Text: message}
	}
	return Progress{State: "running", Text: "kstate is not the controller yet"}
}

package admin

import (
	"context"
	"fmt"
	"time"

	"kstate/engine"
	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/whatif"
	"kstate/model/command"
	"kstate/model/znode"
)

// TakeOver prepares an operation that makes a.Engine the cluster's controller.
func (a *Administrator) TakeOver() (*Operation, error) {
	op, err := a.Prepare(func(p *Planner) (*Plan, error) {
		d := p.newDraft("take over as the controller", "controller")
		d.planTakeover(a.Engine)
		return d.finish()
	})
	if err != nil {
		return nil, err
	}

	op.callController = func(context.Context) (string, error) {
		a.Engine.TakeOver(op.plan.failover.oldController)
		return "requested", nil
	}
	return op, nil
}

// planTakeover plans a takeover by e. The plan has no writes, because the engine makes them itself.
func (d *draft) planTakeover(e Engine) {
	p := d.plan
	p.failover.kind = engineTakeover
	p.failover.engineID = e.ID()
	p.failover.fixes = e.Fixes()

	// The engine's terms replace the draft's warning that nothing happens without a controller.
	notes, warnings, refusal := e.Terms()
	p.Notes = notes
	p.Warnings = command.OtherWarnings(warnings...)

	p.failover.oldController = engine.NoController
	firstWrite := "create " + znode.ControllerPath
	if z := d.get(znode.ControllerPath); !z.Missing {
		// checkController has refused an invalid one.
		p.failover.oldController, _, _ = znode.DecodeController(z.Path, z.Data)
		p.What = fmt.Sprintf("take over from broker %d as the controller", p.failover.oldController)
		firstWrite = fmt.Sprintf("replace %s, which is %s", z.Path, z.Data)
	}
	if refusal != nil {
		d.refuse("kstate can stand in for the brokers' controller", "%v", refusal)
		return
	}

	p.Request = []string{
		fmt.Sprintf("kstate, with id %d, in one transaction:", e.ID()),
		firstWrite,
		"raise " + znode.ControllerEpochPath,
	}
	p.auditRequest = p.Request
	d.warnOfBrokers()
	p.Follow = "who becomes the controller"
	p.newFollower = func() Follower { return &takeoverFollower{from: p.failover.oldController, self: e.ID()} }
}

// simulateTakeover is like simulateChange, but for a takeover. It needs no copy of the current
// controller, which may be gone or hung.
func (a *Administrator) simulateTakeover(p *Plan, whole decodedSnapshot) (*trial, error) {
	before := whole.narrowForFailover(a.Ctx, p.failover.withdrawal.Gone...)
	withoutController := before.snap.Fork()
	withoutController.Znodes.Remove(znode.ControllerPath)
	withoutController.Config.ControllerID = p.failover.engineID

	after, err := whatif.NewTerm(withoutController, whole.cluster, p.failover.withdrawal)
	if err != nil {
		return nil, err
	}
	defer after.Close()
	if a.Engine != nil { // PlanDrop passes no Engine, and warns of the balancer itself
		warnOfBalancer(p, whole)
	}

	diff := after.Since(before.cluster)
	end := withoutLogs(after.Snapshot(), diff.Erased)
	if diff.NeverIdle {
		p.warnOf(lossOfService, afterwardsNeverIdle)
	}

	// Keep the ACL of the old /controller, because nothing else shows the brokers' identity.
	if acl := before.snap.ACL(znode.ControllerPath); acl != nil {
		end.SetACL(znode.ControllerPath, acl)
	}
	return &trial{diff: diff, start: before, end: decodeSnapshot(a.Ctx, end)}, nil
}

// A takeoverFollower waits for kstate to become the controller.
type takeoverFollower struct {
	from int32 // the old controller's broker ID
	self int32 // kstate's own
}

func (f *takeoverFollower) Poll(s *state.Cluster, _ time.Time) Progress {
	id := s.Controller().ID
	switch {
	case id == f.self:
		return Progress{State: "done", Result: Done, Text: "kstate is the controller"}
	case id >= 0 && id != f.from:
		return Progress{State: "refused", Result: Refused, Text: fmt.Sprintf("broker %d has become the controller instead", id)}
	}
	return Progress{State: "running", Text: "kstate is not the controller yet"}
}

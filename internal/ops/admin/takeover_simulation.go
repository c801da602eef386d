package admin

import (
	"kstate/internal/diagnose/whatif"
	"kstate/model/znode"
)

// Before the operator confirms a plan, kstate tries it on a simulated copy of the cluster. This file does that for the
// plans that start a new epoch of kstate's own controller: a takeover, and the dropping of a paused step (PlanDrop).

// simulateTakeover starts kstate's controller on a copy of the cluster, and returns what changes. Unlike
// simulateChange, it needs no copy of the current controller, which may be gone or hung.
func (a *Administrator) simulateTakeover(p *Plan, whole decodedSnapshot) (*trial, error) {
	// A dropped step may leave changes for the new controller to undo, and failed brokers to remove from the ISRs.
	withdrawal := p.failover.withdrawal
	failedBrokers := withdrawal.Gone

	// Simulate only the topics that a new controller would act on.
	before := whole.narrowForFailover(a.Ctx, failedBrokers...)
	withoutController := before.snap.Fork()
	withoutController.Znodes.Remove(znode.ControllerPath)
	withoutController.Config.ControllerID = p.failover.engineID

	simulation, err := whatif.NewTerm(withoutController, whole.cluster, withdrawal)
	if err != nil {
		return nil, err
	}
	defer simulation.Close()

	if a.Engine != nil { // PlanDrop has no Engine, and adds this warning itself
		warnOfBalancer(p, whole)
	}
	diff := simulation.Since(before.cluster)
	if diff.NeverIdle { // the controller keeps giving itself new work
		p.warnOf(lossOfService, neverIdleMessage)
	}

	// The final snapshot lacks the logs that the simulated brokers have deleted. It keeps the ACL of the old
	// /controller, because nothing else shows which ZooKeeper identity the brokers use.
	after := withoutLogs(simulation.Snapshot(), diff.Erased)
	if acl := before.snap.ACL(znode.ControllerPath); acl != nil {
		after.SetACL(znode.ControllerPath, acl)
	}
	return &trial{diff: diff, start: before, end: decodeSnapshot(a.Ctx, after)}, nil
}

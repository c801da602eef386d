package admin

import (
	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/whatif"
	"kstate/model/znode"
)

// Before the operator confirms a plan, kstate tries it on a simulated copy of the cluster. This file does that for the
// plans that start a new term of kstate's own controller: a takeover, and the dropping of a paused step (PlanDrop).

// simulateTakeover starts kstate's controller on a copy of the cluster, adds the resulting warnings to p, and returns
// what changes. Unlike simulateChange, it needs no copy of the current controller, which may be gone or hung.
func (a *Administrator) simulateTakeover(p *Plan, whole decodedSnapshot) (*trial, error) {
	// A dropped step may leave changes for the new controller to undo, and failed brokers to remove from the ISRs.
	withdrawal := p.failover.withdrawal
	failedBrokers := withdrawal.Gone

	// The copy gets only the topics that a new controller would act on, but its brokers are those of the whole cluster.
	start := whole.narrowForFailover(a.Ctx, failedBrokers...)
	simulation, err := whatif.NewTerm(forkWithoutController(start.snap, p.failover.engineID), whole.cluster, withdrawal)
	if err != nil {
		return nil, err
	}
	defer simulation.Close()

	if p.failover.kind == engineTakeover { // PlanDrop has its own warning of the balancer
		warnOfBalancer(p, whole)
	}
	diff := simulation.Since(start.cluster)
	if diff.NeverIdle { // the controller keeps giving itself new work
		p.warnOf(lossOfService, neverIdleMessage)
	}

	end := withoutLogs(simulation.Snapshot(), diff.Erased)
	copyControllerACL(end, start.snap)
	return &trial{diff: diff, start: start, end: decodeSnapshot(a.Ctx, end)}, nil
}

// forkWithoutController returns a copy of snap that has no controller yet, and gives the next one an ID.
func forkWithoutController(snap *state.Snapshot, nextID int32) *state.Snapshot {
	fork := snap.Fork()
	fork.Znodes.Remove(znode.ControllerPath)
	fork.Config.ControllerID = nextID
	return fork
}

// copyControllerACL gives /controller in dst the ACL that it has in src. The diagnosis of dst needs the old ACL,
// because nothing else shows which ZooKeeper identity the brokers use.
func copyControllerACL(dst, src *state.Snapshot) {
	if acl := src.ACL(znode.ControllerPath); acl != nil {
		dst.SetACL(znode.ControllerPath, acl)
	}
}

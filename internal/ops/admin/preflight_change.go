package admin

import (
	"context"
	"fmt"

	"kstate/internal/diagnose/whatif"
	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/znode"
)

// This file tests a plan on a simulated copy of the cluster and its current controller. It makes two
// copies, applies the plan to one of them and compares them. It also checks that another broker could
// take over as the controller, both right after the plan's first write and at the end.

// simulateChange runs the trial of a plan under a copy of the current controller. It returns errTrialStopped if it
// has refused the plan, or has noted in the plan that it can't be tested.
func (a *Administrator) simulateChange(p *Plan, before decodedSnapshot) (*trial, error) {
	if p.startsControllerTerm() {
		warnOfBalancer(p, before)
		before = before.narrowForFailover(a.Ctx) // leave out the topics that a new controller won't touch
	}

	unchanged, err := whatif.AdoptFor(a.Ctx, p.partitionsToSimulate(), before.snap, before.cluster)
	if err != nil {
		return nil, a.stopTrialWithoutCopy(p, before, err)
	}
	defer unchanged.Close()
	return a.simulateOnCopy(p, before, unchanged)
}

// stopTrialWithoutCopy handles a current controller that can't be copied. It tests only a failover after the first
// write, and notes in the plan that the rest is untested. Its error is never nil.
func (a *Administrator) stopTrialWithoutCopy(p *Plan, before decodedSnapshot, copyErr error) error {
	successor := successorCheck{plan: p, before: before}
	firstStep := p.simulationSteps()[0]
	if err := successor.checkAfterWrites(a.Ctx, before.snap, firstStep); err != nil {
		return err
	}
	a.reportStage(stageEarlyFailoverTested)

	p.Notes = append(p.Notes, fmt.Sprintf(
		"kstate could not test this on a copy, because the controller's behaviour cannot be predicted: %v", copyErr))
	return errTrialStopped
}

// simulateOnCopy applies the plan to a fork of unchanged, which is the simulated copy of before.
func (a *Administrator) simulateOnCopy(p *Plan, before decodedSnapshot, unchanged *whatif.Copy) (*trial, error) {
	successor := successorCheck{plan: p, before: before}
	steps := p.simulationSteps()

	// The controller may fail before it has reacted to the first write.
	if err := successor.checkAfterWrites(a.Ctx, unchanged.Origin(), steps[0]); err != nil {
		return nil, err
	}
	a.reportStage(stageEarlyFailoverTested)

	changed := unchanged.Fork()
	defer changed.Close()
	if err := applySteps(a.Ctx, changed, steps); err != nil {
		return nil, err
	}
	a.reportStage(stageChangeSimulated)

	diff := whatif.Compare(unchanged, changed)
	if p.startsControllerTerm() {
		// Even the unchanged copy has begun every pending deletion. The real controller may be stuck
		// before that, so find the topics that lose their logs by comparing with the real cluster.
		diff.Erased = changed.Since(before.cluster).Erased
	}
	refuseHarm(p, diff)
	if p.Refused() != "" {
		return nil, errTrialStopped
	}

	// The controller may also fail once the change is complete.
	end := decodeSnapshot(a.Ctx, withoutLogs(whatif.WithChanges(before.snap, unchanged, changed), diff.Erased))
	if err := successor.checkAtEnd(a.Ctx, end); err != nil {
		return nil, err
	}
	a.reportStage(stageFinalFailoverTested)

	return &trial{diff: diff, start: trialStart(a.Ctx, before, unchanged), end: end}, nil
}

// trialStart returns the state with which to compare a trial's end. To be comparable, both must come from the same
// place. whatif.WithChanges takes the end from the copy if that is complete, and otherwise patches before.
func trialStart(ctx context.Context, before decodedSnapshot, unchanged *whatif.Copy) decodedSnapshot {
	if isComplete := unchanged.Origin() == before.snap; isComplete {
		return decodeSnapshot(ctx, unchanged.Snapshot())
	}
	return before
}

// partitionsToSimulate selects the partitions that the plan may change. To save time, a copy leaves out
// the others, unless a controller would change them by itself.
func (p *Plan) partitionsToSimulate() whatif.PartitionFilter {
	if moved := p.movedPartitions(); len(moved) > 0 {
		return whatif.Among(moved)
	}
	return whatif.Everything
}

// neverIdleMessage describes a trial in which the controller keeps giving itself new work.
const neverIdleMessage = "afterwards, " + whatif.NeverIdle + ". See: kstate audit"

// refuseHarm refuses a plan that leaves the cluster without a working controller, and a reassignment
// that takes a partition offline.
func refuseHarm(p *Plan, diff *whatif.Difference) {
	_, sendsReassignment := p.ControllerRequest.(*model.AlterPartitionReassignments)
	reassigns := sendsReassignment || hasOp(p, model.OpCreate, znode.ReassignPartitionsPath)

	switch {
	case diff.NoController != nil:
		p.refuseAndClear(workingControllerCheck,
			"no other broker can become the controller: "+diff.NoController.Error())
	case diff.NeverIdle:
		p.refuseAndClear(workingControllerCheck, neverIdleMessage)
	case reassigns && len(diff.Offline) > 0:
		p.refuseAndClear("each partition keeps a leader",
			"the only in-sync replica would be removed from "+text.FirstOf(diff.Offline, maxNamesShown, ", "))
	}
}

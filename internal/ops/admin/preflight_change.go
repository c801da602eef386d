package admin

import (
	"fmt"

	"kstate/internal/diagnose/whatif"
	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/znode"
)

// This file tests a plan on a simulated copy of the cluster and its current controller. It makes two
// copies, applies the plan to one of them and compares them. It also checks that another broker could
// take over as the controller, both right after the plan's first write and at the end.

// simulateChange runs the trial of a plan under a copy of the current controller. It returns a nil
// trial and no error if it has refused the plan, or has noted in the plan that it can't be tested.
func (a *Administrator) simulateChange(p *Plan, before decodedSnapshot) (*trial, error) {
	if p.startsControllerTerm() {
		warnOfBalancer(p, before)
		before = before.narrowForFailover(a.Ctx)
	}
	successor := successorCheck{plan: p, before: before}
	steps := p.simulationSteps()

	unchanged, copyErr := whatif.AdoptFor(a.Ctx, p.partitionsToSimulate(), before.snap, before.cluster)
	if copyErr != nil {
		// The current controller can't be copied, but a failover can still be tested.
		if passed, err := successor.runAfterWrites(a.Ctx, before.snap, steps[0]); !passed {
			return nil, err
		}
		a.reportStage(writeTried)
		p.Notes = append(p.Notes, fmt.Sprintf(
			"kstate could not test this on a copy, because the controller's behaviour cannot be predicted: %v", copyErr))
		return nil, nil
	}
	defer unchanged.Close()

	// The controller may fail before it has reacted to the first write.
	if passed, err := successor.runAfterWrites(a.Ctx, unchanged.Origin(), steps[0]); !passed {
		return nil, err
	}
	a.reportStage(writeTried)

	changed := unchanged.Fork()
	defer changed.Close()
	if err := applySteps(a.Ctx, changed, steps); err != nil {
		return nil, err
	}
	a.reportStage(changeTried)

	diff := whatif.Compare(unchanged, changed)
	if p.startsControllerTerm() {
		// Even the unchanged copy has begun every pending deletion. The real controller may be stuck
		// before that, so find the topics that lose their logs by comparing with the real cluster.
		diff.Erased = changed.Since(before.cluster).Erased
	}
	refuseHarm(p, diff)
	if p.Refused() != "" {
		return nil, nil
	}

	// The controller may also fail once the change is complete.
	wholeCluster := whatif.WithChanges(before.snap, unchanged, changed)
	end := decodeSnapshot(a.Ctx, withoutLogs(wholeCluster, diff.Erased))
	if passed, err := successor.run(a.Ctx, end); !passed {
		return nil, err
	}
	successor.report()
	a.reportStage(successorTried)

	// The findings at the start and the end are comparable only if both snapshots come from the same place.
	// The end came from the copy if that has every partition. Otherwise WithChanges has patched before.snap.
	start := before
	if hasEveryPartition := unchanged.Origin() == before.snap; hasEveryPartition {
		start = decodeSnapshot(a.Ctx, unchanged.Snapshot())
	}
	return &trial{diff: diff, start: start, end: end}, nil
}

// partitionsToSimulate selects the partitions that the plan may change. To save time, a copy leaves out
// the others, unless a controller would change them by itself.
func (p *Plan) partitionsToSimulate() whatif.PartitionFilter {
	if moved := p.movedPartitions(); len(moved) > 0 {
		return whatif.Among(moved)
	}
	return whatif.Everything
}

// neverIdleMessage is the message for a trial in which the controller keeps giving itself new work:
//
//	afterwards, the controller would never become idle. See: kstate audit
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

package admin

import (
	"cmp"
	"context"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/rules"
	"kstate/internal/diagnose/whatif"
	"kstate/model/command"
)

// This file tests, on a simulated copy, that the cluster can still get a controller after a plan. A
// blocker is a znode on which a new controller's startup would fail.

// workingControllerCheck names the check that a change leaves the cluster able to elect a controller.
const workingControllerCheck = "the cluster will have a working controller"

// checkNewController checks a plan that starts a new controller. It refuses the plan if no controller can
// start, and warns of the damage that a new one would do.
func checkNewController(ctx context.Context, p *Plan, s decodedSnapshot) error {
	blockers, err := whatif.StartupBlockers(ctx, s.snap, s.cluster)
	if err != nil {
		return err
	}

	findings := rules.OfCluster(s.cluster).With(rules.Facts{StartupBlockers: blockers}).Findings()
	var damage []string
	for _, f := range findings {
		if f.Kind == rules.ControllerCannotStart {
			p.refuseAndClear(workingControllerCheck, f.Text)
			return nil
		}
		if slices.Contains(rules.KindsWorsenedByFailover, f.Kind) {
			damage = append(damage, f.Text)
		}
	}
	if len(damage) == 0 {
		return nil
	}

	p.Risk = command.MayLoseData
	shown := min(len(damage), maxNamesShown)
	for _, warning := range damage[:shown] {
		p.warnOf(lossOfRecords, "%s", warning)
	}
	if omitted := len(damage) - shown; omitted > 0 {
		p.warnOf(lossOfRecords, "and %d more like these (see kstate audit)", omitted)
	}
	return nil
}

// A successorCheck tests whether another broker could still take over as the controller after a change.
// Run it on each state that the change passes through, the final state last, and then call report.
type successorCheck struct {
	plan   *Plan
	before decodedSnapshot // the cluster without the change

	// oldBlocker names a blocker that the latest run has found, but that is not the change's fault.
	// It is "" if there is none.
	oldBlocker string
}

// run tests whether a new controller could start in the given state. If the change has introduced a
// blocker, run refuses the plan and returns false. It also returns false with any error.
func (c *successorCheck) run(ctx context.Context, after decodedSnapshot) (passed bool, err error) {
	c.oldBlocker = ""
	blockers, err := whatif.StartupBlockers(ctx, after.snap, after.cluster)
	if err != nil {
		return false, err
	}
	if len(blockers) == 0 {
		return true, nil
	}

	oldBlockers, err := whatif.StartupBlockers(ctx, c.before.snap, c.before.cluster)
	if err != nil {
		return false, err
	}
	for _, blocker := range blockers {
		name := cmp.Or(blocker.Path, blocker.Err)
		isOld := slices.ContainsFunc(oldBlockers, func(old state.ZnodeError) bool { return old.Path == blocker.Path })
		if !isOld {
			c.plan.refuseAndClear(workingControllerCheck,
				"afterwards, no broker could become the controller: startup would fail on "+name)
			return false, nil
		}
		c.oldBlocker = name
	}
	return true, nil
}

// runAfterWrites is like run for the state in which a step's writes have been applied to snap, but no
// controller has reacted to them. A step that sends a request has no such state, and passes.
func (c *successorCheck) runAfterWrites(
	ctx context.Context, snap *state.Snapshot, step simulationStep,
) (passed bool, err error) {
	if step.request != nil {
		return true, nil
	}

	written, err := whatif.SnapshotAfterWrites(snap, step.writes)
	if err != nil {
		return false, err
	}
	return c.run(ctx, decodeSnapshot(ctx, written))
}

// report tells the operator that the plan has passed, and warns if a failover is impossible anyway.
func (c *successorCheck) report() {
	if c.oldBlocker == "" {
		c.plan.addPassedCheck(workingControllerCheck, "tested on a copy of the affected topics, including a failover")
		return
	}

	c.plan.addPassedCheck("the current controller will still work", "tested on a copy")
	c.plan.warn("with or without this change, no other broker can become the controller: startup fails on %s. See: kstate why controller",
		c.oldBlocker)
}

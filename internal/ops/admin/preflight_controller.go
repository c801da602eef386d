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

	findings := rules.OfCluster(s.cluster).WithFacts(rules.Facts{StartupBlockers: blockers}).Findings()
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

// A successorCheck tests whether another broker could still take over as the controller after a change. If the
// change has introduced a blocker, its methods refuse the plan and return errTrialStopped.
type successorCheck struct {
	plan   *Plan
	before decodedSnapshot // the cluster without the change
}

// checkAfterWrites tests the state in which a step's writes have been applied to snap, but no controller has
// reacted to them. A step that sends a request has no such state, and passes.
func (c *successorCheck) checkAfterWrites(ctx context.Context, snap *state.Snapshot, step simulationStep) error {
	if step.request != nil {
		return nil
	}

	written, err := whatif.SnapshotAfterWrites(snap, step.writes)
	if err != nil {
		return err
	}
	_, err = c.checkState(ctx, decodeSnapshot(ctx, written))
	return err
}

// checkAtEnd tests the state after the whole change. If that passes, it tells the operator so, and warns if a
// failover is impossible anyway.
func (c *successorCheck) checkAtEnd(ctx context.Context, end decodedSnapshot) error {
	oldBlocker, err := c.checkState(ctx, end)
	if err != nil {
		return err
	}
	if oldBlocker == "" {
		c.plan.addPassedCheck(workingControllerCheck, "tested on a copy of the affected topics, including a failover")
		return nil
	}

	c.plan.addPassedCheck("the current controller will still work", "tested on a copy")
	c.plan.warn("with or without this change, no other broker can become the controller: startup fails on %s. See: kstate why controller",
		oldBlocker)
	return nil
}

// checkState tests whether a new controller could start in the given state. A blocker that was there before is not
// the change's fault, and passes. The result names the last such blocker, or is "" if there is none.
func (c *successorCheck) checkState(ctx context.Context, after decodedSnapshot) (oldBlocker string, err error) {
	blockers, err := whatif.StartupBlockers(ctx, after.snap, after.cluster)
	if err != nil {
		return "", err
	}
	if len(blockers) == 0 {
		return "", nil
	}

	oldBlockers, err := whatif.StartupBlockers(ctx, c.before.snap, c.before.cluster)
	if err != nil {
		return "", err
	}
	for _, blocker := range blockers {
		name := cmp.Or(blocker.Path, blocker.Err)
		isOld := slices.ContainsFunc(oldBlockers, func(old state.ZnodeError) bool { return old.Path == blocker.Path })
		if !isOld {
			c.plan.refuseAndClear(workingControllerCheck,
				"afterwards, no broker could become the controller: startup would fail on "+name)
			return "", errTrialStopped
		}
		oldBlocker = name
	}
	return oldBlocker, nil
}

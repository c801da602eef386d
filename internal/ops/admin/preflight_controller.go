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

// These parts of the preflight make sure that the cluster can still get a controller. A blocker is a
// znode on which a new controller's startup would fail.

// workingControllerCheck names the check that a change leaves the cluster able to elect a controller.
const workingControllerCheck = "the cluster will have a working controller"

// afterwardsNeverIdle is the result of a trial in which the controller keeps giving itself new work.
const afterwardsNeverIdle = "afterwards, " + whatif.NeverIdle + ". See: kstate audit"

// checkNewController checks a plan that starts a new controller. It refuses the plan if no controller can
// start, and warns of the damage that a new one would do.
func checkNewController(ctx context.Context, p *Plan, s decodedSnapshot) error {
	blockers, err := whatif.StartupBlockers(ctx, s.snap, s.cluster)
	if err != nil {
		return err
	}

	var damage []string
	for _, finding := range rules.OfCluster(s.cluster).With(rules.Facts{StartupBlockers: blockers}).Findings() {
		kind := finding.Kind
		if kind == rules.ControllerCannotStart {
			p.refuseAndClear(workingControllerCheck, finding.Text)
			return nil
		}
		if slices.Contains(rules.HarmByNextController, kind) {
			damage = append(damage, finding.Text)
		}
	}
	if len(damage) == 0 {
		return nil
	}

	p.Risk = command.MayLoseData
	for _, text := range damage[:min(len(damage), namesShown)] {
		p.warnOf(lossOfRecords, "%s", text)
	}
	if more := len(damage) - namesShown; more > 0 {
		p.warnOf(lossOfRecords, "and %d more like these (see kstate audit)", more)
	}
	return nil
}

// A successorCheck determines whether a change would prevent other brokers from becoming the controller.
type successorCheck struct {
	plan       *Plan
	before     decodedSnapshot
	oldBlocker string // a znode that prevents a takeover both before the change and in the last run
}

// run tests whether a new controller could start in a state that the change leads to. It refuses the
// plan if the startup fails on a znode that wasn't a problem before the change.
func (c *successorCheck) run(ctx context.Context, after decodedSnapshot) error {
	c.oldBlocker = ""
	blockers, err := whatif.StartupBlockers(ctx, after.snap, after.cluster)
	if err != nil || len(blockers) == 0 {
		return err
	}
	oldBlockers, err := whatif.StartupBlockers(ctx, c.before.snap, c.before.cluster)
	if err != nil {
		return err
	}

	for _, blocker := range blockers {
		name := cmp.Or(blocker.Path, blocker.Err)
		isOld := slices.ContainsFunc(oldBlockers, func(old state.ZnodeError) bool { return old.Path == blocker.Path })
		if !isOld {
			c.plan.refuseAndClear(workingControllerCheck,
				"afterwards, no broker could become the controller: startup would fail on "+name)
			return nil
		}
		c.oldBlocker = name
	}
	return nil
}

// report adds the result of the last run to a plan that has passed it.
func (c *successorCheck) report() {
	if c.oldBlocker == "" {
		c.plan.pass(workingControllerCheck, "tested on a copy of the affected topics, including a failover")
		return
	}
	c.plan.pass("the current controller will still work", "tested on a copy")
	c.plan.warn("with or without this change, no other broker can become the controller: "+
		"startup fails on %s. See: kstate why controller", c.oldBlocker)
}

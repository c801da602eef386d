package admin

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"kstate/engine"
	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/rules"
	"kstate/internal/diagnose/whatif"
	"kstate/internal/util/progress"
	"kstate/model"
)

// The preflight tests a plan before the operator sees it. It copies the affected part of the cluster
// into a simulation, runs a controller on that copy and applies the plan. One such run is a trial.
// Comparing the copy before and after the trial gives the plan its predicted effects, its warnings
// and its risk. Trials are repeated for settings whose value is unknown (see preflight_unknown.go).

// workingControllerCheck names the check that a change leaves the cluster able to elect a controller.
const workingControllerCheck = "the cluster will have a working controller"

// preflight tests a plan on a copy of the cluster and adds the results to the plan. It refuses the
// plan if the current controller would stop working, if the change would keep other brokers from
// taking over, or if a reassignment would leave a partition without a live replica.
func (a *Administrator) preflight(p *Plan) error {
	a.reportStage(planMade)
	snap, err := a.readAffected(p)
	if err != nil {
		return err
	}
	snap = snap.With(a.Planner.Settings.Broker).WithAnswers(a.Planner.brokerResponses())
	before := decodeSnapshot(a.Ctx, snap)
	a.reportStage(clusterRead)

	if err := checkStable(p, before.cluster); err != nil {
		return err
	}
	warnOfCopying(p, before.cluster)
	return simulateUnknownSettings(p, before, a.simulate)
}

// A decodedSnapshot pairs a snapshot with its decoded cluster state.
type decodedSnapshot struct {
	snap    *state.Snapshot
	cluster *state.Cluster
}

func decodeSnapshot(ctx context.Context, snap *state.Snapshot) decodedSnapshot {
	return decodedSnapshot{snap: snap, cluster: state.Decode(ctx, snap)}
}

// unsettled narrows s to the topics that a new controller would act on, and those with a replica on
// one of the failed brokers.
func (s decodedSnapshot) unsettled(ctx context.Context, failedBrokers ...int32) decodedSnapshot {
	topics := whatif.UnsettledTopics(s.cluster)
	for _, id := range failedBrokers {
		for _, tp := range engine.PartitionsOf(s.cluster.View(), model.Subject{Kind: model.BrokerSubject, Broker: id}) {
			topics[tp.Topic] = true
		}
	}
	return decodeSnapshot(ctx, s.snap.OnlyTopics(func(topic string) bool { return topics[topic] }))
}

// A trial is the result of simulating a plan on a copy of the cluster.
type trial struct {
	diff       *whatif.Difference
	start, end decodedSnapshot
}

// simulate runs one trial, taking the snapshot's settings as given, and adds its results to the plan.
func (a *Administrator) simulate(p *Plan, before decodedSnapshot) (err error) {
	disputed := disputedPartitions(p, before.cluster)
	if p.startsControllerTerm() {
		if err := checkFailover(a.Ctx, p, before); err != nil || p.Refused() != "" {
			return err
		}
	}

	var t *trial
	if p.failover.isByEngine() {
		t, err = a.simulateTakeover(p, before)
	} else {
		t, err = a.simulateChange(p, before)
	}
	if t == nil {
		return err
	}

	startView := t.start.cluster.View()
	endView := t.end.cluster.View()
	t.diff.Dismiss(p.knowsLogsAreIntact)
	p.effects.addTrial(t.diff, startView, endView)
	describeTrial(p, t.diff, t.start, t.end)
	if len(p.reassignment.partitions) > 0 {
		p.Outcome += " " + whatif.DescribeLeaders(startView, endView, p.reassignment.partitions)
	}
	if p.failover.kind != noFailover {
		describeFailover(p, startView)
	}
	p.setRisk(t.diff, disputed)
	a.reportStage(planChecked)
	return nil
}

// simulateChange carries out a plan under a copy of the current controller. It returns no trial and
// no error if that controller can't be copied, or if the simulation refuses the plan.
func (a *Administrator) simulateChange(p *Plan, before decodedSnapshot) (*trial, error) {
	if p.startsControllerTerm() {
		warnOfBalancer(p, before)
		before = before.unsettled(a.Ctx)
	}
	successor := successorCheck{plan: p, before: before}
	steps := p.simulationSteps()

	// The controller may fail before it has seen a write, so a successor must cope with the bare write.
	if first := steps[0]; first.request == nil {
		written, err := whatif.SnapshotAfterWrites(before.snap, first.writes)
		if err != nil {
			return nil, err
		}
		if err := successor.run(a.Ctx, decodeSnapshot(a.Ctx, written)); err != nil || p.Refused() != "" {
			return nil, err
		}
	}
	a.reportStage(writeTried)

	// Apply the plan to one of two copies, and compare them.
	unchanged, err := whatif.AdoptFor(a.Ctx, whatif.Everything, before.snap, before.cluster)
	if err != nil {
		p.Notes = append(p.Notes, fmt.Sprintf("kstate could not test this on a copy, because the controller's behaviour cannot be predicted: %v", err))
		return nil, nil
	}
	defer unchanged.Close()
	changed := unchanged.Fork()
	defer changed.Close()
	if err := applySteps(a.Ctx, changed, steps); err != nil {
		return nil, err
	}
	a.reportStage(changeTried)

	diff := whatif.Compare(unchanged, changed)
	if p.startsControllerTerm() {
		// The copy of the current controller has begun every pending deletion. The real one may be
		// stuck before that, so compare with the real cluster instead.
		diff.Erased = changed.Since(before.cluster).Erased
	}
	refuseHarm(p, diff)
	if p.Refused() != "" {
		return nil, nil
	}

	// A successor must also cope with the final state.
	end := decodeSnapshot(a.Ctx, withoutLogs(changed.Snapshot(), diff.Erased))
	if err := successor.run(a.Ctx, end); err != nil || p.Refused() != "" {
		return nil, err
	}
	successor.report()
	a.reportStage(successorTried)
	return &trial{diff: diff, start: decodeSnapshot(a.Ctx, unchanged.Snapshot()), end: end}, nil
}

func applySteps(ctx context.Context, c *whatif.Copy, steps []simulationStep) (err error) {
	defer c.CountSteps(ctx, "simulating the plan on a copy").End()
	for _, step := range steps {
		if step.request != nil {
			_, err = c.Ask(step.request)
		} else {
			err = c.Write(step.writes)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// refuseHarm refuses a plan that leaves the cluster without a controller, and a reassignment that
// takes a partition offline.
func refuseHarm(p *Plan, diff *whatif.Difference) {
	if diff.NoController != nil {
		p.refuseAndClear(workingControllerCheck, "no other broker can become the controller: "+diff.NoController.Error())
		return
	}

	_, sendsReassignment := p.Ask.(*model.AlterPartitionReassignments)
	reassigns := sendsReassignment || hasOp(p, model.OpCreate, model.ReassignPartitionsPath)
	if reassigns && len(diff.Offline) > 0 {
		p.refuseAndClear("each partition keeps a leader",
			"the only in-sync replica would be removed from "+model.FirstOf(diff.Offline, namesShown, ", "))
	}
}

// setRisk sets the plan's risk from its trial. The trial can't show that a plan is safe if there are
// disputed partitions (see disputedPartitions).
func (p *Plan) setRisk(diff *whatif.Difference, disputed []model.TopicPartition) {
	// A deletion that would happen anyway is not a risk of this plan.
	deleted := slices.DeleteFunc(slices.Concat(diff.Erased, diff.Gone), p.wouldDeleteWithoutDrop)
	switch {
	case len(diff.Lost) > 0 || len(diff.Guessed) > 0 || len(deleted) > 0:
		p.Risk = model.MayLoseData
	case disputed != nil:
		p.warnOf(lossOfService, "a copy can't show what this does, because the brokers disagree with the znodes for %s. See: kstate "+
			"audit --ask-brokers", model.FirstOf(disputed, namesShown, ", "))
	case p.Risk == model.Untested:
		p.Risk = model.NoDataLoss
	}
}

// checkFailover checks a plan that starts a new controller. It refuses the plan if no controller can
// start, and warns of the damage that a new one would do.
func checkFailover(ctx context.Context, p *Plan, s decodedSnapshot) error {
	blockers, err := whatif.StartupBlockers(ctx, s.snap, s.cluster)
	if err != nil {
		return err
	}

	var damage []string
	for _, finding := range rules.OfCluster(s.cluster).With(rules.Facts{StartupBlockers: blockers}).Findings() {
		kind := rules.KindOf(&finding)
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

	p.Risk = model.MayLoseData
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
			c.plan.refuseAndClear(workingControllerCheck, "afterwards, no broker could become the controller: startup would fail on "+name)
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
	c.plan.Warnings = append(c.plan.Warnings, "with or without this change, no other broker can become the controller: "+
		"startup fails on "+c.oldBlocker+". See: kstate why controller")
}

// The stages of making a plan, for the progress indicator. Each is named for the work that ends it.
const (
	planStarted = iota
	planMade
	clusterRead
	writeTried
	changeTried
	successorTried
	planChecked
)

// CountStages starts a progress indicator that shows which stage of planning is running. The caller
// must end the returned task to stop it.
func (a *Administrator) CountStages() *progress.Task {
	a.stages = progress.Begin(a.Ctx, "planning and testing on a copy", progress.Stages)
	a.reportStage(planStarted)
	return a.stages
}

func (a *Administrator) reportStage(stage int) { a.stages.Set(stage, planChecked) }

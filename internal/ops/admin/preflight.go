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

const namesShown = 12

const workingControllerCheck = "the cluster will have a working controller"

// The stages of making a plan, by their ends.
const (
	planMade = iota + 1
	clusterRead
	writeTried
	changeTried
	takeoverTried
	planChecked
)

// CountStages starts a progress indicator that shows which stage of planning is running. The caller
// must end the returned task to stop it.
func (a *Administrator) CountStages() *progress.Task {
	a.stages = progress.Begin(a.Ctx, "planning and testing on a copy", progress.Stages)
	a.reportStage(0)
	return a.stages
}

func (a *Administrator) reportStage(stage int) { a.stages.Set(stage, planChecked) }

// A decodedSnapshot pairs a snapshot with its decoded cluster state.
type decodedSnapshot struct {
	snap    *state.Snapshot
	cluster *state.Cluster
}

func decodeSnapshot(ctx context.Context, snap *state.Snapshot) decodedSnapshot {
	return decodedSnapshot{snap, state.Decode(ctx, snap)}
}

// preflight lets a planned change happen on a copy of the cluster, and adds to the plan what is
// wrong afterwards. A change is refused if the present controller would stop working, if no other
// could take over because of it, or if a move would leave a partition without a replica that is up.
func (a *Administrator) preflight(p *Plan) error {
	a.reportStage(planMade)
	f, err := a.readAffected(p)
	if err != nil {
		return err
	}
	before := decodeSnapshot(a.Ctx, f.With(a.Planner.Settings.Broker).WithAnswers(a.Planner.brokerResponses()))
	a.reportStage(clusterRead)
	if err := checkStable(p, before.cluster); err != nil {
		return err
	}
	warnOfCopying(p, before.cluster)
	return simulateUnknownSettings(p, before, a.simulate)
}

// simulate is preflight for a cluster whose settings are taken to be known.
func (a *Administrator) simulate(p *Plan, before decodedSnapshot) error {
	unproven := disputedPartitions(p, before.cluster)
	if p.movesController() {
		if err := checkFailover(a.Ctx, p, before); err != nil || p.Refused() != "" {
			return err
		}
	}
	run := a.simulateChange
	if p.takeover {
		run = a.simulateTakeover
	}
	t, err := run(p, before)
	if t == nil {
		return err
	}
	t.Dismiss(p.knowsLogsAreIntact)
	p.effects.addTrial(t.Difference, t.start.cluster.View(), t.end.cluster.View())
	describeTrial(p, t.Difference, t.start, t.end)
	if len(p.moved) > 0 {
		p.Outcome += " " + whatif.DescribeLeaders(t.start.cluster.View(), t.end.cluster.View(), p.moved)
	}
	if p.isFailover() {
		describeFailover(p, t.start.cluster.View())
	}
	p.setRisk(t.Difference, unproven)
	a.reportStage(planChecked)
	return nil
}

// A trial is the result of simulating a plan on a copy of the cluster.
type trial struct {
	*whatif.Difference
	start, end decodedSnapshot
}

// unsettled is the part of a cluster that a new controller does something about, with the topics of any brokers that
// a dropped step takes out of the ISRs.
func (s decodedSnapshot) unsettled(ctx context.Context, gone ...int32) decodedSnapshot {
	topics := whatif.UnsettledTopics(s.cluster)
	for _, id := range gone {
		for _, tp := range engine.PartitionsOf(s.cluster.View(), model.Subject{Kind: model.BrokerSubject, Broker: id}) {
			topics[tp.Topic] = true
		}
	}
	return decodeSnapshot(ctx, s.snap.OnlyTopics(func(topic string) bool { return topics[topic] }))
}

// simulateChange carries a plan out under a copy of the present controller. The trial is nil if that can't be copied, or
// if the plan is refused.
func (a *Administrator) simulateChange(p *Plan, before decodedSnapshot) (*trial, error) {
	if p.movesController() {
		warnOfBalancer(p, before)
		before = before.unsettled(a.Ctx)
	}
	takeover := takeoverCheck{plan: p, before: before}
	steps := p.simulationSteps()
	if steps[0].request == nil { // the controller may fail before it has seen the write
		written, err := whatif.SnapshotAfterWrites(before.snap, steps[0].writes)
		if err != nil {
			return nil, err
		}
		if err := takeover.run(a.Ctx, decodeSnapshot(a.Ctx, written)); err != nil || p.Refused() != "" {
			return nil, err
		}
	}
	a.reportStage(writeTried)
	now, err := whatif.AdoptFor(a.Ctx, whatif.Everything, before.snap, before.cluster)
	if err != nil {
		p.Notes = append(p.Notes, fmt.Sprintf("kstate could not test this on a copy, because the controller's behaviour cannot be predicted: %v", err))
		return nil, nil
	}
	defer now.Close()
	after := now.Fork()
	defer after.Close()
	if err := applySteps(a.Ctx, after, steps); err != nil {
		return nil, err
	}
	a.reportStage(changeTried)
	d := whatif.Compare(now, after)
	if p.movesController() {
		// The copy of the present controller has begun every pending deletion. The real one may be stuck before that.
		d.Erased = after.Since(before.cluster).Erased
	}
	if refuseHarm(p, d); p.Refused() != "" {
		return nil, nil
	}
	end := decodeSnapshot(a.Ctx, withoutLogs(after.Snapshot(), d.Erased))
	if err := takeover.run(a.Ctx, end); err != nil || p.Refused() != "" {
		return nil, err
	}
	takeover.report()
	a.reportStage(takeoverTried)
	return &trial{d, decodeSnapshot(a.Ctx, now.Snapshot()), end}, nil
}

// setRisk gives a plan the risk that its trial has shown. unproven is the result of disputed.
func (p *Plan) setRisk(d *whatif.Difference, unproven []model.TopicPartition) {
	deleted := slices.DeleteFunc(slices.Concat(d.Erased, d.Gone), p.continuingDeletes)
	if len(d.Lost)+len(d.Guessed)+len(deleted) > 0 {
		p.Risk = model.MayLoseData
	} else if unproven != nil {
		p.warnOf(lossOfService, "a copy can't show what this does, because the brokers disagree with the znodes for %s. See: kstate "+
			"audit --ask-brokers", model.FirstOf(unproven, namesShown, ", "))
	} else if p.Risk == model.Untested {
		p.Risk = model.NoDataLoss
	}
}

func applySteps(ctx context.Context, c *whatif.Copy, steps []simulationStep) (err error) {
	defer c.CountSteps(ctx, "simulating the plan on a copy").End()
	for _, s := range steps {
		if s.request != nil {
			_, err = c.Ask(s.request)
		} else {
			err = c.Write(s.writes)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// A takeoverCheck determines whether a change would prevent other brokers from becoming the controller.
type takeoverCheck struct {
	plan    *Plan
	before  decodedSnapshot
	blocker string // a znode that prevents a takeover both before and after the change
}

// run lets a controller take over a tree that the change has led to. It refuses the plan if that
// fails for a new reason.
func (c *takeoverCheck) run(ctx context.Context, s decodedSnapshot) error {
	c.blocker = ""
	stops, err := whatif.StartupBlockers(ctx, s.snap, s.cluster)
	if err != nil || len(stops) == 0 {
		return err
	}
	old, err := whatif.StartupBlockers(ctx, c.before.snap, c.before.cluster)
	if err != nil {
		return err
	}
	for _, stop := range stops {
		at := cmp.Or(stop.Path, stop.Err)
		if !slices.ContainsFunc(old, func(t state.ZnodeError) bool { return t.Path == stop.Path }) {
			c.plan.Check(workingControllerCheck, false, "afterwards, no broker could become the controller: startup would fail on "+at)
			return nil
		}
		c.blocker = at
	}
	return nil
}

func (c *takeoverCheck) report() {
	if c.blocker == "" {
		c.plan.Check(workingControllerCheck, true, "tested on a copy of the affected topics, including a failover")
		return
	}
	c.plan.Check("the current controller will still work", true, "tested on a copy")
	c.plan.Warnings = append(c.plan.Warnings, "with or without this change, no other broker can become the controller: "+
		"startup fails on "+c.blocker+". See: kstate why controller")
}

func (p *Plan) movesController() bool {
	return p.takeover || hasOp(p, model.OpDelete, model.ControllerPath)
}

// hasOp tells whether a plan writes that.
func hasOp(p *Plan, kind model.OpKind, path string) bool {
	return slices.ContainsFunc(p.Writes, func(w model.PlannedWrite) bool { return w.Op.Kind == kind && w.Op.Path == path })
}

func opsOf(p *Plan) []model.Op {
	var ops []model.Op
	for i := range p.Writes {
		ops = append(ops, p.Writes[i].Op)
	}
	return ops
}

// refuseHarm refuses a plan after which the cluster would not work.
func refuseHarm(p *Plan, d *whatif.Difference) {
	if d.NoController != nil {
		p.Check(workingControllerCheck, false, "no other broker can become the controller: "+d.NoController.Error())
		return
	}
	_, asksToMove := p.Ask.(*model.AlterPartitionReassignments)
	if (asksToMove || hasOp(p, model.OpCreate, model.ReassignPartitionsPath)) && len(d.Offline) > 0 {
		p.Check("each partition keeps a leader", false, "the only in-sync replica would be removed from "+model.FirstOf(d.Offline, namesShown, ", "))
	}
}

// describeTrial adds to a plan what has become of the cluster.
func describeTrial(p *Plan, d *whatif.Difference, before, after decodedSnapshot) {
	describeLosses(p, d)
	if len(d.Guessed) > 0 {
		p.warnOf(lossOfRecords, "records will be LOST if any of a partition's replicas was not in sync "+
			"(ZooKeeper no longer shows which were): %s", model.FirstOf(d.Guessed, namesShown, ", "))
	}
	for _, topic := range d.Erased {
		if !slices.Contains(d.Gone, topic) {
			p.Expect = append(p.Expect, describeLogDeletion(before.cluster, topic))
		}
		if effect := rules.IfDeleted(topic); effect != "" {
			p.warnOf(lossOfRecords, "the deletion of %s will continue: %s", topic, effect)
		} else if p.isFailover() && !slices.Contains(d.Gone, topic) {
			p.warnOf(lossOfRecords, "the deletion of %s will continue and delete records", topic)
		}
	}
	var refused []model.TopicPartition
	for _, r := range d.Rejecting {
		refused = append(refused, r.TopicPartition)
	}
	if refused != nil {
		p.warnOf(lossOfService, "afterwards ZooKeeper will look healthy, but brokers will ignore the controller for %s. See: "+
			"kstate audit", model.FirstOf(slices.Compact(refused), namesShown, ", "))
	}
	if len(d.Online) > 0 {
		p.Expect = append(p.Expect, model.ExpectOnline+model.FirstOf(d.Online, namesShown, ", "))
		if !before.snap.Brokers.Asked() {
			p.Notes = append(p.Notes, "a partition will stay offline if its log directory has failed (pass --ask-brokers)")
		}
	}
	for _, topic := range d.Gone {
		switch marker := model.DeleteTopicPath(topic); {
		case hasOp(p, model.OpCreate, marker):
			p.Expect = append(p.Expect, "nothing is blocking the deletion")
		case hasOp(p, model.OpDelete, marker):
			p.warnOf(lossOfRecords, "nothing in ZooKeeper is blocking the deletion of %s, so it may finish before you cancel it", topic)
		case p.continuingDeletes(topic):
			p.warnOf(lossOfRecords, "only the pause is holding back the deletion of %s; it will continue and delete all records", topic)
		default:
			p.warnOf(lossOfRecords, "a blocked deletion will resume: %s will be deleted", topic)
		}
	}
	said := map[string]bool{}
	for _, name := range append(whatif.Names(d.Lost), whatif.Names(d.Online)...) {
		said[name] = true
	}
	heldUp := warnOfLaggingReplicas(p, after.cluster.View())
	findings := func(s decodedSnapshot) []model.Finding {
		return slices.DeleteFunc(rules.OfCluster(s.cluster).Findings(), func(f model.Finding) bool {
			if heldUp[f.Partition] && rules.KindOf(&f) == rules.ReassignmentInProgress {
				return true
			}
			return said[f.Partition] || rules.KindOf(&f) == rules.ControllerNotRegistered // the lab's controller is no broker
		})
	}
	for _, text := range rules.DescribeNewFindings(findings(before), findings(after), namesShown) {
		p.warnOf(lossOfService, "afterwards, %s", text)
	}
}

func describeLosses(p *Plan, d *whatif.Difference) {
	if len(d.Lost) == 0 {
		return
	}
	lost := model.FirstOf(d.Lost, namesShown, ", ")
	condition := whatif.Condition(d.Losses)
	switch {
	case condition != "":
		p.warnOf(lossOfRecords, "records will be LOST from %s%s. Check the logs first: kstate audit --ask-brokers", lost, condition)
	case slices.ContainsFunc(d.Losses, func(l whatif.Loss) bool { return l.All }):
		p.warnOf(lossOfRecords, "empty replicas will be elected, and records will be LOST: %s. To keep what is left, see: "+
			"kstate audit --ask-brokers", lost)
	default:
		p.warnOf(lossOfRecords, "out-of-sync replicas will be elected, and records will be LOST: %s", lost)
	}
}

// checkFailover looks at a change that makes another broker the controller. It is refused if none
// can start. What a new controller breaks is a warning.
func checkFailover(ctx context.Context, p *Plan, s decodedSnapshot) error {
	stops, err := whatif.StartupBlockers(ctx, s.snap, s.cluster)
	if err != nil {
		return err
	}
	var damage []string
	for _, x := range rules.OfCluster(s.cluster).With(rules.Facts{StartupBlockers: stops}).Findings() {
		switch kind := rules.KindOf(&x); {
		case kind == rules.ControllerCannotStart:
			p.Check(workingControllerCheck, false, x.Text)
			return nil
		case slices.Contains(rules.HarmByNextController, kind):
			damage = append(damage, x.Text)
		}
	}
	if len(damage) > 0 {
		p.Risk = model.MayLoseData
	}
	for _, text := range damage[:min(len(damage), namesShown)] {
		p.warnOf(lossOfRecords, "%s", text)
	}
	if more := len(damage) - namesShown; more > 0 {
		p.warnOf(lossOfRecords, "and %d more like these (see kstate audit)", more)
	}
	return nil
}

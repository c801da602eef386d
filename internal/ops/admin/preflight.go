package admin

import (
	"context"
	"fmt"
	"slices"

	"kstate/engine"
	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/whatif"
	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/znode"
)

// The preflight tests a plan before the operator sees it. It copies the affected part of the cluster
// into a simulation, runs a controller on that copy and applies the plan. One such run is a trial.
// Comparing the copy before and after the trial gives the plan its predicted effects, its warnings
// and its risk. Trials are repeated for settings whose value is unknown (see preflight_unknown.go).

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
	snap.Config.Fix = p.failover.fixes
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

// narrowForFailover narrows s to the topics that a new controller would act on, and those with a
// replica on one of the failed brokers.
func (s decodedSnapshot) narrowForFailover(ctx context.Context, failedBrokers ...int32) decodedSnapshot {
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
		if err := checkNewController(a.Ctx, p, before); err != nil || p.Refused() != "" {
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
		return err // nil if the plan was refused, or if the controller couldn't be copied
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
		before = before.narrowForFailover(a.Ctx)
	}
	successor := successorCheck{plan: p, before: before}
	steps := p.simulationSteps()

	// The simulations leave out the partitions that neither the plan nor a controller would change.
	filter := whatif.Everything
	if moved := p.movedPartitions(); len(moved) > 0 {
		filter = whatif.Among(moved)
	}
	simulated := before.snap
	unchanged, whyNoCopy := whatif.AdoptFor(a.Ctx, filter, before.snap, before.cluster)
	if whyNoCopy == nil {
		defer unchanged.Close()
		simulated = unchanged.Origin()
	}

	// The controller may fail before it has seen a write, so a successor must cope with the bare write.
	if first := steps[0]; first.request == nil {
		written, err := whatif.SnapshotAfterWrites(simulated, first.writes)
		if err != nil {
			return nil, err
		}
		if err := successor.run(a.Ctx, decodeSnapshot(a.Ctx, written)); err != nil || p.Refused() != "" {
			return nil, err
		}
	}
	a.reportStage(writeTried)

	// Apply the plan to one of two copies, and compare them.
	if whyNoCopy != nil {
		p.Notes = append(p.Notes, fmt.Sprintf(noteUntested, whyNoCopy))
		return nil, nil
	}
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
	end := decodeSnapshot(a.Ctx, withoutLogs(whatif.WithChanges(before.snap, unchanged, changed), diff.Erased))
	if err := successor.run(a.Ctx, end); err != nil || p.Refused() != "" {
		return nil, err
	}
	successor.report()
	a.reportStage(successorTried)

	// The start must come from the same place as the end, or their findings couldn't be compared.
	start := before
	if simulated == before.snap {
		start = decodeSnapshot(a.Ctx, unchanged.Snapshot())
	}
	return &trial{diff: diff, start: start, end: end}, nil
}

// refuseHarm refuses a plan that leaves the cluster without a working controller, and a reassignment
// that takes a partition offline.
func refuseHarm(p *Plan, diff *whatif.Difference) {
	if diff.NoController != nil {
		p.refuseAndClear(workingControllerCheck, "no other broker can become the controller: "+diff.NoController.Error())
		return
	}
	if diff.NeverIdle {
		p.refuseAndClear(workingControllerCheck, afterwardsNeverIdle)
		return
	}

	_, sendsReassignment := p.Ask.(*model.AlterPartitionReassignments)
	reassigns := sendsReassignment || hasOp(p, model.OpCreate, znode.ReassignPartitionsPath)
	if reassigns && len(diff.Offline) > 0 {
		p.refuseAndClear("each partition keeps a leader",
			"the only in-sync replica would be removed from "+text.FirstOf(diff.Offline, namesShown, ", "))
	}
}

// setRisk sets the plan's risk from its trial. The trial can't show that a plan is safe if there are
// disputed partitions (see disputedPartitions).
func (p *Plan) setRisk(diff *whatif.Difference, disputed []model.TopicPartition) {
	// A deletion that would happen anyway is not a risk of this plan.
	deletedTopics := slices.DeleteFunc(slices.Concat(diff.Erased, diff.Gone), p.wouldDeleteWithoutDrop)
	mayLoseInElection := len(diff.Lost) > 0 || len(diff.Guessed) > 0
	switch {
	case mayLoseInElection || len(deletedTopics) > 0:
		p.Risk = command.MayLoseData
	case disputed != nil:
		p.warnOf(lossOfService, warnDisputed, text.FirstOf(disputed, namesShown, ", "))
	case p.Risk == command.Untested:
		p.Risk = command.NoDataLoss
	}
}

// The messages for a plan that the copy says little about.
const (
	noteUntested = "kstate could not test this on a copy, " +
		"because the controller's behaviour cannot be predicted: %v"
	warnDisputed = "a copy can't show what this does, " +
		"because the brokers disagree with the znodes for %s. See: kstate audit"
)

package admin

import (
	"context"
	"slices"

	"kstate/engine"
	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/whatif"
	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/command"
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
	snap.Config.Fix = p.failover.fixes // the Kafka bugs that kstate's own controller lacks, if it takes over
	before := decodeSnapshot(a.Ctx, snap)
	a.reportStage(clusterRead)

	if err := checkStable(p, before.cluster); err != nil {
		return err
	}
	warnOfCopySpeed(p, before.cluster)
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

// narrowForFailover returns the part of s that a failover affects: the topics that a new controller
// would act on, and those with a replica on one of the failed brokers.
func (s decodedSnapshot) narrowForFailover(ctx context.Context, failedBrokers ...int32) decodedSnapshot {
	topics := whatif.UnsettledTopics(s.cluster)
	for _, id := range failedBrokers {
		broker := model.Subject{Kind: model.BrokerSubject, Broker: id}
		for _, tp := range engine.PartitionsOf(s.cluster.View(), broker) {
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
// If the trial shows that the plan is harmful, simulate refuses the plan and returns nil.
func (a *Administrator) simulate(p *Plan, before decodedSnapshot) error {
	disputed := disputedPartitions(p, before.cluster)
	if p.startsControllerTerm() {
		if err := checkNewController(a.Ctx, p, before); err != nil {
			return err
		}
		if p.Refused() != "" {
			return nil
		}
	}

	runTrial := a.simulateChange
	if p.failover.isByEngine() { // kstate itself becomes the controller
		runTrial = a.simulateTakeover
	}
	t, err := runTrial(p, before)
	if err != nil {
		return err
	}
	if t == nil {
		return nil // the plan was refused or can't be tested, and says so
	}

	p.addTrialResults(t)
	p.setRisk(t.diff, disputed)
	a.reportStage(planChecked)
	return nil
}

// addTrialResults adds the effects, expected results and warnings that follow from t to the plan.
func (p *Plan) addTrialResults(t *trial) {
	start := t.start.cluster.View()
	end := t.end.cluster.View()

	// Some losses are possible only if a topic's deletion has begun. The plan may know that it hasn't.
	t.diff.Dismiss(p.knowsLogsAreIntact)

	p.effects.addSimulation(t.diff, start, end)
	describeTrial(p, t.diff, t.start, t.end)
	if reassigned := p.reassignment.partitions; len(reassigned) > 0 {
		p.Outcome += " " + whatif.DescribeLeaders(start, end, reassigned)
	}
	if p.failover.kind != noFailover {
		describeFailover(p, start)
	}
}

// setRisk sets the plan's risk of data loss from its trial. A trial can't show that a plan is safe if
// some partitions are disputed, meaning that the brokers disagree with ZooKeeper about them.
func (p *Plan) setRisk(diff *whatif.Difference, disputed []model.TopicPartition) {
	// A deletion destroys records whether it gets stuck (Erased) or finishes (Gone). One that would
	// happen anyway is not a risk of this plan.
	deletedTopics := slices.DeleteFunc(slices.Concat(diff.Erased, diff.Gone), p.wouldDeleteWithoutDrop)

	// A Guessed partition had no state znode, so its new leader may not have been in sync.
	mayLoseInElection := len(diff.Lost) > 0 || len(diff.Guessed) > 0

	switch {
	case mayLoseInElection || len(deletedTopics) > 0:
		p.Risk = command.MayLoseData
	case disputed != nil:
		p.warnOf(lossOfService,
			"a copy can't show what this does, because the brokers disagree with the znodes for %s. See: kstate audit",
			text.FirstOf(disputed, maxNamesShown, ", "))
	case p.Risk == command.Untested:
		p.Risk = command.NoDataLoss
	}
}

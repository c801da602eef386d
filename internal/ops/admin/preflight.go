package admin

import (
	"context"
	"errors"

	"kstate/engine"
	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/whatif"
	"kstate/model"
)

// The preflight tests a plan before the operator sees it. It copies the affected part of the cluster
// into a simulation, runs a controller on that copy and applies the plan. One such run is a trial.
// Comparing the copy before and after the trial gives the plan its predicted effects, its warnings
// and its risk. Trials are repeated for settings whose value is unknown (see preflight_unknown.go).

// preflight tests a plan on a copy of the cluster and adds the results to the plan. It refuses the
// plan if the current controller would stop working, if the change would keep other brokers from
// taking over, or if a reassignment would leave a partition without a live replica.
func (a *Administrator) preflight(p *Plan) error {
	a.reportStage(stagePlanned)
	snap, err := a.readAffected(p)
	if err != nil {
		return err
	}
	before := decodeSnapshot(a.Ctx, a.completeForSimulation(snap, p))
	a.reportStage(stageClusterRead)

	if err := checkStable(p, before.cluster); err != nil {
		return err
	}
	warnOfCopySpeed(p, before.cluster)
	return runAllTrials(p, before, a.simulate)
}

// completeForSimulation returns a copy of znodes with what ZooKeeper doesn't show: the brokers' settings, and
// their responses to kstate's queries.
func (a *Administrator) completeForSimulation(znodes *state.Snapshot, p *Plan) *state.Snapshot {
	withSettings := znodes.With(a.Planner.Settings.Broker)
	complete := withSettings.WithAnswers(a.Planner.brokerResponses())

	// The simulated controller reproduces Kafka's bugs. If it stands for kstate's own, it needs the same fixes.
	complete.Config.Fix = p.failover.fixes
	return complete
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

// errTrialStopped ends a trial that has no results, because it has refused the plan or can't test it. The plan
// says which, so the operator never sees this error.
var errTrialStopped = errors.New("the trial was stopped")

// simulate runs one trial, taking the snapshot's settings as given, and adds its results to the plan. A harmful
// plan is refused, which is not an error.
func (a *Administrator) simulate(p *Plan, before decodedSnapshot) error {
	disputed := disputedPartitions(p, before.cluster)
	t, err := a.runTrial(p, before)
	if errors.Is(err, errTrialStopped) {
		return nil
	}
	if err != nil {
		return err
	}

	p.addTrialResults(t)
	p.setRisk(t.diff, disputed)
	a.reportStage(stageFinished)
	return nil
}

// runTrial returns the trial of p under the controller that will carry it out, or errTrialStopped.
func (a *Administrator) runTrial(p *Plan, before decodedSnapshot) (*trial, error) {
	if p.startsControllerTerm() {
		if err := checkNewController(a.Ctx, p, before); err != nil {
			return nil, err
		}
		if p.Refused() != "" {
			return nil, errTrialStopped
		}
	}

	if kstateTakesOver := p.failover.isByEngine(); kstateTakesOver {
		return a.simulateTakeover(p, before)
	}
	return a.simulateChange(p, before)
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
	if p.failover.kind != noIntendedFailover {
		describeFailover(p, start)
	}
}

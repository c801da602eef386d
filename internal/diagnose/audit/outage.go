package audit

import (
	"cmp"
	"context"
	"fmt"

	"kstate/internal/cluster/source"
	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/whatif"
	"kstate/model"
	"kstate/model/znode"
)

// The question "is it safe to stop these brokers?" has three answers: an Outage that is safe, an
// Outage that is not, or an error because kstate can't tell. It is answered in four steps:
//
//  1. Look for problems that would keep the cluster from failing over at all (outage_obstacles.go).
//  2. Predict what the stop would do to each partition (outage_predict.go).
//  3. Turn the prediction into a verdict and a reason (outage_reason.go), and protect the partitions
//     that are offline already (outage_offline.go).
//  4. If the stop looks safe, check that nothing unknown could make it unsafe (outage_doubts.go).

// An Outage describes what would happen to a cluster if some of its brokers stopped together.
type Outage struct {
	Broker  int32   `json:"broker"` // the first of Brokers
	Brokers []int32 `json:"brokers"`

	// Safe is true if stopping the brokers would do no harm, apart from what the operator ignores.
	Safe bool `json:"safe"`
	// Reason explains the value of Safe.
	Reason string `json:"reason"`

	// Offline lists the partitions that would be left without a leader, or that have none and may
	// need the brokers to get one.
	Offline []string `json:"offline"`
	// Refusing lists the partitions that would reject acks=all writes or keep them waiting.
	Refusing []string `json:"under_min_isr"`
	// Lost lists the partitions that would elect a leader that was out of sync or may be empty.
	Lost []string `json:"records_lost"`

	// Clients describes the effects on consumer groups and transactions, if the affected partitions
	// include those of Kafka's internal topics.
	Clients []string `json:"clients,omitempty"`
	// Never lists the affected partitions that have too few replicas on other brokers. For these,
	// it doesn't help to wait until every replica is in sync.
	Never []string `json:"waiting_does_not_help,omitempty"`
	// Ignored lists further partitions that are or may be affected, which the operator has accepted.
	Ignored []string `json:"ignored,omitempty"`
}

// IfDown predicts what would happen if the given brokers stopped. It simulates stopping them one by
// one on a copy of the cluster with its current controller. If the outcome can't be determined, the
// error is a *source.UnknownError.
func (a *Result) IfDown(ctx context.Context, brokers ...int32) (*Outage, error) {
	simulate := func(live []int32) (*whatif.Difference, error) {
		return stopOnCopy(ctx, a.Snapshot, a.Cluster, live)
	}
	return a.assessOutage(ctx, brokers, simulate)
}

// A stopSimulator returns the effects of stopping the given live brokers.
type stopSimulator func(live []int32) (*whatif.Difference, error)

// assessOutage decides whether it is safe to stop the given brokers. It calls simulate only if the
// answer depends on a simulation.
func (a *Result) assessOutage(ctx context.Context, brokers []int32, simulate stopSimulator) (*Outage, error) {
	o := &Outage{
		Broker:   brokers[0],
		Brokers:  brokers,
		Offline:  []string{},
		Refusing: []string{},
		Lost:     []string{},
	}

	// In these two cases there is no controller that kstate could simulate.
	if a.Cluster.Pasted() {
		return a.ifDownInPaste(o)
	}
	if a.isDualWrite() {
		return a.ifDownInDualWrite(o)
	}

	live, err := a.liveAmong(brokers)
	if err != nil {
		return nil, err
	}
	if len(live) == 0 {
		a.judgeUnregistered(o)
		return o, nil
	}
	if obstacle := a.failoverObstacle(live).text; obstacle != "" {
		o.Reason = obstacle
		return o, nil
	}

	// The znodes are about to change during a controller failover, or if partitions are waiting to
	// elect a broker that has just returned.
	if patience := a.checker.Patience(); patience.SuspendsJudgement() {
		const undecided = "cannot tell whether it is safe to stop %s: %s; %s"
		nextStep := "try again in a few seconds"
		if otherwise := a.checker.ControllerLoopCaveat(); otherwise != "" {
			nextStep += " (" + otherwise + ")"
		}
		return nil, source.Unknown(fmt.Errorf(undecided, model.NameBrokers(brokers), patience, nextStep))
	}

	effects, err := simulate(live)
	if err != nil {
		return nil, err
	}
	return a.assessEffects(ctx, o, live, effects)
}

// assessEffects completes o from the simulated effects of stopping the live brokers.
func (a *Result) assessEffects(
	ctx context.Context, o *Outage, live []int32, effects *whatif.Difference,
) (*Outage, error) {
	a.dropIgnored(o, effects)
	unstable := a.unstablePathsFor(o.Brokers)
	dropUnstable(effects, unstable)

	o.setVerdict(effects)
	if whatif.QueryCouldSettle(effects.Losses, a.Cluster) {
		o.Reason += " (see kstate audit --ask-brokers)"
	}
	if o.Safe {
		a.markUnsafeIfNeededForRecovery(o)
	} else if effects.NoController == nil {
		a.explainClientEffects(o, effects)
		a.explainIfWaitingWontHelp(o, effects)
	}
	if !o.Safe {
		return o, nil
	}

	// The stop looks safe, but that answer stands only if nothing unknown could change it.
	if unstable != nil {
		return nil, source.Unknown(unstableError(o.Brokers, unstable))
	}
	simulateVariant := func(variant state.Alternative) (*whatif.Difference, error) {
		return stopOnCopy(ctx, variant.Snapshot, variant.Cluster, live)
	}
	doubt := cmp.Or(
		a.checkTakeover(o.Brokers),
		a.checkUnknownSettings(o, simulateVariant),
		a.checkUnknownMinISR(o.Brokers, effects.Unsure),
	)
	if doubt != nil {
		return nil, source.Unknown(doubt)
	}

	a.qualifySafeVerdict(o)
	return o, nil
}

// ifDownInPaste implements IfDown for a tool's pasted output, using only the ISRs. Pasted output can
// prove that stopping brokers is unsafe, but never that it is safe.
func (a *Result) ifDownInPaste(o *Outage) (*Outage, error) {
	effects := stopByISR(a.Cluster, o.Brokers)
	a.dropIgnored(o, effects)

	o.setVerdict(effects)
	if o.Safe {
		const undecided = "cannot tell whether it is safe to stop %s: " +
			"the paste shows no obstacle, but it omits the controller and any other topics. Pass --zookeeper"
		return nil, source.Unknown(fmt.Errorf(undecided, model.NameBrokers(o.Brokers)))
	}

	if a.Cluster.CheckFacts(state.Assignments) == nil {
		a.explainClientEffects(o, effects)
	}
	a.explainIfWaitingWontHelp(o, effects)
	return o, nil
}

// liveAmong returns the subset of brokers that are up. It returns an error if a broker doesn't
// exist or its status is unknown.
func (a *Result) liveAmong(brokers []int32) ([]int32, error) {
	if missing := a.Cluster.CheckFacts(state.ZooKeeperMode); missing != nil {
		return nil, source.Unknown(missing)
	}

	var live []int32
	for _, id := range brokers {
		registration := a.Cluster.Lookup(znode.BrokerIDPath(id))
		switch {
		case registration.Err != "":
			err := fmt.Errorf("kstate can't tell whether broker %d is up: %s", id, registration.Err)
			return nil, source.Unknown(err)
		case registration.Exists:
			live = append(live, id)
		case a.Cluster.View().Hosts(id) == 0:
			if missing := a.Cluster.CheckFacts(state.Assignments); missing != nil {
				return nil, fmt.Errorf("broker %d is not up, and kstate can't tell whether it has replicas: %w",
					id, missing)
			}
			return nil, source.Tag(source.ErrNotFound, fmt.Errorf("there is no broker %d", id))
		}
	}
	return live, nil
}

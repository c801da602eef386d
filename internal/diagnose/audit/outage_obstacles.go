package audit

import (
	"cmp"
	"slices"
	"sync"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/rules"
	"kstate/model"
	"kstate/model/finding"
)

// An objection is a reason not to stop some brokers. The zero value means that there is none.
type objection struct {
	summary string // one clause, short enough for a remedy to quote
	text    string // the whole reason
}

// objectionWith returns an objection whose text adds f to the summary.
func objectionWith(summary string, f *finding.Finding) objection {
	return objection{summary: summary, text: summary + ": " + f.Text}
}

// shortReasons replaces the text of findings that are too long to quote and may have no headline.
var shortReasons = map[rules.Kind]string{
	rules.ControllerEpochMissing:  "/controller_epoch is missing",
	rules.ControllerKeepsChanging: "the controller keeps changing",
}

// objectionBecause returns an objection that gives f as the reason for an effect.
func objectionBecause(effect string, f *finding.Finding) objection {
	reason := cmp.Or(f.Headline, shortReasons[f.Kind], f.Text)
	return objection{summary: effect + ", because " + reason, text: effect + ", because " + f.Text}
}

// failoverObstacle returns the reason why the cluster wouldn't fail over properly if the given live
// brokers stopped, regardless of their partitions.
func (a *Result) failoverObstacle(brokers []int32) objection {
	wouldStop := func(id int32) bool { return slices.Contains(brokers, id) }

	// The controller must be working, and must notice that the brokers are gone.
	if f := rules.First(a.Findings, rules.ControllerOutOfAction...); f != nil {
		o := objectionBecause("no new leaders would be elected", f)
		o.text += a.nextStepForController(f)
		return o
	}
	for _, f := range a.Findings {
		if f.Kind == rules.BrokerZnodePersistent && wouldStop(*f.Broker) {
			return objectionBecause("the controller wouldn't notice", &f)
		}
	}

	// The remaining brokers must be able to take over.
	for _, f := range a.Findings {
		if f.Is(rules.BrokerOutOfAction...) && !wouldStop(*f.Broker) {
			return objectionWith("another broker is already in trouble", &f)
		}
		if f.Is(rules.FollowerNotFetching, rules.ISRNotExpanding) && connectionRemains(f.Brokers, brokers) {
			return objectionWith("the brokers that would take over are not replicating properly", &f)
		}
	}
	for _, f := range a.Findings {
		isrIsUnreliable := f.Is(rules.StateDiffers, rules.HighWatermarkStuck, rules.LeaderNotServing)
		if isrIsUnreliable && (f.Broker == nil || !wouldStop(*f.Broker)) {
			return objectionWith("ZooKeeper does not show which replicas are in sync", &f)
		}
	}
	if len(model.Without(a.Cluster.View().LiveOrShuttingDown(), brokers)) == 0 {
		const reason = "no other broker is up"
		return objection{summary: reason, text: reason}
	}

	// If the controller stops too, its successor must not make things worse.
	worsened := rules.First(a.Findings, rules.KindsWorsenedByFailover...)
	if worsened != nil && wouldStop(a.Cluster.Controller().ID) {
		return objectionWith("the resulting controller failover would do harm", worsened)
	}
	return objection{}
}

// nextStepForController returns a sentence to append to f, a finding that the controller is out of
// action. It returns "" unless f is of a kind that calls for moving the controller.
func (a *Result) nextStepForController(f *finding.Finding) string {
	switch {
	case !f.Is(rules.ControllerNotDraining, rules.ControllerZnodeEdited):
		return ""
	case a.checker.MayMoveController():
		return ". Run kstate controller move first"
	default:
		return ". See kstate why controller"
	}
}

// connectionRemains reports whether a connection between the given endpoints would remain after the
// stopped brokers shut down. The first endpoint must keep running, and so must at least one of the
// others, if there are any.
func connectionRemains(endpoints, stopped []int32) bool {
	running := model.Without(endpoints, stopped)
	firstRuns := slices.Contains(running, endpoints[0])
	return firstRuns && (len(endpoints) == 1 || len(running) > 1)
}

// objectionToStop returns the function for rules.Facts.ObjectionToStop, which lets the rules ask
// whether the cluster would fail over from a single broker.
func (a *Audit) objectionToStop(facts rules.Facts) func(id int32, cured ...int32) string {
	// The audit's own checker may call the function while it is running its rules. So the findings
	// that the answer depends on come from a separate checker with the same facts.
	separateResult := sync.OnceValue(func() *Result {
		separate := *a
		separate.checker = rules.OfCluster(a.Cluster).WithFacts(facts)
		return &Result{Audit: &separate, Findings: separate.checker.ClusterWideFindings()}
	})

	return func(id int32, cured ...int32) string {
		if a.Cluster.Pasted() || a.Cluster.CheckFacts(state.ZooKeeperMode) != nil {
			return ""
		}

		result := *separateResult()
		if cured != nil {
			result.Findings = slices.DeleteFunc(slices.Clone(result.Findings), func(f finding.Finding) bool {
				return f.Broker != nil && slices.Contains(cured, *f.Broker)
			})
		}
		return cmp.Or(result.failoverObstacle([]int32{id}), a.doubtAboutController()).summary
	}
}

package audit

import (
	"fmt"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/rules"
	"kstate/model"
)

// A Verdict says whether a cluster is healthy. A definite problem makes the cluster unhealthy even
// if the check was incomplete.
type Verdict struct {
	Healthy state.Verdict
	Summary string // of the problems that count; or why it is undecided
	Assumed string // without it, more partitions would refuse writes
	// Doubt says why there may be more problems than were found. It is empty if all rules could run.
	Doubt    string
	NotKnown []string // what was not looked at, whether that leaves a doubt or not
}

// Verdict decides whether the cluster is healthy, counting only findings of the given severity or
// worse. The second argument lists reasons to distrust the data source, such as a ZooKeeper
// ensemble without a quorum.
func (a *Result) Verdict(least model.Severity, doubts []string) Verdict {
	known := a.Cluster.Coverage()
	v := Verdict{NotKnown: append(a.Cluster.NotKnown(), known.NotRead(state.AllFacts|state.BrokerSettings)...)}
	v.Assumed = a.Cluster.Assumed()
	if missing := known.CheckFacts(healthNeeds); missing != nil {
		v.Doubt = missing.Error()
	} else if len(doubts) > 0 {
		v.Doubt = doubts[0]
	}
	switch findings := a.Counted(); {
	case hasProblem(findings, least):
		summary, more := rules.Summary(findings, least)
		if more > 0 {
			summary += fmt.Sprintf(" (and %d more: kstate audit)", more)
		}
		v.Healthy, v.Summary = state.No, summary
	case v.Doubt != "":
		v.Healthy, v.Summary = state.Undecided, "the readable znodes show no problems, but the check is incomplete: "+v.Doubt
	default:
		v.Healthy, v.Summary = state.Yes, "healthy"
	}
	return v
}

// healthNeeds leaves out what a KRaft controller hides while it keeps the states up to date: those show whether
// the cluster works.
const healthNeeds = state.AllFacts &^ (state.ZooKeeperMode | state.LiveBrokers)

// hasProblem reports whether any finding is an error or has the given severity. It ignores findings
// about unreadable znodes, since a failed read doesn't imply a problem with the cluster.
func hasProblem(findings []model.Finding, least model.Severity) bool {
	return slices.ContainsFunc(findings, func(f model.Finding) bool {
		return (f.Severity == model.SeverityError || f.Severity == least) && !f.Is(rules.NoPermission, rules.ReadFailed)
	})
}

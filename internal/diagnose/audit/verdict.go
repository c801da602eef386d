package audit

import (
	"fmt"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/rules"
	"kstate/model/finding"
)

// A Verdict says whether a cluster is healthy. A definite problem makes the cluster unhealthy even
// if the check was incomplete.
type Verdict struct {
	Healthy state.Verdict
	Summary string // the problems that count, or the reason why the verdict is undecided
	Assumed string // an assumption without which more partitions would reject writes

	// Lasting lists the kinds of those problems that waiting can't end.
	Lasting []rules.Kind

	// Doubt says why there may be more problems than were found. It is empty if all rules could run.
	Doubt string
	// NotKnown lists what was not examined, whether or not that leaves a doubt.
	NotKnown []string
}

// healthFacts are the facts needed to tell whether a cluster works. They leave out the facts that a
// KRaft controller hides during a migration. It keeps the partition states up to date, which is
// enough.
const healthFacts = state.AllFacts &^ (state.ZooKeeperMode | state.LiveBrokers)

// Verdict decides whether the cluster is healthy, counting only findings of the given severity or
// worse. The second argument lists reasons to distrust the data source, such as a ZooKeeper
// ensemble without a quorum.
func (a *Result) Verdict(least finding.Severity, doubts []string) Verdict {
	coverage := a.Cluster.Coverage()
	v := Verdict{
		NotKnown: append(a.Cluster.NotKnown(), coverage.NotRead(state.AllFacts|state.BrokerSettings)...),
		Assumed:  a.Cluster.Assumed(),
	}

	if missing := coverage.CheckFacts(healthFacts); missing != nil {
		v.Doubt = missing.Error()
	} else if len(doubts) > 0 {
		v.Doubt = doubts[0]
	}

	findings := a.Counted()
	switch {
	case hasProblem(findings, least):
		summary, more := rules.Summary(findings, least)
		if more > 0 {
			summary += fmt.Sprintf(" (and %d more: kstate audit)", more)
		}
		v.Healthy = state.No
		v.Summary = summary
		v.Lasting = a.lastingKinds(findings, least)
	case v.Doubt != "":
		v.Healthy = state.Undecided
		v.Summary = "the readable znodes show no problems, but the check is incomplete: " + v.Doubt
	default:
		v.Healthy = state.Yes
		v.Summary = "healthy"
	}
	return v
}

// lastingKinds returns the value of Verdict.Lasting.
func (a *Result) lastingKinds(findings []finding.Finding, least finding.Severity) (kinds []rules.Kind) {
	for i := range findings {
		f := &findings[i]
		if isProblem(f, least) && !slices.Contains(kinds, f.Kind) && rules.IsLasting(a.Cluster.View(), f) {
			kinds = append(kinds, f.Kind)
		}
	}
	return kinds
}

func hasProblem(findings []finding.Finding, least finding.Severity) bool {
	return slices.ContainsFunc(findings, func(f finding.Finding) bool { return isProblem(&f, least) })
}

// isProblem reports whether a finding is an error or has the given severity. It ignores findings
// about unreadable znodes, since a failed read doesn't imply a problem with the cluster.
func isProblem(f *finding.Finding, least finding.Severity) bool {
	severeEnough := f.Severity == finding.SeverityError || f.Severity == least
	return severeEnough && !f.Is(rules.NoPermission, rules.ReadFailed)
}

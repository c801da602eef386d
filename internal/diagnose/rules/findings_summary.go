package rules

import (
	"cmp"
	"fmt"
	"slices"

	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/finding"
)

// This file sums up an audit in one line, which must fit into the status line of a monitoring system. The
// line has a clause for the dead brokers, and one for each bundle, which is a group of similar findings.

const (
	maxSummaryBytes     = 200 // the most severe kind of finding is included even if it doesn't fit
	maxBrokersInSummary = 8   // the number of dead brokers that are named
)

// Summary returns a one-line summary that names the dead brokers and counts the most severe kinds
// of findings, such as "broker 2 is down; 5 partitions are offline". The list must be sorted by
// severity. Summary ignores findings below minSeverity, except those about dead brokers. The second
// result is the number of findings left out for lack of space.
func Summary(list []finding.Finding, minSeverity finding.Severity) (summary string, omitted int) {
	deadBrokers, groups := groupForSummary(list, minSeverity)
	if len(deadBrokers) > 0 {
		summary = summarizeDeadBrokers(deadBrokers, list)
	}

	for i, group := range groups {
		if summary == "" {
			summary = group.openingClause()
			continue
		}

		clause := group.headline()
		isMostSevere := i == 0
		fits := len(summary)+len(clause) <= maxSummaryBytes
		if !fits && !isMostSevere {
			return summary, countBundledFindings(groups[i:])
		}
		summary += "; " + clause
	}
	return summary, 0
}

// groupForSummary returns the sorted IDs of the dead brokers. It groups the other findings that are
// worth a mention by kind, in order of first appearance.
func groupForSummary(list []finding.Finding, minSeverity finding.Severity) (deadBrokers []int32, groups []bundle) {
	indexOfKind := map[Kind]int{}
	for i := range list {
		f := &list[i]
		if f.Is(BrokerDown) {
			deadBrokers = append(deadBrokers, *f.Broker)
			continue
		}

		tooMinor := mostSevereFirst(minSeverity, f.Severity) < 0
		hasRootCause := f.Because != ""
		impliedByDeadBroker := f.Is(ReplicaOnMissingBroker) && hasRootCause
		if tooMinor || impliedByDeadBroker {
			continue
		}

		// Findings can be counted together only if their rule has a plural wording, which is its Summary.
		if j, ok := indexOfKind[f.Kind]; ok && groups[j].rule.Summary != "" {
			groups[j].findings = append(groups[j].findings, f)
		} else {
			indexOfKind[f.Kind] = len(groups)
			groups = append(groups, singleBundle(f))
		}
	}

	slices.Sort(deadBrokers)
	return deadBrokers, groups
}

// summarizeDeadBrokers returns a clause such as "broker 2 is down". It doesn't call the brokers down if
// a finding in list shows that one of them is still running.
func summarizeDeadBrokers(ids []int32, list []finding.Finding) string {
	names := model.NameFirstBrokers(ids, maxBrokersInSummary)
	if slices.ContainsFunc(list, func(f finding.Finding) bool { return f.RunsUnregistered }) {
		return text.Pluralf(len(ids), "%s is not registered", "%s are not registered", names)
	}
	return text.Pluralf(len(ids), "%s is down", "%s are down", names)
}

func countBundledFindings(bundles []bundle) (n int) {
	for _, b := range bundles {
		n += len(b.findings)
	}
	return n
}

// openingClause returns the bundle's text for the start of a summary. No dead broker explains the
// problem there, so a single finding keeps its details.
func (b bundle) openingClause() string {
	if len(b.findings) == 1 {
		return b.findings[0].Text
	}
	return b.headline()
}

// headline returns the bundle's text without details, such as "5 partitions are offline".
func (b bundle) headline() string {
	if b.rule == workInProgress {
		return b.rule.Label + ": " + describeWorkInProgress(b.findings, bundle.headline)
	}
	if len(b.findings) > 1 {
		return fmt.Sprintf(b.pluralFormat(), len(b.findings))
	}

	f := b.findings[0]
	return text.Printable(cmp.Or(f.Headline, f.Text))
}

// pluralFormat returns the format of the headline for several findings, such as "%d partitions are
// offline". A rule may have a stronger wording for when all the findings are more severe than usual.
func (b bundle) pluralFormat() string {
	if b.rule.SummaryIfWorse == "" {
		return b.rule.Summary
	}
	for _, f := range b.findings {
		worseThanUsual := mostSevereFirst(f.Severity, b.rule.Severity) < 0
		if !worseThanUsual {
			return b.rule.Summary
		}
	}
	return b.rule.SummaryIfWorse
}

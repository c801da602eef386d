package rules

import (
	"slices"

	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/finding"
)

// This file sums up an audit in one line, which must fit into the status line of a monitoring system. The
// line has a clause for the dead brokers, and one for each bundle of findings of the same kind.

const (
	maxSummaryBytes     = 200 // the most severe kind of finding is included even if it doesn't fit
	maxBrokersInSummary = 8   // the number of dead brokers that are named
)

// Summary returns a one-line summary that names the dead brokers and counts the most severe kinds
// of findings, such as "broker 2 is down; 5 partitions are offline". The list must be sorted by
// severity. Summary ignores findings below minSeverity, except those about dead brokers. The second
// result is the number of findings left out for lack of space.
func Summary(list []finding.Finding, minSeverity finding.Severity) (summary string, omitted int) {
	deadBrokers := summarizeDeadBrokers(list)
	bundles := bundlesForSummary(list, minSeverity)
	if len(bundles) == 0 {
		return deadBrokers, 0
	}

	summary = openingOfSummary(deadBrokers, bundles[0])
	rest := bundles[1:]
	for i, b := range rest {
		clause := b.headline()
		if len(summary)+len(clause) > maxSummaryBytes {
			return summary, countBundledFindings(rest[i:])
		}
		summary += "; " + clause
	}
	return summary, 0
}

// openingOfSummary returns the part of a summary that is never left out: the clause about dead brokers, if
// there is one, and a clause for the most severe bundle.
func openingOfSummary(deadBrokers string, mostSevere bundle) string {
	switch {
	case deadBrokers != "":
		return deadBrokers + "; " + mostSevere.headline()
	case len(mostSevere.findings) == 1:
		return mostSevere.findings[0].Text // with its details, since nothing else gives a cause
	}
	return mostSevere.headline()
}

// summarizeDeadBrokers returns a clause such as "broker 2 is down", or "" if no broker is. It doesn't call the
// brokers down if a finding shows that one of them is still running.
func summarizeDeadBrokers(list []finding.Finding) string {
	var ids []int32
	for i := range list {
		if list[i].Is(BrokerDown) {
			ids = append(ids, *list[i].Broker)
		}
	}
	if len(ids) == 0 {
		return ""
	}
	slices.Sort(ids)

	names := model.NameFirstBrokers(ids, maxBrokersInSummary)
	if slices.ContainsFunc(list, func(f finding.Finding) bool { return f.RunsUnregistered }) {
		return text.Pluralf(len(ids), "%s is not registered", "%s are not registered", names)
	}
	return text.Pluralf(len(ids), "%s is down", "%s are down", names)
}

// bundlesForSummary bundles findings by kind, in order of first appearance. It omits those below minSeverity,
// and those that the clause about dead brokers covers.
func bundlesForSummary(list []finding.Finding, minSeverity finding.Severity) (bundles []bundle) {
	indexOfKind := map[Kind]int{}
	for i := range list {
		f := &list[i]
		hasRootCause := f.Because != ""
		coveredByDeadBrokers := f.Is(BrokerDown) || (f.Is(ReplicaOnMissingBroker) && hasRootCause)
		if coveredByDeadBrokers || severityExceeds(minSeverity, f.Severity) {
			continue
		}

		if j, ok := indexOfKind[f.Kind]; ok && bundles[j].rule.canShareLine() {
			bundles[j].findings = append(bundles[j].findings, f)
		} else {
			indexOfKind[f.Kind] = len(bundles)
			bundles = append(bundles, singleBundle(f))
		}
	}
	return bundles
}

func countBundledFindings(bundles []bundle) (n int) {
	for _, b := range bundles {
		n += len(b.findings)
	}
	return n
}

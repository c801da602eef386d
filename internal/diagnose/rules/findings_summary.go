package rules

import (
	"cmp"
	"fmt"
	"slices"

	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/finding"
)

// A summary must fit into the status line of a monitoring system.
const (
	summaryLength    = 200 // in bytes; the most severe kind of finding is included even if it doesn't fit
	brokersInSummary = 8   // the number of dead brokers that are named
)

// Summary returns a one-line summary that names the dead brokers and counts the most severe kinds
// of findings, such as "broker 2 is down; 5 partitions are offline". The list must be sorted by
// severity. Summary ignores findings below minSeverity, except those about dead brokers. The second
// result is the number of findings left out for lack of space.
func Summary(list []finding.Finding, minSeverity finding.Severity) (summary string, omitted int) {
	deadBrokers, groups := groupForSummary(list, minSeverity)
	if len(deadBrokers) > 0 {
		anyRuns := slices.ContainsFunc(list, func(f finding.Finding) bool { return f.RunsUnregistered })
		names := model.NameFirstBrokers(deadBrokers, brokersInSummary)
		summary = names + " " + isOrAre(len(deadBrokers)) + " " + model.Absence(anyRuns)
	}

	for i, group := range groups {
		switch {
		case summary == "" && len(group.findings) == 1:
			// No dead broker explains this finding, so keep its details.
			summary = group.findings[0].Text
		case summary == "":
			summary = group.headline()
		case i == 0, omitted == 0 && len(summary)+len(group.headline()) <= summaryLength:
			summary += "; " + group.headline()
		default:
			// Once one group doesn't fit, all later ones are omitted too.
			omitted += len(group.findings)
		}
	}
	return summary, omitted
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
		impliedByBroker := f.Is(ReplicaOnMissingBroker) && f.Because != ""
		if tooMinor || impliedByBroker {
			continue
		}

		// Findings can be counted together only if their rule has a plural wording.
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

// headline returns the bundle's text without details, such as "5 partitions are offline".
func (b bundle) headline() string {
	if b.rule == workInProgress {
		return b.rule.Label + ": " + progressNote(b.findings, bundle.headline)
	}
	if len(b.findings) > 1 {
		return fmt.Sprintf(b.pluralPhrase(), len(b.findings))
	}

	f := b.findings[0]
	return text.Printable(cmp.Or(f.Headline, f.Text))
}

// pluralPhrase returns the phrase that follows the count in the bundle's headline, such as "partitions
// are offline". A rule may have a stronger phrase for when all the findings are more severe than usual.
func (b bundle) pluralPhrase() string {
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

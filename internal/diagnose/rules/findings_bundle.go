package rules

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"kstate/internal/util/term"
	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/finding"
)

// This file turns findings into the lines of a report. A paragraph holds a root cause, if there is one,
// and its effects. A bundle holds the effects that share one line:
//
//	broker 2 is down                               the paragraph's root cause
//	  orders-0 is offline                          a bundle of one finding
//	  12 partitions are under-replicated: ...      a bundle of 12 findings
//
// The maxNames parameter limits the number of subjects, such as partitions, that are listed on one line.
// A value of 0 means no limit.

// A bundle is a group of findings that are shown on one line. It is never empty.
//
// Its findings are of one kind, whose rule supplies the wording. The exception is work in progress, such
// as reassignments: all of it shares one line, which has the pseudo-rule workInProgress.
type bundle struct {
	findings []*finding.Finding
	rule     *Rule
}

// singleBundle returns a bundle that holds only f.
func singleBundle(f *finding.Finding) bundle {
	return bundle{findings: []*finding.Finding{f}, rule: Of(f)}
}

// bundles groups the paragraph's effects into lines, in the order of the rule table. Findings of one kind
// share a line if there are more than maxLinesPerKind of them and their rule has a wording for that.
func (p *paragraph) bundles(maxLinesPerKind int) []bundle {
	// In a paragraph with no root cause, either all the findings are in progress or none is.
	if p.cause == nil && p.effects[0].InProgress {
		return []bundle{{findings: p.effects, rule: workInProgress}}
	}

	effectsByKind := map[Kind][]*finding.Finding{}
	for _, f := range p.effects {
		// A dead broker's finding already counts its replicas, so they need no lines of their own.
		countedByCause := p.cause != nil && f.Is(ReplicaOnMissingBroker)
		if !countedByCause {
			effectsByKind[f.Kind] = append(effectsByKind[f.Kind], f)
		}
	}

	var bundles []bundle
	for i := range all {
		rule := &all[i]
		findings := effectsByKind[rule.Kind]
		hasPluralWording := rule.Summary != ""
		if len(findings) > maxLinesPerKind && hasPluralWording {
			bundles = append(bundles, bundle{findings: findings, rule: rule})
			continue
		}
		for j := range findings {
			bundles = append(bundles, bundle{findings: findings[j : j+1], rule: rule})
		}
	}
	return bundles
}

// text returns the bundle's line. For several findings, that is a headline followed by their subjects, as
// in "2 partitions are offline: orders-0, orders-3".
func (b bundle) text(maxNames int) string {
	switch {
	case b.rule == workInProgress:
		return b.workInProgressText(maxNames)
	case len(b.findings) == 1:
		return text.Printable(b.findings[0].Text)
	}
	return b.headline() + ": " + b.subjectList(maxNames)
}

// workInProgressText returns the line "in progress: ...", which has a clause for each type of work. A
// clause about several reassignments may end with their total, as in " (X of Y copied)".
func (b bundle) workInProgressText(maxNames int) string {
	clause := func(oneType bundle) string { return oneType.text(maxNames) + totalCopiedSuffix(oneType.findings) }
	return workInProgress.Label + ": " + describeWorkInProgress(b.findings, clause)
}

// subjectList lists the subjects of the bundle's findings. If there are too many partitions to name, it
// counts them by topic instead.
func (b bundle) subjectList(maxNames int) string {
	tooMany := maxNames > 0 && len(b.findings) > maxNames
	listsPartitions := b.findings[0].Partition != "" && !b.rule.SummaryListsPaths
	if tooMany && listsPartitions {
		partitions := make([]model.TopicPartition, len(b.findings))
		for i, f := range b.findings {
			partitions[i] = partitionOf(f)
		}
		return text.Printable(countByTopic(partitions, min(maxNames, ShortListLen)))
	}

	subjects := make([]string, len(b.findings))
	for i, f := range b.findings {
		subjects[i] = findingSubjectName(f)
	}
	return ListSubjects(subjects, maxNames)
}

// spans returns the bundle's line as three styled spans: the headline, the details and the time when the
// problem began. The time is left out if it is unknown or would repeat causeSince, the time of the root
// cause above the line.
func (b bundle) spans(headlineStyle term.Style, maxNames int, causeSince int64) []term.Span {
	headline := b.headline()
	if b.rule == workInProgress {
		headline = workInProgress.Label // only "in progress" is emphasized
	}
	details := strings.TrimPrefix(b.text(maxNames), headline)

	// Compare the times as they are printed, to the second.
	since := sinceText(b.since())
	if since == sinceText(causeSince) {
		since = ""
	}
	return []term.Span{headlineStyle.Of(headline), term.Plain.Of(details), term.Faint.Of(since)}
}

// severity returns the highest severity among the bundle's findings.
func (b bundle) severity() finding.Severity {
	mostSevere := slices.MinFunc(b.findings, func(x, y *finding.Finding) int {
		return mostSevereFirst(x.Severity, y.Severity)
	})
	return mostSevere.Severity
}

// since returns the earliest known Since time among the bundle's findings, or 0 if none is known.
func (b bundle) since() (earliest int64) {
	for _, f := range b.findings {
		if f.Since != 0 && (earliest == 0 || f.Since < earliest) {
			earliest = f.Since
		}
	}
	return earliest
}

// sinceText returns the suffix that dates a line, or "" if the time is unknown.
func sinceText(unixMillis int64) string {
	if unixMillis == 0 {
		return ""
	}
	return fmt.Sprintf(" (since %s or earlier)", time.UnixMilli(unixMillis).Format(time.DateTime))
}

// findingSubjectName returns a short name for f's subject, such as a znode path, topic, partition or broker ID.
func findingSubjectName(f *finding.Finding) string {
	switch {
	case Of(f).SummaryListsPaths:
		return f.Path
	case f.Partition != "" && f.Broker != nil:
		return fmt.Sprintf("%s@%d", f.Partition, *f.Broker) // a replica
	case f.Partition != "" || f.Topic != "":
		return f.Partition + f.Topic // a finding normally has only one of the two
	case f.Broker != nil:
		return strconv.Itoa(int(*f.Broker))
	case len(f.Topics) > 0:
		return text.FirstOf(f.Topics, maxItemsShown, " and ")
	}
	return cmp.Or(f.Path, f.Endpoint)
}

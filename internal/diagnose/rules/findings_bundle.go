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

// This file turns a paragraph's findings into lines of text. See findings_text.go for an example. The
// maxNames parameter limits the number of subjects listed on one line, with 0 meaning no limit.

// A bundle is a group of findings, normally of the same kind, that are shown on one line.
type bundle struct {
	findings []*finding.Finding
	rule     *Rule // supplies the wording; it is workInProgress for the line about ongoing work
}

func singleBundle(f *finding.Finding) bundle {
	return bundle{findings: []*finding.Finding{f}, rule: Of(f)}
}

// bundles groups the paragraph's effects into output lines. Findings of one kind share a line if
// their number exceeds maxLinesPerKind and their rule allows it. If the paragraph is about a
// dead broker, the findings for its individual replicas are omitted, because the broker's finding
// already counts them.
func (p *paragraph) bundles(maxLinesPerKind int) []bundle {
	if p.cause == nil && p.effects[0].InProgress {
		return []bundle{{findings: p.effects, rule: workInProgress}}
	}

	effectsByKind := map[Kind][]*finding.Finding{}
	for _, f := range p.effects {
		countedByCause := p.cause != nil && f.Is(ReplicaOnMissingBroker)
		if !countedByCause {
			effectsByKind[f.Kind] = append(effectsByKind[f.Kind], f)
		}
	}

	// The lines follow the order of the rule table.
	var bundles []bundle
	for i := range all {
		rule := &all[i]
		findings := effectsByKind[rule.Kind]
		if len(findings) > maxLinesPerKind && rule.Summary != "" {
			bundles = append(bundles, bundle{findings: findings, rule: rule})
			continue
		}
		for j := range findings {
			bundles = append(bundles, bundle{findings: findings[j : j+1], rule: rule})
		}
	}
	return bundles
}

// text returns the bundle's line of text.
func (b bundle) text(maxNames int) string {
	if b.rule == workInProgress {
		format := func(group bundle) string { return group.text(maxNames) + totalCopiedSuffix(group.findings) }
		return b.rule.Label + ": " + progressNote(b.findings, format)
	}
	if len(b.findings) == 1 {
		return text.Printable(b.findings[0].Text)
	}

	// If there are too many partitions to name, count them by topic instead.
	tooMany := maxNames > 0 && len(b.findings) > maxNames
	if tooMany && b.findings[0].Partition != "" && !b.rule.SummaryListsPaths {
		partitions := make([]model.TopicPartition, len(b.findings))
		for i, f := range b.findings {
			partitions[i] = partitionOf(f)
		}
		return b.headline() + ": " + text.Printable(countByTopic(partitions, min(maxNames, FewLines)))
	}

	subjects := make([]string, len(b.findings))
	for i, f := range b.findings {
		subjects[i] = subjectOf(f)
	}
	return b.headline() + ": " + NameSubjects(subjects, maxNames)
}

// spans returns the bundle's line as styled spans, using the given style for the headline. If it is
// known when the problem began, the line ends with that time, unless it is causeSince, the time of the
// root cause above it.
func (b bundle) spans(headlineStyle term.Style, maxNames int, causeSince int64) []term.Span {
	headline := b.headline()
	if b.rule == workInProgress {
		headline = b.rule.Label
	}
	details := strings.TrimPrefix(b.text(maxNames), headline)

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

func sinceText(unixMillis int64) string {
	if unixMillis == 0 {
		return ""
	}
	return " (since " + time.UnixMilli(unixMillis).Format(time.DateTime) + " or earlier)"
}

// subjectOf returns a short name for f's subject, such as a znode path, topic, partition or broker ID.
func subjectOf(f *finding.Finding) string {
	switch {
	case Of(f).SummaryListsPaths:
		return f.Path
	case f.Partition != "" && f.Broker != nil:
		return fmt.Sprintf("%s@%d", f.Partition, *f.Broker)
	case f.Partition != "" || f.Topic != "":
		return f.Partition + f.Topic // a finding normally has only one of the two
	case f.Broker != nil:
		return strconv.Itoa(int(*f.Broker))
	case len(f.Topics) > 0:
		return text.FirstOf(f.Topics, maxItemsShown, " and ")
	}
	return cmp.Or(f.Path, f.Endpoint)
}

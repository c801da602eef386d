package rules

import (
	"slices"
	"strings"

	"kstate/internal/util/term"
	"kstate/model/finding"
)

// This file groups findings into the paragraphs of a report. See findings_text.go for an example.

// A paragraph is a group of findings that are reported together. It holds a root cause and its
// effects. If there is no root cause, it holds findings of the same kind and severity, or else
// findings about work in progress.
type paragraph struct {
	severity finding.Severity // the highest among the cause and the effects
	cause    *finding.Finding // nil if there is no root cause
	effects  []*finding.Finding

	deadBrokers []int32 // set only if asOneOutage has merged these brokers' paragraphs into this one
}

func (p *paragraph) add(f *finding.Finding) {
	p.effects = append(p.effects, f)
	if mostSevereFirst(f.Severity, p.severity) < 0 {
		p.severity = f.Severity
	}
}

func (p *paragraph) isAboutDeadBroker() bool { return p.cause != nil && p.cause.Is(BrokerDown) }

func (p *paragraph) isMergedOutage() bool { return p.deadBrokers != nil }

// paragraphs groups findings by root cause. Findings with no root cause are grouped by kind and
// severity. The most severe groups come first.
func paragraphs(list []finding.Finding) []*paragraph {
	var report []*paragraph
	byKey := map[string]*paragraph{}
	startParagraph := func(key string, p *paragraph) {
		byKey[key] = p
		report = append(report, p)
	}

	// Each root cause starts a paragraph, under the name by which its effects refer to it.
	for i := range list {
		f := &list[i]
		if name := rootName(f); name != "" {
			startParagraph(name, &paragraph{severity: f.Severity, cause: f})
		}
	}

	// Every other finding joins its root cause if that is in the list, or else similar findings.
	offline := offlineIfAnyISREmpty(list)
	for i := range list {
		f := &list[i]
		redundant := f.Is(ISREmpty) && offline[f.Partition]
		if rootName(f) != "" || redundant {
			continue
		}

		var key string
		switch {
		case byKey[f.Because] != nil:
			key = f.Because
		case f.InProgress:
			key = workInProgress.Label
		default:
			key = string(f.Kind) + " " + string(f.Severity)
		}
		if byKey[key] == nil {
			startParagraph(key, &paragraph{severity: f.Severity})
		}
		byKey[key].add(f)
	}

	slices.SortStableFunc(report, func(a, b *paragraph) int { return mostSevereFirst(a.severity, b.severity) })
	return report
}

// rootName returns the string that other findings store in Finding.Because to identify f as their
// cause. It returns "" if f can't be a cause.
func rootName(f *finding.Finding) string {
	if root := Of(f).RootCauseID; root != nil {
		return root(f)
	}
	return ""
}

// offlineIfAnyISREmpty returns the set of partitions reported as offline, so that redundant ISREmpty
// findings for them can be skipped. It returns nil if there are no ISREmpty findings.
func offlineIfAnyISREmpty(list []finding.Finding) map[string]bool {
	if First(list, ISREmpty) == nil {
		return nil
	}

	offline := map[string]bool{}
	for i := range list {
		if list[i].Is(OfflinePartition) {
			offline[list[i].Partition] = true
		}
	}
	return offline
}

// first returns the paragraph's root cause, or its first finding if it has no root cause.
func (p *paragraph) first() *finding.Finding {
	if p.cause != nil {
		return p.cause
	}
	return p.effects[0]
}

// headline returns the headline of the paragraph's first line, truncated at the first colon.
func (p *paragraph) headline() string {
	var firstLine bundle
	if p.cause != nil {
		firstLine = singleBundle(p.cause)
	} else {
		firstLine = p.bundles(FewLines)[0]
	}
	text, _, _ := strings.Cut(firstLine.headline(), ": ")
	return text
}

// block formats the paragraph's findings as a Block.
func (p *paragraph) block(bundles []bundle, maxNames int) *Block {
	block := &Block{Severity: p.severity}

	// Only top-level lines are emphasized.
	lineStyle := term.Strong
	var causeSince int64
	if p.cause != nil {
		block.Cause = singleBundle(p.cause).spans(term.Strong, maxNames, causeSince)
		causeSince = p.cause.Since
		lineStyle = term.Plain
	}

	for _, b := range bundles {
		line := BlockLine{Severity: b.severity(), Text: b.spans(lineStyle, maxNames, causeSince)}
		block.Lines = append(block.Lines, line)
	}
	slices.SortStableFunc(block.Lines, func(a, b BlockLine) int { return mostSevereFirst(a.Severity, b.Severity) })
	return block
}

// effectLines returns the paragraph's effects as unstyled lines of text.
func (p *paragraph) effectLines(maxNames int) []string {
	var lines []string
	for _, b := range p.bundles(FewLines) {
		lines = append(lines, b.text(maxNames))
	}
	return lines
}

package rules

import (
	"slices"
	"strings"

	"kstate/internal/util/term"
	"kstate/model/finding"
)

// This file groups findings into the paragraphs of an audit report. Each line of a paragraph shows one
// finding or several similar ones, and the findings of one line are called a bundle:
//
//	broker 2 is down                               the paragraph's root cause
//	  orders-0 is offline                          an effect, as a bundle of one finding
//	  12 partitions are under-replicated: ...      a bundle of 12 effects

// A paragraph is a group of findings that are reported together. It holds a root cause and its
// effects. If there is no root cause, it holds findings of the same kind and severity, or else
// findings about work in progress.
type paragraph struct {
	severity finding.Severity // the highest among the cause and the effects
	cause    *finding.Finding // nil if there is no root cause
	effects  []*finding.Finding

	// deadBrokers is nil unless the paragraphs of many dead brokers were merged into this one.
	deadBrokers []int32
}

// paragraphs groups findings by root cause. Findings with no root cause are grouped by kind and
// severity. The most severe groups come first.
func paragraphs(list []finding.Finding) []*paragraph {
	var report []*paragraph
	byKey := map[string]*paragraph{}

	// Each root cause starts a paragraph, keyed by the ID by which its effects refer to it.
	for i := range list {
		f := &list[i]
		if id := causeIDOf(f); id != "" {
			p := &paragraph{severity: f.Severity, cause: f}
			byKey[id] = p
			report = append(report, p)
		}
	}

	// Every other finding joins its root cause if that is in the list, or else similar findings.
	redundantISREmpty := partitionsWithRedundantISREmpty(list)
	for i := range list {
		f := &list[i]
		isRootCause := causeIDOf(f) != ""
		isRedundant := f.Is(ISREmpty) && redundantISREmpty[f.Partition]
		if isRootCause || isRedundant {
			continue
		}

		key := f.Because
		if byKey[key] == nil {
			key = keyOfSimilarFindings(f)
		}
		if byKey[key] == nil {
			p := &paragraph{severity: f.Severity}
			byKey[key] = p
			report = append(report, p)
		}
		byKey[key].addEffect(f)
	}

	slices.SortStableFunc(report, func(a, b *paragraph) int { return mostSevereFirst(a.severity, b.severity) })
	return report
}

// causeIDOf returns the string that other findings store in Finding.Because to identify f as their
// cause, such as "broker:2". It returns "" if f can't be a cause.
func causeIDOf(f *finding.Finding) string {
	rule := Of(f)
	if rule.RootCauseID == nil {
		return ""
	}
	return rule.RootCauseID(f)
}

// keyOfSimilarFindings returns the key of the paragraph that f joins if it has no root cause.
func keyOfSimilarFindings(f *finding.Finding) string {
	if f.InProgress {
		return workInProgress.Label
	}
	return string(f.Kind) + " " + string(f.Severity)
}

// partitionsWithRedundantISREmpty returns the set of partitions for which an ISREmpty finding would add
// nothing, because they are already reported as offline.
func partitionsWithRedundantISREmpty(list []finding.Finding) map[string]bool {
	if First(list, ISREmpty) == nil {
		return nil // don't build a set that won't be used
	}

	offline := map[string]bool{}
	for i := range list {
		if list[i].Is(OfflinePartition) {
			offline[list[i].Partition] = true
		}
	}
	return offline
}

func (p *paragraph) addEffect(f *finding.Finding) {
	p.effects = append(p.effects, f)

	isMostSevere := mostSevereFirst(f.Severity, p.severity) < 0
	if isMostSevere {
		p.severity = f.Severity
	}
}

func (p *paragraph) isAboutDeadBroker() bool { return p.cause != nil && p.cause.Is(BrokerDown) }

func (p *paragraph) isMergedOutage() bool { return p.deadBrokers != nil }

// firstFinding returns the paragraph's root cause, or its first finding if it has no root cause.
func (p *paragraph) firstFinding() *finding.Finding {
	if p.cause != nil {
		return p.cause
	}
	return p.effects[0]
}

// headline returns the paragraph's first line without any details, such as "broker 2 is down".
func (p *paragraph) headline() string {
	var firstLine bundle
	if p.cause != nil {
		firstLine = singleBundle(p.cause)
	} else {
		firstLine = p.bundles(ShortListLen)[0]
	}
	beforeColon, _, _ := strings.Cut(firstLine.headline(), ": ")
	return beforeColon
}

// block returns the paragraph as styled text: the root cause, then a line for each of the given bundles of
// effects, most severe first. A line names at most maxNames subjects, with 0 meaning no limit.
func (p *paragraph) block(effects []bundle, maxNames int) *Block {
	block := &Block{Severity: p.severity}

	// Under a root cause, the effects aren't emphasized and don't repeat the time at which it began.
	const noTimeShown int64 = 0
	effectStyle := term.Strong
	timeShown := noTimeShown
	if p.cause != nil {
		block.Cause = singleBundle(p.cause).spans(term.Strong, maxNames, noTimeShown)
		effectStyle = term.Plain
		timeShown = p.cause.Since
	}

	for _, b := range effects {
		line := BlockLine{Severity: b.severity(), Text: b.spans(effectStyle, maxNames, timeShown)}
		block.Lines = append(block.Lines, line)
	}
	slices.SortStableFunc(block.Lines, func(a, b BlockLine) int { return mostSevereFirst(a.Severity, b.Severity) })
	return block
}

// effectLines returns the paragraph's effects as unstyled lines of text.
func (p *paragraph) effectLines(maxNames int) []string {
	var lines []string
	for _, b := range p.bundles(ShortListLen) {
		lines = append(lines, b.text(maxNames))
	}
	return lines
}

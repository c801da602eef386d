package rules

import (
	"slices"

	"kstate/model/finding"
)

// This file groups findings into the paragraphs of an audit report. Each line of a paragraph shows one
// finding or several similar ones, and the findings of one line are called a bundle:
//
//	broker 2 is down                               the paragraph's root cause
//	  orders-0 is offline                          an effect, as a bundle of one finding
//	  12 partitions are under-replicated: ...      a bundle of 12 effects

// A paragraph is a root cause and its effects, or else a group of similar findings that have no root cause.
type paragraph struct {
	severity finding.Severity   // the highest in the paragraph
	cause    *finding.Finding   // nil if there is no root cause
	members  []*finding.Finding // all the findings except the root cause

	// deadBrokers is nil unless the paragraphs of many dead brokers were merged into this one.
	deadBrokers []int32
}

// groupIntoParagraphs groups findings by root cause, or else by similarity. The most severe groups come first.
func groupIntoParagraphs(list []finding.Finding) []*paragraph {
	var report []*paragraph

	// Each root cause starts a paragraph.
	byCauseID := map[string]*paragraph{}
	for i := range list {
		f := &list[i]
		if id := causeIDOf(f); id != "" {
			p := &paragraph{severity: f.Severity, cause: f}
			byCauseID[id] = p
			report = append(report, p)
		}
	}

	// Every other finding joins its root cause if that is in the list, or else similar findings.
	bySimilarity := map[similarityKey]*paragraph{}
	redundantISREmpty := partitionsWithRedundantISREmpty(list)
	for i := range list {
		f := &list[i]
		isRedundant := f.Is(ISREmpty) && redundantISREmpty[f.Partition]
		if isRootCauseFinding(f) || isRedundant {
			continue
		}
		if p, ok := byCauseID[f.Because]; ok {
			p.add(f)
			continue
		}

		key := similarityKeyOf(f)
		if bySimilarity[key] == nil {
			bySimilarity[key] = &paragraph{severity: f.Severity}
			report = append(report, bySimilarity[key])
		}
		bySimilarity[key].add(f)
	}

	slices.SortStableFunc(report, func(a, b *paragraph) int { return mostSevereFirst(a.severity, b.severity) })
	return report
}

func isRootCauseFinding(f *finding.Finding) bool { return causeIDOf(f) != "" }

// causeIDOf returns the string that other findings store in Finding.Because to identify f as their
// cause, such as "broker:2". It returns "" if f can't be a cause.
func causeIDOf(f *finding.Finding) string {
	rule := Of(f)
	if rule.RootCauseID == nil {
		return ""
	}
	return rule.RootCauseID(f)
}

// A similarityKey is equal for findings that share a paragraph if they have no root cause. They are either of
// the same kind and severity, or all about work in progress.
type similarityKey struct {
	kind       Kind
	severity   finding.Severity
	inProgress bool
}

func similarityKeyOf(f *finding.Finding) similarityKey {
	if f.InProgress {
		return similarityKey{inProgress: true}
	}
	return similarityKey{kind: f.Kind, severity: f.Severity}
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

func (p *paragraph) add(f *finding.Finding) {
	p.members = append(p.members, f)
	if severityExceeds(f.Severity, p.severity) {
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
	return p.members[0]
}

// bundles groups the findings other than the root cause into lines, in the order of the rule table. Findings of
// one kind share a line if there are more than maxLinesPerKind of them and their rule allows it.
func (p *paragraph) bundles(maxLinesPerKind int) []bundle {
	// In a paragraph with no root cause, either all the findings are in progress or none is.
	if p.cause == nil && p.members[0].InProgress {
		return []bundle{{findings: p.members, rule: workInProgress}}
	}

	findingsByKind := map[Kind][]*finding.Finding{}
	for _, f := range p.members {
		// A dead broker's finding already counts its replicas, so they need no lines of their own.
		countedByCause := p.cause != nil && f.Is(ReplicaOnMissingBroker)
		if !countedByCause {
			findingsByKind[f.Kind] = append(findingsByKind[f.Kind], f)
		}
	}

	var bundles []bundle
	for i := range all {
		rule := &all[i]
		findings := findingsByKind[rule.Kind]
		if len(findings) > maxLinesPerKind && rule.canShareLine() {
			bundles = append(bundles, bundle{findings: findings, rule: rule})
			continue
		}
		for single := range slices.Chunk(findings, 1) {
			bundles = append(bundles, bundle{findings: single, rule: rule})
		}
	}
	return bundles
}

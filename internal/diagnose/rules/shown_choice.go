package rules

import (
	"slices"

	"kstate/model/finding"
)

// This file chooses which remedies an audit report shows.
//
// The report groups its findings into paragraphs, each usually a root cause and its effects. Each
// paragraph shows a few remedies that together help the most findings (paragraph.choose). A remedy that
// an earlier paragraph already shows is replaced by a reference to that paragraph (chooseAll).
//
// A remedy is Simulated if it worked in a simulation. It is Tested if, in addition, remedies of its kind
// have worked on real brokers.

// A choice holds the remedies selected for one paragraph of an audit report.
type choice struct {
	needed         []finding.Remedy // all are needed, because each fixes only some of the findings
	alternatives   []finding.Remedy // may be used instead of the one needed remedy
	retirement     *finding.Remedy  // removes the paragraph's broker for good; set in at most one paragraph
	uncoveredCount int              // the number of findings that need yet another remedy

	// shownEarlierIn is an earlier paragraph that shows a remedy that is needed here too, or nil.
	shownEarlierIn *paragraph
	// justAbove is set if no other remedy is shown between shownEarlierIn and this paragraph.
	justAbove bool
}

// covers reports whether c already shows r, or a remedy that makes r redundant.
func (c choice) covers(r finding.Remedy) bool {
	covering := func(shown finding.Remedy) bool {
		// The command for a znode edit can run only once, so r must not repeat it as its first step.
		repeatsEdit := shown.Kind == EditZnode && extendsRemedy(&r, &shown)
		return repeatsEdit || makesRedundant(&shown, &r)
	}
	return slices.ContainsFunc(c.needed, covering) || slices.ContainsFunc(c.alternatives, covering)
}

// worthFixing returns the findings in p whose remedies are worth showing. Informational findings
// are omitted if p has any warnings or errors. Otherwise they are included only if their remedy is
// both useful and harmless.
func (p *paragraph) worthFixing() []*finding.Finding {
	var worth []*finding.Finding
	for _, f := range slices.Concat(p.effects, []*finding.Finding{p.cause}) {
		if f == nil || f.Remedies == nil {
			continue
		}
		if f.Severity != finding.SeverityInfo || (p.severity == finding.SeverityInfo && hasHarmlessFix(f)) {
			worth = append(worth, f)
		}
	}
	return worth
}

// hasHarmlessFix reports whether f's first remedy is both useful and harmless.
func hasHarmlessFix(f *finding.Finding) bool {
	first := &f.Remedies[0]

	// Nothing is simulated for pasted tool output, so these kinds count as useful anyway.
	isRoutine := first.Kind == ElectPreferred || first.Kind == BalanceLeaders || first.Kind == StartBroker
	isUseful := f.Remedies.Fixes() != nil || isRoutine
	return isUseful && !first.Retreat && first.Worst() <= finding.Harmless
}

// choose selects the remedies to show for the paragraph. If it selects just one, and that remedy is
// untested or has to wait for replication, it also offers alternatives.
func (p *paragraph) choose() (c choice) {
	findings := p.worthFixing()

	// If the root cause has a remedy, leave out effects whose own remedy is lossy or wasn't tried.
	// The operator should fix the cause before resorting to those.
	toFix := findings
	if p.cause != nil && p.cause.Remedies != nil {
		toFix = slices.DeleteFunc(slices.Clone(findings), func(f *finding.Finding) bool {
			first := &f.Remedies[0]
			return f != p.cause && (!isFullRemedy(first) || !first.Simulated)
		})
	}
	c.needed, c.uncoveredCount = fewestRemedies(toFix)
	if len(c.needed) != 1 {
		return c
	}

	chosen := &c.needed[0]
	isQuickFix := chosen.Tested && chosen.Kind != AddReplicas
	if isQuickFix || chosen.Else != nil {
		c.alternatives = cancellationsBesides(chosen, findings)
		return c
	}

	c.alternatives = alternativesTo(chosen, findings)
	return c
}

// cancellationsBesides returns a few remedies that cancel the reassignments to a dead broker. That takes seconds,
// whereas the broker may not be back for a long time.
func cancellationsBesides(chosen *finding.Remedy, findings []*finding.Finding) []finding.Remedy {
	var stranded []*finding.Finding // with nothing but their cancellations
	for _, f := range findings {
		isOther := func(r finding.Remedy) bool { return r.Kind != CancelMove || makesRedundant(chosen, &r) }
		if f.Is(ReassignmentTargetMissing) {
			cancellable := *f
			cancellable.Remedies = slices.DeleteFunc(slices.Clone(f.Remedies), isOther)
			if len(cancellable.Remedies) > 0 {
				stranded = append(stranded, &cancellable)
			}
		}
	}

	cancellations, _ := fewestRemedies(stranded)
	return cancellations
}

// alternativesTo returns a few of the findings' remedies that may be used instead of chosen.
func alternativesTo(chosen *finding.Remedy, findings []*finding.Finding) (alternatives []finding.Remedy) {
	cancellations := cancellationsBesides(chosen, findings)
	for _, r := range distinctRemedies(findings) {
		// A cancellation for one partition gives way to one for several.
		isSame := func(other finding.Remedy) bool { return other.ID() == r.ID() }
		if r.Kind == CancelMove && len(cancellations) > 0 && !slices.ContainsFunc(cancellations, isSame) {
			continue
		}

		// Lowering min.insync.replicas gets an extra place. It sorts after the full remedies, but
		// it is the only one that helps at once.
		limit := maxFixes - 1
		if r.Kind == LowerMinISR {
			limit++
		}
		if len(alternatives) >= limit {
			continue
		}
		if !makesRedundant(chosen, &r) && !isReadOnly(&r) && !isRetirement(r) {
			alternatives = append(alternatives, r)
		}
	}
	return alternatives
}

func isReadOnly(r *finding.Remedy) bool {
	return !slices.ContainsFunc(r.Order, func(a finding.Action) bool { return a.Kind != finding.ActionLook })
}

// chooseAll selects the remedies for every paragraph. A remedy that applies to several paragraphs
// is shown only with the first.
func chooseAll(paragraphs []*paragraph) []choice {
	choices := make([]choice, len(paragraphs))
	retirementShown := false
	for i, p := range paragraphs {
		c := p.choose()
		c.omitRepeated(choices[:i], paragraphs)

		if p.cause != nil && !retirementShown {
			if j := slices.IndexFunc(p.cause.Remedies, isRetirement); j >= 0 {
				c.retirement = &p.cause.Remedies[j]
				retirementShown = true
			}
		}
		choices[i] = c
	}
	return choices
}

// omitRepeated removes from c the remedies that the earlier choices already show. If one of them is
// needed, c refers to the paragraph that shows it. Each earlier[i] belongs to paragraphs[i].
func (c *choice) omitRepeated(earlier []choice, paragraphs []*paragraph) {
	shownAt := func(r finding.Remedy) int {
		return slices.IndexFunc(earlier, func(other choice) bool { return other.covers(r) })
	}
	isShown := func(r finding.Remedy) bool { return shownAt(r) >= 0 }

	if first := slices.IndexFunc(c.needed, isShown); first >= 0 {
		at := shownAt(c.needed[first])
		c.shownEarlierIn = paragraphs[at]

		// Paragraphs in between don't count if they only refer back to an earlier one.
		c.justAbove = !slices.ContainsFunc(earlier[at+1:], func(between choice) bool {
			return between.shownEarlierIn == nil || len(between.needed) > 0
		})
	}

	c.needed = slices.DeleteFunc(c.needed, isShown)
	c.alternatives = slices.DeleteFunc(c.alternatives, isShown)
}

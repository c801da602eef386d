package rules

import (
	"slices"

	"kstate/model/finding"
)

// This file chooses which remedies an audit report shows.
//
// The report groups its findings into paragraphs, each usually a root cause and its effects. Each
// paragraph shows a few remedies that together help the most findings. A remedy that an earlier
// paragraph already shows is replaced by a reference to that paragraph.
//
// A finding lists its best remedy first. Its Remedies are nil if it has none.

// A remedyChoice holds the remedies selected for one paragraph of an audit report.
type remedyChoice struct {
	paragraph *paragraph

	needed         []finding.Remedy // all are needed, because each fixes only some of the findings
	alternatives   []finding.Remedy // may be used instead of the one needed remedy
	retirement     *finding.Remedy  // removes the paragraph's broker for good; set in at most one paragraph
	uncoveredCount int              // the number of findings that need yet another remedy

	// shownEarlierIn is an earlier paragraph that shows a remedy that is needed here too, or nil.
	shownEarlierIn *paragraph
	// justAbove is set if "see above" can only mean shownEarlierIn, because every paragraph in
	// between only refers back too.
	justAbove bool
}

// chooseReportRemedies returns a choice for each paragraph, in the same order.
func chooseReportRemedies(paragraphs []*paragraph) []remedyChoice {
	choices := make([]remedyChoice, 0, len(paragraphs))
	retirementShown := false
	for _, p := range paragraphs {
		c := p.chooseOwnRemedies().withoutRepeating(choices)
		if !retirementShown {
			c.retirement = p.retirementRemedy()
			retirementShown = c.retirement != nil
		}
		choices = append(choices, c)
	}
	return choices
}

// chooseOwnRemedies selects the remedies for p without regard to the other paragraphs.
func (p *paragraph) chooseOwnRemedies() remedyChoice {
	findings := p.findingsWorthFixing()
	cover := fewestRemedies(p.withoutRiskyEffects(findings))

	c := remedyChoice{paragraph: p, needed: cover.remedies, uncoveredCount: cover.uncoveredCount}
	if len(c.needed) == 1 {
		c.alternatives = alternativesTo(&c.needed[0], findings)
	}
	return c
}

// findingsWorthFixing returns the findings in p whose remedies are worth showing. An informational
// finding qualifies only if p has nothing more severe, and its best remedy is useful and harmless.
func (p *paragraph) findingsWorthFixing() []*finding.Finding {
	onlyInfo := p.severity == finding.SeverityInfo

	var worthFixing []*finding.Finding
	for _, f := range slices.Concat(p.members, []*finding.Finding{p.cause}) {
		if f == nil || f.Remedies == nil {
			continue
		}
		if f.Severity != finding.SeverityInfo || (onlyInfo && hasHarmlessFix(f)) {
			worthFixing = append(worthFixing, f)
		}
	}
	return worthFixing
}

// hasHarmlessFix reports whether f's best remedy is useful, does no harm and undoes none of the operator's work.
func hasHarmlessFix(f *finding.Finding) bool {
	best := &f.Remedies[0]
	if best.Worst() > finding.Harmless || best.Retreat {
		return false
	}

	// A remedy normally proves useful by fixing the problem in a simulation. Nothing is simulated for
	// pasted tool output, so the routine kinds count as useful anyway.
	isRoutine := best.Kind == ElectPreferred || best.Kind == BalanceLeaders || best.Kind == StartBroker
	return isRoutine || len(f.Remedies.Fixes()) > 0
}

// withoutRiskyEffects returns findings without the effects whose best remedy is risky. The operator
// should fix p's root cause before resorting to those. If the root cause has no remedy, all findings are kept.
func (p *paragraph) withoutRiskyEffects(findings []*finding.Finding) []*finding.Finding {
	if p.cause == nil || p.cause.Remedies == nil {
		return findings
	}
	return slices.DeleteFunc(slices.Clone(findings), func(f *finding.Finding) bool {
		best := &f.Remedies[0]
		return f != p.cause && isRiskyRemedy(best)
	})
}

// isRiskyRemedy reports whether r hasn't worked in a simulation, may lose records, or is a retreat, which
// lowers durability or undoes the operator's work.
func isRiskyRemedy(r *finding.Remedy) bool { return !r.Simulated || !isSafeRemedy(r) }

// retirementRemedy returns the root cause's remedy that removes a broker for good, or nil.
func (p *paragraph) retirementRemedy() *finding.Remedy {
	if p.cause == nil {
		return nil
	}
	if i := slices.IndexFunc(p.cause.Remedies, isRetirement); i >= 0 {
		return &p.cause.Remedies[i]
	}
	return nil
}

// withoutRepeating returns c without the remedies that the earlier choices already show. If any of them
// is needed, the result refers to the paragraph that shows the first such remedy.
func (c remedyChoice) withoutRepeating(earlier []remedyChoice) remedyChoice {
	for _, r := range c.needed {
		if i := firstChoiceShowing(earlier, &r); i >= 0 {
			between := earlier[i+1:]
			c.shownEarlierIn = earlier[i].paragraph
			c.justAbove = allOnlyReferBack(between)
			break
		}
	}

	isShown := func(r finding.Remedy) bool { return firstChoiceShowing(earlier, &r) >= 0 }
	c.needed = slices.DeleteFunc(c.needed, isShown)
	c.alternatives = slices.DeleteFunc(c.alternatives, isShown)
	return c
}

// firstChoiceShowing returns the index of the first choice that shows r or a remedy that stands in for it, or -1.
func firstChoiceShowing(choices []remedyChoice, r *finding.Remedy) int {
	standsIn := func(shown finding.Remedy) bool { return repeatsZnodeEdit(r, &shown) || makesRedundant(&shown, r) }
	return slices.IndexFunc(choices, func(c remedyChoice) bool {
		return slices.ContainsFunc(c.needed, standsIn) || slices.ContainsFunc(c.alternatives, standsIn)
	})
}

// repeatsZnodeEdit reports whether shown edits a znode and r begins with the same edit. The command for
// such an edit can run only once.
func repeatsZnodeEdit(r, shown *finding.Remedy) bool {
	return shown.Kind == EditZnode && extendsRemedy(r, shown)
}

// allOnlyReferBack reports whether each choice refers to an earlier paragraph and needs no other remedy.
func allOnlyReferBack(choices []remedyChoice) bool {
	for _, c := range choices {
		if c.shownEarlierIn == nil || len(c.needed) > 0 {
			return false
		}
	}
	return true
}

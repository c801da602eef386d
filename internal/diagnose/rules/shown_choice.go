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

// A choice holds the remedies selected for one paragraph of an audit report.
type choice struct {
	paragraph *paragraph

	needed         []finding.Remedy // all are needed, because each fixes only some of the findings
	alternatives   []finding.Remedy // may be used instead of the one needed remedy
	retirement     *finding.Remedy  // removes the paragraph's broker for good; set in at most one paragraph
	uncoveredCount int              // the number of findings that need yet another remedy

	// shownEarlierIn is an earlier paragraph that shows a remedy that is needed here too, or nil.
	shownEarlierIn *paragraph
	// justAbove is set if any paragraphs between shownEarlierIn and this one merely refer back as well.
	justAbove bool
}

// chooseReportRemedies returns a choice for each paragraph, in the same order.
func chooseReportRemedies(paragraphs []*paragraph) []choice {
	choices := make([]choice, 0, len(paragraphs))
	retirementShown := false
	for _, p := range paragraphs {
		c := p.chooseOwnRemedies()
		c.referToEarlier(choices)

		if !retirementShown {
			c.retirement = p.retirementRemedy()
			retirementShown = c.retirement != nil
		}
		choices = append(choices, c)
	}
	return choices
}

// chooseOwnRemedies selects the remedies for p without regard to the other paragraphs.
func (p *paragraph) chooseOwnRemedies() choice {
	findings := p.findingsWorthFixing()

	c := choice{paragraph: p}
	c.needed, c.uncoveredCount = fewestRemedies(p.withoutRiskyEffects(findings))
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
	for _, f := range slices.Concat(p.effects, []*finding.Finding{p.cause}) {
		if f == nil || f.Remedies == nil {
			continue
		}
		if f.Severity != finding.SeverityInfo || (onlyInfo && hasHarmlessFix(f)) {
			worthFixing = append(worthFixing, f)
		}
	}
	return worthFixing
}

// hasHarmlessFix reports whether f's best remedy is both useful and harmless.
func hasHarmlessFix(f *finding.Finding) bool {
	best := &f.Remedies[0]

	// A remedy normally proves useful by fixing the problem in a simulation. Nothing is simulated for
	// pasted tool output, so the routine kinds count as useful anyway.
	isRoutine := best.Kind == ElectPreferred || best.Kind == BalanceLeaders || best.Kind == StartBroker
	isUseful := f.Remedies.Fixes() != nil || isRoutine

	isHarmless := isSafeRemedy(best) && best.Worst() <= finding.Harmless
	return isUseful && isHarmless
}

// withoutRiskyEffects returns findings without the effects whose best remedy is unsafe or hasn't worked
// in a simulation. The operator should fix p's root cause before resorting to those. If the root
// cause has no remedy, all findings are kept.
func (p *paragraph) withoutRiskyEffects(findings []*finding.Finding) []*finding.Finding {
	if p.cause == nil || p.cause.Remedies == nil {
		return findings
	}
	return slices.DeleteFunc(slices.Clone(findings), func(f *finding.Finding) bool {
		best := &f.Remedies[0]
		isRisky := !isSafeRemedy(best) || !best.Simulated
		return f != p.cause && isRisky
	})
}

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

// referToEarlier removes from c the remedies that the earlier choices already show. If any of them
// is needed, c refers to the paragraph that shows the first such remedy.
func (c *choice) referToEarlier(earlier []choice) {
	shownAt := func(r finding.Remedy) int {
		return slices.IndexFunc(earlier, func(other choice) bool { return other.covers(r) })
	}
	for _, r := range c.needed {
		if i := shownAt(r); i >= 0 {
			c.shownEarlierIn = earlier[i].paragraph
			c.justAbove = allMerelyReferBack(earlier[i+1:])
			break
		}
	}

	isShown := func(r finding.Remedy) bool { return shownAt(r) >= 0 }
	c.needed = slices.DeleteFunc(c.needed, isShown)
	c.alternatives = slices.DeleteFunc(c.alternatives, isShown)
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

// allMerelyReferBack reports whether each choice refers to an earlier paragraph and needs no other remedy.
func allMerelyReferBack(choices []choice) bool {
	for _, c := range choices {
		if c.shownEarlierIn == nil || len(c.needed) > 0 {
			return false
		}
	}
	return true
}

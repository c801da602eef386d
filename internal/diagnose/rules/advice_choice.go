package rules

import (
	"cmp"
	"slices"

	"kstate/internal/util/term"
	"kstate/model"
)

// This file chooses which remedies an audit report shows.
//
// The report groups its findings into paragraphs, each usually a root cause and its effects. A
// paragraph may have thousands of findings, each with several remedies, so it shows just a few that
// together help the most findings (fewestRemedies). A remedy that an earlier paragraph already
// shows is replaced by a reference to that paragraph (chooseAll).
//
// A remedy is "tried" if it worked in a simulation. It is "tested" if, in addition, remedies of its
// kind have worked on real brokers.

// maxFixes is the most remedies that fewestRemedies picks for one group of findings.
const maxFixes = 3

// immediateFixBonus is the extra score of a command that fixes an error at once. It outweighs a
// remedy that helps more findings but has to wait, for example for a broker to start.
const immediateFixBonus = 1_000_000

// SortAdvice sorts list in place from least to most harmful, except that retiring a broker always
// comes last. It returns the remedies that worked in a simulation.
func SortAdvice(list []model.Advice) (tried []model.Remedy) {
	slices.SortStableFunc(list, func(a, b model.Advice) int {
		return cmp.Or(term.TrueLast(isRetirement(a), isRetirement(b)), model.LeastHarmFirst(a.Remedy, b.Remedy))
	})

	for i := range list {
		if list[i].Tried {
			tried = append(tried, list[i].Remedy)
		}
	}
	return tried
}

// makesRedundant reports whether r makes other redundant. For example, r may be identical to other, begin
// with all of its actions, or start all of the same brokers.
func makesRedundant(r, other *model.Remedy) bool {
	if r.ID() == other.ID() || (isFullRemedy(r) && extendsRemedy(r, other)) {
		return true
	}

	// A remedy that only saves logs is covered by any that contains the same step.
	if len(other.Order) == 1 && other.Order[0].Kind == model.ActionSaveLogs {
		return hasActionsOf(r, other)
	}

	// If both wait for replicas, r must wait for all of other's brokers.
	if awaitedBrokers(r) != nil && awaitedBrokers(other) != nil {
		return len(model.Without(awaitedBrokers(other), awaitedBrokers(r))) == 0
	}

	// If both start brokers, r must start all of other's brokers and do no more harm.
	if !onlyStarts(r) || !onlyStarts(other) || len(other.Act) == 0 || r.Worst() > other.Worst() {
		return false
	}
	for _, start := range other.Act {
		if !slices.Contains(r.Act, start) {
			return false
		}
	}
	return true
}

// onlyStarts reports whether r does nothing but start brokers, possibly after saving their logs.
func onlyStarts(r *model.Remedy) bool {
	if r.Kind == StartBroker {
		return true
	}
	return len(r.Order) == 2 && r.Order[0].Kind == model.ActionSaveLogs && r.Order[1].Kind == model.ActionStart
}

// awaitedBrokers returns the brokers that r waits for, if r simply waits for replicas to catch up.
// Otherwise it returns nil.
func awaitedBrokers(r *model.Remedy) []int32 {
	awaitsReplicas := r.Kind == AwaitReplica || r.Kind == AwaitMove
	if !awaitsReplicas || r.Order[0].Kind != model.ActionWait {
		return nil
	}
	return r.Order[0].Brokers
}

// waitForAll merges several remedies that wait for brokers to catch up. It returns a copy of base,
// extended to wait for more brokers. The extra brokers come from each finding's first remedy, if
// that remedy is of the same kind as base.
func waitForAll(base *model.Advice, findings []*model.Finding) *model.Advice {
	ids := slices.Clone(awaitedBrokers(&base.Remedy))
	for _, f := range findings {
		if first := &f.Advice[0]; first.Kind == base.Kind && first.Tested == base.Tested {
			ids = append(ids, model.Without(awaitedBrokers(&first.Remedy), ids)...)
		}
	}
	slices.Sort(ids)

	widened := awaitSync(base.Kind, ids...).Remedy(Target{})
	merged := *base
	merged.Key = widened.Key
	merged.Do = widened.Do
	merged.Order = widened.Order
	return &merged
}

// isFullRemedy reports whether r fixes a problem without losing records, lowering durability or
// undoing the operator's work.
func isFullRemedy(r *model.Remedy) bool { return !r.Retreat && r.Worst() < model.LosesRecords }

// fewestRemedies picks up to maxFixes remedies that together cover as many findings as possible. It
// picks a harmful remedy only if a finding has no safer one. It also returns the number of findings
// that still need a different remedy.
func fewestRemedies(findings []*model.Finding) (picked []model.Advice, uncoveredCount int) {
	uncovered := slices.DeleteFunc(slices.Clone(findings), func(f *model.Finding) bool { return f.Advice == nil })
	for len(picked) < maxFixes && len(uncovered) > 0 {
		best := mostHelpful(uncovered)
		if awaitedBrokers(&best.Remedy) != nil {
			best = waitForAll(best, uncovered)
		}

		// The new remedy may replace earlier picks, as well as covering findings.
		isRedundant := func(a model.Advice) bool { return makesRedundant(&best.Remedy, &a.Remedy) }
		picked = slices.DeleteFunc(picked, isRedundant)
		picked = append(picked, *best)
		uncovered = slices.DeleteFunc(uncovered, func(f *model.Finding) bool {
			return slices.ContainsFunc(f.Advice, isRedundant)
		})
	}

	SortAdvice(picked)
	return picked, len(uncovered)
}

// mostHelpful returns the remedy that helps with the most findings. It favours tested commands that
// fix an error immediately. The candidates are each finding's first remedy and any tested
// alternatives that do no more harm than the first.
func mostHelpful(findings []*model.Finding) (best *model.Advice) {
	score := map[model.RemedyKey]int{}
	for _, f := range findings {
		for i := range f.Advice {
			a := &f.Advice[i]
			isCandidate := i == 0 || (a.Tested && model.LeastHarmFirst(a.Remedy, f.Advice[0].Remedy) <= 0)
			if !isCandidate {
				continue
			}

			score[a.ID()]++
			worksAtOnce := a.Tested && a.Order[len(a.Order)-1].Command != ""
			if worksAtOnce && f.Severity == model.SeverityError {
				score[a.ID()] += immediateFixBonus
			}
			if best == nil || score[a.ID()] > score[best.ID()] {
				best = a
			}
		}
	}
	return best
}

// A choice holds the remedies selected for one paragraph of an audit report.
type choice struct {
	needed         []model.Advice // all are needed, because each fixes only some of the findings
	alternatives   []model.Advice // may be used instead of the one needed remedy
	retirement     *model.Remedy  // removes the paragraph's broker for good; set in at most one paragraph
	uncoveredCount int            // the number of findings that need yet another remedy

	// shownEarlierIn is an earlier paragraph that shows a remedy that is needed here too, or nil.
	shownEarlierIn *paragraph
	// justAbove is set if no other remedy is shown between shownEarlierIn and this paragraph.
	justAbove bool
}

// covers reports whether c already shows a, or a remedy that makes a redundant.
func (c choice) covers(a model.Advice) bool {
	covering := func(shown model.Advice) bool {
		// The command for a znode edit can run only once, so a must not repeat it as its first step.
		repeatsEdit := shown.Kind == EditZnode && extendsRemedy(&a.Remedy, &shown.Remedy)
		return repeatsEdit || makesRedundant(&shown.Remedy, &a.Remedy)
	}
	return slices.ContainsFunc(c.needed, covering) || slices.ContainsFunc(c.alternatives, covering)
}

// worthFixing returns the findings in p whose remedies are worth showing. Informational findings
// are omitted if p has any warnings or errors. Otherwise they are included only if their remedy is
// both useful and harmless.
func (p *paragraph) worthFixing() []*model.Finding {
	var worth []*model.Finding
	for _, f := range slices.Concat(p.effects, []*model.Finding{p.cause}) {
		if f == nil || f.Advice == nil {
			continue
		}
		if f.Severity != model.SeverityInfo || (p.severity == model.SeverityInfo && hasHarmlessFix(f)) {
			worth = append(worth, f)
		}
	}
	return worth
}

// hasHarmlessFix reports whether f's first remedy is both useful and harmless.
func hasHarmlessFix(f *model.Finding) bool {
	first := &f.Advice[0]

	// Nothing is simulated for pasted tool output, so these kinds count as useful anyway.
	isRoutine := first.Kind == ElectPreferred || first.Kind == BalanceLeaders || first.Kind == StartBroker
	isUseful := f.Fix != nil || isRoutine
	return isUseful && !first.Retreat && first.Worst() <= model.Harmless
}

// choose selects the remedies to show for the paragraph. If it selects just one, and that remedy is
// untested or has to wait for replication, it also offers alternatives.
func (p *paragraph) choose() (c choice) {
	findings := p.worthFixing()

	// If the root cause has a remedy, leave out effects whose own remedy is lossy or wasn't tried.
	// The operator should fix the cause before resorting to those.
	toFix := findings
	if p.cause != nil && p.cause.Advice != nil {
		toFix = slices.DeleteFunc(slices.Clone(findings), func(f *model.Finding) bool {
			first := &f.Advice[0]
			return f != p.cause && (!isFullRemedy(&first.Remedy) || !first.Tried)
		})
	}
	c.needed, c.uncoveredCount = fewestRemedies(toFix)
	if len(c.needed) != 1 {
		return c
	}

	chosen := &c.needed[0]
	isQuickFix := chosen.Tested && chosen.Kind != AddReplicas
	if isQuickFix || chosen.Else != nil {
		return c
	}

	for _, a := range distinctAdvice(findings) {
		// Lowering min.insync.replicas gets an extra place. It sorts after the full remedies, but
		// it is the only one that helps at once.
		limit := maxFixes - 1
		if a.Kind == LowerMinISR {
			limit++
		}
		if len(c.alternatives) >= limit {
			continue
		}
		if !makesRedundant(&chosen.Remedy, &a.Remedy) && !isReadOnly(&a.Remedy) && !isRetirement(a) {
			c.alternatives = append(c.alternatives, a)
		}
	}
	return c
}

func isReadOnly(r *model.Remedy) bool {
	return !slices.ContainsFunc(r.Order, func(a model.Action) bool { return a.Kind != model.ActionLook })
}

// distinctAdvice returns the findings' advice without duplicates, least harmful first.
func distinctAdvice(findings []*model.Finding) (list []model.Advice) {
	seen := map[model.RemedyKey]bool{}
	for _, f := range findings {
		for i := range f.Advice {
			if a := &f.Advice[i]; !seen[a.ID()] {
				seen[a.ID()] = true
				list = append(list, *a)
			}
		}
	}
	SortAdvice(list)
	return list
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
			if j := slices.IndexFunc(p.cause.Advice, isRetirement); j >= 0 {
				c.retirement = &p.cause.Advice[j].Remedy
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
	shownAt := func(a model.Advice) int {
		return slices.IndexFunc(earlier, func(other choice) bool { return other.covers(a) })
	}
	isShown := func(a model.Advice) bool { return shownAt(a) >= 0 }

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

// Advice returns the distinct remedies for all errors and warnings among the given findings. Each
// remedy lists its steps and any data loss in full. The remedies that WriteFindings prints come
// first, in the same order. The rest follow from least to most harmful.
func Advice(list []model.Finding) []model.Remedy {
	serious := slices.DeleteFunc(asOneOutage(paragraphs(list)), func(p *paragraph) bool {
		return p.severity == model.SeverityInfo
	})

	var printed []model.Advice
	var findings []*model.Finding
	for i, c := range chooseAll(serious) {
		printed = append(printed, c.needed...)
		printed = append(printed, c.alternatives...)
		findings = append(findings, serious[i].worthFixing()...)
	}

	remedies := []model.Remedy{}
	seen := map[model.RemedyKey]bool{}
	for _, a := range append(printed, distinctAdvice(findings)...) {
		if !seen[a.ID()] {
			seen[a.ID()] = true
			remedies = append(remedies, expandedRemedy(a.Remedy))
		}
	}
	return remedies
}

// expandedRemedy returns a copy of r with nothing abbreviated. It names every partition that may
// lose records, and lists the single commands of steps that were collapsed into one.
func expandedRemedy(r model.Remedy) model.Remedy {
	r.Loses = r.AllLosses
	r.More = 0

	var steps []model.Action
	for _, a := range r.Order {
		steps = append(steps, a.Steps()...)
	}
	r.Order = steps

	if r.Else != nil {
		r.Else = new(expandedRemedy(*r.Else))
	}
	return r
}

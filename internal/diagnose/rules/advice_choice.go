package rules

import (
	"cmp"
	"slices"

	"kstate/internal/util/term"
	"kstate/model"
)

// This file chooses among the remedies of findings what an audit advises.

// maxFixes is how many remedies a text has for one cause.
const maxFixes = 3

// immediateFixBonus is the weight of a command that helps now against an error: a broker may take long to start.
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

// includes reports whether the first remedy makes the second redundant. For example, the first may
// be identical to the second, begin with all of its actions, or start all of the same brokers.
func includes(r, other *model.Remedy) bool {
	if r.ID() == other.ID() || isFullRemedy(r) && continues(r, other) {
		return true
	}
	if len(other.Order) == 1 && other.Order[0].Kind == model.ActionSaveLogs {
		return hasActionsOf(r, other)
	}
	if awaitedBrokers(r) != nil && awaitedBrokers(other) != nil {
		return len(model.Without(awaitedBrokers(other), awaitedBrokers(r))) == 0
	}
	if !onlyStarts(r) || !onlyStarts(other) || len(other.Act) == 0 || r.Worst() > other.Worst() {
		return false
	}
	return !slices.ContainsFunc(other.Act, func(start model.Command) bool { return !slices.Contains(r.Act, start) })
}

// onlyStarts reports whether r does nothing but start brokers, possibly after saving their logs.
func onlyStarts(r *model.Remedy) bool {
	return r.Kind == StartBroker || len(r.Order) == 2 && r.Order[0].Kind == model.ActionSaveLogs && r.Order[1].Kind == model.ActionStart
}

// awaitedBrokers returns the brokers that r waits for, if r simply waits for replicas to catch up.
// Otherwise it returns nil.
func awaitedBrokers(r *model.Remedy) []int32 {
	if r.Kind != AwaitReplica && r.Kind != AwaitMove || r.Order[0].Kind != model.ActionWait {
		return nil
	}
	return r.Order[0].Brokers
}

// waitForAll merges several remedies that wait for brokers to catch up. It returns a copy of the
// given advice, extended to wait for more brokers. The extra brokers come from each finding's first
// remedy, if that remedy is of the same kind as the advice.
func waitForAll(one *model.Advice, findings []*model.Finding) *model.Advice {
	ids := slices.Clone(awaitedBrokers(&one.Remedy))
	for _, f := range findings {
		if a := &f.Advice[0]; a.Kind == one.Kind && a.Tested == one.Tested {
			ids = append(ids, model.Without(awaitedBrokers(&a.Remedy), ids)...)
		}
	}
	slices.Sort(ids)
	all, widened := *one, awaitSync(one.Kind, ids...).Remedy(Target{})
	all.Key, all.Do, all.Order = widened.Key, widened.Do, widened.Order
	return &all
}

// isFullRemedy reports whether r fixes a problem without losing records, lowering durability or
// undoing the operator's work.
func isFullRemedy(r *model.Remedy) bool { return !r.Retreat && r.Worst() < model.LosesRecords }

// fewestRemedies picks up to maxFixes remedies that together cover as many findings as possible. It
// picks a harmful remedy only if a finding has no safer one. It also returns the number of findings
// that still need a different remedy.
func fewestRemedies(findings []*model.Finding) (out []model.Advice, more int) {
	left := slices.DeleteFunc(slices.Clone(findings), func(f *model.Finding) bool { return f.Advice == nil })
	for len(out) < maxFixes && len(left) > 0 {
		best := mostHelpful(left)
		if awaitedBrokers(&best.Remedy) != nil {
			best = waitForAll(best, left)
		}
		included := func(a model.Advice) bool { return includes(&best.Remedy, &a.Remedy) }
		out = append(slices.DeleteFunc(out, included), *best)
		left = slices.DeleteFunc(left, func(f *model.Finding) bool { return slices.ContainsFunc(f.Advice, included) })
	}
	SortAdvice(out)
	return out, len(left)
}

// mostHelpful returns the remedy that helps with the most findings. It favours tested commands that
// fix an error immediately. The candidates are each finding's first remedy and any tested
// alternatives that do no more harm than the first.
func mostHelpful(findings []*model.Finding) (best *model.Advice) {
	helps := map[model.RemedyKey]int{}
	for _, f := range findings {
		for i := range f.Advice {
			a := &f.Advice[i]
			if i > 0 && (!a.Tested || model.LeastHarmFirst(a.Remedy, f.Advice[0].Remedy) > 0) {
				continue
			}
			helps[a.ID()]++
			if a.Tested && a.Order[len(a.Order)-1].Command != "" && f.Severity == model.SeverityError {
				helps[a.ID()] += immediateFixBonus
			}
			if best == nil || helps[a.ID()] > helps[best.ID()] {
				best = a
			}
		}
	}
	return best
}

// A choice holds the remedies selected for one paragraph of an audit report.
type choice struct {
	needed       []model.Advice // each for some of its findings
	alternatives []model.Advice
	retirement   *model.Remedy // of its broker, unless an earlier paragraph has that
	more         int           // findings that need something else
	sameAs       *paragraph    // an earlier one that has a remedy which is needed here too
	justAbove    bool          // no other remedy is between the two
}

// worthFixing returns the findings in p whose remedies are worth showing. Informational findings
// are omitted if p has any warnings or errors. Otherwise they are included only if their remedy is
// both useful and harmless.
func (p *paragraph) worthFixing() []*model.Finding {
	return slices.DeleteFunc(slices.Concat(p.effects, []*model.Finding{p.cause}), func(f *model.Finding) bool {
		if f == nil || f.Advice == nil {
			return true
		}
		first := &f.Advice[0]
		helps := f.Fix != nil || first.Kind == ElectPreferred || first.Kind == BalanceLeaders || first.Kind == StartBroker // of a paste, where nothing is tried
		return f.Severity == model.SeverityInfo && (p.severity != model.SeverityInfo || !helps || first.Retreat || first.Worst() > model.Harmless)
	})
}

// choose selects the remedies to show for the paragraph. If it selects just one, and that remedy is
// untested or has to wait for replication, it also offers alternatives.
func (p *paragraph) choose() (c choice) {
	findings := p.worthFixing()
	curable := findings
	if p.cause != nil && p.cause.Advice != nil { // fix the cause before trying lossy or untested remedies on its effects
		curable = slices.DeleteFunc(slices.Clone(findings), func(f *model.Finding) bool {
			return f != p.cause && (!isFullRemedy(&f.Advice[0].Remedy) || !f.Advice[0].Tried)
		})
	}
	c.needed, c.more = fewestRemedies(curable)
	if len(c.needed) != 1 || c.needed[0].Tested && c.needed[0].Kind != AddReplicas || c.needed[0].Else != nil {
		return c
	}
	for _, a := range distinctAdvice(findings) {
		room := maxFixes - 1
		if a.Kind == LowerMinISR { // it sorts after the full remedies, but is the only one that helps at once
			room++
		}
		if len(c.alternatives) < room && !includes(&c.needed[0].Remedy, &a.Remedy) && !isReadOnly(&a.Remedy) && !isRetirement(a) {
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
func chooseAll(all []*paragraph) []choice {
	choices := make([]choice, len(all))
	for i, p := range all {
		earlier := func(a model.Advice) int {
			has := func(b model.Advice) bool {
				sameEdit := b.Kind == EditZnode && continues(&a.Remedy, &b.Remedy) // its command can run only once
				return sameEdit || includes(&b.Remedy, &a.Remedy)
			}
			return slices.IndexFunc(choices[:i], func(c choice) bool {
				return slices.ContainsFunc(c.needed, has) || slices.ContainsFunc(c.alternatives, has)
			})
		}
		given := func(a model.Advice) bool { return earlier(a) >= 0 }
		c := p.choose()
		if j := slices.IndexFunc(c.needed, given); j >= 0 {
			at := earlier(c.needed[j])
			c.sameAs = all[at]
			c.justAbove = !slices.ContainsFunc(choices[at+1:i], func(between choice) bool { return between.sameAs == nil || len(between.needed) > 0 })
		}
		c.needed, c.alternatives = slices.DeleteFunc(c.needed, given), slices.DeleteFunc(c.alternatives, given)
		if p.cause != nil && !slices.ContainsFunc(choices[:i], func(c choice) bool { return c.retirement != nil }) {
			if j := slices.IndexFunc(p.cause.Advice, isRetirement); j >= 0 {
				c.retirement = &p.cause.Advice[j].Remedy
			}
		}
		choices[i] = c
	}
	return choices
}

// Advice returns the distinct remedies for all errors and warnings among the given findings. Each
// remedy lists its steps and any data loss in full. The remedies that WriteFindings prints come
// first, in the same order. The rest follow from least to most harmful.
func Advice(list []model.Finding) []model.Remedy {
	all := slices.DeleteFunc(asOneOutage(paragraphs(list)), func(p *paragraph) bool { return p.severity == model.SeverityInfo })
	var printed []model.Advice
	var findings []*model.Finding
	for i, c := range chooseAll(all) {
		printed = append(append(printed, c.needed...), c.alternatives...)
		findings = append(findings, all[i].worthFixing()...)
	}
	out, seen := []model.Remedy{}, map[model.RemedyKey]bool{}
	for _, a := range append(printed, distinctAdvice(findings)...) {
		if !seen[a.ID()] {
			seen[a.ID()] = true
			out = append(out, expandedRemedy(a.Remedy))
		}
	}
	return out
}

func expandedRemedy(r model.Remedy) model.Remedy {
	r.Loses, r.More = r.AllLosses, 0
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

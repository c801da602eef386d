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

// atOnce is the weight of a command that helps now against an error: a broker may take long to start.
const atOnce = 1_000_000

// SortAdvice puts the least harmful first and a retirement last, and returns the remedies that have helped on a copy.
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

// includes tells that a remedy is the other one, or begins with it, or starts or waits for all brokers that the other does.
func includes(r, other *model.Remedy) bool {
	if r.ID() == other.ID() || isFullRemedy(r) && continues(r, other) {
		return true
	}
	if len(other.Order) == 1 && other.Order[0].Kind == model.ActionSaveLogs {
		return hasActionsOf(r, other)
	}
	if awaited(r) != nil && awaited(other) != nil {
		return len(model.Without(awaited(other), awaited(r))) == 0
	}
	if !onlyStarts(r) || !onlyStarts(other) || len(other.Act) == 0 || r.Worst() > other.Worst() {
		return false
	}
	return !slices.ContainsFunc(other.Act, func(start model.Command) bool { return !slices.Contains(r.Act, start) })
}

// onlyStarts allows for saving the brokers' logs first.
func onlyStarts(r *model.Remedy) bool {
	return r.Kind == StartBroker || len(r.Order) == 2 && r.Order[0].Kind == model.ActionSaveLogs && r.Order[1].Kind == model.ActionStart
}

// awaited lists the brokers of a remedy that only waits for them; nil for others.
func awaited(r *model.Remedy) []int32 {
	if r.Kind != AwaitReplica && r.Kind != AwaitMove || r.Order[0].Kind != model.ActionWait {
		return nil
	}
	return r.Order[0].Brokers
}

// waitForAll widens a wait to the brokers for which other findings wait in the same way.
func waitForAll(one *model.Advice, findings []*model.Finding) *model.Advice {
	ids := slices.Clone(awaited(&one.Remedy))
	for _, f := range findings {
		if a := &f.Advice[0]; a.Kind == one.Kind && a.Tested == one.Tested {
			ids = append(ids, model.Without(awaited(&a.Remedy), ids)...)
		}
	}
	slices.Sort(ids)
	all, widened := *one, awaitSync(one.Kind, ids...).Remedy(Target{})
	all.Key, all.Do, all.Order = widened.Key, widened.Do, widened.Order
	return &all
}

// isFullRemedy tells that a remedy gives nothing up.
func isFullRemedy(r *model.Remedy) bool { return !r.Retreat && r.Worst() < model.LosesRecords }

// fewestRemedies are as few as possible that help with as many findings as possible. What does harm is only among
// them if nothing does less. more is the number of findings that need something else.
func fewestRemedies(findings []*model.Finding) (out []model.Advice, more int) {
	left := slices.DeleteFunc(slices.Clone(findings), func(f *model.Finding) bool { return f.Advice == nil })
	for len(out) < maxFixes && len(left) > 0 {
		best := mostHelpful(left)
		if awaited(&best.Remedy) != nil {
			best = waitForAll(best, left)
		}
		included := func(a model.Advice) bool { return includes(&best.Remedy, &a.Remedy) }
		out = append(slices.DeleteFunc(out, included), *best)
		left = slices.DeleteFunc(left, func(f *model.Finding) bool { return slices.ContainsFunc(f.Advice, included) })
	}
	SortAdvice(out)
	return out, len(left)
}

// mostHelpful looks at the first remedy of each finding, and at tested ones that are as good.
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
				helps[a.ID()] += atOnce
			}
			if best == nil || helps[a.ID()] > helps[best.ID()] {
				best = a
			}
		}
	}
	return best
}

// choice is what a text advises for a paragraph.
type choice struct {
	needed       []model.Advice // each for some of its findings
	alternatives []model.Advice
	retirement   *model.Remedy // of its broker, unless an earlier paragraph has that
	more         int           // findings that need something else
	sameAs       *paragraph    // an earlier one that has a remedy which is needed here too
	justAbove    bool          // no other remedy is between the two
}

// worthFixing leaves out mere infos among worse findings.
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

// choose gives alternatives only if it is not sure that the first remedy helps, or that has to copy data first.
func (p *paragraph) choose() (c choice) {
	findings := p.worthFixing()
	curable := findings
	if p.cause != nil && p.cause.Advice != nil { // nothing is given up or guessed for an effect before its cause is cured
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
		if a.Kind == LowerMinISR { // it sorts after the cures, but is the only one that helps at once
			room++
		}
		if len(c.alternatives) < room && !includes(&c.needed[0].Remedy, &a.Remedy) && !onlyLooks(&a.Remedy) && !isRetirement(a) {
			c.alternatives = append(c.alternatives, a)
		}
	}
	return c
}

func onlyLooks(r *model.Remedy) bool {
	return !slices.ContainsFunc(r.Order, func(a model.Action) bool { return a.Kind != model.ActionLook })
}

// distinctAdvice has the least harmful first.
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

// chooseAll gives each remedy to the first paragraph that has it.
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

// Advice lists the remedies for all errors and warnings, each once and with all its losses and steps: those of
// the text in its order, and then the others, the least harmful first.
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
			out = append(out, inFull(a.Remedy))
		}
	}
	return out
}

func inFull(r model.Remedy) model.Remedy {
	r.Loses, r.More = r.AllLosses, 0
	var steps []model.Action
	for _, a := range r.Order {
		steps = append(steps, a.Steps()...)
	}
	r.Order = steps
	if r.Else != nil {
		r.Else = new(inFull(*r.Else))
	}
	return r
}

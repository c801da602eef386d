package audit

import (
	"cmp"
	"slices"
	"sync"

	"kstate/internal/diagnose/rules"
	"kstate/model"
)

// AddRemedies stores remedies in each finding in list, least harmful first. The remedies are
// simulated on a partial copy of the cluster. If a finding's partition isn't in that copy, the
// finding gets only remedies that need no simulation.
func (a *Audit) AddRemedies(list []model.Finding) {
	open := make([]*model.Finding, 0, len(list))
	for i := range list {
		if f := &list[i]; !f.OfFrame {
			f.Advice = nil
			open = append(open, f)
		}
	}
	j := a.newJudge(list)
	defer j.close()
	for _, same := range a.checker.GroupForRemedies(open) {
		for _, p := range a.checker.Proposals(same) {
			j.offer(&p, same)
		}
	}
	for _, f := range open {
		f.Fix = rules.SortAdvice(f.Advice)
		untriedMove := f.InProgress && f.Fix == nil && f.Is(rules.ReassignmentInProgress, rules.ReassignmentThrottled)
		for _, a := range f.Advice {
			if !a.Tried && (rules.Of(f).BeyondCopies || untriedMove) {
				f.Fix = append(f.Fix, a.Remedy)
			}
		}
	}
}

// offer adds p as advice to each finding that it would help resolve. It simulates p first if possible.
func (j *judge) offer(p *rules.Proposal, findings []*model.Finding) {
	if p.For != nil {
		findings = []*model.Finding{p.For}
	}
	ruled := sync.OnceValue(func() *ruling { return j.ruleOn(p.Plan) })
	untried := sync.OnceValue(func() model.Advice {
		a := j.untriedAdvice(p.Plan)
		a.Kind = cmp.Or(p.Named, a.Kind)
		return a
	})
	if !p.Triable() {
		for _, f := range findings {
			if !p.LastResort || !hasFullRemedy(f) {
				give(f, untried())
			}
		}
		return
	}
	b := j.sandboxFor(p.Plan)
	for _, f := range findings {
		topic := f.About().Topic
		f.LeftOut = f.Partition != "" && b.before.View().Topic(topic) == nil && b.whole.View().Topic(topic) != nil
		switch {
		case p.LastResort && hasFullRemedy(f):
		case !f.LeftOut && !b.checker.Reached(f) && b.helps(ruled(), f):
			give(f, ruled().advice())
		case p.Proven:
			give(f, untried())
		}
	}
}

func hasFullRemedy(f *model.Finding) bool {
	return slices.ContainsFunc(f.Advice, func(a model.Advice) bool { return a.Tried && a.Worst() == model.Harmless })
}

// give appends the given advice to f unless f already has it. If f's severity is SeverityInfo, it
// skips advice that would do disproportionate harm.
func give(f *model.Finding, a model.Advice) {
	known := slices.ContainsFunc(f.Advice, func(other model.Advice) bool { return other.ID() == a.ID() })
	onlyWarns := !a.Tried && a.Worst() == model.HarmsWrites // as of every restart beside a topic with one replica
	if !known && (f.Severity != model.SeverityInfo || a.Retreat || a.Worst() == model.Harmless || onlyWarns) {
		f.Advice = append(f.Advice, a)
	}
}

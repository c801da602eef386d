package audit

import (
	"slices"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/rules"
	"kstate/model"
)

const (
	maxFixes     = 3  // remedies for one finding
	maxExplained = 20 // findings that are explained one by one
)

// AddRemedies finds out what helps, and notes it with each finding. The least harmful comes first. It
// tries that on a copy of the topics in question, and on at most 2,000 partitions; the findings about
// others get no remedy.
func (a *Audit) AddRemedies(list []model.Finding) {
	if a.Cluster.Pasted() { // too little is known for a copy
		return
	}
	if !a.Cluster.View().KRaft { // a copy has no KRaft controller
		a.addProposed(list)
	}
	a.addExplained(list)
	for i := range list {
		slices.SortStableFunc(list[i].Fix, model.LeastHarmFirst)
		list[i].Fix = list[i].Fix[:min(len(list[i].Fix), maxFixes)]
	}
}

// effect is what a proposal does to a list of findings.
type effect struct {
	*ruling // nil if it helps with none
	reached map[*model.Finding]bool
	remedy  *model.Remedy // once it has been approved
}

// addProposed tries what the rules propose. One proposal can help with many findings.
func (a *Audit) addProposed(list []model.Finding) {
	if !slices.ContainsFunc(list, func(f model.Finding) bool { return rules.Of(&f).Remedies != nil }) {
		return
	}
	j := a.newJudge(a.questionOf(list))
	defer j.close()
	if j.present == nil {
		return // nobody can tell what the present controller would do
	}
	open := unreached(j.before, list)
	effects := map[string]*effect{}
	for _, same := range rules.GroupByKind(open) {
		for _, propose := range rules.Of(same[0]).Remedies {
			for _, p := range propose(a.checker, same) {
				key := stepsKey(p.Steps)
				if effects[key] == nil {
					effects[key] = j.effectOn(open, p.Advice)
				}
				for _, f := range same {
					j.note(f, &p, effects[key])
				}
			}
		}
	}
}

// unreached lists the findings with a goal that a part of the cluster does not meet already. It marks
// those that are left out of the part.
func unreached(before *state.Cluster, list []model.Finding) (open []*model.Finding) {
	checker := rules.OfCluster(before)
	for i := range list {
		f := &list[i]
		f.LeftOut = f.Partition != "" && before.View().Topic(f.About().Topic) == nil
		if goal := rules.Of(f).Goal; !f.LeftOut && goal != nil && !goal(checker, f) {
			open = append(open, f)
		}
	}
	return open
}

func (j *judge) effectOn(open []*model.Finding, a model.Advice) *effect {
	r := j.rule(a)
	if r == nil || !r.active {
		return &effect{}
	}
	e := &effect{ruling: r, reached: map[*model.Finding]bool{}}
	after := rules.OfCluster(j.clusterOf(r.outcome))
	for _, f := range open {
		e.reached[f] = rules.Of(f).Goal(after, f) && !r.leavesDead(f.About())
	}
	return e
}

// leavesDead tells whether a subject only looks well afterwards.
func (o *outcome) leavesDead(s model.Subject) bool {
	if s.Kind == model.PartitionSubject || s.Kind == model.ReplicaSubject {
		return o.dead[model.TP(s.Topic, s.Partition)]
	}
	for tp := range o.dead {
		if s.Kind == model.TopicSubject && tp.Topic == s.Topic {
			return true
		}
	}
	return false
}

// note gives a finding a proposal that has reached its goal.
func (j *judge) note(f *model.Finding, p *rules.Proposal, e *effect) {
	harmless := slices.ContainsFunc(f.Fix, func(r model.Remedy) bool { return r.Worst() == model.Harmless })
	if !e.reached[f] || p.LastResort && harmless || p.Topic != "" && p.Topic != f.About().Topic {
		return
	}
	if p.Single != nil {
		about := f.About()
		f.Fix = append(f.Fix, j.approveSingle(model.TP(about.Topic, about.Partition), p, e.ruling))
		return
	}
	if e.remedy == nil {
		e.remedy = new(j.approve(p.Advice, e.safeguard, &e.harm).Remedy)
	}
	f.Fix = append(f.Fix, *e.remedy)
}

// approveSingle gives one partition the safeguard only if it needs that.
func (j *judge) approveSingle(tp model.TopicPartition, p *rules.Proposal, r *ruling) model.Remedy {
	plain, guarded := r.plain.harm.to(tp), r.harm.to(tp)
	if guarded.less(&plain) {
		return j.approve(p.Single(tp), r.safeguard, &guarded).Remedy
	}
	return j.approve(p.Single(tp), rules.Safeguard{}, &plain).Remedy
}

// addExplained takes what kstate why advises, for those findings that nothing has helped with.
func (a *Audit) addExplained(list []model.Finding) {
	left := maxExplained
	for i := range list {
		f := &list[i]
		if f.Fix != nil || f.Because != "" || f.Severity == model.SeverityInfo && rules.KindOf(f) != rules.ReassignmentThrottled {
			continue
		}
		if left--; left < 0 {
			return
		}
		e, err := a.Explain(f.About())
		if err != nil {
			continue
		}
		for j := range e.Causes {
			if x := &e.Causes[j]; f.Fix == nil && rules.Explains(x, f) {
				f.Fix = x.Fix
			}
		}
	}
}

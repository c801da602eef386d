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

// AddRemedies finds out what helps, and notes it with each finding. What loses nothing comes first. It
// tries that on a copy of the topics in question, and on at most 2,000 partitions; the findings about
// others get no remedy.
func (a *Audit) AddRemedies(list []model.Finding) {
	if !a.Cluster.View().KRaft { // a copy has no KRaft controller
		a.addProposed(list)
	}
	a.addExplained(list)
	for i := range list {
		slices.SortStableFunc(list[i].Fix, harmlessFirst)
	}
}

// effect is what a proposal does to a list of findings.
type effect struct {
	reached map[*model.Finding]bool
	lost    []string
	loses   map[string]bool // the same, as a set
}

// addProposed tries what the rules propose. One proposal can help with many findings.
func (a *Audit) addProposed(list []model.Finding) {
	if !slices.ContainsFunc(list, func(f model.Finding) bool { return rules.Of(&f).Remedies != nil }) {
		return
	}
	j := a.newJudge(partForFindings(a.Snapshot, list))
	defer j.close()
	if j.present == nil {
		return // nobody can tell what the present controller would do
	}
	open := unreached(j.part, list)
	effects := map[string]*effect{}
	for _, same := range rules.GroupByKind(open) {
		for _, propose := range rules.Of(same[0]).Remedies {
			for _, p := range propose(a.checker, same) {
				p.Advice = a.checker.WithPrerequisites(p.Advice)
				key := stepsKey(p.Steps)
				if effects[key] == nil {
					effects[key] = j.effectOn(open, p.Steps)
				}
				for _, f := range same {
					j.note(f, &p, effects[key])
				}
			}
		}
	}
}

// unreached lists the findings with a goal that a part of the cluster does not meet already.
func unreached(part *state.Snapshot, list []model.Finding) (open []*model.Finding) {
	before := state.ClusterOf(part)
	checker := rules.OfCluster(before)
	for i := range list {
		f := &list[i]
		if f.Partition != "" && before.View().Topic(f.About().Topic) == nil {
			continue // left out of the part
		}
		if goal := rules.Of(f).Goal; goal != nil && !goal(checker, f) {
			open = append(open, f)
		}
	}
	return open
}

func (j *judge) effectOn(open []*model.Finding, steps []model.Change) *effect {
	o, err := j.try(steps)
	if err != nil || !o.active {
		return &effect{}
	}
	e := &effect{reached: map[*model.Finding]bool{}, lost: o.lost, loses: setOf(o.lost)}
	after := rules.OfCluster(state.ClusterOf(o.after))
	for _, f := range open {
		if rules.Of(f).Goal(after, f) {
			e.reached[f] = true
		}
	}
	return e
}

// note gives a finding a proposal that has reached its goal.
func (j *judge) note(f *model.Finding, p *rules.Proposal, e *effect) {
	harmless := slices.ContainsFunc(f.Fix, func(r model.Remedy) bool { return len(r.Loses) == 0 })
	if !e.reached[f] || len(f.Fix) == maxFixes || p.LastResort && harmless {
		return
	}
	advice, lost := p.Advice, e.lost
	if p.Single != nil {
		about := f.About()
		advice, lost = p.Single(model.TP(about.Topic, about.Partition)), nil
		if e.loses[f.Partition] {
			lost = []string{f.Partition}
		}
	}
	f.Fix = append(f.Fix, j.approve(advice, lost).Remedy)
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
				f.Fix = x.Fix[:min(len(x.Fix), maxFixes)]
			}
		}
	}
}

// partForFindings leaves out the topics that no finding is about, those that keep every controller from
// starting, and others if there are too many. It keeps each topic that can lose records or stops brokers.
func partForFindings(f *state.Snapshot, list []model.Finding) *state.Snapshot {
	wanted, risky, blamed := map[string]bool{}, map[string]bool{}, map[string]bool{}
	for i := range list {
		x := &list[i]
		if rules.KindOf(x) == rules.ControllerCannotStart {
			blamed[x.Path] = true
			continue
		}
		if tp, err := model.ParseTopicPartition(x.Partition); err == nil && x.Partition != "" {
			wanted[tp.Topic] = true
			risky[tp.Topic] = risky[tp.Topic] || rules.KindOf(x) == rules.UncleanElectionImminent
		}
		wanted[x.Topic] = true
		risky[x.Topic] = risky[x.Topic] || rules.KindOf(x) == rules.SettingStopsBrokers
		wanted[model.ParsePath(x.Path).Topic] = true
	}
	left := maxTried
	if topics := f.Znodes.Find(model.TopicsPath); topics != nil {
		for topic, n := range topics.Children() {
			if left <= 0 && !risky[topic] || blamed[model.TopicPath(topic)] {
				wanted[topic] = false
			}
			if partitions := n.Child("partitions"); wanted[topic] && partitions != nil {
				left -= partitions.Len()
			}
		}
	}
	out := f.OnlyTopics(func(topic string) bool { return wanted[topic] })
	for path := range blamed {
		out.Znodes.Remove(path)
	}
	return out
}

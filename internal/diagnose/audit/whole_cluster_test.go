package audit

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/whatif"
	"kstate/internal/testkit/rounds"
	"kstate/model"
)

// withTopicsAtRisk adds partitions that lose records if the wrong broker starts first, or the controller changes.
func withTopicsAtRisk(snap *state.Snapshot, r *rand.Rand) *state.Snapshot {
	const absent = 77
	c, brokers := &cluster{snap.Fork()}, state.ClusterOf(snap).Brokers()
	for i, name := range []string{"a-at-risk", "z-at-risk"} {
		c.assign(name, byte(200+i), fmt.Sprintf(`"0":[%d,%d]`, absent, brokers[r.IntN(len(brokers))].ID))
		c.lead(name, model.NoLeader, 0, fmt.Sprint(absent))
		c.set("topics/"+name, model.UncleanSetting, fmt.Sprint(r.IntN(4) > 0))
	}
	return c.Snapshot
}

// allAdvice is that of audit, of the monitor and of why, with room for one partition on a copy, and that for a paste.
func allAdvice(t *testing.T, snap *state.Snapshot, r *rand.Rand) (all []model.Advice) {
	a := auditOf(t, snap)
	a.maxPartitions = 1
	list := a.Check()
	a.AddRemedies(list)
	all = untestedAdvice(a, list)
	if pasted := pasteOf(snap); pasted != nil {
		byPaste := auditOf(t, pasted)
		findings := byPaste.Check()
		byPaste.AddRemedies(findings)
		all = append(all, untestedAdvice(byPaste, findings)...)
	}
	for i := range all {
		all[i].Steps = printedChanges(&all[i].Remedy, a.Cluster)
	}
	if e, err := a.Explain(list[r.IntN(len(list))].About()); err == nil {
		list = append(list, e.Problems...)
	}
	var m Monitor
	m.Check(snap, &model.Frame{})
	m.audit.maxPartitions = 1
	monitored := m.znodeFindings
	m.Try()
	for _, f := range slices.Concat(list, monitored) {
		all = append(all, filter(f.Advice, func(a model.Advice) bool { return a.Tried })...)
	}
	return all
}

// lostOnTheWholeCluster is empty if no controller gets to elect anybody.
func lostOnTheWholeCluster(t *testing.T, snap *state.Snapshot, a *model.Advice) []string {
	steps := a.Steps
	whole := state.ClusterOf(snap)
	c, err := whatif.Adopt(snap, whole)
	if err == nil {
		if err := c.Change(steps...); err != nil && a.Tried { // the steps of untested advice lack its repairs
			t.Errorf("the whole cluster refuses %+v: %v", steps, err)
		}
	} else if !slices.ContainsFunc(steps, func(s model.Change) bool { return s.EndsController(whole.Controller().ID) || s.Do == "broker_up" }) {
		return nil
	} else if c, err = whatif.Successor(snap, whole, steps); err != nil {
		return nil
	}
	defer c.Close()
	return whatif.Names(c.Lost())
}

// The broken clusters raise every kind of finding, so this guards the remedies of each rule.
func TestNoRemedyLosesMoreOnTheWholeClusterThanItSays(t *testing.T) {
	const maxZnodes = 120
	clusters, followed := sampleOf(brokenClusters(t)), 0
	for seed := range uint64(rounds.Of(1, 10)) {
		r := rand.New(rand.NewPCG(seed, 0))
		for _, name := range slices.Sorted(maps.Keys(clusters)) {
			snap := clusters[name]
			if s := state.ClusterOf(snap); snap.Znodes.Len() > maxZnodes || s.CheckFacts(state.AllFacts) != nil || len(s.Brokers()) == 0 {
				continue
			}
			snap = withTopicsAtRisk(snap, r)
			done := map[string]bool{}
			for _, a := range allAdvice(t, snap, r) {
				if done[a.Do+a.Price] || a.Steps == nil {
					continue
				}
				done[a.Do+a.Price] = true
				followed++
				for _, lost := range lostOnTheWholeCluster(t, snap, &a) {
					if !slices.Contains(a.AllLosses, lost) {
						t.Errorf("%s, seed %d: %q loses records of %s, and says %q", name, seed, a.Do, lost, a.Price)
					}
				}
			}
		}
	}
	if followed < len(clusters) {
		t.Errorf("only %d remedies were followed", followed)
	}
}

package audit

import (
	"sync"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/rules"
)

// objectionToStop is rules.Facts.ObjectionToStop. It has a checker of its own, with these facts, because the audit's
// checker may ask in the middle of its rules.
func (a *Audit) objectionToStop(facts rules.Facts) func(id int32) string {
	judged := sync.OnceValue(func() *Result {
		own := *a
		own.checker = rules.OfCluster(a.Cluster).With(facts)
		return &Result{&own, own.checker.ClusterFindings()}
	})
	return func(id int32) string {
		if a.Cluster.Pasted() || a.Cluster.CheckFacts(state.ZooKeeperMode) != nil {
			return ""
		}
		return judged().nobodyActs([]int32{id})
	}
}

package audit

import (
	"sync"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/rules"
)

// objectionToStop returns the function for rules.Facts.ObjectionToStop. The function uses a separate checker
// with the given facts, because the audit's own checker may call it while running its rules.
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
		return judged().failoverObstacle([]int32{id})
	}
}

package audit

import (
	"context"
	"sync"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/rules"
	"kstate/model/finding"
)

// This file checks whether a simulated plan has worked, by running the rules on the cluster that it left.

// resolves reports whether e's plan is acceptable, and resolved f when it was simulated.
func (s *sandbox) resolves(e *evaluation, f *finding.Finding) bool {
	goalReached := e.err == nil && s.stateAfter(e.outcome).checker().HasResolved(f)

	// A topic or partition isn't fixed while a broker rejects the controller's requests for it. A
	// finding about controller startup needs only the controller to start.
	return goalReached && (f.Is(rules.ControllerCannotStart) || !e.leavesRejected(f.About()))
}

// A simulatedState holds the decoded state of the cluster after a simulated plan, and a checker for it.
type simulatedState struct {
	outcome *outcome
	cluster *state.Cluster
	checker func() *rules.Checker // creates the checker on first use
}

// stateAfter returns the decoded cluster for o. It caches only the latest result, which is almost
// always the one needed next.
func (s *sandbox) stateAfter(o *outcome) *simulatedState {
	if s.cachedState.outcome != o {
		cluster := state.ClusterOf(o.after)
		s.cachedState = simulatedState{
			outcome: o,
			cluster: cluster,
			checker: sync.OnceValue(func() *rules.Checker { return s.checkerOf(o.after, cluster) }),
		}
	}
	return &s.cachedState
}

// checkerOf returns a checker for the cluster that resulted from a plan. It skips the search for
// znodes that block controller startup if the original cluster had none. A plan that introduced one
// would already have failed.
func (s *sandbox) checkerOf(snap *state.Snapshot, cluster *state.Cluster) *rules.Checker {
	if len(s.startupBlockers) > 0 {
		if a, err := prepareDecoded(context.Background(), snap, cluster); err == nil {
			return a.checker
		}
	}
	return newAudit(snap, cluster, s.startupBlockers).checker
}

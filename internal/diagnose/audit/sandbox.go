package audit

import (
	"context"
	"sync"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/rules"
	"kstate/internal/diagnose/whatif"
	"kstate/model"
)

// A sandbox holds the part of a cluster on which plans are simulated. Each simulation runs on a
// fresh copy of the part (see sandbox.try).
type sandbox struct {
	// The real cluster.
	whole           *state.Cluster
	startupBlockers []state.ZnodeError // the znodes that keep a new controller from starting

	// The part that is simulated, before any plan is applied.
	part    whatif.Part
	before  *state.Cluster // part, decoded
	checker *rules.Checker // runs the rules on before

	// controller simulates the running controller. It is nil if there is none that can be copied.
	controller *whatif.Copy
	// baseline returns the effects of a controller failover with no plan applied, or nil if no
	// controller could start. Plans are not blamed for these effects.
	baseline func() *whatif.Difference
	// controllerIsBehind is set if the running controller has stopped or has skipped work.
	controllerIsBehind bool

	// assumption is set in the sandboxes that alternatives returns. It is the guess about an
	// unknown setting that this sandbox treats as wrong.
	assumption state.Assumption

	cachedAlternatives []*sandbox     // nil until alternatives is first called
	cachedState        simulatedState // the latest result of stateAfter
}

// A simulatedState holds the decoded state of the cluster after a simulated plan, and a checker for it.
type simulatedState struct {
	outcome *outcome
	cluster *state.Cluster
	checker func() *rules.Checker // creates the checker on first use
}

// newSandbox returns a sandbox for a part of the whole cluster. The caller must close it.
func newSandbox(part whatif.Part, whole *state.Cluster, startupBlockers []state.ZnodeError) *sandbox {
	before := state.ClusterOf(part.Snapshot)
	b := &sandbox{
		whole:              whole,
		startupBlockers:    startupBlockers,
		part:               part,
		before:             before,
		checker:            newAudit(part.Snapshot, before, startupBlockers).checker,
		controllerIsBehind: isControllerBehind(whole),
	}

	b.baseline = sync.OnceValue(func() *whatif.Difference {
		return b.effectsOfFailover(whatif.Successor(part.Snapshot, whole, nil))
	})
	if controller, err := whatif.Adopt(part.Snapshot, whole); err == nil {
		b.controller = controller
	}
	return b
}

// isControllerBehind reports whether c's controller has stopped or has skipped work.
func isControllerBehind(c *state.Cluster) bool {
	backlog := c.Backlog()
	return backlog.ControllerStopped() ||
		backlog.Tasks(state.Overdue, state.Neglected) != nil ||
		backlog.ControllerEdited() != state.RoleUnedited ||
		c.LostWatch() != ""
}

// canCopyController reports whether the cluster has a running controller that can be simulated.
func (b *sandbox) canCopyController() bool { return b.controller != nil }

// startupWasBlocked reports whether a new controller would fail to start with no plan applied.
func (b *sandbox) startupWasBlocked() bool { return b.baseline() == nil }

func (b *sandbox) close() {
	if b.canCopyController() {
		b.controller.Close()
	}
	for _, alternative := range b.cachedAlternatives {
		alternative.close()
	}
}

// alternatives returns sandboxes for the same part of the cluster, with unknown settings switched
// to their other values. They are closed together with b.
func (b *sandbox) alternatives() []*sandbox {
	if b.cachedAlternatives != nil {
		return b.cachedAlternatives
	}

	b.cachedAlternatives = []*sandbox{}
	for _, variant := range state.Alternatives(b.part.Snapshot, b.whole) {
		alternative := newSandbox(whatif.Part{Snapshot: variant.Snapshot}, variant.Cluster, b.startupBlockers)
		alternative.assumption = variant.Assumption
		b.cachedAlternatives = append(b.cachedAlternatives, alternative)
	}
	return b.cachedAlternatives
}

// omits reports whether f is about an existing topic's partition that the sandbox leaves out.
func (b *sandbox) omits(f *model.Finding) bool {
	topic := f.About().Topic
	return f.Partition != "" && b.before.View().Topic(topic) == nil && b.whole.View().Topic(topic) != nil
}

// resolves reports whether r's plan is acceptable, and resolved f when it was simulated.
func (b *sandbox) resolves(r *ruling, f *model.Finding) bool {
	goalReached := r.err == nil && b.stateAfter(r.outcome).checker().Reached(f)
	return goalReached && (f.Is(rules.ControllerCannotStart) || !r.leavesRejected(f.About()))
}

// stateAfter returns the decoded cluster for o. It caches only the latest result, which is almost
// always the one needed next.
func (b *sandbox) stateAfter(o *outcome) *simulatedState {
	if b.cachedState.outcome != o {
		cluster := state.ClusterOf(o.after)
		b.cachedState = simulatedState{
			outcome: o,
			cluster: cluster,
			checker: sync.OnceValue(func() *rules.Checker { return b.checkerOf(o.after, cluster) }),
		}
	}
	return &b.cachedState
}

// checkerOf returns a checker for the cluster that resulted from a plan. It skips the search for
// znodes that block controller startup if the original cluster had none. A plan that introduced one
// would already have failed.
func (b *sandbox) checkerOf(snap *state.Snapshot, cluster *state.Cluster) *rules.Checker {
	if len(b.startupBlockers) > 0 {
		if a, err := prepareDecoded(context.Background(), snap, cluster); err == nil {
			return a.checker
		}
	}
	return newAudit(snap, cluster, b.startupBlockers).checker
}

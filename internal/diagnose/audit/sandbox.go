package audit

import (
	"sync"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/rules"
	"kstate/internal/diagnose/whatif"
	"kstate/model/finding"
)

// A sandbox holds the starting point for simulating plans, which are the actions behind remedies.
// To keep simulations fast, it holds only part of the cluster. Each simulation runs on a fresh copy
// of that part (see sandbox.try), so plans don't affect each other.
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
	// baseline simulates a controller failover with no plan applied, on first use.
	baseline func() baseline
	// controllerIsBehind is set if the running controller has stopped or has skipped work.
	controllerIsBehind bool

	// These are caches, filled on first use.
	cachedAlternatives []alternative  // see alternatives
	cachedState        simulatedState // see stateAfter
}

// newSandbox returns a sandbox for a part of the whole cluster. The caller must close it.
func newSandbox(part whatif.Part, whole *state.Cluster, startupBlockers []state.ZnodeError) *sandbox {
	before := state.ClusterOf(part.Snapshot)
	s := &sandbox{
		whole:              whole,
		startupBlockers:    startupBlockers,
		part:               part,
		before:             before,
		checker:            newAudit(part.Snapshot, before, startupBlockers).checker,
		controllerIsBehind: isControllerBehind(whole),
	}

	s.baseline = sync.OnceValue(s.simulateBaseline)
	if controller, err := whatif.Adopt(part.Snapshot, whole); err == nil {
		s.controller = controller
	}
	return s
}

// A baseline is the result of a controller failover with no plan applied. Plans are not blamed for
// its effects.
type baseline struct {
	effects          *whatif.Difference // empty if startup is blocked
	startupIsBlocked bool
}

func (s *sandbox) simulateBaseline() baseline {
	sim, err := whatif.Successor(s.part.Snapshot, s.whole, nil)
	if err != nil {
		return baseline{effects: &whatif.Difference{}, startupIsBlocked: true}
	}
	defer sim.Close()
	return baseline{effects: sim.Since(s.before)}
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
func (s *sandbox) canCopyController() bool { return s.controller != nil }

// startupWasBlocked reports whether a new controller would fail to start with no plan applied.
func (s *sandbox) startupWasBlocked() bool { return s.baseline().startupIsBlocked }

func (s *sandbox) close() {
	if s.canCopyController() {
		s.controller.Close()
	}
	for _, alt := range s.cachedAlternatives {
		alt.sandbox.close()
	}
}

// An alternative is a sandbox in which a setting that kstate had to guess has another value.
type alternative struct {
	sandbox    *sandbox
	wrongGuess state.Assumption // the guess that doesn't hold in this sandbox
}

// alternatives returns the alternatives for the same part of the cluster. They are closed together with s.
func (s *sandbox) alternatives() []alternative {
	if s.cachedAlternatives != nil {
		return s.cachedAlternatives
	}

	s.cachedAlternatives = []alternative{} // not nil, so that an empty result is cached too
	for _, variant := range state.Alternatives(s.part.Snapshot, s.whole) {
		s.cachedAlternatives = append(s.cachedAlternatives, alternative{
			sandbox:    newSandbox(whatif.Part{Snapshot: variant.Snapshot}, variant.Cluster, s.startupBlockers),
			wrongGuess: variant.Assumption,
		})
	}
	return s.cachedAlternatives
}

// omits reports whether f is about an existing topic's partition that the sandbox leaves out.
func (s *sandbox) omits(f *finding.Finding) bool {
	topic := f.About().Topic
	return f.Partition != "" && s.before.View().Topic(topic) == nil && s.whole.View().Topic(topic) != nil
}

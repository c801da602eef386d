package audit

import (
	"errors"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/rules"
	"kstate/internal/diagnose/whatif"
	"kstate/model"
	"kstate/model/znode"
)

// A plan is tried on a copy of the cluster in three steps:
//
//  1. Apply the plan, and record its immediate effects.
//  2. Simulate a controller failover. Some harm shows only then, because a new controller rereads
//     all the znodes and acts on them.
//  3. Subtract the baseline, which is what a failover would have done without the plan.
//
// The plan fails if it takes a partition offline, or if it leaves the cluster without a controller
// when it could have one before, or with one that never becomes idle. Any other damage is
// recorded as the plan's harm.

// try simulates p, followed by a controller failover. It returns an error if the plan fails.
func (s *sandbox) try(p rules.Plan) (*outcome, error) {
	sim, err := s.apply(p)
	if err != nil {
		return nil, err
	}
	defer sim.Close()
	if s.canCopyController() && !sim.Active() {
		return nil, errors.New("there would be no controller")
	}

	o := &outcome{after: sim.Snapshot(), rejected: map[model.TopicPartition]bool{}}
	effects, err := s.effectsOf(p, sim, o)
	if err != nil {
		return nil, err
	}
	if s.causesEndlessWork(effects) {
		return nil, errors.New(whatif.NeverIdle)
	}
	if err := s.recordHarm(o, effects); err != nil {
		return nil, err
	}

	// Rejected requests don't count as harm while the running controller stays. Unlike its simulated
	// copy, that controller leaves alone the partitions that it already has in memory.
	if s.canCopyController() && !s.checker.EndsController(p) {
		o.harm.rejecting = nil
	}
	return o, nil
}

// apply applies p to a copy of the cluster, under the running controller if that can be copied.
// The caller must close the copy, unless there is an error.
func (s *sandbox) apply(p rules.Plan) (*whatif.Copy, error) {
	needsController := p.Has(rules.MoveController) && !p.Has(rules.StartBroker)
	if needsController && s.whole.Controller().ID < 0 {
		return nil, errors.New("there is no controller")
	}

	// If the plan replaces a controller with unfinished work, the simulation starts with the next
	// controller. A copy of the running one would already have finished the work.
	replacesStuckController := s.controllerIsBehind && s.checker.EndsController(p)
	switch {
	case s.canCopyController() && !replacesStuckController:
		sim := s.controller.Fork()
		if err := sim.Change(p.Changes()...); err != nil {
			sim.Close()
			return nil, err
		}
		return sim, nil
	case s.checker.EndsController(p) || p.StartsBrokers():
		return whatif.Successor(s.part.Snapshot, s.whole, p.Changes())
	default:
		return whatif.Unattended(s.part.Snapshot, s.whole, p.Changes())
	}
}

// planEffects holds how the cluster differs from the sandbox's initial state at two points in time.
type planEffects struct {
	immediate     *whatif.Difference
	afterFailover *whatif.Difference // the same as immediate if no new controller can start
}

// causesEndlessWork reports whether a plan is to blame for a controller that never becomes idle. For a
// new controller, it is only if one would have started and become idle without the plan.
func (s *sandbox) causesEndlessWork(effects planEffects) bool {
	if effects.immediate.NeverIdle && s.canCopyController() {
		return true
	}
	return effects.afterFailover.NeverIdle && !s.startupWasBlocked() && !s.baseline().effects.NeverIdle
}

// effectsOf returns the effects of p, which has been applied to sim and has left the cluster in
// o.after. It returns an error if a new controller could start before the plan, but can't after it.
func (s *sandbox) effectsOf(p rules.Plan, sim *whatif.Copy, o *outcome) (planEffects, error) {
	afterFailover, starts := s.failOver(sim, s.stateAfter(o).cluster)
	if !starts {
		if !s.startupWasBlocked() {
			return planEffects{}, errors.New("no other controller could take over afterwards")
		}
		afterFailover, starts = s.failOverAfterPartialRepair(p, sim, o)
	}

	var immediate *whatif.Difference
	switch {
	case sim.Active():
		immediate = sim.Since(s.before)
	case starts && s.startupWasBlocked():
		// The plan has unblocked startup, so a controller takes over at once.
		immediate = afterFailover
	default:
		// Nothing happens while there is no controller to act on the plan.
		immediate = &whatif.Difference{}
	}

	if !starts {
		afterFailover = immediate
	}
	return planEffects{immediate: immediate, afterFailover: afterFailover}, nil
}

// failOver simulates a controller failover on sim, which it doesn't change, for the topics in the
// given cluster. If a controller starts, it returns the difference from the sandbox's initial state.
func (s *sandbox) failOver(sim *whatif.Copy, cluster *state.Cluster) (effects *whatif.Difference, starts bool) {
	next, err := sim.NextController(cluster)
	if err != nil {
		return nil, false
	}
	defer next.Close()
	return next.Since(s.before), true
}

// failOverAfterPartialRepair is like failOver for a plan that repairs only some of the topics that
// block controller startup. Its harm would stay hidden until the others are repaired too, so the
// failover is simulated without them. For any other plan, it reports that no controller starts.
func (s *sandbox) failOverAfterPartialRepair(
	p rules.Plan, sim *whatif.Copy, o *outcome,
) (effects *whatif.Difference, starts bool) {
	// A blocker that belongs to no topic is listed under "", and never counts as repaired.
	blocking := map[string]bool{}
	for _, blocker := range s.startupBlockers {
		blocking[znode.ParsePath(blocker.Path).Topic] = true
	}

	repairsSome := false
	for _, change := range p.Changes() {
		if topic := znode.ParsePath(change.Path).Topic; topic != "" && blocking[topic] {
			delete(blocking, topic)
			repairsSome = true
		}
	}
	if !repairsSome || len(blocking) == 0 {
		return nil, false
	}

	unblocked := o.after.OnlyTopics(func(topic string) bool { return !blocking[topic] })
	return s.failOver(sim, state.ClusterOf(unblocked))
}

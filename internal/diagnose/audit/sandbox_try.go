package audit

import (
	"cmp"
	"errors"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/rules"
	"kstate/internal/diagnose/whatif"
	"kstate/model"
)

// A plan is tried on a copy of the cluster in three steps:
//
//  1. Apply the plan, and record its immediate effects.
//  2. Simulate a controller failover. Some harm shows only then, because a new controller rereads
//     all the znodes and acts on them.
//  3. Subtract the baseline, which is what a failover would have done without the plan.
//
// The plan fails if it takes a partition offline, or if it leaves the cluster without a controller
// when it could have one before. Any other damage is recorded as the plan's harm.

// try simulates p, followed by a controller failover. It returns an error if the plan fails.
func (s *sandbox) try(p rules.Plan) (*outcome, error) {
	sim, err := s.apply(p)
	if sim != nil {
		defer sim.Close()
	}
	if err != nil {
		return nil, err
	}
	o := &outcome{after: sim.Snapshot(), rejected: map[model.TopicPartition]bool{}}

	afterFailover := s.effectsOfFailover(sim.NextController(s.stateAfter(o).cluster))
	if afterFailover == nil && s.startupWasBlocked() {
		afterFailover = s.effectsOfPartialRepair(sim, o, p.Changes())
	}
	canFailOver := afterFailover != nil

	// The plan has no immediate effects while there is no controller to act on it.
	immediate := &whatif.Difference{}
	switch {
	case sim.Active():
		immediate = sim.Since(s.before)
	case s.canCopyController():
		return nil, errors.New("there would be no controller")
	case canFailOver && s.startupWasBlocked():
		// The plan has unblocked startup, so a controller takes over at once.
		immediate = afterFailover
	}

	if !canFailOver && !s.startupWasBlocked() {
		return nil, errors.New("no other controller could take over afterwards")
	}
	if err := s.recordHarm(o, immediate, cmp.Or(afterFailover, immediate)); err != nil {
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
// The caller must close the copy, which may be returned along with an error.
func (s *sandbox) apply(p rules.Plan) (*whatif.Copy, error) {
	if p.Has(rules.MoveController) && !p.Has(rules.StartBroker) && s.whole.Controller().ID < 0 {
		return nil, errors.New("there is no controller")
	}

	// If the plan replaces a controller with unfinished work, the simulation starts with the next
	// controller. A copy of the running one would already have finished the work.
	replacesStuckController := s.controllerIsBehind && s.checker.EndsController(p)
	switch {
	case s.canCopyController() && !replacesStuckController:
		sim := s.controller.Fork()
		return sim, sim.Change(p.Changes()...)
	case s.checker.EndsController(p) || p.StartsBrokers():
		return whatif.Successor(s.part.Snapshot, s.whole, p.Changes())
	default:
		return whatif.Unattended(s.part.Snapshot, s.whole, p.Changes())
	}
}

// effectsOfFailover takes the results of a simulated failover, and returns how sim differs from the
// sandbox's initial state. It closes sim. It returns nil if err says that no controller could start.
func (s *sandbox) effectsOfFailover(sim *whatif.Copy, err error) *whatif.Difference {
	if err != nil {
		return nil
	}
	defer sim.Close()
	return sim.Since(s.before)
}

// effectsOfPartialRepair handles a plan that repairs only some of the topics that block controller
// startup. Its harm would stay hidden until the others are repaired too, so the failover is
// simulated without them. It returns nil if the changes aren't a partial repair, or if a controller
// still can't start.
func (s *sandbox) effectsOfPartialRepair(sim *whatif.Copy, o *outcome, changes []model.Change) *whatif.Difference {
	blocking := map[string]bool{}
	for _, blocker := range s.startupBlockers {
		blocking[model.ParsePath(blocker.Path).Topic] = true
	}
	blockingBefore := len(blocking)

	for i := range changes {
		if topic := model.ParsePath(changes[i].Path).Topic; topic != "" {
			delete(blocking, topic)
		}
	}
	if len(blocking) == 0 || len(blocking) == blockingBefore {
		return nil
	}

	unblocked := o.after.OnlyTopics(func(topic string) bool { return !blocking[topic] })
	return s.effectsOfFailover(sim.NextController(state.ClusterOf(unblocked)))
}

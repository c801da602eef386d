package audit

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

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

// An outcome is the result of simulating a plan.
type outcome struct {
	after *state.Snapshot // the cluster after the plan, before the failover
	harm  harm

	// rejected holds the partitions with a replica that rejects the controller's requests, either
	// now or after the next leader or controller change. The plan has not fixed these partitions,
	// even if they look healthy in ZooKeeper.
	rejected map[model.TopicPartition]bool
}

// leavesRejected reports whether the plan leaves a broker rejecting the controller's requests for
// s, which is a topic or partition.
func (o *outcome) leavesRejected(s model.Subject) bool {
	if s.Kind == model.PartitionSubject {
		return o.rejected[model.TP(s.Topic, s.Partition)]
	}
	for tp := range o.rejected {
		if s.Kind == model.TopicSubject && tp.Topic == s.Topic {
			return true
		}
	}
	return false
}

// try simulates p, followed by a controller failover. It returns an error if the plan fails.
func (b *sandbox) try(p rules.Plan) (*outcome, error) {
	sim, err := b.apply(p)
	if sim != nil {
		defer sim.Close()
	}
	if err != nil {
		return nil, err
	}
	o := &outcome{after: sim.Snapshot(), rejected: map[model.TopicPartition]bool{}}

	afterFailover := b.effectsOfFailover(sim.NextController(b.stateAfter(o).cluster))
	if afterFailover == nil && b.startupWasBlocked() {
		afterFailover = b.effectsOfPartialRepair(sim, o, p.Changes())
	}
	canFailOver := afterFailover != nil

	// The plan has no immediate effects while there is no controller to act on it.
	immediate := &whatif.Difference{}
	switch {
	case sim.Active():
		immediate = sim.Since(b.before)
	case b.canCopyController():
		return nil, errors.New("there would be no controller")
	case canFailOver && b.startupWasBlocked():
		// The plan has unblocked startup, so a controller takes over at once.
		immediate = afterFailover
	}

	if !canFailOver && !b.startupWasBlocked() {
		return nil, errors.New("no other controller could take over afterwards")
	}
	if err := b.recordHarm(o, immediate, cmp.Or(afterFailover, immediate)); err != nil {
		return nil, err
	}

	// Rejected requests don't count as harm while the running controller stays. Unlike its simulated
	// copy, that controller leaves alone the partitions that it already has in memory.
	if b.canCopyController() && !b.checker.EndsController(p) {
		o.harm.rejecting = nil
	}
	return o, nil
}

// apply applies p to a copy of the cluster, under the running controller if that can be copied.
// The caller must close the copy, which may be returned along with an error.
func (b *sandbox) apply(p rules.Plan) (*whatif.Copy, error) {
	if p.Has(rules.MoveController) && !p.Has(rules.StartBroker) && b.whole.Controller().ID < 0 {
		return nil, errors.New("there is no controller")
	}

	// If the plan replaces a controller with unfinished work, the simulation starts with the next
	// controller. A copy of the running one would already have finished the work.
	replacesStuckController := b.controllerIsBehind && b.checker.EndsController(p)
	switch {
	case b.canCopyController() && !replacesStuckController:
		sim := b.controller.Fork()
		return sim, sim.Change(p.Changes()...)
	case b.checker.EndsController(p) || p.StartsBrokers():
		return whatif.Successor(b.part.Snapshot, b.whole, p.Changes())
	default:
		return whatif.Unattended(b.part.Snapshot, b.whole, p.Changes())
	}
}

// effectsOfFailover takes the results of a simulated failover, and returns how sim differs from the
// sandbox's initial state. It closes sim. It returns nil if err says that no controller could start.
func (b *sandbox) effectsOfFailover(sim *whatif.Copy, err error) *whatif.Difference {
	if err != nil {
		return nil
	}
	defer sim.Close()
	return sim.Since(b.before)
}

// effectsOfPartialRepair handles a plan that repairs only some of the topics that block controller
// startup. Its harm would stay hidden until the others are repaired too, so the failover is
// simulated without them. It returns nil if the changes aren't a partial repair, or if a controller
// still can't start.
func (b *sandbox) effectsOfPartialRepair(sim *whatif.Copy, o *outcome, changes []model.Change) *whatif.Difference {
	blocking := map[string]bool{}
	for _, blocker := range b.startupBlockers {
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
	return b.effectsOfFailover(sim.NextController(state.ClusterOf(unblocked)))
}

// recordHarm records a plan's harm in o, given its immediate effects and its effects after a
// controller failover. Harm that a failover would cause anyway isn't counted. It returns an error
// if the plan takes a partition offline.
func (b *sandbox) recordHarm(o *outcome, immediate, afterFailover *whatif.Difference) error {
	before := b.before.View()
	o.harm = harmOf(immediate, before)
	for _, replica := range slices.Concat(immediate.Rejecting, afterFailover.Rejecting) {
		o.rejected[replica.TopicPartition] = true
	}

	// Partitions of a topic that is queued for deletion are expected to go offline.
	notQueued := func(tp model.TopicPartition) bool { return !before.IsQueued(tp.Topic) }
	offline := filter(slices.Concat(immediate.Offline, afterFailover.Offline), notQueued)

	// afterFailover.Losses starts with the immediate losses, which o.harm already has.
	counted := min(len(immediate.Losses), len(afterFailover.Losses))
	laterLosses := afterFailover.Losses[counted:]
	laterErased := distinctExcept(filter(afterFailover.Erased, model.IsInternalTopic), o.harm.erasedTopics)
	if len(offline)+len(laterLosses)+len(laterErased) == 0 {
		return nil // avoid the cost of simulating the baseline
	}

	baseline := cmp.Or(b.baseline(), &whatif.Difference{})
	if caused := distinctExcept(offline, baseline.Offline); caused != nil {
		return fmt.Errorf("%s would go offline", caused[0])
	}
	o.harm.losses = slices.Concat(o.harm.losses, lossesExcept(laterLosses, baseline.Lost))
	o.harm.erasedTopics = append(o.harm.erasedTopics, distinctExcept(laterErased, baseline.Erased)...)
	return nil
}

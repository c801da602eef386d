package audit

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/rules"
	"kstate/internal/diagnose/whatif"
	"kstate/model"
)

// A sandbox holds the part of a cluster on which plans are simulated. Each simulation runs on a fresh copy.
type sandbox struct {
	whole    *state.Cluster
	blockers []state.ZnodeError
	part     whatif.Part
	before   *state.Cluster // of the part
	checker  *rules.Checker // of before
	present  *whatif.Copy   // nil if the present controller can't be copied
	// workUndone tells that the present controller has stopped, or has passed over work.
	workUndone bool
	// anyway is what the next controller does if nobody does anything; nil if none starts.
	anyway func() *whatif.Difference

	cachedAlternatives []*sandbox       // see alternatives
	assumption         state.Assumption // that is wrong on one of those
	last               simulatedState
}

// An outcome is the result of simulating a plan.
type outcome struct {
	after *state.Snapshot
	harm  harm
	// rejected partitions have a broker that refuses the controller, now or after the next change of their leader
	// or of the controller. Whatever ZooKeeper shows, the plan has not helped them.
	rejected map[model.TopicPartition]bool
}

// A simulatedState holds the decoded state of the cluster after a simulated plan, and a checker for it.
type simulatedState struct {
	of      *outcome
	cluster *state.Cluster
	checker func() *rules.Checker
}

func newSandbox(part whatif.Part, whole *state.Cluster, blockers []state.ZnodeError) *sandbox {
	b := &sandbox{whole: whole, blockers: blockers, part: part, before: state.ClusterOf(part.Snapshot)}
	b.checker = newAudit(part.Snapshot, b.before, blockers).checker
	backlog := whole.Backlog()
	b.workUndone = backlog.ControllerStopped() || backlog.Tasks(state.Overdue, state.Neglected) != nil ||
		backlog.ControllerEdited() != state.RoleUnedited || whole.LostWatch() != ""
	b.anyway = sync.OnceValue(func() *whatif.Difference { return b.difference(whatif.Successor(part.Snapshot, whole, nil)) })
	if present, err := whatif.Adopt(part.Snapshot, whole); err == nil {
		b.present = present
	}
	return b
}

func (b *sandbox) close() {
	if b.present != nil {
		b.present.Close()
	}
	for _, other := range b.cachedAlternatives {
		other.close()
	}
}

// alternatives returns sandboxes for the same part of the cluster, with unknown settings switched
// to their other values.
func (b *sandbox) alternatives() []*sandbox {
	if b.cachedAlternatives != nil {
		return b.cachedAlternatives
	}
	b.cachedAlternatives = []*sandbox{}
	for _, alt := range state.Alternatives(b.part.Snapshot, b.whole) {
		other := newSandbox(whatif.Part{Snapshot: alt.Snapshot}, alt.Cluster, b.blockers)
		other.assumption = alt.Assumption
		b.cachedAlternatives = append(b.cachedAlternatives, other)
	}
	return b.cachedAlternatives
}

// helps reports whether r's plan resolved f when it was simulated.
func (b *sandbox) helps(r *ruling, f *model.Finding) bool {
	return r.err == nil && b.after(r.outcome).checker().Reached(f) && (f.Is(rules.ControllerCannotStart) || !r.leavesDead(f.About()))
}

// leavesDead reports whether the plan leaves a broker rejecting the controller's requests for s,
// which is a topic or partition. If so, s may look healthy even though it isn't.
func (o *outcome) leavesDead(s model.Subject) bool {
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

// after returns the decoded cluster for o. It caches only the latest result, which is almost always
// the one needed next.
func (b *sandbox) after(o *outcome) *simulatedState {
	if b.last.of != o {
		cluster := state.ClusterOf(o.after)
		b.last = simulatedState{o, cluster, sync.OnceValue(func() *rules.Checker { return b.checkerOf(o.after, cluster) })}
	}
	return &b.last
}

// checkerOf returns a checker for the cluster that resulted from a plan. It skips the search for
// znodes that block controller startup if the original cluster had none. A plan that introduced one
// would already have failed.
func (b *sandbox) checkerOf(snap *state.Snapshot, cluster *state.Cluster) *rules.Checker {
	if len(b.blockers) > 0 {
		if a, err := ofCluster(context.Background(), snap, cluster); err == nil {
			return a.checker
		}
	}
	return newAudit(snap, cluster, b.blockers).checker
}

// try simulates p, followed by a controller failover to reveal any delayed harm.
func (b *sandbox) try(p rules.Plan) (*outcome, error) {
	c, err := b.follow(p)
	if c != nil {
		defer c.Close()
	}
	if err != nil {
		return nil, err
	}
	o := &outcome{after: c.Snapshot(), rejected: map[model.TopicPartition]bool{}}
	now, later := &whatif.Difference{}, b.difference(c.NextController(b.after(o).cluster))
	if later == nil && b.anyway() == nil {
		later = b.onceUnblocked(c, o, p.Changes())
	}
	switch {
	case c.Active():
		now = c.Since(b.before)
	case b.present != nil:
		return nil, errors.New("there would be no controller")
	case later != nil && b.anyway() == nil: // the plan has let a controller start
		now = later
	}
	if err := b.weigh(o, now, later); err != nil {
		return nil, err
	}
	if b.present != nil && !b.checker.EndsController(p) {
		o.harm.rejecting = nil // unlike its copy, the present controller leaves a partition alone that it remembers
	}
	return o, nil
}

// follow applies p to a copy of the cluster, under the current controller if that can be copied.
// The exception is a plan that replaces a controller with unfinished work. That simulation starts
// with the next controller, because a copy of the current one would already have finished the work.
func (b *sandbox) follow(p rules.Plan) (*whatif.Copy, error) {
	switch {
	case p.Has(rules.MoveController) && !p.Has(rules.StartBroker) && b.whole.Controller().ID < 0:
		return nil, errors.New("there is no controller")
	case b.present != nil && !(b.workUndone && b.checker.EndsController(p)):
		c := b.present.Fork()
		return c, c.Change(p.Changes()...)
	case b.checker.EndsController(p) || p.StartsBrokers():
		return whatif.Successor(b.part.Snapshot, b.whole, p.Changes())
	}
	return whatif.Unattended(b.part.Snapshot, b.whole, p.Changes())
}

// onceUnblocked predicts the harm of a partial repair. If several topics block controller startup
// and the given steps repair only some, any harm stays hidden until a controller can start. To
// reveal it, onceUnblocked simulates the next controller without the unrepaired topics and returns
// the result. It returns nil if the steps aren't a partial repair.
func (b *sandbox) onceUnblocked(c *whatif.Copy, o *outcome, steps []model.Change) *whatif.Difference {
	others := map[string]bool{}
	for _, blocker := range b.blockers {
		others[model.ParsePath(blocker.Path).Topic] = true
	}
	all := len(others)
	for i := range steps {
		if topic := model.ParsePath(steps[i].Path).Topic; topic != "" {
			delete(others, topic)
		}
	}
	if len(others) == 0 || len(others) == all {
		return nil
	}
	return b.difference(c.NextController(state.ClusterOf(o.after.OnlyTopics(func(topic string) bool { return !others[topic] }))))
}

// difference returns how c differs from the sandbox's initial state, and closes c. It returns nil
// if err is non-nil, which means that no controller could start.
func (b *sandbox) difference(c *whatif.Copy, err error) *whatif.Difference {
	if err != nil {
		return nil
	}
	defer c.Close()
	return c.Since(b.before)
}

// weigh records a plan's harm in o. It takes the plan's immediate effects, followed by its effects
// after a controller failover. Harm that a failover would cause anyway isn't counted. It returns an
// error if the plan takes a partition offline or prevents a failover.
func (b *sandbox) weigh(o *outcome, now, later *whatif.Difference) error {
	if later == nil && b.anyway() != nil {
		return errors.New("no other controller could take over afterwards")
	}
	o.harm, later = harmOf(now, b.before.View()), cmp.Or(later, now)
	for _, d := range slices.Concat(now.Rejecting, later.Rejecting) {
		o.rejected[d.TopicPartition] = true
	}
	offline := filter(slices.Concat(now.Offline, later.Offline), func(tp model.TopicPartition) bool { return !b.before.View().IsQueued(tp.Topic) })
	losses := later.Losses[min(len(now.Losses), len(later.Losses)):] // it begins with those of now
	erased := distinctExcept(filter(later.Erased, model.IsInternalTopic), o.harm.erasedTopics)
	if len(offline)+len(losses)+len(erased) == 0 { // that spares a takeover
		return nil
	}
	anyway := cmp.Or(b.anyway(), &whatif.Difference{})
	if caused := distinctExcept(offline, anyway.Offline); caused != nil {
		return fmt.Errorf("%s would go offline", caused[0])
	}
	o.harm.losses = slices.Concat(o.harm.losses, lossesExcept(losses, anyway.Lost))
	o.harm.erasedTopics = append(o.harm.erasedTopics, distinctExcept(erased, anyway.Erased)...)
	return nil
}

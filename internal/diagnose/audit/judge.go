package audit

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"sync"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/rules"
	"kstate/internal/diagnose/whatif"
	"kstate/internal/progress"
	"kstate/model"
)

const maxTried = 2000 // partitions on which remedies are tried

// judge tries what may help, on copies of a part of the cluster. Every remedy that kstate shows as
// tried has passed it.
type judge struct {
	checker  *rules.Checker // of the whole cluster
	whole    *state.Cluster
	blockers []state.ZnodeError
	tries    *progress.Task
	// holder is the controller, or -1.
	holder    int32
	part      *state.Snapshot
	before    *state.Cluster // of the part
	present   *whatif.Copy   // nil if the present controller can't be copied
	unchecked int            // see whatif.Part
	// anyway is what the next controller does if nobody does anything; nil if none starts.
	anyway    func() *whatif.Difference
	rulings   map[string]*ruling       // by stepsKey
	otherwise map[string]*model.Remedy // by its words
	last      struct {                 // see clusterOf
		of      *outcome
		cluster *state.Cluster
	}
}

// outcome is what steps have come to on a copy.
type outcome struct {
	after  *state.Snapshot
	active bool // a controller is at work
	harm   harm
	// dead partitions have a broker that refuses the controller, now or after the next change of their leader
	// or of the controller. Whatever ZooKeeper shows, the steps have not helped them.
	dead map[model.TopicPartition]bool
}

// ruling is the judge's opinion of some steps.
type ruling struct {
	plain     *outcome // of the steps alone
	safeguard rules.Safeguard
	*outcome  // with the safeguard
}

// newJudge copies what a question needs of the audit's snapshot. Close the judge.
func (a *Audit) newJudge(q whatif.Question) *judge {
	chosen := whatif.PartFor(q, a.Snapshot, a.Cluster, a.maxPartitions)
	part := chosen.Snapshot
	j := &judge{checker: a.checker, whole: a.Cluster, blockers: a.blockers, tries: a.tries, holder: a.Cluster.Controller().ID, part: part, before: state.ClusterOf(part),
		unchecked: chosen.Unchecked, rulings: map[string]*ruling{}, otherwise: map[string]*model.Remedy{}}
	j.anyway = sync.OnceValue(func() *whatif.Difference { return j.difference(whatif.Successor(part, j.whole, nil)) })
	if present, err := whatif.Adopt(part, j.whole); err == nil {
		j.present = present
	}
	return j
}

func (j *judge) close() {
	if j.present != nil {
		j.present.Close()
	}
}

// rule tries an advice, and looks for an order in which it does less harm. It returns nil if the advice
// can't be followed, or must not be given.
func (j *judge) rule(a model.Advice) *ruling {
	key := stepsKey(a.Steps)
	if r, known := j.rulings[key]; known {
		return r
	}
	j.rulings[key] = nil
	plain, err := j.try(a)
	if err != nil {
		return nil
	}
	r := &ruling{plain: plain, outcome: plain}
	for _, propose := range safeguards {
		more := propose(j.checker, a.Steps, &r.harm)
		if more.IsZero() {
			continue
		}
		both := r.safeguard.Within(more)
		if o, err := j.try(both.Around(a)); err == nil && o.harm.less(&r.harm) {
			r.safeguard, r.outcome = both, o
		}
	}
	j.rulings[key] = r
	return r
}

// try follows an advice, and then lets the controller change.
func (j *judge) try(a model.Advice) (*outcome, error) {
	steps := j.checker.WithPrerequisites(a).Steps
	if b := j.whole.Answer(j.holder); b != nil && b.Contact == state.Silent && !j.replaces(steps) {
		return nil, errors.New("the controller does not answer, unlike its copy")
	}
	for i := range steps {
		if err := j.checker.Forbids(&steps[i]); err != nil {
			return nil, err
		}
	}
	j.tries.Add(1)
	c, err := j.follow(steps)
	if c != nil {
		defer c.Close()
	}
	if err != nil {
		return nil, err
	}
	o := &outcome{after: c.Snapshot(), active: c.Active(), dead: map[model.TopicPartition]bool{}}
	now, later := &whatif.Difference{}, j.difference(c.NextController(j.clusterOf(o)))
	if later == nil && j.anyway() == nil {
		later = j.onceUnblocked(c, o, steps)
	}
	if o.active {
		now = c.Since(j.before)
	} else if later != nil && j.anyway() == nil { // the steps have let a controller start
		now = later
	}
	if err := j.weigh(o, now, later); err != nil {
		return nil, err
	}
	if j.present != nil && !j.replaces(steps) {
		o.harm.hidden = nil // unlike its copy, the present controller leaves a partition alone that it remembers
	}
	return o, nil
}

// onceUnblocked is what the next controller does after steps that repair one of several topics which keep it from
// starting, when the others have been repaired too. Their harm shows only then. It is nil for other steps.
func (j *judge) onceUnblocked(c *whatif.Copy, o *outcome, steps []model.Change) *whatif.Difference {
	others := map[string]bool{}
	for _, blocker := range j.blockers {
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
	return j.difference(c.NextController(state.ClusterOf(o.after.OnlyTopics(func(topic string) bool { return !others[topic] }))))
}

// clusterOf keeps only the last one, which is nearly always the one that is asked for next.
func (j *judge) clusterOf(o *outcome) *state.Cluster {
	if j.last.of != o {
		j.last.of, j.last.cluster = o, state.ClusterOf(o.after)
	}
	return j.last.cluster
}

// difference is what has become of the part on a copy, which it closes. It is nil if no controller starts.
func (j *judge) difference(c *whatif.Copy, err error) *whatif.Difference {
	if err != nil {
		return nil
	}
	defer c.Close()
	return c.Since(j.before)
}

// weigh notes the harm of now, and that of later as far as the next controller would not do it anyway.
func (j *judge) weigh(o *outcome, now, later *whatif.Difference) error {
	if later == nil && j.anyway() != nil {
		return errors.New("no other controller could take over afterwards")
	}
	o.harm, later = harmOf(now, j.before.View()), cmp.Or(later, now)
	anyway := func() *whatif.Difference { return cmp.Or(j.anyway(), &whatif.Difference{}) }
	for _, tp := range slices.Concat(now.Offline, later.Offline) {
		if !j.before.View().IsQueued(tp.Topic) && !slices.Contains(anyway().Offline, tp) {
			return fmt.Errorf("%s would go offline", tp)
		}
	}
	for _, d := range slices.Concat(now.Defiant, later.Defiant) {
		o.dead[d.TopicPartition] = true
	}
	for _, loss := range later.Losses[min(len(now.Losses), len(later.Losses)):] { // it begins with those of now
		if !slices.Contains(anyway().Lost, loss.TopicPartition) {
			o.harm.losses = append(slices.Clip(o.harm.losses), loss)
		}
	}
	for _, topic := range without(keep(later.Erased, model.IsInternalTopic), o.harm.erased) {
		if !slices.Contains(anyway().Erased, topic) {
			o.harm.erased = append(o.harm.erased, topic)
		}
	}
	return nil
}

func (j *judge) replaces(steps []model.Change) bool {
	return slices.ContainsFunc(steps, func(s model.Change) bool { return s.EndsController(j.holder) })
}

// follow lets the present controller go on, if it can be copied.
func (j *judge) follow(steps []model.Change) (*whatif.Copy, error) {
	switch replaces := j.replaces(steps); {
	case replaces && j.holder < 0:
		return nil, errors.New("there is no controller")
	case j.present != nil:
		c := j.present.Fork()
		return c, c.Change(steps...)
	case replaces || slices.ContainsFunc(steps, func(s model.Change) bool { return s.Do == "broker_up" }):
		return whatif.Successor(j.part, j.whole, steps)
	}
	return whatif.Unattended(j.part, j.whole, steps)
}

// approve completes an advice that has helped: with its order, its condition and its price.
func (j *judge) approve(a model.Advice, s rules.Safeguard, h *harm) model.Advice {
	a, otherwise := j.checker.IfDisksKept(j.checker.WithPrerequisites(s.Around(a)))
	if otherwise != nil {
		a.Else = j.instead(otherwise)
	}
	h.price(&a.Remedy)
	a.Tried, a.Tested = true, slices.Contains(rules.TestedKinds, a.Kind)
	if j.unchecked > 0 {
		a.Tested, a.Caveat = false, "not tested on "+model.Plural(j.unchecked, "partition")+" at risk: the copy would be too large"
	}
	if a.Act == nil {
		a.Act = commandsOf(j.part, a.Steps)
	}
	return a
}

// instead approves what to do if a condition does not hold; nil if that can't be advised.
func (j *judge) instead(a *model.Advice) *model.Remedy {
	remedy, known := j.otherwise[a.Do]
	if known {
		return remedy
	}
	if r := j.rule(*a); r != nil {
		remedy = new(j.approve(*a, r.safeguard, &r.harm).Remedy)
	}
	j.otherwise[a.Do] = remedy
	return remedy
}

// stepsKey is the same for the same steps, so that they are tried once.
func stepsKey(steps []model.Change) string {
	key, _ := json.Marshal(steps)
	return string(key)
}

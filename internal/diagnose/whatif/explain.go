package whatif

import (
	"cmp"
	"errors"
	"maps"
	"slices"
	"strings"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/rules"
	"kstate/internal/diagnose/whatif/world"
	"kstate/model"
)

// Explain says what is wrong with a subject, as package explain does, and tries each advice on a
// copy. What does not help is left out. The error is an rules.UnknownError if there is no such
// subject.
func Explain(f *state.Snapshot, s *state.Cluster, subject model.Subject) (*model.Explanation, error) {
	stops, err := StartupBlockers(f, s)
	if err != nil {
		return nil, err
	}
	return explainWith(f, s, stops, subject)
}

func explainWith(f *state.Snapshot, s *state.Cluster, stops []state.ZnodeError, subject model.Subject) (*model.Explanation, error) {
	e, err := rules.OfCluster(s, stops...).Explain(subject)
	if err == nil && !s.View().KRaft { // the copy has no KRaft controller
		try(newTrial(f, s, stops, e), e)
	}
	return e, err
}

// Try tries the advice of an explanation that was not made from a tree, as far as the tree shows
// the same causes. Advice that does not help is left out.
func Try(f *state.Snapshot, e *model.Explanation) {
	s := state.ClusterOf(f)
	if stops, err := StartupBlockers(f, s); err == nil {
		try(newTrial(f, s, stops, e), e)
	}
}

func try(t *trial, e *model.Explanation) {
	if t == nil {
		return
	}
	defer t.close()
	for i := range e.Causes {
		x := &e.Causes[i]
		if !t.had[keyOf(x)] {
			continue
		}
		kept := []model.Advice{}
		for _, a := range x.Resumes {
			if a.Steps != nil {
				r := t.try(&a)
				if !t.helps(r, x) {
					continue
				}
				lost := append(a.Loses, r.lost...) // the rule knows what the engine can't
				a.Tried, a.Loses = true, lost[:min(len(lost), maxLosses)]
				a.More = len(lost) - len(a.Loses)
				if a.Act == nil {
					a.Act = commandsOf(t.file, a.Steps)
				}
				x.Fix = append(x.Fix, a.Remedy)
			}
			kept = append(kept, a)
		}
		slices.SortStableFunc(kept, func(a, b model.Advice) int { return min(len(a.Loses), 1) - min(len(b.Loses), 1) })
		x.Resumes = kept
	}
}

// trial tries what may help against the causes of one explanation.
type trial struct {
	file    *state.Snapshot // the part of the tree that matters
	subject model.Subject
	had     map[string]bool // the causes before
	doomed  bool            // the subject is a topic that is to be deleted
	keeps   bool            // another controller would do harm, so the present one has to stay
	holder  int32           // the controller, or -1
	now     *Copy           // nil if the present controller can't be copied
	done    map[string]*result
}

// result is what an advice comes to.
type result struct {
	after *model.Explanation // nil if nobody can tell
	gone  bool               // the subject no longer exists
	lost  []string           // partitions that lose records
}

// newTrial returns nil if there is nothing to try. It takes only those topics that the
// explanation is about, and those that matter to every new controller.
func newTrial(f *state.Snapshot, s *state.Cluster, stops []state.ZnodeError, e *model.Explanation) *trial {
	topics := map[string]bool{e.Subject.Topic: true}
	any := false
	note := func(path string) { topics[model.ParsePath(path).Topic] = true }
	for i := range e.Causes {
		for _, ev := range e.Causes[i].Evidence {
			note(ev.Path)
		}
		for _, a := range e.Causes[i].Resumes {
			any = any || a.Steps != nil
			for _, s := range a.Steps {
				note(s.Path)
			}
		}
	}
	if !any {
		return nil
	}
	for _, stop := range stops {
		note(stop.Path)
	}
	maps.Copy(topics, requested(s))
	for _, topic := range endangered(s) {
		topics[topic] = true
	}
	if e.Subject.Kind == model.BrokerSubject {
		topics[inSyncTopic(s, e.Subject.Broker)] = true // or the broker would seem to be in sync with nobody
	}
	t := &trial{file: f.OnlyTopics(func(topic string) bool { return topics[topic] }), subject: e.Subject, had: map[string]bool{}, done: map[string]*result{},
		keeps: rules.HarmedByMove(s), holder: s.Controller().ID}
	before, err := t.explain(t.file)
	if err != nil {
		return nil
	}
	t.doomed = e.Subject.Kind == model.TopicSubject && before.State != "not-deleting"
	for i := range before.Causes {
		t.had[keyOf(&before.Causes[i])] = true
	}
	if t.now, err = Adopt(t.file); err != nil {
		t.now = nil
	}
	return t
}

func (t *trial) close() {
	if t.now != nil {
		t.now.Close()
	}
}

func (t *trial) explain(f *state.Snapshot) (*model.Explanation, error) {
	s := state.ClusterOf(f)
	stops, err := StartupBlockers(f, s)
	if err != nil {
		return nil, err
	}
	return rules.OfCluster(s, stops...).Explain(t.subject)
}

// try follows an advice on a copy. The same advice always has the same words.
func (t *trial) try(a *model.Advice) *result {
	r := t.done[a.Do]
	if r != nil {
		return r
	}
	r = &result{}
	t.done[a.Do] = r
	c, err := t.follow(a.Steps)
	if err != nil {
		return r
	}
	defer c.Close()
	if c.present != nil {
		r.lost = Names(c.present.unclean)
	}
	r.after, err = t.explain(c.Snapshot())
	_, r.gone = errors.AsType[*rules.UnknownError](err)
	return r
}

// follow carries out steps on a copy. The present controller goes on, if it can be copied.
func (t *trial) follow(steps []model.Change) (*Copy, error) {
	replaces := slices.ContainsFunc(steps, func(s model.Change) bool {
		return s.Do == "delete" && s.Path == model.ControllerPath || s.Do == "broker_down" && s.Broker == t.holder
	})
	switch {
	case replaces && t.keeps:
		return nil, errors.New("another controller would do harm")
	case replaces && t.holder < 0:
		return nil, errors.New("there is no controller")
	case t.now != nil:
		c := t.now.Fork()
		return c, c.Change(steps...)
	case replaces || slices.ContainsFunc(steps, func(s model.Change) bool { return s.Do == "broker_up" }):
		return successor(t.file, steps)
	}
	c, _, err := load(t.file, true) // nobody acts
	for i := 0; err == nil && i < len(steps); i++ {
		if steps[i].Path == "" {
			return nil, errors.New("nobody would do that")
		}
		err = c.do(&steps[i], &After{})
	}
	return c, err
}

// successor carries out steps, and then lets a new controller take over.
func successor(f *state.Snapshot, steps []model.Change) (*Copy, error) {
	c, err := NewFailover(f)
	if err != nil {
		return nil, err
	}
	c.present = &present{settings: settingsOf(f), behind: map[model.Replica]bool{}}
	c.world.Respond = world.Obey
	for i := range steps {
		if _, code := c.store.Exists(model.ControllerPath); steps[i].Path == model.ControllerPath && code != model.CodeOK {
			continue // this copy has left it out
		}
		if err := c.do(&steps[i], &After{}); err != nil {
			return c, err
		}
	}
	if took, err := c.TakeOver(); err != nil || !took.Starts {
		return c, cmp.Or(err, errors.New("no controller starts"))
	}
	return c, c.rest()
}

// endangered lists the topics that lose records as soon as a new controller starts.
func endangered(s *state.Cluster) (out []string) {
	for t := range s.View().Topics() {
		if t.PartitionCounts[model.OfflinePartition] > 0 && len(out) < maxTried && s.UncleanElectionEnabled(t.Name) {
			out = append(out, t.Name)
		}
	}
	return out
}

// inSyncTopic finds a topic for which the broker is in sync with another one, or else any that
// has a replica on it.
func inSyncTopic(s *state.Cluster, broker int32) (hosted string) {
	for t := range s.View().Topics() {
		for _, p := range t.Partitions() {
			if p.Leadership != nil && len(p.Leadership.ISR) > 1 && slices.Contains(p.Leadership.ISR, broker) {
				return t.Name
			}
			if hosted == "" && slices.Contains(p.Assignment.Replicas, broker) {
				hosted = t.Name
			}
		}
	}
	return hosted
}

// helps tells whether a cause is gone, and nothing else has become wrong instead.
func (t *trial) helps(r *result, x *model.Cause) bool {
	if r.gone { // that is the aim of a deletion, and of nothing else
		return t.doomed
	}
	if r.after == nil || r.after.Undecided {
		return false
	}
	for i := range r.after.Causes {
		y := &r.after.Causes[i]
		if keyOf(y) == keyOf(x) || y.Holds && !t.had[keyOf(y)] {
			return false
		}
	}
	return true
}

// keyOf tells causes of one subject apart.
func keyOf(x *model.Cause) string {
	key := x.What + " " + strings.Join(x.BlockedBy, " ")
	if len(x.Evidence) > 0 {
		key += " " + x.Evidence[0].Path
	}
	return key
}

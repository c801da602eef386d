package audit

import (
	"context"
	"errors"
	"slices"
	"strings"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/rules"
	"kstate/model"
)

// Explain says what is wrong with a subject, and tries each advice on a copy. What does not help is
// left out. The error is a rules.UnknownError if there is no such subject.
func (a *Audit) Explain(subject model.Subject) (*model.Explanation, error) {
	e, err := a.checker.Explain(subject)
	if err == nil {
		a.TryAdvice(e)
	}
	return e, err
}

// TryAdvice tries the advice of an explanation, as far as the znodes show the same causes. Advice that
// does not help is left out.
func (a *Audit) TryAdvice(e *model.Explanation) {
	t := a.newTrial(e)
	if t != nil {
		defer t.close()
	}
	for i := range e.Causes {
		x := &e.Causes[i]
		kept := []model.Advice{} // a new list, because causes may share theirs
		for _, advice := range x.Resumes {
			if t == nil || !t.had[keyOf(x)] || advice.Steps == nil {
				kept = append(kept, a.checker.WithPrerequisites(advice))
			} else if v := t.verdict(advice); t.helps(v, x) {
				kept = append(kept, t.approve(advice, v.safeguard, &v.harm))
			}
		}
		slices.SortStableFunc(kept, func(a, b model.Advice) int { return model.LeastHarmFirst(a.Remedy, b.Remedy) })
		x.Resumes = kept
		for _, advice := range keep(kept, func(a model.Advice) bool { return a.Tried }) {
			x.Fix = append(x.Fix, advice.Remedy)
		}
	}
}

// trial asks a judge about the causes of one explanation.
type trial struct {
	*judge
	subject  model.Subject
	had      map[string]bool // the causes before
	doomed   bool            // the subject is a topic that is to be deleted
	verdicts map[string]*verdict
}

// verdict is what an advice makes of the subject.
type verdict struct {
	*ruling                    // nil if it can't be followed
	after   *model.Explanation // nil if nobody can tell
	gone    bool               // the subject no longer exists
}

// newTrial returns nil if there is nothing to try.
func (a *Audit) newTrial(e *model.Explanation) *trial {
	if a.Cluster.View().KRaft || a.Cluster.Pasted() || !hasSteps(e) { // a copy needs a controller in ZooKeeper
		return nil
	}
	j := a.newJudge(a.questionOfCauses(e))
	before, err := explainUntried(j.part, j.before, e.Subject)
	if err != nil {
		j.close()
		return nil
	}
	t := &trial{judge: j, subject: e.Subject, had: map[string]bool{}, verdicts: map[string]*verdict{}}
	t.doomed = e.Subject.Kind == model.TopicSubject && before.State != rules.NotDeleting && !model.IsInternalTopic(e.Subject.Topic)
	for i := range before.Causes {
		t.had[keyOf(&before.Causes[i])] = true
	}
	return t
}

func hasSteps(e *model.Explanation) bool {
	return slices.ContainsFunc(e.Causes, func(x model.Cause) bool {
		return slices.ContainsFunc(x.Resumes, func(a model.Advice) bool { return a.Steps != nil })
	})
}

func explainUntried(snap *state.Snapshot, cluster *state.Cluster, subject model.Subject) (*model.Explanation, error) {
	a, err := ofCluster(context.Background(), snap, cluster)
	if err != nil {
		return nil, err
	}
	return a.checker.Explain(subject)
}

func (t *trial) verdict(a model.Advice) *verdict {
	key := stepsKey(a.Steps)
	if v := t.verdicts[key]; v != nil {
		return v
	}
	v := &verdict{ruling: t.rule(a)}
	t.verdicts[key] = v
	if v.ruling != nil && !v.leavesDead(t.subject) {
		var err error
		v.after, err = explainUntried(v.outcome.after, t.clusterOf(v.outcome), t.subject)
		_, v.gone = errors.AsType[*rules.UnknownError](err)
	}
	return v
}

// helps tells whether a cause is gone, and nothing else has become wrong instead.
func (t *trial) helps(v *verdict, x *model.Cause) bool {
	if v.gone { // that is the aim of a deletion, and of nothing else
		return t.doomed
	}
	if v.after == nil || v.after.Undecided {
		return false
	}
	for i := range v.after.Causes {
		y := &v.after.Causes[i]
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

package observe

import (
	"context"
	"time"

	"kstate/internal/diagnose/rules"
	"kstate/model"
)

// An answer on a large cluster takes time. At most this part of it goes into new answers while
// the tree changes.
const (
	explainPeriod = time.Second
	explainShare  = 10
)

// explaining is what the operator wants to have explained, and the answer.
type explaining struct {
	subject     model.Subject
	explanation *model.Explanation
	stale       bool      // the tree has changed since then
	next        time.Time // when it may be explained again
	began       time.Time // since when an answer is on the way; zero if none is
	news        chan *model.Explanation
}

// updateExplanation explains the chosen subject again if the tree has changed. The first answer
// comes at once, with advice that nobody has tried. The others are made beside the loop.
func (o *Observer) updateExplanation(ctx context.Context) {
	w := &o.why
	if !o.synced || !w.stale || w.subject.Kind == model.NoSubject || time.Now().Before(w.next) {
		return
	}
	if w.explanation == nil || o.opt.Explain == nil {
		e, err := rules.OfCluster(o.survey).Explain(w.subject)
		w.explanation, o.dirty = answered(e, err, w.subject), true
	}
	if !w.began.IsZero() {
		return
	}
	w.stale, w.next = false, time.Now().Add(explainPeriod)
	if o.opt.Explain == nil {
		return
	}
	w.began = time.Now()
	subject, news := w.subject, w.news
	t, dualWrite := o.tree.Fork(), o.dualWrite.Load()
	go func() {
		e, err := o.opt.Explain(t, dualWrite, subject)
		select {
		case news <- answered(e, err, subject):
		case <-ctx.Done():
		}
	}()
}

func answered(e *model.Explanation, err error, subject model.Subject) *model.Explanation {
	if err != nil {
		return model.NoExplanation(subject, err.Error())
	}
	return e
}

// explained takes an answer, unless the operator has asked for something else meanwhile.
func (o *Observer) explained(e *model.Explanation) {
	w := &o.why
	took := time.Since(w.began)
	w.began = time.Time{}
	if e.Subject != w.subject {
		w.stale, w.next = true, time.Time{}
		return
	}
	w.explanation, o.dirty = e, true
	w.next = time.Now().Add(max(explainPeriod, explainShare*took))
}

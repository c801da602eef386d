package debugger

import (
	"kstate/internal/diagnose/rules"
	"kstate/model"
)

// explaining is what the operator wants to have explained, and the answer.
type explaining struct {
	subject     model.Subject
	explanation *model.Explanation
	position    uint64 // of the last record that it knows
	at          int64  // ms since 1970
	busy        bool
}

const (
	explainPeriod = 500  // ms between two explanations while something happens
	explainIdle   = 3000 // ms while nothing happens: znodes may have changed
)

// explain chooses what is explained.
func (s *Session) explain(sub model.Subject) {
	if sub != s.why.subject {
		s.why = explaining{subject: sub, busy: s.why.busy}
	}
	s.why.at = 0 // at once
}

// updateExplanation explains again, outside the loop, if the last explanation may be out of
// date.
func (s *Session) updateExplanation() {
	w := &s.why
	now := s.opt.Clock()
	if w.subject.Kind == model.NoSubject || w.busy ||
		w.explanation != nil && (now-w.at < explainPeriod || w.position == s.positions && now-w.at < explainIdle) {
		return
	}
	w.busy, w.at, w.position = true, now, s.positions
	subject, memory := w.subject, s.memory()
	var e *model.Explanation
	s.aside(func() {
		if e = Explained(memory, subject); s.opt.Try != nil {
			s.opt.Try(e)
		}
	}, func() {
		s.why.busy = false
		if subject == s.why.subject {
			s.why.explanation = e
		}
	})
}

// Explained is the explanation, or one that says why there is none.
func Explained(m rules.Memory, sub model.Subject) *model.Explanation {
	e, err := rules.OfMemory(m).Explain(sub)
	if err != nil {
		return &model.Explanation{Subject: sub, Kind: sub.Kind.String(), Name: sub.Name(), Answer: err.Error(), Memory: true}
	}
	e.BalancingOff = !m.Config.AutoRebalance
	return e
}

// memory is what the controller knows at this moment.
func (s *Session) memory() rules.Memory {
	e := s.opt.Engine
	_, queued := e.Queue(0)
	if e.Current() != nil {
		queued++
	}
	return rules.Memory{View: e.View(), Controller: controllerStatus(e), Config: e.Config(), Channels: s.opt.Env.Channels(), Now: s.opt.Clock(), Queued: queued, Peek: s.opt.Env.Peek}
}

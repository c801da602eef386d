package script

import (
	"sync"

	"kstate/model"
)

// Witness remembers which of a scenario's questions have come true. Any goroutine may use
// it.
type Witness struct {
	mu   sync.Mutex
	seen map[Question]bool
	open int // how many questions have not come true yet
}

// NewWitness returns a Witness for all questions in the scenario.
func NewWitness(s *Scenario) *Witness {
	w := &Witness{seen: map[Question]bool{}}
	for _, lines := range [][]Line{s.Start, s.Reached, s.Solution} {
		for _, l := range lines {
			if e, ok := l.Do.(*Expect); ok {
				if q, ok := e.Condition.(Question); ok {
					w.seen[q] = false
				}
			}
		}
	}
	w.open = len(w.seen)
	return w
}

// Record must be called with every record of the history.
func (w *Witness) Record(r model.Record) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.open == 0 {
		return
	}
	for q, seen := range w.seen {
		if !seen && q.answeredBy(&r) {
			w.seen[q] = true
			w.open--
		}
	}
}

func (q Question) answeredBy(r *model.Record) bool {
	switch q.Kind {
	case "event":
		begin, ok := r.Step.(*model.Begin)
		return ok && q.Pattern.In(begin.Event.Event.String())
	case "log":
		log, ok := r.Step.(*model.Log)
		return ok && q.Pattern.In(log.Text)
	}
	return r.Input != nil && q.Pattern.InLine(r.Input) || r.Step != nil && q.Pattern.InLine(r.Step)
}

// Seen reports whether the answer to a question is yes.
func (w *Witness) Seen(q Question) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.seen[q]
}

package script

import (
	"sync"

	"kstate/model"
)

// A Witness follows the history and remembers which of a scenario's Question conditions have been
// satisfied. It is safe for concurrent use.
type Witness struct {
	mu   sync.Mutex
	seen map[Question]bool
	open int // how many questions have not come true yet
}

// NewWitness returns a Witness that tracks every Question in s.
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

// Record marks any questions that match r as seen. It must be called for every record in the history.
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

// Seen reports whether any record so far has matched q.
func (w *Witness) Seen(q Question) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.seen[q]
}

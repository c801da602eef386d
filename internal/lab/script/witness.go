package script

import (
	"slices"
	"sync"

	"kstate/model"
	"kstate/model/history"
)

// A Witness follows the history and remembers which of a scenario's HistoryMatch conditions have been
// satisfied. It is safe for concurrent use.
type Witness struct {
	mu     sync.Mutex
	unseen map[HistoryMatch]bool // the questions that no record has matched yet
	seen   map[HistoryMatch]bool
}

// NewWitness returns a Witness that tracks every HistoryMatch in s.
func NewWitness(s *Scenario) *Witness {
	w := &Witness{unseen: map[HistoryMatch]bool{}, seen: map[HistoryMatch]bool{}}
	for _, line := range slices.Concat(s.Start, s.Reached, s.Solution) {
		e, ok := line.Do.(*Expect)
		if !ok {
			continue
		}
		if q, ok := e.Condition.(HistoryMatch); ok {
			w.unseen[q] = true
		}
	}
	return w
}

// Record marks any questions that match r as seen. It must be called for every record in the history.
func (w *Witness) Record(r history.Record) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for q := range w.unseen {
		if q.matches(&r) {
			delete(w.unseen, q)
			w.seen[q] = true
		}
	}
}

func (q HistoryMatch) matches(r *history.Record) bool {
	switch q.Kind {
	case "event":
		begin, ok := r.Step.(*model.Begin)
		return ok && q.Pattern.In(begin.Event.Event.String())
	case "log":
		log, ok := r.Step.(*model.Log)
		return ok && q.Pattern.In(log.Text)
	default: // "happened" searches all inputs and steps
		if r.Input != nil && q.Pattern.InLine(r.Input) {
			return true
		}
		return r.Step != nil && q.Pattern.InLine(r.Step)
	}
}

// Seen reports whether any record so far has matched q.
func (w *Witness) Seen(q HistoryMatch) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.seen[q]
}

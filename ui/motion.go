package ui

import (
	"slices"
	"time"

	"kstate/model"
	"kstate/ui/internal/story"
)

// motion shows in the graphs how partitions and replicas have moved since the frames before: one phase after the
// other, each as marks that travel along its edges. It only lags behind the frames, and nothing waits for it.
type motion struct {
	on  bool
	now time.Time

	// What the last frame has shown.
	of     storyID
	place  story.Phase // its last phase
	census story.Census

	moves       []passage // the first one is under way
	began, ends time.Time
	due         time.Time // when all should have been shown

	// An observer sees the znodes change a moment before it can infer the steps. Until then, the boxes keep these counts.
	kept      story.Census
	keptUntil time.Time
}

// storyID tells whether two frames have the same story on the screen. It is zero if the graphs are not.
type storyID struct {
	story *story.Story
	topic string
	from  int
}

// passage is a phase with the edges that have yet to be shown.
type passage struct {
	story.Phase
	back bool
}

const (
	moveTime      = 600 * time.Millisecond // unless many wait
	shortestMove  = 2 * minRedrawInterval
	burstTime     = 2 * time.Second // for all that wait
	inferenceTime = 600 * time.Millisecond
	travelShare   = 0.75 // of a move; for the rest of it, they are seen in their new box
	movesApart    = 8    // of more, those along the same edges are shown together
)

func (m *motion) isActive() bool { return len(m.moves) > 0 || m.now.Before(m.keptUntil) }

// stop forgets all, so that the next frame is shown at once.
func (m *motion) stop() { *m = motion{on: m.on, now: m.now} }

// note takes a frame with the story that its graphs show, which is nil if they are not on the screen. still tells that
// the operator steps: then each key replaces the motion of the one before.
func (m *motion) note(f *model.Frame, w *story.Following, s *story.Story, still bool) {
	if !m.on || s == nil {
		m.stop()
		return
	}
	id, census := storyID{s, s.Topic, s.From}, w.Census(f, s.Topic)
	place, _ := s.Around(f)
	place.Edges = slices.Clone(place.Edges) // the phase may still grow
	if id != m.of || !m.census.Known {
		m.stop()
	} else if moves := movesBetween(s, &m.place, &place); moves != nil {
		m.play(moves, still)
	} else if census != m.census && f.Past == nil && f.Following != nil && f.Following.On && !m.isActive() {
		m.kept, m.keptUntil = m.census, m.now.Add(inferenceTime)
	}
	m.of, m.place, m.census = id, place, census
}

// movesBetween lead from one last phase to another, forwards or backwards.
func movesBetween(s *story.Story, from, to *story.Phase) (moves []passage) {
	back := to.Last < from.Last || !to.Exists()
	if back {
		from, to = to, from
	}
	for _, p := range s.Between(from, to) {
		moves = append(moves, passage{p, back})
	}
	if back {
		slices.Reverse(moves)
	}
	return moves
}

func (m *motion) play(moves []passage, still bool) {
	if still || len(m.moves) > 0 && m.moves[0].back != moves[0].back {
		m.moves = nil
	}
	idle := len(m.moves) == 0
	for _, x := range moves {
		m.enqueue(x)
	}
	m.due, m.keptUntil = m.now.Add(burstTime), time.Time{}
	if idle {
		m.beginMove()
	}
}

// enqueue adds a move, or joins it to one that waits: to the rest of its own phase, or if many wait to any like it.
func (m *motion) enqueue(x passage) {
	for i := len(m.moves) - 1; i > 0; i-- {
		waiting := &m.moves[i]
		if waiting.First == x.First || len(m.moves) >= movesApart && waiting.Edges[0].Edge == x.Edges[0].Edge {
			x.AddEdges(waiting.Edges, 1)
			*waiting = x
			return
		}
	}
	m.moves = append(m.moves, x)
}

func (m *motion) beginMove() {
	share := m.due.Sub(m.now) / time.Duration(len(m.moves))
	m.began, m.ends = m.now, m.now.Add(min(moveTime, max(shortestMove, share)))
}

// advance sets the clock.
func (m *motion) advance(now time.Time) {
	m.now = now
	if len(m.moves) == 0 || now.Before(m.ends) {
		return
	}
	m.moves = m.moves[1:]
	if len(m.moves) > 0 {
		m.beginMove()
	}
}

// current is the move under way, or nil.
func (m *motion) current() *passage {
	if len(m.moves) == 0 {
		return nil
	}
	return &m.moves[0]
}

// apply gives a scene the marks, and the counts that go with them: those who travel are in no box.
func (m *motion) apply(s *scene) {
	if m.now.Before(m.keptUntil) {
		s.Census = m.kept
	}
	waiting := m.moves
	if x := m.current(); x != nil {
		waiting = waiting[1:]
		s.progress = float64(m.now.Sub(m.began)) / float64(m.ends.Sub(m.began)) / travelShare
		if s.progress < 1 {
			s.marks, s.back = x.Edges, x.back
		}
	}
	for _, e := range s.marks {
		if e.From != e.To { // on a loop, they keep their state
			s.Add(turned(e, s.back).To, -e.N)
		}
	}
	for _, x := range waiting {
		for _, e := range x.Edges {
			s.Undo(turned(e, x.back))
		}
	}
}

// turned is an edge in the direction in which it is travelled.
func turned(e story.EdgeCount, back bool) story.EdgeCount {
	if back {
		e.From, e.To = e.To, e.From
	}
	return e
}

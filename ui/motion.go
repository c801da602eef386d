package ui

import (
	"slices"
	"time"

	"kstate/model"
	"kstate/ui/internal/panes"
	"kstate/ui/internal/story"
)

// motion animates partition and replica transitions as markers that travel along the edges of the
// state diagrams. It plays new batches of transitions (story.Phase) one at a time.
//
// Normally the counts in the diagrams update immediately, so the display never lags behind the
// cluster. When the operator takes a single step, however, the counts don't change until the
// markers reach their destination.
type motion struct {
	on  bool
	now time.Time

	// What the last frame has shown.
	of       storyID
	place    story.Phase // its last phase
	census   story.Census
	censusAt time.Time // when the counts last changed

	animations  []animation // the first one is under way
	began, ends time.Time   // of that one
	stepped     bool        // it is all that a key has done
}

// A storyID identifies the story.Story that the state diagrams are showing, so that a switch to
// another story can be detected. It is the zero value if the diagrams aren't on screen.
type storyID struct {
	story *story.Story
	topic string
	from  int
}

// An animation is a batch of transitions (a story.Phase) that is being animated or waiting its turn.
type animation struct {
	story.Phase
	back     bool
	deadline time.Time // it is skipped if it has not begun by then
}

const (
	animationTime     = 600 * time.Millisecond // unless many wait
	shortestAnimation = 2 * minRedrawInterval
	travelShare       = 0.75 // of an animation; for the rest of it, the members are seen in their new state

	// maxDelay is how long after its counts a mark may set out.
	maxDelay = time.Second
)

func (m *motion) isActive() bool { return len(m.animations) > 0 }

// stop forgets all, so that the next frame is shown at once.
func (m *motion) stop() { *m = motion{on: m.on, now: m.now} }

// note takes a frame with the story that its graphs show, which is nil if they are not on the screen. still reports
// that the operator steps: then each key replaces the motion of the one before.
func (m *motion) note(f *model.Frame, w *story.Following, s *story.Story, still bool) {
	if !m.on || s == nil {
		m.stop()
		return
	}
	id, census := storyID{s, s.Topic, s.From}, w.Census(f, s.Topic)
	place, _ := s.Around(f)
	place.Edges = slices.Clone(place.Edges) // the phase may still grow
	if census != m.census {
		m.censusAt = m.now
	}
	if id != m.of || !m.census.Known {
		m.stop()
	} else if news := m.inTime(f, animationsBetween(s, &m.place, &place)); len(news) > 0 {
		m.play(news, still)
	}
	m.of = id
	m.place = place
	m.census = census
}

// animationsBetween lead from one last phase to another, forwards or backwards.
func animationsBetween(s *story.Story, from, to *story.Phase) (list []animation) {
	back := to.Last < from.Last || !to.Exists()
	if back {
		from, to = to, from
	}
	for _, p := range s.Between(from, to) {
		list = append(list, animation{Phase: p, back: back})
	}
	if back {
		slices.Reverse(list)
	}
	return list
}

// inTime gives new animations their deadlines, and leaves out those that have missed them. An observer sees the counts
// change before it can infer the steps, so its marks may be late from the start.
func (m *motion) inTime(f *model.Frame, news []animation) (kept []animation) {
	changesCounts := func(e story.EdgeCount) bool { return e.From != e.To }
	for _, x := range news {
		x.deadline = m.now.Add(maxDelay)
		if f.Mode.Beside() && f.Past == nil && slices.ContainsFunc(x.Edges, changesCounts) {
			x.deadline = m.censusAt.Add(maxDelay)
		}
		if !m.now.After(x.deadline) {
			kept = append(kept, x)
		}
	}
	return kept
}

func (m *motion) play(news []animation, still bool) {
	if still || (m.isActive() && m.animations[0].back != news[0].back) {
		m.animations = nil
	}
	idle := !m.isActive()
	m.stepped = still && len(news) == 1
	for _, x := range news {
		last := len(m.animations) - 1
		if last > 0 && m.animations[last].First == x.First { // the rest of a phase that still waits
			m.animations[last].AddEdges(x.Edges, 1)
		} else {
			m.animations = append(m.animations, x)
		}
	}
	if idle {
		m.begin()
	}
}

// begin starts the first animation. It is quick if others wait, so that they can meet their deadlines.
func (m *motion) begin() {
	share := animationTime
	if waiting := len(m.animations) - 1; waiting > 0 {
		left := m.animations[waiting].deadline.Sub(m.now) - minRedrawInterval
		share = left / time.Duration(waiting)
	}
	m.began = m.now
	m.ends = m.now.Add(min(animationTime, max(shortestAnimation, share)))
}

// advance sets the clock.
func (m *motion) advance(now time.Time) {
	m.now = now
	if !m.isActive() || now.Before(m.ends) {
		return
	}
	m.animations = slices.DeleteFunc(m.animations[1:], func(x animation) bool { return now.After(x.deadline) })
	if m.isActive() {
		m.begin()
	}
}

// current is the animation under way, or nil.
func (m *motion) current() *animation {
	if !m.isActive() {
		return nil
	}
	return &m.animations[0]
}

// apply gives a scene the marks.
func (m *motion) apply(s *panes.Scene) {
	x := m.current()
	if x == nil {
		return
	}
	s.Progress = float64(m.now.Sub(m.began)) / float64(m.ends.Sub(m.began)) / travelShare
	if s.Progress >= 1 {
		return
	}
	s.Marks = x.Edges
	s.Back = x.back
	if !m.stepped {
		return
	}
	for _, e := range x.Edges {
		switch {
		case e.From == e.To: // on a loop, they keep their state
		case x.back:
			s.Add(e.From, -e.N)
		default:
			s.Add(e.To, -e.N)
		}
	}
}

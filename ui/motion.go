package ui

import (
	"slices"
	"time"

	"kstate/model/frame"
	"kstate/ui/internal/panes"
	"kstate/ui/internal/story"
)

// motion animates partition and replica transitions as markers that travel along the edges of the
// state diagrams. The diagrams show a story.PhaseLog, which is the history of the cluster or of one topic
// as a series of phases, or batches of transitions. Each new frame queues an animation for each phase
// since the previous frame, and these play one at a time.
//
// Normally the counts in the diagrams update immediately, so the display never lags behind the
// cluster. When the operator takes a single step, however, the counts don't change until the
// markers reach their destination.
type motion struct {
	enabled bool      // whether animations are enabled
	now     time.Time // set by advance

	shown           diagramState // for the previous frame
	countsChangedAt time.Time    // when shown.counts last changed

	// The animation that is playing, followed by those that are waiting.
	queue        []animation
	start, end   time.Time // of the animation that is playing
	isSingleStep bool      // that animation is the whole result of one step by the operator
}

// A diagramState is what the diagrams show for one frame.
type diagramState struct {
	log       phaseLogID
	lastPhase story.Phase
	counts    story.Census // the number of partitions and replicas in each state
}

// A phaseLogID identifies the story.PhaseLog that the state diagrams are showing, so that a switch to
// another phase log can be detected. It is the zero value if the diagrams aren't on screen.
type phaseLogID struct {
	phaseLog *story.PhaseLog
	topic    string
	from     int
}

// An animation is a phase that is being animated or waiting its turn.
type animation struct {
	story.Phase
	backwards bool      // the operator has moved back through the history
	deadline  time.Time // the animation is skipped if it hasn't started by then
}

const (
	// An animation lasts animationTime, or as little as minAnimationTime if others are waiting.
	animationTime    = 600 * time.Millisecond
	minAnimationTime = 2 * minRedrawInterval

	// markerTravelShare is the fraction of an animation during which its markers move. For the rest
	// of it, the diagrams show the partitions and replicas in their new state.
	markerTravelShare = 0.75

	// maxAnimationDelay is how long after the counts have changed an animation may still start.
	maxAnimationDelay = time.Second
)

func (m *motion) isActive() bool { return len(m.queue) > 0 }

// stop cancels all animations and forgets the previous frame, so that the next one is shown at once.
func (m *motion) stop() { *m = motion{enabled: m.enabled, now: m.now} }

// observeFrame queues the animations that lead from the previous frame to f. The diagrams show the phase log,
// which is nil if they aren't on the screen. While the operator is stepping, each step's animations
// replace those of the step before.
func (m *motion) observeFrame(f *frame.Frame, index *story.Index, phases *story.PhaseLog, isStepping bool) {
	if !m.enabled || phases == nil {
		m.stop()
		return
	}

	id := phaseLogID{phaseLog: phases, topic: phases.Topic, from: phases.From}
	counts := index.Census(f, phases.Topic)
	if counts != m.shown.counts {
		m.countsChangedAt = m.now
	}
	lastPhase, _ := phases.Around(f)
	lastPhase.Edges = slices.Clone(lastPhase.Edges) // the phase log may still add to this phase

	// There is something to animate only if the previous frame showed the same phase log.
	if id == m.shown.log && m.shown.counts.Known {
		animations := animationsBetween(phases, &m.shown.lastPhase, &lastPhase)
		m.enqueue(m.withDeadlines(f, animations), isStepping)
	} else {
		m.stop()
	}

	m.shown = diagramState{log: id, lastPhase: lastPhase, counts: counts}
}

// animationsBetween returns the animations that lead from one point in phases to another, forwards or
// backwards. Each point is given as the phase that precedes it.
func animationsBetween(phases *story.PhaseLog, from, to *story.Phase) []animation {
	backwards := to.Last < from.Last || !to.Exists()
	if backwards {
		from, to = to, from
	}

	var animations []animation
	for _, phase := range phases.Between(from, to) {
		animations = append(animations, animation{Phase: phase, backwards: backwards})
	}
	if backwards {
		slices.Reverse(animations)
	}
	return animations
}

// withDeadlines returns the animations with their deadlines set, except for those that are already late.
func (m *motion) withDeadlines(f *frame.Frame, animations []animation) []animation {
	// When kstate only observes a controller, it sees the counts change before it can infer the
	// transitions. The allowed delay has then been running since that change.
	isObservingLive := f.Mode.Observes() && f.Past == nil
	changesCounts := func(e story.EdgeCount) bool { return e.From != e.To }

	var timely []animation
	for _, a := range animations {
		a.deadline = m.now.Add(maxAnimationDelay)
		if isObservingLive && slices.ContainsFunc(a.Edges, changesCounts) {
			a.deadline = m.countsChangedAt.Add(maxAnimationDelay)
		}
		if !m.now.After(a.deadline) {
			timely = append(timely, a)
		}
	}
	return timely
}

// enqueue adds animations to the queue, and starts the first one if none is playing.
func (m *motion) enqueue(animations []animation, isStepping bool) {
	if len(animations) == 0 {
		return
	}

	changesDirection := m.isActive() && m.queue[0].backwards != animations[0].backwards
	if isStepping || changesDirection {
		m.queue = nil
	}
	wasIdle := !m.isActive()
	m.isSingleStep = isStepping && len(animations) == 1

	for _, a := range animations {
		// A phase can span several frames. Merge its parts if the earlier one is still waiting.
		last := len(m.queue) - 1
		if last > 0 && m.queue[last].First == a.First {
			m.queue[last].Edges.Add(a.Edges...)
		} else {
			m.queue = append(m.queue, a)
		}
	}

	if wasIdle {
		m.startNext()
	}
}

// startNext starts the animation at the head of the queue.
func (m *motion) startNext() {
	duration := animationTime

	// Speed up if necessary, so that the last waiting animation can start before its deadline.
	if waiting := len(m.queue) - 1; waiting > 0 {
		timeLeft := m.queue[waiting].deadline.Sub(m.now) - minRedrawInterval
		duration = timeLeft / time.Duration(waiting)
		duration = min(animationTime, max(minAnimationTime, duration))
	}

	m.start = m.now
	m.end = m.now.Add(duration)
}

// advance sets the clock. If the current animation has ended, it starts the next one that isn't late.
func (m *motion) advance(now time.Time) {
	m.now = now
	if !m.isActive() || now.Before(m.end) {
		return
	}

	m.queue = slices.DeleteFunc(m.queue[1:], func(a animation) bool { return now.After(a.deadline) })
	if m.isActive() {
		m.startNext()
	}
}

// current returns the animation that is playing, or nil.
func (m *motion) current() *animation {
	if !m.isActive() {
		return nil
	}
	return &m.queue[0]
}

// addMarkers adds the current animation's markers to the scene that the diagrams are about to draw.
func (m *motion) addMarkers(scene *panes.Scene) {
	playing := m.current()
	if playing == nil {
		return
	}

	elapsedShare := float64(m.now.Sub(m.start)) / float64(m.end.Sub(m.start))
	scene.Progress = elapsedShare / markerTravelShare
	if scene.Progress >= 1 {
		return // the markers have arrived
	}
	scene.Marks = playing.Edges
	scene.Reversed = playing.backwards
	if !m.isSingleStep {
		return
	}

	// The scene already counts the travelling partitions and replicas at their destination. Take
	// them out of that count until they arrive.
	for _, edge := range playing.Edges {
		switch {
		case edge.From == edge.To:
			// They never leave their state.
		case playing.backwards:
			scene.Add(edge.From, -edge.N)
		default:
			scene.Add(edge.To, -edge.N)
		}
	}
}

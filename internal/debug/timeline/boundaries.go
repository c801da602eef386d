package timeline

import (
	"kstate/internal/query"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/history"
)

// This file finds the records at which a step through the history ends. That depends on the step's
// size, which is called its grain. Two grains step over groups of records:
//
//   - model.TransitionRunGrain steps over a run of transitions to the same state within one event.
//   - model.PhaseGrain steps over a phase, whose first record the history marks.
//
// The operator may be following one topic's deletion. Steps by phase, run or transition then skip
// the other topics, and the record that queues the deletion counts as the start of a phase or run.

// isStepBoundary reports whether the step c should stop at record n. It is like history.StopsAt, but
// also stops at observed changes if kstate is only observing the controller.
func (t *timeline) isStepBoundary(c command.Travel, n int) bool {
	h := t.history
	record := h.Record(n)

	switch c.Grain {
	case model.PhaseGrain:
		return beginsPhase(h, n, c.Topic)
	case model.TransitionRunGrain:
		return beginsTransitionRun(h, n, c.Topic)
	case model.TransitionGrain:
		if !involvesTopic(record, c.Topic) {
			return false
		}
	}

	if t.present.Mode.Observes() {
		isCoarse := c.Grain <= model.BatchGrain
		if c.Grain == model.IOGrain || (isCoarse && beginsEpisode(h.Episodes, n)) {
			return true
		}
	}
	return history.StopsAt(c.Grain, record, history.TransitionRun{})
}

// beginsTransitionRun reports whether record n begins a run of transitions that involves the
// given topic. If the topic is empty, any run qualifies.
func beginsTransitionRun(h history.View, n int, topic string) bool {
	record := h.Record(n)
	if !involvesTopic(record, topic) {
		return false
	}
	if mark, ok := record.Step.(*model.Mark); ok && topic != "" {
		return queuesDeletion(mark)
	}

	var previous history.TransitionRun
	if record.IsTransition() {
		previous = runBefore(h, n, topic)
	}
	return history.StopsAt(model.TransitionRunGrain, record, previous)
}

// runBefore returns the run of the last transition before record n that involves the given
// topic, or the zero TransitionRun if there is none.
func runBefore(h history.View, n int, topic string) history.TransitionRun {
	for i := n - 1; i >= h.First; i-- {
		if r := h.Record(i); r.IsTransition() && involvesTopic(r, topic) {
			return r.TransitionRun()
		}
	}
	return history.TransitionRun{}
}

// beginsPhase reports whether record n begins a phase that involves the given topic. If the topic
// is empty, it accepts any phase that the debugger didn't skip.
func beginsPhase(h history.View, n int, topic string) bool {
	first := h.Record(n)
	if topic == "" {
		return first.BeginsPhase && !first.SteppedOver
	}
	if mark, ok := first.Step.(*model.Mark); ok {
		return queuesDeletion(mark) && mark.Topic == topic
	}
	if !first.BeginsPhase {
		return false
	}

	// The phase involves the topic if it deletes the topic's znodes or has one of its transitions.
	if call, ok := first.Step.(*model.Call); ok && history.TopicDeletedIn(call) == topic {
		return true
	}
	for i := n; i < h.End(); i++ {
		r := h.Record(i)
		if i > n && r.BeginsPhase {
			break
		}
		if r.IsTransition() && involvesTopic(r, topic) {
			return true
		}
	}
	return false
}

// involvesTopic reports whether r is about the given topic. The empty topic matches every record.
func involvesTopic(r *history.Record, topic string) bool {
	return topic == "" || query.Record{Record: r}.Parts().Topic == topic
}

func queuesDeletion(mark *model.Mark) bool { return mark.Set == model.ToBeDeleted && mark.On }

// beginsEpisode reports whether n is the first record of an episode, which consists of the records of
// one event or other cause.
func beginsEpisode(episodes history.Episodes, n int) bool {
	i := episodes.Search(n)
	return i < episodes.Len() && episodes.At(i).First == n
}

// episodeLookBack is how many episodes episodeEndingAt examines. The last one to begin isn't enough,
// because notes that were made during an event are listed as episodes after that event.
const episodeLookBack = 8

// episodeEndingAt returns the index of the episode that completes at record n (see Episode.Done).
func episodeEndingAt(episodes history.Episodes, n int) (index int, ok bool) {
	lastBegun := episodes.Search(n) - 1
	for i := lastBegun; i >= 0 && lastBegun-i < episodeLookBack; i-- {
		if episodes.At(i).Done() == n {
			return i, true
		}
	}
	return 0, false
}

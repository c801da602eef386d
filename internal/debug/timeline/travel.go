package timeline

import (
	"slices"
	"time"

	"kstate/model"
	"kstate/model/command"
)

// This file steps through the history. A step searches record by record, starting next to the
// dashboard's position, and moves the dashboard to the first record that is a stop.

// searchTimeout is how long a search may keep the screen waiting. A search that takes longer stops
// at whichever record it has reached, and the next keypress continues from there.
const searchTimeout = 2 * time.Second

// A stop says whether and why a search ends at a record.
type stop struct {
	kind   stopKind
	reason string // shown in the frame; empty after a plain step, which needs no explanation
}

type stopKind uint8

const (
	noStop         stopKind = iota
	regularStop             // the record is what the search was looking for
	breakpointStop          // a breakpoint matches the record
	timeoutStop             // the search has taken too long
)

// A direction is the amount by which a search changes the record number.
type direction int

const (
	forward  direction = 1
	backward direction = -1
)

// search returns the nearest record for which stopAt returns a stop, along with that stop. The stop's
// kind is noStop if the search leaves the history or passes the record numbered earliest.
func (t *timeline) search(dir direction, earliest int, stopAt func(n int) stop) (int, stop) {
	began := time.Now()
	first := max(t.history.First, earliest)

	for n := t.position() + int(dir); first <= n && n < t.history.End(); n += int(dir) {
		if s := stopAt(n); s.kind != noStop {
			return n, s
		}
		if time.Since(began) > searchTimeout {
			return n, stop{timeoutStop, "no stop found yet; press the key again to keep searching"}
		}
	}
	return 0, stop{kind: noStop}
}

// goToStop moves the dashboard to record n, where a search has ended with s.
func (t *timeline) goToStop(n int, s stop) {
	if s.kind == timeoutStop {
		t.notify(model.Info, s.reason)
	}
	t.goTo(n, s.reason)
	if s.kind == breakpointStop {
		t.notify(model.Info, "stopped at "+s.reason)
	}
}

// goToEnd handles a forward search that found no stop. It moves the dashboard to the present, or to
// the end of a replay.
func (t *timeline) goToEnd() {
	t.goTo(command.Now, "")
	if t.showsPresent() {
		t.notify(model.Info, "already at the present")
	} else {
		t.notify(model.Info, "end of the replay; press [ to go back")
	}
}

// travel moves the dashboard one step backward or forward. c.Grain is the size of the step.
func (t *timeline) travel(c command.Travel) {
	useBreakpoints := slices.ContainsFunc(t.Breakpoints.List(), command.Breakpoint.Stops)
	stopAt := func(n int) stop {
		if c.Grain == model.StopGrain {
			return t.jumpStopAt(n, useBreakpoints)
		}
		if t.isStepBoundary(c, n) {
			return stop{kind: regularStop}
		}
		return stop{kind: noStop}
	}

	dir := forward
	earliest := t.history.First
	if c.Back {
		dir = backward
		earliest = c.Earliest
	}
	n, s := t.search(dir, earliest, stopAt)

	switch {
	case s.kind != noStop:
		t.goToStop(n, s)
	case c.Back:
		t.notify(model.Info, t.whyNothingEarlier(c))
	default:
		t.goToEnd()
	}
}

// jumpStopAt returns the stop at record n for the largest step size, model.StopGrain. That jumps to
// the next breakpoint or, without breakpoints, to the end of an event. It also stops wherever the
// controller paused.
func (t *timeline) jumpStopAt(n int, useBreakpoints bool) stop {
	if useBreakpoints {
		if breakpoint := t.breakpointAt(n); breakpoint != "" {
			return stop{breakpointStop, breakpoint}
		}
	} else if _, ok := episodeEndingAt(t.history.Episodes, n); ok {
		return stop{regularStop, "end of the event"}
	}

	if t.history.Record(n).Stop {
		return stop{regularStop, "the controller paused here"}
	}
	return stop{kind: noStop}
}

// whyNothingEarlier explains why the backward step c found no stop.
func (t *timeline) whyNothingEarlier(c command.Travel) string {
	switch {
	case c.Earliest > t.history.First:
		return "the deletion of " + c.Topic + " begins here; press esc to go further back"
	case t.history.First > 0:
		return "there is no earlier " + c.Grain.String() + " in memory; raise --history-size to keep more"
	}
	return "there is no earlier " + c.Grain.String()
}

package timeline

import "time"

// This file plays the history back. Each tick of the play timer searches forward for the next record at
// which to stop, just as a step does (see travel.go).

// advancePlayback moves the dashboard to the next state transition and schedules the move after
// that. A breakpoint ends the playback.
func (t *timeline) advancePlayback() {
	t.playTimer.stop()

	n, s := t.search(forward, t.history.First, t.playbackStopAt)
	if s.kind == noStop {
		t.goToEnd()
		return
	}

	if s.kind == regularStop {
		t.playTimer.start(time.Second / time.Duration(t.pace))
	}
	t.goToStop(n, s)
}

// playbackStopAt returns the stop at record n for playback. At full speed, only breakpoints are stops.
func (t *timeline) playbackStopAt(n int) stop {
	if breakpoint := t.breakpointAt(n); breakpoint != "" {
		return stop{breakpointStop, breakpoint}
	}

	isSlowed := t.pace > 0
	if isSlowed && t.history.Record(n).IsTransition() {
		// This is the reason to show if the operator pauses the playback here.
		return stop{regularStop, "paused on request"}
	}
	return stop{kind: noStop}
}

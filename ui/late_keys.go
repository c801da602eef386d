package ui

import "time"

// lateKeys intercepts keypresses that arrive too late for their intended target. This happens when
// something ends by itself just before the operator presses a key, so that the key would now do
// something else. There are three independent cases:
//   - A dialog closes while the operator is typing the answer. The letters would run commands.
//   - A pause ends together with the request that it was for. Space was meant to resume the
//     controller, but would pause it. A step key may also still be held down.
//   - A playback of the history ends. Space was meant to pause it, but would resume the controller.
//
// Each case has a method that the dashboard calls when the thing ends, and one that it calls for
// each key, which updates the state and reports whether the key is late.
type lateKeys struct {
	answerDeadline time.Time // keys before this time belong to the closed dialog; zero if none are expected
	pauseEnded     bool      // a pause has ended, and only step keys have been pressed since
	playbackEnded  bool      // a playback has reached the present, and no key has been pressed since
}

// lateKeyWindow is how long an operator who is looking at the keyboard may take to type the next letter.
const lateKeyWindow = 3 * time.Second

// expectLateAnswer is called when a dialog closes before it was answered.
func (l *lateKeys) expectLateAnswer(now time.Time) { l.answerDeadline = now.Add(lateKeyWindow) }

// takeLateAnswer records a keypress, and reports whether it is part of the answer to the closed dialog.
func (l *lateKeys) takeLateAnswer(key string, now time.Time) bool {
	deadline := l.answerDeadline
	l.answerDeadline = time.Time{}

	leavesOrQuits := key == "esc" || key == "q" || key == "ctrl+c"
	if deadline.IsZero() || leavesOrQuits {
		return false
	}

	// A key that confirms belongs to the dialog even after the deadline.
	confirms := key == "y" || key == continueKey
	if !now.Before(deadline) && !confirms {
		return false
	}

	// The answer goes on until enter.
	if key != "enter" {
		l.expectLateAnswer(now)
	}
	return true
}

// expectLateResume is called when a pause ends because the request that it was for has ended.
func (l *lateKeys) expectLateResume() { l.pauseEnded = true }

// takeLateResume records a keypress, and reports whether it may have been meant for the pause. Space
// counts only once. A step key counts any number of times, because it may be held down.
func (l *lateKeys) takeLateResume(key string, isStepKey bool) bool {
	isLate := l.pauseEnded && (isStepKey || key == "space")
	if !isStepKey {
		l.pauseEnded = false
	}
	return isLate
}

// expectLatePause is called when a playback ends by itself.
func (l *lateKeys) expectLatePause() { l.playbackEnded = true }

// takeLatePause records a keypress, and reports whether it may have been meant to pause the playback.
func (l *lateKeys) takeLatePause(key string) bool {
	isLate := l.playbackEnded && key == "space"
	l.playbackEnded = false
	return isLate
}

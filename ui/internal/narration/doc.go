// Package narration says in sentences what the controller has done, and what its next step will do.
//
// The next step has one source: the frame's forecast, or in the past the history. No sentence applies the engine's
// rules. Only the warnings of a loss (loss.go) also judge the held step, because a forecast may be late or fail.
package narration

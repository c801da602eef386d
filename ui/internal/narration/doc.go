// Package narration describes in sentences what the controller has done and what its next step will do.
//
// Descriptions of the next step come from the frame's forecast or, when viewing the past, from the history.
// They never reimplement the engine's logic. The one exception is the data loss warnings in loss.go, which
// also examine the pending step directly because the forecast may be late or fail.
package narration

// Package narration describes in sentences what the controller has done and what its next step will do.
//
// The controller's work is a series of records, each of which holds one input or one action, such as a state
// transition, a ZooKeeper call or a broker request. Related records form a phase (story.Phase), such as a batch of
// transitions with its writes and requests. The dashboard's debugger advances by one step for each press of the step
// key (→). Depending on the step size, that step is one action, one transition, one phase or one controller event.
//
// Descriptions of the next step come from the frame's forecast, which is a simulation of that step, or, when viewing
// the past, from the history. They never reimplement the engine's logic. The one exception is the data loss warnings
// in loss.go, which also examine the pending step directly because the forecast may be late or fail.
package narration

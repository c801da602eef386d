package ui

import "kstate/model/frame"

// This file makes the frames of a simCluster look like those of an observer, which only watches ZooKeeper. An
// observer sees the changed znodes first, and infers the controller's steps a little later.

// seenByObserver returns a copy of f in observe mode.
func seenByObserver(f *frame.Frame) *frame.Frame {
	observed := *f
	observed.Mode = frame.ObserveMode
	observed.Inference = &frame.InferenceStatus{On: true}
	return &observed
}

// withoutStepsSince returns a copy of f in which the steps since an earlier frame have not been inferred yet.
func withoutStepsSince(earlier, f *frame.Frame) *frame.Frame {
	lagging := *f
	lagging.History = earlier.History
	return &lagging
}

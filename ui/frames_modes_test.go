package ui

import (
	"kstate/model"
	"kstate/model/command"
	"kstate/model/frame"
	"kstate/model/history"
)

// This file has hand-built frames for the modes other than the lab, in which kstate is connected to a
// real cluster. They are variations of the frames in frames_test.go.

// frameInMode returns the sample cluster in the given mode, with options applied in order:
//
//	frameInMode(frame.ControlMode, onStandby)
func frameInMode(mode frame.Mode, options ...func(*frame.Frame)) *frame.Frame {
	f := labFrame()
	f.Mode = mode
	f.ReadOnly = mode == frame.ObserveMode
	for _, apply := range options {
		apply(f)
	}
	return f
}

// onStandby is an option for a frame in which kstate is not the active controller.
func onStandby(f *frame.Frame) { f.Controller.Self = false }

// inHistory is an option for a frame that shows the past.
func inHistory(f *frame.Frame) {
	f.History = deletionFrame().History
	f.Past = &frame.Past{Record: 1, Present: new(*f)}
	f.Run = frame.Paused
}

// asCopy is an option for a frame that shows a lab copy of the cluster.
func asCopy(f *frame.Frame) {
	f.Original = new(*f)
	f.Mode = frame.LabMode
	f.ReadOnly = false
}

// adminFrame shows the sample cluster in admin mode, where a change needs a confirmed plan.
func adminFrame() *frame.Frame { return frameInMode(frame.AdminMode) }

// withPlan returns a copy of f that has a plan and its outcome. The outcome is nil until the plan runs.
func withPlan(f *frame.Frame, plan *command.Plan, outcome *command.PlanProgress) *frame.Frame {
	planned := *f
	planned.Plan = plan
	planned.Outcome = outcome
	return &planned
}

// loadingFrame shows an observer that is still reading the cluster from ZooKeeper.
func loadingFrame() *frame.Frame {
	f := frameInMode(frame.ObserveMode)
	f.Source = "zk1.example.org:2181/kafka"
	f.View = nil
	f.Brokers = nil
	f.Channels = nil
	f.Controller = model.ControllerStatus{Status: "absent", ID: -1, Epoch: -1}
	f.Progress = &frame.Progress{Done: 12_000, Total: 200_000, What: "partition states"}
	return f
}

// disconnectedFrame shows an observer that lost its connection to ZooKeeper 95 seconds ago.
func disconnectedFrame() *frame.Frame {
	f := frameInMode(frame.ObserveMode)
	f.Source = "zk1.example.org:2181/kafka"
	f.Controller = model.ControllerStatus{Status: "active", ID: 2, Epoch: 14}
	f.Connection = frame.Connection{Since: testNow - 95_000, Text: "dial tcp 10.0.0.1:2181: connection refused"}
	f.Notices = []frame.Notice{
		{Seq: 1, At: testNow, Level: model.Error, Text: "lost the connection to ZooKeeper; what is shown is old"},
	}
	return f
}

// observedDeletionFrame shows an observer that follows another controller's deletion of orders.
func observedDeletionFrame() *frame.Frame {
	f := deletionFrame()
	f.Mode = frame.ObserveMode
	f.ReadOnly = true
	f.Connection.Connected = true
	f.Inference = &frame.InferenceStatus{On: true}

	// An observer can neither pause the controller nor see its event queue.
	f.Run = frame.Running
	f.PendingStep = nil
	f.Event = nil
	f.Queue = nil
	f.QueueLen = 0
	return f
}

// inferredView returns an observer's view of a cluster, given the state that it has read from
// ZooKeeper and the controller steps that it has inferred.
func inferredView(steps history.View, fromZnodes *model.View) *model.View {
	h := history.New(0)
	for i := range steps.N {
		h.Append(history.Record{Step: steps.At(i).Step, Inferred: true, Before: &history.Moment{View: fromZnodes}})
	}
	return h.WithDeletions(fromZnodes)
}

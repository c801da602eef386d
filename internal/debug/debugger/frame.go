package debugger

import (
	"time"

	"kstate/engine"
	"kstate/internal/config"
	"kstate/model"
	"kstate/model/frame"
	"kstate/model/history"
)

// This file builds frames. A frame is an immutable snapshot of everything that the screen shows: the
// state of the engine (the controller's state machine), of the cluster and of the debugger.

// These limits keep the cost of a snapshot independent of the size of the cluster.
const (
	maxFrameEvents   = 200 // queued events in a frame
	maxFrameUnsent   = 200 // entries of unsent broker requests in a frame
	maxMomentEntries = 12  // each of the two in a history.Moment, the history's smaller snapshot
)

const (
	// minFrameInterval limits the frame rate while the state is changing.
	minFrameInterval = time.Second / 30
	// idleFrameInterval applies otherwise, since ages and the connection's status change by themselves.
	idleFrameInterval = time.Second
)

// publishFrame publishes a new frame if one is due and returns the time until it should be called again.
func (s *Session) publishFrame() time.Duration {
	if s.isReplacingEngine() {
		return idleFrameInterval
	}

	interval := idleFrameInterval
	if s.dirty {
		interval = minFrameInterval
	}
	if age := time.Since(s.lastFrameAt); age < interval {
		return interval - age
	}

	s.shareConfig()
	f := s.frame()
	s.dirty = false
	s.lastFrameAt = time.Now()

	// Discard the previous frame if nobody has received it, so that the send can't block.
	select {
	case <-s.frames:
	default:
	}
	s.frames <- f
	return idleFrameInterval
}

// Config returns the controller's config as of the latest frame. The config is not included in
// frames because it may contain passwords. Config may be called from any goroutine.
func (s *Session) Config() engine.Config {
	s.configMu.Lock()
	defer s.configMu.Unlock()
	return s.config
}

// shareConfig updates the copy of the settings that Config returns.
func (s *Session) shareConfig() {
	s.configMu.Lock()
	defer s.configMu.Unlock()
	s.config = s.opt.Engine.Config()
}

// frame returns a snapshot of the current state for the UI. As a side effect, it notifies the
// operator of new problems with the brokers, the journal and the state-change log.
func (s *Session) frame() frame.Frame {
	e := s.opt.Engine
	view := e.View()
	channels, alert := s.checkChannels()
	s.reportLostLines()

	f := frame.Frame{
		Mode:    s.opt.Mode,
		Source:  s.opt.Source,
		Context: s.opt.Context,
		ForkOf:  s.opt.ForkOf,
		Address: s.opt.Address,
		Now:     s.opt.Clock(),

		Position:          s.position(),
		View:              view,
		Event:             e.Current(),
		PendingStep:       e.At(),
		CallStack:         e.CallStack(0),
		Pace:              s.pace,
		History:           s.history.Snapshot(),
		Resets:            s.resets,
		Open:              e.OpenRequests(maxFrameUnsent),
		ControllerDetails: e.ControllerDetails(),
		Notices:           s.notices,
	}
	f.Run, f.Pause.Reason = s.runState()
	s.addPauseLimit(&f)
	s.addHeldWork(&f)

	// The controller.
	f.Queue, f.QueueLen = e.Queue(maxFrameEvents)
	f.LastReplicaEdge = history.ReplicaEdgeOf(s.latest.replicaMove)
	f.Controller = controllerStatus(e)
	f.Settings = config.ChangeableSettings(e.Config())
	f.Journal = s.checkJournal()

	// The cluster.
	if s.external != nil {
		f.Znodes = s.opt.Znodes()
	}
	f.Connection = s.opt.Env.Connection()
	f.Brokers = s.opt.Env.Brokers(view)
	f.Channels = channels
	f.Alert = alert

	// The operator's faults, leader moves and exercises.
	f.Faults, f.Held = s.faults.snapshot()
	f.NoFaults = s.opt.NoFaults
	f.Batches = s.leaderMoves.progress
	f.SavedOrder = s.leaderMoves.savedOrder
	f.Scenarios = s.opt.Scenarios
	if lab := labOf(s.opt.Env); lab != nil {
		f.Scenario = lab.Scenario(&f)
	}

	// During a pause, the registrations polled from ZooKeeper may be newer than what the controller knows.
	s.hold.CorrectBrokers(f.Brokers)
	return f
}

// runState returns whether the controller is shown as running, paused or waiting, and the reason for a pause.
func (s *Session) runState() (state frame.RunState, stopReason string) {
	keypressPending := s.stepper.isSteppingFrom(s.position())
	droppingStep := s.role.postponed == afterDrop
	switch {
	case s.inFlight.hasEventStep(), keypressPending, droppingStep:
		return frame.Waiting, ""
	case s.stepper.is(stepping) && s.opt.Engine.At() == nil:
		return frame.Paused, "" // stepping has run out of events
	case s.stepper.is(paused):
		return frame.Paused, s.stepper.pauseReason()
	default:
		return frame.Running, ""
	}
}

// addPauseLimit fills in when and why a pause will end, or has ended, without the operator.
func (s *Session) addPauseLimit(f *frame.Frame) {
	f.Pause.ContinuesAt = s.pauseDeadline()
	f.Pause.Limit = s.longestPause().Milliseconds()
	f.Pause.ContinuedAt = s.autoResumed.at
	f.Pause.ContinuedBecause = s.autoResumed.cause

	f.Pause.Urgent = s.urgentReason()
	f.Pause.ClientWaits = f.Pause.ContinuesAt > 0 && s.delaysClient()
	if f.Pause.ClientWaits {
		f.Pause.ClientRequest = s.hold.DelayedRequest()
	}
}

// addHeldWork fills in the work that a pause is holding back, and how the cluster has changed meanwhile.
// f.Run and f.ContinuesAt must already be set.
func (s *Session) addHeldWork(f *frame.Frame) {
	f.Pause.Stepped = s.hold.Stepped()
	f.Pause.Erases = s.hold.Erases()
	f.Pause.ErasesLogs = s.hold.ErasesLogs()
	f.Pause.Unconfirmed = s.hold.Unconfirmed()

	if f.Run == frame.Paused && s.isPausedOrSlowed() {
		f.Pause.Outdated = s.hold.Outdated()
		f.Pause.Request, f.Pause.Stepped = s.hold.Requests()
		f.Pause.Gone = s.hold.DepartedBrokers()
		f.Pause.DropsStep = f.Pause.ContinuesAt > 0 && s.hold.DropsUnattended()
	}

	f.Pause.Registered = s.hold.RegisteredEpochs()
	f.Pause.Dropped = s.dropNoticeToShow()
}

// MomentOf returns a snapshot of e for the history. It fills in only the fields that the engine
// knows, so the caller must add the znodes, brokers and channels.
func MomentOf(e *engine.Engine) *history.Moment {
	m := &history.Moment{
		View:       e.View(),
		Controller: controllerStatus(e),
		Event:      e.Current(),
		Open:       e.OpenRequests(maxMomentEntries),
		Settings:   config.ChangeableSettings(e.Config()),
	}
	m.Queue, m.QueueLen = e.Queue(maxMomentEntries)
	return m
}

// controllerStatus returns the identity and status of the active controller, as known to e. The epoch
// is -1 unless e itself is that controller.
func controllerStatus(e *engine.Engine) model.ControllerStatus {
	status := model.ControllerStatus{Status: model.ControllerAbsent, ID: e.ActiveController(), Epoch: -1}
	if status.ID >= 0 {
		status.Status = model.ControllerActive
	}
	if e.IsActive() {
		status.Self = true
		status.Epoch = e.Epoch()
	}
	return status
}

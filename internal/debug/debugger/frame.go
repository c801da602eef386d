package debugger

import (
	"time"

	"kstate/engine"
	"kstate/internal/config"
	"kstate/model"
)

// This file builds frames. A frame is an immutable snapshot of everything that the screen shows: the state of
// the engine (the controller's state machine), of the cluster and of the debugger.

// These limits keep the cost of frames independent of the size of the cluster.
const (
	momentShown  = 12  // queued events, and entries of unsent requests, in a model.Moment
	queueShown   = 200 // queued events in a frame
	batchShown   = 200 // entries of unsent requests to brokers in a frame
	framesPerSec = 30
)

// publishFrame publishes a new frame if one is due and returns the time until it should be called
// again. Frames are published up to framesPerSec times per second while the state is changing, and
// once per second otherwise.
func (s *Session) publishFrame() time.Duration {
	const period = time.Second / framesPerSec
	since := time.Since(s.lastFrameAt)
	if s.isReplacingEngine() {
		return time.Second
	}
	if !s.dirty && since < time.Second { // connection and ages change by themselves
		return time.Second - since
	}
	if since < period {
		return period - since
	}
	s.shareConfig()
	f := s.frame()
	s.dirty, s.lastFrameAt = false, time.Now()
	select { // the newest replaces one that nobody took
	case <-s.frames:
	default:
	}
	s.frames <- f
	return time.Second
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
func (s *Session) frame() model.Frame {
	e := s.opt.Engine
	v := e.View()
	channels, alert := s.checkChannels()
	s.reportLostLines()
	f := model.Frame{Mode: s.opt.Mode, Source: s.opt.Source, Context: s.opt.Context, ForkOf: s.opt.ForkOf, Address: s.opt.Address, Now: s.opt.Clock(),
		Position: s.position(), View: v, Event: e.Current(), At: e.At(), Origin: e.Origin(0), Pace: s.pace,
		History: s.history.Snapshot(), Resets: s.resets, Open: e.OpenRequests(batchShown), Term: e.Term(),
		Notices: s.notices}
	switch {
	case s.inFlight.hasEventStep(), s.stepper.isSteppingFrom(s.position()), s.role.postponed == afterDrop:
		f.Run = model.Waiting
	case s.stepper.is(stepping) && e.At() == nil:
		f.Run = model.Paused
	case s.stepper.is(paused):
		f.Run, f.StopReason = model.Paused, s.stepper.pauseReason()
	default:
		f.Run = model.Running
	}
	f.ContinuesAt = s.pauseDeadline()
	f.PauseLimit = s.longestPause().Milliseconds()
	f.ContinuedAt, f.ContinuedBecause = s.autoResumed.at, s.autoResumed.cause
	f.Urgent = s.urgentReason()
	f.ClientWaits = f.ContinuesAt > 0 && s.delaysClient()
	if f.ClientWaits {
		f.ClientRequest = s.hold.DelayedRequest()
	}
	f.Stepped = s.hold.Stepped()
	f.Erases = s.hold.Erases()
	f.ErasesLogs = s.hold.ErasesLogs()
	if f.Run == model.Paused && s.isPausedOrSlowed() {
		f.Outdated = s.hold.Outdated()
		f.Request, f.Stepped = s.hold.Requests()
		f.Gone = s.hold.Gone()
		f.DropsStep = f.ContinuesAt > 0 && s.hold.DropsUnattended()
	}
	f.Registered = s.hold.Registered()
	f.Dropped = s.dropNoticeToShow()
	f.Queue, f.QueueLen = e.Queue(queueShown)
	f.Edges.Take(&model.Record{Step: s.latest.partitionMove})
	f.Edges.Take(&model.Record{Step: s.latest.replicaMove})
	f.Edges = f.Edges.Before(&model.Record{Step: f.At})
	f.Controller = controllerStatus(e)
	f.Journal = s.checkJournal()
	if s.external != nil {
		f.Znodes = s.opt.Znodes()
	}
	f.Connection, f.Brokers = s.opt.Env.Connection(), s.opt.Env.Brokers(v)
	f.Channels, f.Alert = channels, alert
	f.Settings = config.Shown(e.Config())
	f.Faults, f.Held = s.faults.snapshot()
	f.Batches, f.SavedOrder = s.leaderMoves.progress, s.leaderMoves.savedOrder
	f.NoFaults, f.Scenarios = s.opt.NoFaults, s.opt.Scenarios
	if lab := labOf(s.opt.Env); lab != nil {
		f.Scenario = lab.Scenario(&f)
	}
	s.hold.Correct(f.Brokers)
	return f
}

// MomentOf returns a snapshot of e for the history. It fills in only the fields that the engine
// knows, so the caller must add the znodes, brokers and channels.
func MomentOf(e *engine.Engine) *model.Moment {
	m := &model.Moment{View: e.View(), Controller: controllerStatus(e), Event: e.Current(), Open: e.OpenRequests(momentShown), Settings: config.Shown(e.Config())}
	m.Queue, m.QueueLen = e.Queue(momentShown)
	return m
}

// controllerStatus returns the identity and status of the active controller, as known to e.
func controllerStatus(e *engine.Engine) model.ControllerStatus {
	st := model.ControllerStatus{Status: model.ControllerAbsent, ID: e.ActiveController(), Epoch: -1}
	if st.ID >= 0 {
		st.Status = model.ControllerActive
	}
	if e.IsActive() {
		st.Self, st.Epoch = true, e.Epoch()
	}
	return st
}

package debugger

import (
	"time"

	"kstate/engine"
	"kstate/internal/config"
	"kstate/model"
)

// publishFrame sends a frame if something has changed and the last one is old enough. It
// returns how long to wait for the next.
func (s *Session) publishFrame() time.Duration {
	const period = time.Second / framesPerSec
	since := time.Since(s.lastFrame)
	if s.replacing {
		return time.Second
	}
	if !s.dirty && since < time.Second { // connection and ages change by themselves
		return time.Second - since
	}
	if since < period {
		return period - since
	}
	s.peekStep()
	s.shareConfig()
	f := s.frame()
	s.dirty, s.lastFrame = false, time.Now()
	select { // the newest replaces one that nobody took
	case <-s.frames:
	default:
	}
	s.frames <- f
	return time.Second
}

// Config is that of the controller at the newest frame. Any goroutine may call it. It is not in the
// frame, because it can hold passwords.
func (s *Session) Config() engine.Config {
	s.configMu.Lock()
	defer s.configMu.Unlock()
	return s.config
}

func (s *Session) shareConfig() {
	s.configMu.Lock()
	defer s.configMu.Unlock()
	s.config = s.opt.Engine.Config()
}

// frame is the whole picture for the screen.
func (s *Session) frame() model.Frame {
	e := s.opt.Engine
	v := e.View()
	channels, alert := s.checkChannels()
	f := model.Frame{Mode: s.opt.Mode, Source: s.opt.Source, Context: s.opt.Context, ForkOf: s.opt.ForkOf, Address: s.opt.Address, Now: s.opt.Clock(),
		Position: s.position(), View: v, Event: e.Current(), At: e.At(), Origin: e.Origin(0), Pace: s.pace,
		History: s.history.Snapshot(), Resets: s.resets, Open: e.OpenRequests(batchShown), Term: e.Term(),
		StepZnodes: s.stepZnodes, Notices: s.notices}
	switch {
	case s.inFlight.hasEventStep():
		f.Run = model.Waiting
	case s.stepper.is(stepping) && e.At() == nil:
		f.Run, f.StopReason = model.Paused, "the event queue is empty"
	case s.stepper.is(paused):
		f.Run, f.StopReason = model.Paused, s.stepper.pauseReason()
	default:
		f.Run = model.Running
	}
	f.ContinuesAt = s.pauseTimer.deadline(s.opt.DeadMan)
	f.ContinuedAt, f.ContinuedBecause = s.autoResumed.at, s.autoResumed.cause
	f.Urgent = s.urgentReason()
	f.Queue, f.QueueLen = e.Queue(queueShown)
	f.Edges.Take(&model.Record{Step: s.partitionMove})
	f.Edges.Take(&model.Record{Step: s.replicaMove})
	f.Edges = f.Edges.Before(&model.Record{Step: f.At})
	f.Controller = controllerStatus(e)
	f.Journal = s.journalStatus()
	if s.external != nil {
		f.Znodes = s.opt.Znodes()
	}
	f.Connection, f.Brokers = s.opt.Env.Connection(), s.opt.Env.Brokers(v)
	f.Channels, f.Alert = channels, alert
	f.Settings = config.Shown(e.Config())
	f.Faults, f.Held = s.faults.snapshot()
	f.Batches, f.SavedOrder = s.leaders.progress, s.leaders.saved
	f.NoFaults, f.Scenarios = s.opt.NoFaults, s.opt.Scenarios
	if lab := labOf(s.opt.Env); lab != nil {
		f.Scenario = lab.Scenario(&f)
	}
	return f
}

// MomentOf is the part of a moment that the engine knows.
func MomentOf(e *engine.Engine) *model.Moment {
	m := &model.Moment{View: e.View(), Controller: controllerStatus(e), Event: e.Current(), Open: e.OpenRequests(momentShown), Settings: config.Shown(e.Config())}
	m.Queue, m.QueueLen = e.Queue(momentShown)
	return m
}

// controllerStatus is who the controller is, as far as the engine knows.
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

// peekStep reads what the next step would overwrite, once for each pause.
func (s *Session) peekStep() {
	call, ok := s.opt.Engine.At().(*model.Call)
	if !ok || !s.stepper.is(paused) || s.inFlight.hasEventStep() || !call.Writes() {
		return
	}
	position := s.position()
	if s.stepZnodes != nil && s.stepZnodes.Position == position {
		return
	}
	s.stepZnodes = &model.StepZnodes{Position: position}
	env, out := s.opt.Env, &model.StepZnodes{Position: position}
	s.inBackground(func() {
		out.Changes = Overwrites(call, env.Peek)
	}, func() {
		if s.stepZnodes != nil && s.stepZnodes.Position == position {
			s.stepZnodes = out
		}
	})
}

// Overwrites lists the first writes of a call, each with the znode as it is before.
func Overwrites(call *model.Call, peek func(path string) model.Znode) (changes []model.ZnodeChange) {
	for i := range call.Ops {
		if call.Ops[i].Kind.Writes() && len(changes) < znodesPeeked {
			changes = append(changes, model.ZnodeChange{Op: call.Ops[i], Before: peek(call.Ops[i].Path)})
		}
	}
	return changes
}

package debugger

import (
	"context"
	"errors"

	"kstate/engine"
	"kstate/internal/debug/hold"
	"kstate/model"
	"kstate/model/frame"
	"kstate/model/history"
)

// This file starts and stops the session's engine, the controller's state machine. restart.go replaces it.

// resetState clears the history and injected faults, resets the pause and slow motion settings, and
// attaches the engine.
func (s *Session) resetState() {
	s.history = history.New(s.opt.HistoryBytes)
	s.recordCount = 0
	s.latest.replicaMove = nil

	s.pace = 0
	s.stepper.run()
	if s.opt.Paused {
		s.stepper.startPaused()
	}

	s.faults.clear(allFaults)
	s.leaderMoves = leaderMoves{}
	s.attachEngine()
}

// attachEngine prepares the session for the new engine in s.opt.Engine and starts the engine unless
// it is already running.
func (s *Session) attachEngine() {
	s.latest.stack = s.opt.Engine.CallStack(0) // a forked engine may be in the middle of an event
	s.latest.adminStacks = map[uint64]*model.CallStack{}
	s.dirty = true

	s.hold = hold.New(hold.Options{
		Engine:          s.opt.Engine,
		HasRealBrokers:  s.opt.Mode == frame.ControlMode,
		IsHeld:          s.isPausedOrSlowed,
		Znodes:          s.opt.Znodes,
		ElectsUncleanly: s.opt.ElectsUncleanly,
	})
	s.faults.attach(labOf(s.opt.Env))
	if s.opt.HistoryBytes > 0 {
		s.opt.Engine.TraceCallStacks()
		s.external = NewExternalState()
	}

	s.opt.Journal.Engine(s.opt.Clock(), EncodeSettings(s.opt.Engine.Config()))
	if !s.opt.Begun {
		s.acceptNow(&model.Started{Session: s.opt.Env.Connection().Session})
	}
}

// adoptFork initializes the session from fork, a copy of another session's controller at some point in
// its history.
func (s *Session) adoptFork(fork *Fork) {
	// The fork's engine was already running and paused. An engine that replaces it later starts as usual.
	s.opt.Begun = false
	s.opt.Paused = false
	s.opt.Fork = nil

	// The engine may be in the middle of an event, where it can't be copied for a checkpoint.
	if s.external != nil {
		s.external.inherited = &inheritedCheckpoint{history: fork.history, record: fork.Record}
	}

	var connected []model.Broker
	for _, link := range fork.Links {
		if link.Up {
			connected = append(connected, link.Broker)
		}
	}
	s.hold.Adopt(fork.viewAtEventStart, connected)
	s.stepper.setPauseReason("copied here")

	// New requests must not reuse the IDs of unanswered ones, with or without the operator's bit.
	for id := range fork.Engine.Unanswered() {
		s.requests.lastNumber = max(s.requests.lastNumber, id&^hold.OperatorRequestBit)
	}
	s.faults.inherit(fork.Faults, fork.Held)

	// Checkpoints are attached to records, so the history needs a first one.
	s.acceptNow(&model.Remarked{Text: "the copy begins here"})
}

// Resign shuts the controller down and waits until it has given up its role. In control mode, a
// paused controller's pending step is dropped instead of taken. Resign returns ctx.Err() if ctx
// is done first.
func (s *Session) Resign(ctx context.Context) error {
	s.runInLoop(func() {
		s.releaseHold(hold.ByResigning)
		s.resume()
		s.resigning = true
		s.acceptNow(&model.Stopping{})
	})

	select {
	case <-s.resigned:
		return nil
	case <-ctx.Done():
		s.reportUnfinishedDrop()
		return ctx.Err()
	}
}

// reportUnfinishedDrop passes a provisional outcome to Options.Dropped if an attempt to drop the
// pending step is still waiting for ZooKeeper.
func (s *Session) reportUnfinishedDrop() {
	reported := make(chan struct{})
	s.runInLoop(func() {
		defer close(reported)
		outcome := s.hold.UnfinishedDrop(errors.New("ZooKeeper did not respond in time"))
		if outcome != nil {
			s.finishDrop(outcome)
		}
	})

	select {
	case <-reported:
	case <-s.running.Done():
	}
}

// reportTakeoverFailure notifies the operator if kstate was elected controller but failed to start. A
// repeated error is reported only once because kstate may be elected and fail hundreds of times per second.
func (s *Session) reportTakeoverFailure() {
	err := s.opt.Engine.TakeoverError()
	isNewFailure := s.reported.updateTakeover(err)
	if !isNewFailure {
		return
	}

	switch {
	case !errors.Is(err, engine.ErrControllerMoved):
		const failed = "this process was elected as the controller, but could not start and resigned: "
		s.notify(model.Error, failed+err.Error())
	case s.opt.Mode != frame.ControlMode: // there, it also stands for an election that kstate has stayed out of
		s.notify(model.Warn, "another broker became the controller first")
	}
}

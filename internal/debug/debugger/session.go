package debugger

import (
	"cmp"
	"context"
	"sync"
	"time"

	"kstate/engine"
	"kstate/internal/debug/hold"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/frame"
	"kstate/model/history"
)

// A Session runs a Kafka controller that an operator can pause and step through.
//
// The controller is an engine.Engine, a state machine that does no I/O. It accepts inputs, such as
// ZooKeeper notifications, and proposes one step at a time, such as a ZooKeeper call or a state
// transition. The session decides when to take each step, has an Environment perform it and passes
// the result back to the engine. It records inputs and steps in a history and publishes frames,
// which are snapshots of everything that the UI shows.
//
// All of this happens on the goroutine that calls Run, referred to as "the loop". The other
// exported methods are safe for concurrent use.
type Session struct {
	// These fields are shared between goroutines.
	clock    func() int64       // the same as opt.Clock
	inbox    inbox              // work for the loop
	wake     chan struct{}      // tells the loop that the inbox has work
	calls    chan callJob       // ZooKeeper calls, from the loop to callWorker
	frames   chan frame.Frame   // holds the newest frame
	resigned chan struct{}      // closed when the controller has shut down after Resign
	running  context.Context    // done when Run returns
	end      context.CancelFunc // ends running
	faults   faultTable         // the failures that the operator has injected
	configMu sync.Mutex         // guards config
	config   engine.Config      // the engine's settings as of the newest frame

	// All remaining fields belong to the loop.

	// The engine and its lifecycle. A lab, which is a simulated cluster, can replace the engine.
	opt         Options // its Engine and Env change with each replacement
	engineState engineState
	generation  int    // counts the replacements, so that late results for an old engine can be ignored
	resets      int    // counts the replacements that also replaced the cluster
	resigning   bool   // Resign was called
	workDone    func() // tells the lab's clock that the controller is no longer busy; may be nil

	// Deciding when to take the next step.
	stepper    stepper        // how far the operator lets the controller run
	pace       command.Pace   // slow motion, in transitions per second; 0 for full speed
	inFlight   inFlightSteps  // the steps that are waiting for their results
	nextRecord history.Record // the next step, once it has been checked against the breakpoints
	stepsTaken uint64         // counted across engines, so that a late command can't match a new engine's step

	// Ending a pause.
	hold         *hold.Hold   // decides whether the pending step is still safe to take
	pauseTimer   pauseTimer   // how much longer the pause may last
	purpose      pausePurpose // the requests whose completion ends the pause
	role         roleTracker  // whether kstate has lost the controller role, and so must not stay paused
	pauseEndedAt time.Time    // when a pause last ended, by itself or from the dashboard; see admitWrite

	// Recording what has happened.
	history     *history.History
	recordCount uint64 // the number of records added to history
	latest      latestRecords
	external    *ExternalState  // watches, timers and requests, for forks; nil if opt.HistoryBytes is 0
	log         *StateChangeLog // nil without opt.StateChangeLog
	logSpool    *logSpool       // buffers log's output; nil if log is

	// Work that the operator has given the controller.
	requests    operatorRequests
	leaderMoves leaderMoves
	standIns    []string // the topics for which opt.ShowStandIn has been called; see markers.go

	// Informing the operator.
	notices       frame.Notices    // messages on the screen
	reported      reportedProblems // keeps those messages from being repeated
	dropNotice    *frame.Notice    // the outcome of the last dropped step; may be nil
	autoResumed   resumption       // when and why a pause ended without the operator
	newTopicEvent uint64           // the sequence number of the last event that was seen to add a topic
	dirty         bool             // something has changed since the last frame
	lastFrameAt   time.Time
}

// An engineState specifies whether a session's engine can be used.
type engineState uint8

const (
	engineReady     engineState = iota // it accepts inputs and proposes steps
	engineReplacing                    // it is closed, and its replacement is not ready yet
	engineStopped                      // it has resigned, or could not be replaced
)

// NewSession returns a new Session. Call Run to start it.
func NewSession(opt Options) *Session {
	if opt.Clock == nil {
		opt.Clock = func() int64 { return time.Now().UnixMilli() }
	}
	if opt.AuditMarkers == nil {
		opt.AuditMarkers = withoutAudit
	}
	opt.Breakpoints = cmp.Or(opt.Breakpoints, &Breakpoints{})

	wake := make(chan struct{}, 1)
	s := &Session{
		clock:    opt.Clock,
		inbox:    inbox{wake: wake},
		wake:     wake,
		calls:    make(chan callJob, 1),
		frames:   make(chan frame.Frame, 1),
		resigned: make(chan struct{}),
		opt:      opt,
		requests: operatorRequests{
			replyWaiters:  map[uint64]chan<- askResult{},
			reassignments: map[uint64]pendingCommand{},
		},
	}
	s.running, s.end = context.WithCancel(context.Background())
	if opt.StateChangeLog != nil {
		s.logSpool = newLogSpool(opt.StateChangeLog)
		s.log = &StateChangeLog{W: s.logSpool}
	}

	s.resetState()
	if opt.Fork != nil {
		s.adoptFork(opt.Fork)
	}
	return s
}

// Frames returns the channel on which frames are published. A frame that has not been received yet
// is replaced by the next one.
func (s *Session) Frames() <-chan frame.Frame { return s.frames }

// Input queues an input for the engine. An input queued before a ZooKeeper call returns reaches the
// engine before that call's result. Input may be called from any goroutine and never blocks.
func (s *Session) Input(in model.Input) { s.inbox.addInput(model.TimedInput{At: s.clock(), Of: in}) }

// notify shows the operator a message and writes it to the journal.
func (s *Session) notify(level model.Level, text string) {
	s.opt.Journal.Notice(s.opt.Clock(), level, text)
	s.notices.Add(s.opt.Clock(), level, text)
	s.dirty = true
}

// position returns the 1-based number of the engine's next step. Frames include it so that a
// command can identify the step that the operator saw.
func (s *Session) position() uint64 { return s.stepsTaken + 1 }

// hasEngine reports whether there is an engine that can take inputs and steps.
func (s *Session) hasEngine() bool { return s.engineState == engineReady }

// isReplacingEngine reports whether the session is waiting for the lab to provide a new engine.
func (s *Session) isReplacingEngine() bool { return s.engineState == engineReplacing }

// isEngineIdle reports whether there is an engine and it has no event to work on.
func (s *Session) isEngineIdle() bool {
	return s.hasEngine() && !s.inFlight.hasEventStep() && s.opt.Engine.At() == nil
}

package debugger

import (
	"cmp"
	"io"
	"sync"
	"time"

	"kstate/engine"
	"kstate/internal/clock"
	"kstate/internal/debug/journal"
	"kstate/model"
)

// Options of a Session. Engine, Env and Mode are required.
type Options struct {
	Engine  *engine.Engine
	Env     Environment // a Lab, if the operator can do something to the cluster
	Mode    model.Mode
	Source  string            // the cluster's name on the screen
	Context string            // see model.Frame
	ForkOf  *model.ForkOrigin // see model.Frame
	Address string            // see model.Frame

	Recorded       []func(model.Record) // get every record, in order, from the loop
	StateChangeLog io.Writer            // gets the transitions; may be nil
	Journal        *journal.Writer      // may be nil; who opened it closes it

	Breakpoints  *Breakpoints // may be nil
	HistoryBytes int64        // the memory for looking back; with 0, the history has no moments
	// Znodes forks the cluster's znodes, or returns nil. It must be quick. HistoryBytes needs it.
	Znodes func() model.Znodes

	Scenarios []model.Scenario // that a lab can start

	NoFaults string        // why no faults may be injected; empty if they may
	DeadMan  time.Duration // how long a pause may last without a command; 0 for no limit
	Clock    func() int64  // ms since 1970; nil for the real time
	LabClock *clock.Clock  // is told when the controller works; nil outside a lab
	Paused   bool          // pause at the first step; in control mode, after the takeover
	Begun    bool          // the engine has already had its Started input
	Fork     *Fork         // if the engine is that of a fork; it needs Begun

	ResumeOnLeaderDeath bool // a pause ends when a broker that leads partitions dies
}

const (
	momentShown  = 12  // events and entries in a moment of the past
	queueShown   = 200 // events of the queue in a frame
	batchShown   = 200 // entries of the open batch in a frame
	framesPerSec = 30  // at most
	znodesPeeked = 32  // znodes read for the next step
	stepsAtOnce  = 256 // before inputs and commands are taken again
)

// Session runs the loop of one engine. It sends frames, of which only the newest is kept,
// and takes commands and inputs.
type Session struct {
	opt    Options // the loop's
	clock  func() int64
	log    *StateChangeLog // nil if nobody wants it
	frames chan model.Frame
	wake   chan struct{}

	configMu sync.Mutex
	inbox    inbox
	config   engine.Config // at the newest frame

	// only for the loop
	stepper          stepper
	pace             model.Pace
	next             model.Record // the next step, once the breakpoints have seen it
	lastPhase        model.Phase
	lastTransitionAt int64
	faults           faultTable
	inFlight         inFlightSteps
	workDone         func() // see work; nil while the controller rests
	reported         reportedProblems
	stepsTaken       uint64 // steps settled
	positions        uint64 // records made
	recordedAt       int64  // when the last one was made
	history          *model.History
	external         *ExternalState // nil if the history has no checkpoints
	partitionMove    model.Step     // the last one
	replicaMove      model.Step     // the last one
	notices          model.Notices
	asked            uint64                           // requests of the operator
	awaited          map[uint64]chan<- model.Response // see Ask
	awaitsElection   chan<- model.Response            // is closed at the end of an OperatorElection; may be nil
	stepZnodes       *model.StepZnodes
	beforeElection   *model.View // while an election of the operator runs
	leaders          leaderMoves
	replacing        bool
	resets           int
	stopped          bool // the engine was closed, and there is no new one
	dirty            bool
	lastFrame        time.Time
	calls            chan callJob
	pauseTimer       pauseTimer
	autoResumed      resumption
	role             roleTracker
	newTopicEvent    uint64 // the last event that was seen to add a topic
	resigning        bool
	resigned         chan struct{}
	generation       int // one more with each reset, so that late results of an old engine are dropped

}

// NewSession makes a session; Run starts it.
func NewSession(opt Options) *Session {
	if opt.Clock == nil {
		opt.Clock = func() int64 { return time.Now().UnixMilli() }
	}
	opt.Breakpoints = cmp.Or(opt.Breakpoints, &Breakpoints{})
	s := &Session{opt: opt, clock: opt.Clock, frames: make(chan model.Frame, 1), wake: make(chan struct{}, 1), calls: make(chan callJob, 1), resigned: make(chan struct{})}
	s.awaited = map[uint64]chan<- model.Response{}
	s.inbox = inbox{wake: s.wake}
	if opt.StateChangeLog != nil {
		s.log = &StateChangeLog{W: opt.StateChangeLog}
	}
	s.resetState()
	if opt.Fork != nil {
		s.adoptFork(opt.Fork)
	}
	return s
}

// Frames sends the newest frame; older ones that nobody took are dropped.
func (s *Session) Frames() <-chan model.Frame { return s.frames }

// Do queues a command of the operator. Any goroutine may call it, and it never blocks.
func (s *Session) Do(c model.Command) { s.inbox.addCommand(pendingCommand{command: c}) }

// Input queues an input for the engine. Any goroutine may call it, and it never blocks. An input that is
// queued before a ZooKeeper call returns reaches the engine before the result of that call.
func (s *Session) Input(in model.Input) { s.inbox.addInput(model.TimedInput{At: s.clock(), Of: in}) }

func (s *Session) notice(l model.Level, text string) {
	s.opt.Journal.Notice(s.opt.Clock(), l, text)
	s.notices.Add(s.opt.Clock(), l, text)
	s.dirty = true
}

// position returns the number of the engine's next step, counted from 1. Frames show it, and a command
// quotes it to say which step the operator saw.
func (s *Session) position() uint64 { return s.stepsTaken + 1 }

// hasEngine reports whether there is an engine that can take inputs and steps.
func (s *Session) hasEngine() bool { return !s.replacing && !s.stopped }

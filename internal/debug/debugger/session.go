package debugger

import (
	"cmp"
	"io"
	"sync"
	"time"

	"kstate/engine"
	"kstate/internal/debug/hold"
	"kstate/internal/debug/journal"
	"kstate/internal/util/clock"
	"kstate/model"
)

// Options configures a Session. Engine, Env and Mode are required.
//
// A lab is a simulated cluster that kstate owns; in control mode, the brokers are real. A fork is a copy of a
// controller, made from a point in its history.
type Options struct {
	Engine  *engine.Engine // the controller's state machine
	Env     Environment    // ZooKeeper and the brokers; a Lab, if the operator can manipulate them
	Mode    model.Mode
	Source  string            // the cluster's name on the screen
	Context string            // for the screen: the name of the saved connection settings in use
	ForkOf  *model.ForkOrigin // for the screen: what this lab is a copy of; may be nil
	Address string            // for the screen: ZooKeeper's address, if Source is not that

	Recorded       []func(model.Record) // are called with every input and step, in order, on Run's goroutine
	StateChangeLog io.Writer            // gets the state transitions in Kafka's log format; may be nil; see FlushLog
	Journal        *journal.Writer      // records the session for replay; may be nil; the caller closes it

	Breakpoints  *Breakpoints // may be nil
	HistoryBytes int64        // the memory for the history; with 0, it keeps no earlier states of the cluster
	// Znodes returns a snapshot of the cluster's znodes, or nil. It must be quick. Required with HistoryBytes.
	Znodes func() model.Znodes

	Scenarios []model.Scenario // the exercises that a lab offers

	NoFaults string        // why no faults may be injected; empty if they may
	DeadMan  time.Duration // how long a pause may last without a command; 0 for no limit
	Clock    func() int64  // returns Unix milliseconds; nil for the real time
	LabClock *clock.Clock  // the lab's time, which waits for a busy controller; nil outside a lab
	Paused   bool          // pause at the first step; in control mode, after becoming the controller
	Begun    bool          // the engine has already had its Started input
	Fork     *Fork         // the fork that Engine comes from, if any; requires Begun

	// ReadingTime replaces a shorter DeadMan while the operator steps their own request, and nobody else waits.
	ReadingTime         time.Duration
	ResumeOnBrokerDeath bool // a pause ends when a broker that has replicas dies

	// These may be nil. They are called on Run's goroutine.
	Dropping func(*hold.Drop)          // before a step is dropped, and before anything is withdrawn
	Dropped  func(*hold.Outcome)       // when the term of that step has ended, or Resign stops waiting for that
	Refuses  func(model.Command) error // why the environment cannot carry out a command, or nil
	// ElectsUncleanly reports whether a change is under way that will go on to ask for an unclean election.
	ElectsUncleanly func() bool
	// IsUnderWay reports whether a confirmed plan is still being written or taking effect. The session must get the
	// plan's model.Consent only after that has begun, and a call of Redraw when it has ended.
	IsUnderWay func(plan uint64) bool
	// ServeNewcomers sends metadata to the brokers that have started during a hold; see env.Newcomers.Serve.
	ServeNewcomers func(registered []model.Broker) []int32

	// NotesAllCommands adds a note to the history for each lab command, even if a controller event will say the same.
	// A printed scenario run needs those notes, because it shows no summary of events.
	NotesAllCommands bool
}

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
	clock    func() int64     // opt.Clock
	inbox    inbox            // work for the loop
	wake     chan struct{}    // tells the loop that the inbox has work
	calls    chan callJob     // ZooKeeper calls, from the loop to callWorker
	frames   chan model.Frame // holds the newest frame
	resigned chan struct{}    // is closed when the controller has shut down after Resign
	ended    chan struct{}    // is closed when Run returns
	faults   faultTable       // the failures that the operator has injected
	configMu sync.Mutex       // guards config
	config   engine.Config    // the engine's settings as of the newest frame

	// All remaining fields belong to the loop.

	// The engine and its lifecycle.
	opt        Options // Engine and Env change when a lab replaces the controller
	generation int     // counts those replacements, so that late results for an old engine can be dropped
	resets     int     // counts the replacements that also replaced the cluster
	replacing  bool    // the old engine is closed, and the new one is not ready yet
	resigning  bool    // Resign was called
	stopped    bool    // the engine has resigned, or could not be replaced

	// When the next step is taken.
	stepper    stepper       // how far the operator lets the controller run
	pauseTimer pauseTimer    // how long it may stay paused
	purpose    pausePurpose  // the requests with which the pause ends
	role       roleTracker   // whether it has lost the role of controller, and so must not stay paused
	inFlight   inFlightSteps // the steps whose results it waits for
	pace       model.Pace    // slow motion, in transitions a second; 0 for full speed
	nextRecord model.Record  // the next step, once it has been checked against the breakpoints
	stepsTaken uint64        // by all engines, so that a late command cannot match a step of a new one
	workDone   func()        // lets the lab's time run again once the controller rests; may be nil

	// What becomes of a held step.
	hold         *hold.Hold
	pauseEndedAt time.Time     // when a hold last ended, by itself or from the dashboard; see admitWrite
	dropNotice   *model.Notice // about the last drop; may be nil

	// What has happened.
	history           *model.History
	external          *ExternalState  // watches, timers and requests, for forks; nil without history
	log               *StateChangeLog // nil without opt.StateChangeLog
	logSpool          *logSpool       // what it writes to; nil without it
	recordCount       uint64          // of the history
	recordedAt        int64           // when the newest record was made, in Unix milliseconds
	lastTransitionAt  int64           // the same for the newest state transition
	lastPhase         model.Phase     // the group of transitions to which that one belongs
	lastPartitionMove model.Step      // the newest transition of a partition, which the screen highlights
	lastReplicaMove   model.Step      // the same for a replica

	// For breakpoints on methods.
	lastOrigin       *model.Origin            // the call stack of the last step of an event
	lastAdminOrigins map[uint64]*model.Origin // the same for each admin request, while any has steps

	// What the operator has asked the controller to do.
	lastRequestID  uint64                      // numbers the operator's requests
	cancelRequest  uint64                      // the last of them that cancels a reassignment
	replyWaiters   map[uint64]chan<- askResult // the callers of Ask, by request ID
	electionWaiter chan<- askResult            // the one that waits for the end of the operator's election; may be nil
	leaderMoves    leaderMoves                 // a change of partition leaders in batches

	// What the screen is told.
	notices       model.Notices    // messages for the operator
	reported      reportedProblems // keeps those messages from being repeated
	autoResumed   resumption       // when and why a pause ended without the operator
	newTopicEvent uint64           // the number of the last event that was seen to add a topic
	dirty         bool             // something has changed since the last frame
	lastFrameAt   time.Time        // when that frame was published
}

// NewSession returns a new Session. Call Run to start it.
func NewSession(opt Options) *Session {
	if opt.Clock == nil {
		opt.Clock = func() int64 { return time.Now().UnixMilli() }
	}
	opt.Breakpoints = cmp.Or(opt.Breakpoints, &Breakpoints{})
	s := &Session{opt: opt, clock: opt.Clock, frames: make(chan model.Frame, 1), wake: make(chan struct{}, 1),
		calls: make(chan callJob, 1), resigned: make(chan struct{}), ended: make(chan struct{})}
	s.replyWaiters = map[uint64]chan<- askResult{}
	s.inbox = inbox{wake: s.wake}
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
func (s *Session) Frames() <-chan model.Frame { return s.frames }

// Do queues an operator command without waiting for its result. It may be called from any goroutine
// and never blocks.
func (s *Session) Do(c model.Command) { s.inbox.addCommand(pendingCommand{command: c}) }

// Input queues an input for the engine. An input queued before a ZooKeeper call returns reaches the
// engine before that call's result. Input may be called from any goroutine and never blocks.
func (s *Session) Input(in model.Input) { s.inbox.addInput(model.TimedInput{At: s.clock(), Of: in}) }

// notify shows the operator a message and writes it to the journal.
func (s *Session) notify(l model.Level, text string) {
	s.opt.Journal.Notice(s.opt.Clock(), l, text)
	s.notices.Add(s.opt.Clock(), l, text)
	s.dirty = true
}

// position returns the 1-based number of the engine's next step. Frames include it so that a
// command can identify the step that the operator saw.
func (s *Session) position() uint64 { return s.stepsTaken + 1 }

// hasEngine reports whether there is an engine that can take inputs and steps.
func (s *Session) hasEngine() bool { return !s.replacing && !s.stopped }

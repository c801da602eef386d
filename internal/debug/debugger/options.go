package debugger

import (
	"io"
	"time"

	"kstate/engine"
	"kstate/internal/debug/hold"
	"kstate/internal/debug/journal"
	"kstate/internal/util/clock"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/frame"
	"kstate/model/history"
)

// Options configures a Session. Engine, Env and Mode are required.
//
// A lab is a simulated cluster that kstate owns; in control mode, the brokers are real. A fork is a
// copy of a controller, made from a point in its history.
type Options struct {
	Engine *engine.Engine // the controller's state machine
	Env    Environment    // ZooKeeper and the brokers; a Lab, if the operator can manipulate them
	Mode   frame.Mode

	// These fields are copied into each frame, for the screen.
	Source  string            // the cluster's name
	Context string            // the name of the saved connection settings in use
	ForkOf  *frame.ForkOrigin // what this lab is a copy of; may be nil
	Address string            // ZooKeeper's address, if it differs from Source

	// Recorded holds functions that are called with every input and step, in order, on Run's goroutine.
	Recorded []func(history.Record)
	// StateChangeLog, if set, receives the state transitions in Kafka's log format. See FlushLog.
	StateChangeLog io.Writer
	// Journal, if set, records the session for replay. The caller must close it.
	Journal *journal.Writer

	Breakpoints *Breakpoints // may be nil
	// HistoryBytes limits the history's memory. If it is 0, no earlier states of the cluster are kept.
	HistoryBytes int64
	// Znodes returns a snapshot of the cluster's znodes, or nil. It must be quick. It is required if
	// HistoryBytes is set.
	Znodes func() history.Znodes

	Scenarios []frame.Scenario // the exercises that a lab offers
	NoFaults  string           // why no faults may be injected; empty if they may

	DeadMan  time.Duration // how long a pause may last without a command; 0 for no limit
	Clock    func() int64  // returns Unix milliseconds; nil for the real time
	LabClock *clock.Clock  // the lab's time, which waits for a busy controller; nil outside a lab

	Paused bool  // pause at the first step; in control mode, after becoming the controller
	Begun  bool  // the engine has already received its Started input
	Fork   *Fork // the fork that Engine comes from, if any; requires Begun

	// ReadingTime replaces a shorter DeadMan while the operator steps through their own request and
	// nobody else is waiting.
	ReadingTime time.Duration

	// AuditMarkers, if set, is called on a goroutine of its own when the operator has confirmed the stepped
	// deletions of topics. It must call write, which creates their markers, unless it returns an error.
	AuditMarkers func(topics []string, write func() error) error

	// The following callbacks may be nil. They are called on Run's goroutine.

	// Dropping is called before a step is dropped, and before any request is withdrawn.
	Dropping func(*hold.Drop)
	// Dropped is called when the dropped step's epoch has ended, or when Resign stops waiting for that.
	Dropped func(*hold.Outcome)
	// Refuses returns the reason why the environment can't carry out a command, or nil.
	Refuses func(command.Command) error
	// ElectsUncleanly reports whether a change is under way that will go on to request an unclean election.
	ElectsUncleanly func() bool
	// IsUnderWay reports whether a confirmed plan is still being written or taking effect. Send the
	// session the plan's command.Consent only after the plan has begun, and call Redraw when it has ended.
	IsUnderWay func(plan uint64) bool
	// ShowStandIn adds a znode.UnwrittenMarker to what Znodes returns, or removes it. It must leave a real
	// marker alone.
	ShowStandIn func(topic string, shown bool)
	// ServeNewcomers sends metadata to the brokers that have started during a pause or slow motion.
	// See env.Newcomers.Serve.
	ServeNewcomers func(registered []model.Broker) []int32

	// NotesAllCommands adds a note to the history for each lab command, even if a controller event
	// will say the same. A printed scenario run needs those notes, because it shows no summary of events.
	NotesAllCommands bool
}

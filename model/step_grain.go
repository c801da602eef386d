package model

// A Grain is a step size for the debugger.
//
// Each of the controller's steps has one of the first five grains (see Step.Grain), which are
// ordered from coarse to fine. The other three group or select steps in other ways.
type Grain uint8

const (
	EventGrain      Grain = iota + 1 // the beginning and end of a controller event
	BatchGrain                       // the opening and closing of a batch of requests to brokers
	TransitionGrain                  // partition and replica state transitions
	NoteGrain                        // log lines, topic deletion marks and election results
	IOGrain                          // ZooKeeper calls, requests to brokers, timers and other I/O

	// TransitionRunGrain steps over a run of consecutive transitions to the same state within one event.
	// Step.Grain never returns this value.
	TransitionRunGrain

	// StopGrain makes command.Travel jump between stopping points. These are the records at
	// which the controller paused or a breakpoint matches.
	StopGrain

	// PhaseGrain steps over a whole phase (see history/phase.go), including its writes and requests. It
	// pauses just before a phase first changes anything (see history.Record.IsEffect), once the reads and
	// decisions are done. TransitionRunGrain pauses at the first transition instead, by which time the
	// controller may already have written to ZooKeeper.
	//
	// Consecutive changes to the replica order within one event count as one phase. A step with
	// this grain doesn't pause for ISR changes reported by leaders (see history.Record.SteppedOver).
	PhaseGrain
)

var grainNames = [...]string{
	EventGrain:         "event",
	BatchGrain:         "batch",
	TransitionGrain:    "transition",
	NoteGrain:          "note",
	IOGrain:            "I/O",
	TransitionRunGrain: "phase",
	StopGrain:          "stop",
	PhaseGrain:         "phase",
}

// String returns the grain's name as shown on the dashboard.
func (g Grain) String() string { return grainNames[g] }

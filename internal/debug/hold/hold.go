package hold

import (
	"math"
	"slices"

	"kstate/engine"
	"kstate/model"
	"kstate/model/history"
)

// Options configures a Hold. Engine and IsHeld are required.
type Options struct {
	Engine *engine.Engine

	// HasRealBrokers is set if the brokers are real, so that no outdated step may be taken.
	HasRealBrokers bool

	// IsHeld reports whether the operator has paused the active controller or slowed it down, even if
	// it has no work.
	IsHeld func() bool

	// Znodes returns the cluster's znodes, which may lag slightly behind the controller, or nil.
	Znodes func() history.Znodes

	// ElectsUncleanly reports whether a change is under way that will go on to request an unclean election.
	ElectsUncleanly func() bool
}

// A Hold tracks one controller's work and decides whether its pending step is still safe to take
// after the controller has been held, that is, paused or slowed down by the operator. If it isn't, the
// step is dropped: the controller starts a new epoch without taking it.
//
// Input and Take keep a Hold up to date. See the package documentation for the caller's responsibilities.
type Hold struct {
	opt    Options
	engine *engine.Engine

	// What the controller has done.
	work           work                 // in the current event
	lastEndedEvent uint64               // the sequence number of the last event that ended
	deletions      map[string]*deletion // the progress of each queued topic deletion
	// lastRequest is the deletion or reassignment that the controller last worked on, or nil. Such a
	// request takes several events, so it is kept from one to the next while the controller is held.
	lastRequest *request

	// What the operator has asked for.
	operator operatorRequests

	// What has changed in the cluster meanwhile.
	departures departures // the brokers that have gone down
	polls      pollState  // the Hold's own reads of ZooKeeper

	// How the last hold ended.
	lastRelease release
	drops       dropState // the drop that is scheduled or in progress

	// Cached results. Every frame of the UI needs them, and a large request makes them expensive.
	revision    int            // incrementing it invalidates both
	lastReview  cachedReview   // whether the pending step is outdated
	lastSummary requestSummary // the descriptions of the pending requests
}

// New returns a Hold for a controller that has not started yet.
func New(opt Options) *Hold {
	return &Hold{
		opt:         opt,
		engine:      opt.Engine,
		deletions:   map[string]*deletion{},
		operator:    operatorRequests{znodes: map[string]bool{}, stepped: map[string]*steppedDeletion{}},
		departures:  departures{connected: map[int32]int64{}},
		lastRelease: release{scope: nextStep},
	}
}

// Adopt initializes h for a copy of a running controller, which may be in the middle of an event.
// The arguments are the controller's in-memory state at the start of that event and the brokers
// that the controller is connected to.
func (h *Hold) Adopt(viewAtStart *model.View, connected []model.Broker) {
	h.revision++

	if current := h.engine.Current(); current != nil {
		h.work.viewAtStart = viewAtStart
		h.adoptReassignment(*current, viewAtStart)
	}

	for _, b := range connected {
		h.departures.link(b)
	}
}

// adoptReassignment saves the reassignment that the current event is handling, if any. Withdrawing it
// restores the previous assignments. Those come from viewAtStart, because the event may have changed them.
func (h *Hold) adoptReassignment(current model.QueuedEvent, viewAtStart *model.View) {
	if r := h.requestOf(current); r.is(reassignmentRequest) && viewAtStart != nil {
		for i := range r.moves {
			r.moves[i].previous = viewAtStart.Assignment(r.moves[i].TopicPartition)
		}
		h.lastRequest = r
	}
}

// ViewAtEventStart returns the controller's in-memory state as of the start of the current event, or nil
// between events.
func (h *Hold) ViewAtEventStart() *model.View { return h.work.viewAtStart }

// Events returns the controller's current event, if any, followed by the queued events.
func (h *Hold) Events() []model.QueuedEvent {
	events, _ := h.engine.Queue(math.MaxInt)
	if current := h.engine.Current(); current != nil {
		events = slices.Insert(events, 0, *current)
	}
	return events
}

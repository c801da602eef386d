package hold

import (
	"errors"
	"math"
	"slices"

	"kstate/engine"
	"kstate/model"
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
	Znodes func() model.Znodes

	// ElectsUncleanly reports whether a change is under way that will go on to request an unclean election.
	ElectsUncleanly func() bool
}

// A Hold tracks one controller's work and decides whether its pending step is still safe to take
// after a pause. If it isn't, the step is dropped: the controller starts a new epoch without taking
// it. See the package documentation for the caller's responsibilities.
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
	departures departures
	polls      pollState

	// How the last hold ended.
	lastRelease release
	drops       dropState

	// Reviews and summaries are cached, because every frame needs them and a large request makes them
	// expensive. Incrementing revision invalidates both.
	revision    int
	lastReview  cachedReview
	lastSummary requestSummary
}

// operatorRequests tells the operator's own requests apart from those of other clients.
type operatorRequests struct {
	znodes        map[string]bool // the paths of the request znodes that the operator created
	steppedTopics map[string]bool // the topics whose deletion the operator requested during a pause
	hasAsked      bool            // the operator has made a request since the controller was last idle and not held
}

// New returns a Hold for a controller that has not started yet.
func New(opt Options) *Hold {
	return &Hold{
		opt:        opt,
		engine:     opt.Engine,
		deletions:  map[string]*deletion{},
		operator:   operatorRequests{znodes: map[string]bool{}, steppedTopics: map[string]bool{}},
		departures: departures{connected: map[int32]int64{}},
	}
}

// Adopt initializes h for a copy of a running controller, which may be in the middle of an event.
// The arguments are the controller's in-memory state at the start of that event and the brokers
// that the controller is connected to.
func (h *Hold) Adopt(viewAtStart *model.View, connected []model.Broker) {
	h.revision++

	if current := h.engine.Current(); current != nil {
		h.work.viewAtStart = viewAtStart

		// The event may already have changed the assignments that withdrawing its request would restore.
		if r := h.requestOf(*current); r.is(reassignmentRequest) && viewAtStart != nil {
			for i := range r.moves {
				r.moves[i].previous = viewAtStart.Assignment(r.moves[i].TopicPartition)
			}
			h.lastRequest = r
		}
	}

	for _, b := range connected {
		h.departures.link(b)
	}
}

// ViewAtEventStart returns the controller's in-memory state as of the start of the current event, or nil
// between events.
func (h *Hold) ViewAtEventStart() *model.View { return h.work.viewAtStart }

// Input updates h for a controller input. It must be called before the input is passed to the engine.
func (h *Hold) Input(in model.Input) {
	h.revision++

	switch in := in.(type) {
	case *model.OperatorElects:
		h.operator.hasAsked = true
	case *model.Asked:
		if originOfID(in.ID) == fromOperator {
			h.operator.hasAsked = true
		}
	case *model.UncleanDisabled:
		h.polls.expire()
	case *model.WatchFired:
		h.trackBrokerWatch(in)
	}
}

// trackBrokerWatch updates h if the watch reports that a broker has stopped or started. A held
// controller won't handle that change for a while, so h starts polling the brokers itself.
func (h *Hold) trackBrokerWatch(watch *model.WatchFired) {
	ref := model.ParsePath(watch.Path)
	died := watch.Kind == model.NodeDeleted && ref.Kind == model.BrokerZnode
	if died {
		h.departures.add(ref.Broker, h.opt.IsHeld())
	}

	brokersChanged := died || watch.Path == model.BrokerIDsPath
	if brokersChanged && (h.opt.IsHeld() || h.polls.watchesBrokers) {
		h.polls.watchBrokers()
	}
}

// Take records a step of the current event and passes its result to the engine. If the step
// completes a drop, Take returns the outcome to show to the operator. Otherwise it returns nil.
func (h *Hold) Take(step model.Step, result model.Result) *Outcome {
	h.revision++
	wasActive := h.work.viewAtStart != nil && h.work.viewAtStart.Epoch > 0

	h.trackWork(step, result)
	h.trackBrokers(step)
	h.engine.Settle(result)

	var outcome *Outcome
	if end, ok := step.(*model.End); ok {
		outcome = h.endEvent(end, wasActive)
	} else {
		h.trackNextStep()
	}

	// This follows every step, because kstate can resign and be reelected within one event.
	h.forgetRequestsIfRoleLost()
	return outcome
}

// trackBrokers updates h if step reads the broker list or opens or closes a broker channel. Such a step
// invalidates any ZooKeeper poll in progress, because the poll's data may be older than the controller's.
func (h *Hold) trackBrokers(step model.Step) {
	switch step := step.(type) {
	case *model.Call:
		if step.Ops[0].Path == model.BrokerIDsPath {
			h.polls.expire()
		}

	case *model.Link:
		h.polls.expire()
		switch {
		case step.Up:
			h.departures.link(step.Broker)
		case isBrokerChange(*h.engine.Current()):
			// The controller closes the channel because it has found the broker dead or restarted.
			const duringHold = false
			h.departures.add(step.Broker.ID, duringHold)
		default:
			h.departures.unlink(step.Broker.ID)
		}
	}
}

// endEvent updates h for the end of an event. If the event completes a drop, endEvent returns the
// outcome. wasActive indicates whether kstate was the controller when the event started.
func (h *Hold) endEvent(end *model.End, wasActive bool) *Outcome {
	h.work = work{}
	h.lastEndedEvent = end.Event.Seq

	// An event that a drop has aborted hasn't done its work. A later event completes the drop.
	if errors.Is(end.Err, engine.ErrDropped) {
		return nil
	}
	h.forgetHandledChanges(end.Event.Event)
	return h.finishDrop(end, wasActive)
}

// forgetHandledChanges discards the state that is no longer needed once the controller has completed event.
func (h *Hold) forgetHandledChanges(event model.Event) {
	if len(h.departures.gone) > 0 {
		h.departures.forgetHandled(h.engine.View())
	}

	_, readBrokers := event.(*model.BrokerChange)
	if readBrokers || event.State() == model.StateControllerChange {
		h.stopWatchingBrokers()
	}

	runsFreely := !h.opt.IsHeld() && !h.drops.pausesAfterwards
	if runsFreely {
		h.lastRequest = nil
		hasWork := h.engine.At() != nil
		h.operator.hasAsked = h.operator.hasAsked && hasWork
	}
}

// forgetRequestsIfRoleLost discards the tracked deletions and operator requests if kstate is no longer
// the controller, since another controller may continue them. A drop (see IsDropping) doesn't count,
// because kstate remains the controller throughout.
func (h *Hold) forgetRequestsIfRoleLost() {
	if !h.engine.IsActive() && !h.IsDropping() {
		clear(h.deletions)
		clear(h.operator.steppedTopics)
		clear(h.operator.znodes)
	}
}

// Events returns the controller's current event, if any, followed by the queued events.
func (h *Hold) Events() []model.QueuedEvent {
	events, _ := h.engine.Queue(math.MaxInt)
	if current := h.engine.Current(); current != nil {
		events = slices.Insert(events, 0, *current)
	}
	return events
}

func isBrokerChange(q model.QueuedEvent) bool {
	_, ok := q.Event.(*model.BrokerChange)
	return ok
}

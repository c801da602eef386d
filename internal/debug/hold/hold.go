package hold

import (
	"cmp"
	"errors"
	"math"
	"slices"

	"kstate/engine"
	"kstate/internal/zk/znodes"
	"kstate/model"
)

// Options configures a Hold. Engine and IsHeld are required.
type Options struct {
	Engine *engine.Engine
	// Protects says that the brokers are real, so that no outdated step may be taken.
	Protects bool
	// IsHeld reports whether the operator has paused the active controller or slowed it down, whether it has work or not.
	IsHeld func() bool
	// Znodes returns the cluster's znodes, which may be a moment behind the controller, or nil.
	Znodes func() model.Znodes
	// ElectsUncleanly reports whether a change is under way that will go on to ask for an unclean election.
	ElectsUncleanly func() bool
}

// Hold follows one controller. The package's comment says what for.
type Hold struct {
	opt    Options
	engine *engine.Engine

	// What the controller has done.
	work      work
	lastEnded uint64               // the number of the last event that has ended
	deletions map[string]*deletion // by topic
	// last is the deletion or the reassignment that it has last worked on, or nil. That outlasts its event while the
	// controller is held, because such a request takes several events.
	last *request

	// What the operator has asked for.
	ownZnodes     map[string]bool // the paths of the requests in ZooKeeper
	stepped       map[string]bool // the topics of the stepped deletions
	operatorAsked bool            // since the controller was last idle without a hold

	// What has changed meanwhile.
	departures departures
	pollState  pollState

	// How the last hold has ended.
	exit       Exit
	lastHeld   uint64 // the number of the last event that has waited for that
	unreviewed bool   // no step has been found current since
	due        *Drop  // waits for the step in flight; may be nil
	dropped    *Drop  // waits for the end of its term; may be nil
	pausesNext bool   // the operator has dropped a step, and the controller is not paused again yet

	// A review and a description take as long as the request is large, and each frame needs them.
	revision  int // counts the changes that they depend on
	reviewed  reviewed
	described described
}

// New returns the Hold of a controller that has not started.
func New(opt Options) *Hold {
	return &Hold{
		opt:        opt,
		engine:     opt.Engine,
		deletions:  map[string]*deletion{},
		ownZnodes:  map[string]bool{},
		stepped:    map[string]bool{},
		departures: departures{linked: map[int32]int64{}},
	}
}

// Adopt is for a controller that is a copy of a running one. begun is its memory when its current event began.
func (h *Hold) Adopt(begun *model.View, linked []model.Broker) {
	h.revision++
	if current := h.engine.Current(); current != nil {
		h.work.begun = begun
		if r := h.requestOf(*current); r.is(reassignmentRequest) && begun != nil {
			for i := range r.moves {
				r.moves[i].replaces = begun.Assignment(r.moves[i].TopicPartition)
			}
			h.last = r
		}
	}
	for _, b := range linked {
		h.departures.link(b)
	}
}

// Begun returns the controller's memory when its current event began, or nil between events.
func (h *Hold) Begun() *model.View { return h.work.begun }

// Input looks at an input before the engine gets it.
func (h *Hold) Input(in model.Input) {
	h.revision++
	switch in := in.(type) {
	case *model.OperatorElects:
		h.operatorAsked = true
	case *model.Asked:
		h.operatorAsked = h.operatorAsked || originOfID(in.ID) == fromOperator
	case *model.UncleanDisabled:
		h.pollState.expire()
	case *model.WatchFired:
		ref := model.ParsePath(in.Path)
		died := in.Kind == model.NodeDeleted && ref.Kind == model.BrokerZnode
		if died {
			h.departures.add(ref.Broker, h.opt.IsHeld())
		}
		changesBrokers := died || in.Path == model.BrokerIDsPath
		if changesBrokers && (h.opt.IsHeld() || h.pollState.ofBrokers) {
			h.pollState.watchBrokers()
		}
	}
}

// Take gives the engine the result of an event's step. It returns what to tell the operator if that step ends the term
// of a drop, and otherwise nil.
func (h *Hold) Take(step model.Step, result model.Result) *Outcome {
	defer h.forgetLostTerm()
	h.revision++
	wasActive := h.work.begun != nil && h.work.begun.Epoch > 0
	h.trackWork(step, result)
	h.trackBrokers(step)
	h.engine.Settle(result)
	end, endsEvent := step.(*model.End)
	if !endsEvent {
		h.trackNextStep()
		return nil
	}
	h.work = work{}
	h.lastEnded = end.Event.Seq
	if errors.Is(end.Err, engine.ErrDropped) {
		return nil
	}
	h.eventEnded(end.Event.Event)
	return h.finishDrop(end, wasActive)
}

// trackBrokers follows what the controller itself learns of the brokers. A look that is under way may know less.
func (h *Hold) trackBrokers(step model.Step) {
	switch step := step.(type) {
	case *model.Call:
		if step.Ops[0].Path == model.BrokerIDsPath {
			h.pollState.expire()
		}
	case *model.Link:
		h.pollState.expire()
		switch {
		case step.Up:
			h.departures.link(step.Broker)
		case isBrokerChange(*h.engine.Current()):
			h.departures.add(step.Broker.ID, false)
		default:
			h.departures.unlink(step.Broker.ID)
		}
	}
}

// eventEnded forgets what the controller has finished with.
func (h *Hold) eventEnded(event model.Event) {
	if len(h.departures.gone) > 0 {
		h.departures.forgetHandled(h.engine.View())
	}
	_, readBrokers := event.(*model.BrokerChange)
	if readBrokers || event.State() == model.StateControllerChange {
		h.stopWatchingBrokers()
	}
	if !h.opt.IsHeld() && !h.pausesNext {
		h.last = nil
		h.operatorAsked = h.operatorAsked && h.engine.At() != nil
	}
}

// forgetLostTerm discards what another controller may carry on. It runs after every step, because one event can both
// resign and win the next election. A drop hands the role straight to kstate's next term, so nothing is discarded then.
func (h *Hold) forgetLostTerm() {
	if !h.engine.IsActive() && !h.IsDropping() {
		clear(h.deletions)
		clear(h.stepped)
		clear(h.ownZnodes)
	}
}

// Events returns the current event, if there is one, and then the queued ones.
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

// tree returns the cluster's znodes. It is empty if they are not known, as without a screen.
func (h *Hold) tree() *znodes.Tree {
	if h.opt.Znodes != nil {
		if t, ok := h.opt.Znodes().(*znodes.Tree); ok {
			return t
		}
	}
	return new(znodes.New())
}

func (h *Hold) znode(path string) model.Znode { return h.tree().Znode(path) }

// Children returns a znode for the sake of its children. It has none if it is not known.
func (h *Hold) Children(path string) *znodes.Node {
	return cmp.Or(h.tree().Find(path), &znodes.Node{})
}

// namesShown is how many partitions or topics a message names.
const namesShown = 2

// nameFew names one or two things, and counts more.
func nameFew[T any](list []T, thing string) string {
	if len(list) > namesShown {
		return model.Plural(len(list), thing)
	}
	return model.FirstOf(list, namesShown, " and ")
}

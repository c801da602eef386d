package world

import (
	"encoding/binary"
	"maps"
	"slices"
	"time"

	"kstate/internal/zk/server"
	"kstate/internal/zk/znodes"
	"kstate/model"
	"kstate/model/znode"
)

// Options configures a World. Store is required.
type Options struct {
	Store *server.Store

	// Respond returns a broker's response to a request, or false if there is none for now. If Respond
	// is nil, brokers never respond.
	Respond func(broker int32, r model.ControlRequest) (model.ControlResponse, bool)

	// May reports whether the controller has permission for a write. If May is nil, all are allowed.
	May func(op *model.Op) bool

	// Fault injects failures. It returns a result to use instead of ZooKeeper's, or nil to let the
	// call proceed. Any op that it fails with CONNECTIONLOSS is then retried against the store.
	Fault func(c *model.Call) *model.Result
}

// Sent records a request that the controller sent to a broker.
type Sent struct {
	Broker  int32
	Request model.ControlRequest
}

// A World executes a controller's steps against an in-memory ZooKeeper and queues the resulting inputs.
// A step is one action of the controller, such as a ZooKeeper call or a request to a broker. An input
// is a notification to the controller, such as a fired watch or a broker's response.
type World struct {
	Options
	Session int64 // the controller's ZooKeeper session
	Now     int64 // the clock, in Unix milliseconds; each step advances it by one

	// What the controller's steps have produced.
	Sent     []Sent           // requests to brokers, oldest first
	Replies  []*model.Reply   // responses to clients, oldest first
	Alarms   map[string]int64 // when each timer is due, by name, on the same clock as Now
	Links    map[int32]bool   // whether the controller has a channel to each broker
	Repeated []int            // indexes of the ops that were retried after the latest connection loss

	inputs       []model.TimedInput // not yet delivered to the controller
	generatedIDs uint64             // the number of "random" IDs handed out
	watches      znodes.Watches     // the controller's ZooKeeper watches
	watchesGen   uint64             // their copy-on-write generation (see znodes.Watches)
}

// New returns a World with a new ZooKeeper session.
func New(o Options) *World {
	w := &World{Options: o, Now: 1, Alarms: map[string]int64{}, Links: map[int32]bool{}}
	w.connect()
	return w
}

// connect opens a ZooKeeper session and subscribes w to all changes in the store. Notify then
// forwards only the changes that the controller is watching.
func (w *World) connect() {
	w.Session, _ = w.Store.CreateSession(time.Hour)
	w.Store.Watch(w, "/")
}

// Adopt prepares w for a controller that is already running and has set the given watches. gen is
// the watches' copy-on-write generation (see znodes.Watches).
func (w *World) Adopt(watches znodes.Watches, gen uint64) {
	w.watchesGen = max(w.watchesGen, gen) + 1
	w.watches = watches
}

// Fork returns an independent World in the same state, backed by a fork of the store. The callbacks
// in Options are shared, so replace any that refer to the original.
func (w *World) Fork() *World {
	// A new generation keeps either World from modifying the watches that they now share.
	w.watchesGen++

	fork := *w
	fork.Store = w.Store.Fork()
	fork.Sent = slices.Clone(w.Sent)
	fork.Replies = slices.Clone(w.Replies)
	fork.Alarms = maps.Clone(w.Alarms)
	fork.Links = maps.Clone(w.Links)
	fork.Repeated = slices.Clone(w.Repeated)
	fork.inputs = slices.Clone(w.inputs)

	fork.Store.Watch(&fork, "/")
	return &fork
}

// Push queues an input for the controller.
func (w *World) Push(in model.Input) {
	w.inputs = append(w.inputs, model.TimedInput{At: w.Now, Of: in})
}

// Next removes and returns the oldest queued input. It returns false if the queue is empty.
func (w *World) Next() (model.TimedInput, bool) {
	if len(w.inputs) == 0 {
		return model.TimedInput{}, false
	}
	in := w.inputs[0]
	w.inputs = w.inputs[1:]
	return in, true
}

// Notify queues an input for each of the controller's watches that e triggers. It implements
// server.Watcher.
func (w *World) Notify(e server.Event) {
	w.fireWatch(e.Path, e.Type)

	// Creating or deleting a znode also changes its parent's children.
	if e.Type != model.NodeDataChanged {
		w.fireWatch(znode.ParentPath(e.Path), model.NodeChildrenChanged)
	}
}

func (w *World) fireWatch(path string, event model.WatchKind) {
	wasWatched := w.watches.Fire(w.watchesGen, path, event)
	if wasWatched {
		w.Push(&model.WatchFired{Path: path, Kind: event})
	}
}

// Expire expires the controller's ZooKeeper session. Call Renew to open a new one.
func (w *World) Expire() {
	w.Store.Unwatch(w)
	w.watches = znodes.Watches{}
	w.Store.Expire(w.Session)
	w.Push(&model.SessionExpired{})
}

// Renew opens a new session after Expire.
func (w *World) Renew() {
	w.connect()
	w.Push(&model.SessionRenewed{Session: w.Session})
}

// Perform executes a step and returns its result.
func (w *World) Perform(step model.Step) model.Result {
	w.Now++

	result := model.Result{At: w.Now}
	switch step := step.(type) {
	case *model.Call:
		if injected := w.injectFault(step); injected != nil {
			return *injected
		}
		result.Ops = w.execute(step)
	case *model.Send:
		w.sendToBroker(step)
	case *model.Link:
		w.Links[step.Broker.ID] = step.Up
	case *model.Reply:
		w.Replies = append(w.Replies, step)
	case *model.Alarm:
		if step.Cancel {
			delete(w.Alarms, step.Name)
		} else {
			w.Alarms[step.Name] = w.Now + step.AfterMillis
		}
	case *model.Draw:
		// A counter stands in for random bytes, so that runs are repeatable.
		w.generatedIDs++
		binary.BigEndian.PutUint64(result.ID[8:], w.generatedIDs)
	}
	return result
}

// sendToBroker records a request and queues the broker's response, if there is one.
func (w *World) sendToBroker(send *model.Send) {
	w.Sent = append(w.Sent, Sent{Broker: send.Broker, Request: send.Request})
	if w.Respond == nil {
		return
	}
	if response, ok := w.Respond(send.Broker, send.Request); ok {
		w.Push(&model.Responded{Broker: send.Broker, Request: send.Request, Response: response})
	}
}

package world

import (
	"encoding/binary"
	"maps"
	"slices"
	"time"

	"kstate/internal/zk/server"
	"kstate/internal/zk/znodes"
	"kstate/model"
)

// Options configures a World. Store is required.
type Options struct {
	Store *server.Store
	// Respond answers a request to a broker. If it returns false, there is no answer for
	// now.
	Respond func(broker int32, r model.ControlRequest) (model.ControlResponse, bool)
	// May tells whether the controller has the permission for a write. Nil means that it has
	// every one.
	May func(op *model.Op) bool
	// Fault may answer a call instead of ZooKeeper, or return nil. If it answers an op
	// with CONNECTIONLOSS, the op is carried out afterwards.
	Fault func(c *model.Call) *model.Result
}

// Obey is an Options.Respond function that makes every broker request succeed.
func Obey(_ int32, r model.ControlRequest) (out model.ControlResponse, ok bool) {
	switch r := r.(type) {
	case *model.LeaderAndIsrRequest:
		for _, e := range r.Entries {
			out.Partitions = append(out.Partitions, model.PartitionError{TopicPartition: e.TopicPartition})
		}
	case *model.StopReplicaRequest:
		for _, e := range r.Entries {
			out.Partitions = append(out.Partitions, model.PartitionError{TopicPartition: e.TopicPartition})
		}
	}
	return out, true
}

// Sent records a request that the controller sent to a broker.
type Sent struct {
	Broker  int32
	Request model.ControlRequest
}

// A World executes a controller's steps against an in-memory ZooKeeper and queues the resulting inputs.
type World struct {
	Options
	Session  int64  // session of the controller
	Now      int64  // ms since 1970; rises by one with each step
	Sent     []Sent // requests, oldest first
	Replies  []*model.Reply
	Alarms   map[string]int64 // when each one rings, in the same time as Now
	Links    map[int32]bool
	Repeated []int // indexes of the ops whose answers were lost in the last such call

	inputs  []model.TimedInput
	drawn   uint64
	watches znodes.Watches
	gen     uint64 // see znodes.Watches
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
	w.gen = max(w.gen, gen) + 1
	w.watches = watches
}

// Fork returns an independent World in the same state, backed by a fork of the store. The callbacks
// in Options are shared, so replace any that refer to the original.
func (w *World) Fork() *World {
	w.gen++
	f := *w
	f.Store = w.Store.Fork()
	f.Sent, f.Replies, f.Repeated, f.inputs = slices.Clone(w.Sent), slices.Clone(w.Replies), slices.Clone(w.Repeated), slices.Clone(w.inputs)
	f.Alarms, f.Links = maps.Clone(w.Alarms), maps.Clone(w.Links)
	f.Store.Watch(&f, "/")
	return &f
}

// Push queues an input for the controller.
func (w *World) Push(s model.Input) { w.inputs = append(w.inputs, model.TimedInput{At: w.Now, Of: s}) }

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
	w.fire(e.Path, e.Type)
	if e.Type != model.NodeDataChanged {
		w.fire(model.ParentPath(e.Path), model.NodeChildrenChanged)
	}
}

func (w *World) fire(path string, event model.WatchKind) {
	if w.watches.Fire(w.gen, path, event) {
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
func (w *World) Perform(s model.Step) model.Result {
	w.Now++
	r := model.Result{At: w.Now}
	switch s := s.(type) {
	case *model.Call:
		if w.Fault != nil {
			if f := w.Fault(s); f != nil {
				w.repeat(s, f)
				f.At = w.Now
				return *f
			}
		}
		r.Ops = w.call(s)
	case *model.Send:
		w.send(s)
	case *model.Link:
		w.Links[s.Broker.ID] = s.Up
	case *model.Reply:
		w.Replies = append(w.Replies, s)
	case *model.Alarm:
		if s.Cancel {
			delete(w.Alarms, s.Name)
		} else {
			w.Alarms[s.Name] = w.Now + s.AfterMillis
		}
	case *model.Draw:
		w.drawn++
		binary.BigEndian.PutUint64(r.ID[8:], w.drawn)
	}
	return r
}

// repeat retries the ops in c that failed with a connection loss and stores their results in f, as
// Kafka's ZooKeeper client does after reconnecting.
func (w *World) repeat(c *model.Call, f *model.Result) {
	var lost []int
	again := *c
	again.Ops = nil
	for i, r := range f.Ops {
		if r.Code == model.CodeConnectionLoss {
			lost = append(lost, i)
			again.Ops = append(again.Ops, c.Ops[i])
		}
	}
	if lost == nil {
		return
	}
	w.Repeated = lost
	for i, r := range w.call(&again) {
		f.Ops[lost[i]] = r
	}
}

func (w *World) send(s *model.Send) {
	w.Sent = append(w.Sent, Sent{s.Broker, s.Request})
	if w.Respond == nil {
		return
	}
	if answer, ok := w.Respond(s.Broker, s.Request); ok {
		w.Push(&model.Responded{Broker: s.Broker, Request: s.Request, Response: answer})
	}
}

func (w *World) call(c *model.Call) []model.OpResult {
	if c.Atomic {
		return w.atomic(c)
	}
	out := make([]model.OpResult, len(c.Ops))
	for i := range c.Ops {
		op := &c.Ops[i]
		switch {
		case !op.Kind.Writes():
			out[i] = w.read(op)
		case c.Fenced:
			rs := w.multi(server.Check(model.ControllerEpochPath, c.Epoch), op)
			if rs[0].Code != server.OK {
				out[i] = model.OpResult{Code: model.CodeRuntimeInconsistency, Check: rs[0].Code}
			} else {
				out[i] = rs[1].Model()
			}
		case !w.may(op):
			out[i] = model.OpResult{Code: model.CodeNoAuth}
		default:
			r, _ := w.Store.Apply(w.Session, server.OpOf(op))
			out[i] = r.Model()
		}
	}
	return out
}

func (w *World) may(op *model.Op) bool { return w.May == nil || w.May(op) }

// multi executes a check operation and op in one transaction, so that op takes effect only if the
// check succeeds.
func (w *World) multi(check server.Op, op *model.Op) []server.OpResult {
	if w.may(op) {
		rs, _ := w.Store.Multi(w.Session, []server.Op{check, server.OpOf(op)})
		return rs
	}
	rs, _ := w.Store.Multi(w.Session, []server.Op{check})
	return append(rs, server.OpResult{Code: model.CodeNoAuth})
}

func (w *World) atomic(c *model.Call) []model.OpResult {
	ops := make([]server.Op, len(c.Ops))
	out := make([]model.OpResult, len(c.Ops))
	for i := range c.Ops {
		if ops[i] = server.OpOf(&c.Ops[i]); !w.may(&c.Ops[i]) {
			out[i].Code = model.CodeNoAuth
			return out
		}
	}
	rs, _ := w.Store.Multi(w.Session, ops)
	for i, r := range rs {
		out[i] = r.Model()
	}
	return out
}

func (w *World) read(op *model.Op) model.OpResult {
	var r model.OpResult
	var stat server.Stat
	switch op.Kind {
	case model.OpGet:
		r.Data, stat, r.Code = w.Store.Get(op.Path)
	case model.OpExists:
		stat, r.Code = w.Store.Exists(op.Path)
	default:
		r.Children, stat, r.Code = w.Store.Children(op.Path)
	}
	if op.Watch && (r.Code == model.CodeOK || r.Code == model.CodeNoNode && op.Kind == model.OpExists) {
		w.watches.Add(w.gen, op.Path, op.Kind)
	}
	r.Stat = stat.Stat
	return r
}

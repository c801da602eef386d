package sim

import (
	"kstate/internal/zk/server"
	"kstate/model"
)

// A session simulates a controller's ZooKeeper session and its connection. Requests, responses and
// watch events are delivered in order, and a watch event always arrives before any response that
// reflects the change.
type session struct {
	s       *Sim
	owner   *controller
	id      int64
	up      bool // connected
	dead    bool // the server has ended the session
	learned bool // the client knows that the session has ended
	gen     int  // increases each time the connection is lost
	upAt    int64
	downAt  int64
	fired   []model.Input // watch events that the client has not received yet
	calls   []*zkCall
}

func (s *Sim) openSession(owner *controller) *session {
	x := &session{s: s, owner: owner, up: true}
	x.id, _ = s.store.CreateSession(0)
	return x
}

// Notify receives watch events from the store. It implements server.Watcher.
func (x *session) Notify(e server.Event) {
	kinds := [...]model.WatchKind{model.NodeCreated: model.NodeCreated, model.NodeDeleted: model.NodeDeleted,
		model.NodeDataChanged: model.NodeDataChanged, model.NodeChildrenChanged: model.NodeChildrenChanged}
	if e.Path == model.ControllerPath && e.Type == model.NodeDeleted {
		x.s.monitor.notifiedZxid = e.Zxid
	}
	x.fired = append(x.fired, &model.WatchFired{Path: e.Path, Kind: kinds[e.Type]})
	if x.up {
		x.tell()
	}
}

// tell sends one watch event to the client.
func (x *session) tell() {
	gen := x.gen
	x.downAt = max(x.downAt, x.s.now+x.s.latency())
	x.s.at(x.downAt, func() {
		if x.gen != gen || len(x.fired) == 0 {
			return
		}
		in := x.fired[0]
		x.fired = x.fired[1:]
		x.owner.deliver(func() { x.owner.input(in) })
	})
}

// interrupt breaks the connection for a time. If that takes longer than the session timeout,
// the server ends the session.
func (x *session) interrupt(again int64) {
	if !x.up {
		return
	}
	x.broken()
	gen := x.gen
	x.s.tracef("controller %d: connection to ZooKeeper lost", x.owner.id)
	x.s.after(again, func() {
		x.owner.deliver(func() {
			if x.gen == gen {
				x.reconnect()
			}
		})
	})
	x.s.after(x.s.plan.sessionTimeout, func() {
		if x.gen == gen && !x.up {
			x.expire()
		}
	})
}

// broken marks the connection as lost, with all requests and answers that are on their
// way.
func (x *session) broken() {
	x.up = false
	x.gen++
	for _, f := range x.calls {
		f.lost()
	}
}

// expire ends the session on the server. The client learns this when it connects again.
func (x *session) expire() {
	if x.dead {
		return
	}
	x.dead = true
	x.s.tracef("controller %d: session 0x%x expires", x.owner.id, x.id)
	x.s.store.Unwatch(x)
	x.s.store.Expire(x.id)
	x.fired = nil
	if x.up {
		x.broken()
		x.s.after(x.s.latency(), func() { x.owner.deliver(x.reconnect) })
	}
}

// reconnect connects the client again, or tells it that its session has ended.
func (x *session) reconnect() {
	switch {
	case x.learned || x.up:
	case x.dead:
		x.learned = true
		x.owner.onSessionExpired(x)
	default:
		x.up = true
		for range x.fired {
			x.tell()
		}
		for _, f := range x.calls {
			f.send()
		}
	}
}

// abandon is called when the process has ended. The server notices that later.
func (x *session) abandon(at int64) {
	x.broken()
	x.calls = nil
	x.s.after(at, x.expire)
}

// A zkCall is a ZooKeeper call that is still waiting for some of its responses. Unless the call is atomic,
// its operations are sent as separate requests, which may interleave with other clients' requests.
type zkCall struct {
	session        *session
	call           *model.Call
	results        []model.OpResult
	units          [][2]int // first operation, and the one after the last
	replyAt        []int64  // for each unit, when its answer reaches the client; 0: not carried out yet
	got            []bool
	todo           []int // units that still have to be sent
	done           func(model.Result)
	topicExistence topicExistence
}

// submit sends a call. done gets the result once all answers have arrived.
func (x *session) submit(call *model.Call, done func(*zkCall, model.Result)) {
	f := &zkCall{session: x, call: call, results: make([]model.OpResult, len(call.Ops)), topicExistence: topicExistence{}}
	if call.Atomic {
		f.units = [][2]int{{0, len(call.Ops)}}
	} else {
		f.units = make([][2]int, len(call.Ops))
		for i := range call.Ops {
			f.units[i] = [2]int{i, i + 1}
		}
	}
	f.replyAt, f.got = make([]int64, len(f.units)), make([]bool, len(f.units))
	f.done = func(r model.Result) { done(f, r) }
	x.calls = append(x.calls, f)
	switch {
	case x.learned:
		x.s.after(1, func() { x.owner.deliver(f.failExpired) })
	case x.up:
		f.send()
	}
}

// send sends all units that have no answer yet.
func (f *zkCall) send() {
	f.todo = f.todo[:0]
	for u, got := range f.got {
		if !got {
			f.todo = append(f.todo, u)
		}
	}
	if len(f.todo) == 0 { // the last answer had arrived before the connection was lost
		f.session.s.after(0, func() { f.session.owner.deliver(f.finish) })
		return
	}
	f.session.upAt = max(f.session.upAt, f.session.s.now+f.session.s.latency())
	f.travel(f.session.upAt)
}

func (f *zkCall) travel(at int64) {
	gen := f.session.gen
	f.session.s.at(at, func() {
		if f.session.gen == gen && len(f.todo) > 0 {
			f.arrive()
		}
	})
}

// arrive delivers one unit to the server.
func (f *zkCall) arrive() {
	x, s := f.session, f.session.s
	u := f.todo[0]
	if x.owner.struck(f, u, true) {
		return
	}
	f.todo = f.todo[1:]
	f.perform(f.units[u][0], f.units[u][1])
	x.downAt = max(x.downAt, s.now+s.latency())
	f.replyAt[u] = x.downAt
	if x.owner.struck(f, u, false) {
		return
	}
	if len(f.todo) > 0 {
		gap := s.upTo(s.plan.latency / 8)
		if s.rng.IntN(20) == 0 {
			gap += s.latency()
		}
		x.upAt = max(x.upAt, s.now+gap)
		f.travel(x.upAt)
		return
	}
	gen := x.gen
	s.at(x.downAt, func() {
		if x.gen == gen {
			x.owner.deliver(f.finish)
		}
	})
}

// lost is called when the connection is lost. Units whose answers have not arrived will
// be sent again.
func (f *zkCall) lost() {
	f.todo = f.todo[:0]
	for u := range f.units {
		if at := f.replyAt[u]; at != 0 && at <= f.session.s.now {
			f.got[u] = true
		} else if at != 0 {
			f.replyAt[u] = 0
			f.forgot(&f.call.Ops[f.units[u][0]])
		}
	}
}

// forgot is called when an operation was carried out, but its answer was lost.
func (f *zkCall) forgot(op *model.Op) {
	c := f.session.owner
	if op.Kind.Writes() {
		c.s.stats.countFault(LostAfter)
	}
	ref := model.ParsePath(op.Path)
	switch {
	case op.Kind == model.OpCreate:
		c.recordDeadEnd(creationLost, ref.Topic)
	case op.Kind == model.OpSet && ref.Kind == model.PartitionStateZnode && c.deadEnds != nil:
		c.deadEnds[ref.Topic] = changeLost
	}
}

// failExpired ends the call because the session has ended. Operations without an answer get
// SESSIONEXPIRED.
func (f *zkCall) failExpired() {
	for u, x := range f.units {
		if at := f.replyAt[u]; f.got[u] || at != 0 && at <= f.session.s.now {
			continue
		}
		for i := x[0]; i < x[1]; i++ {
			f.results[i] = model.OpResult{Code: model.CodeSessionExpired}
			if f.call.Fenced {
				f.results[i].Check = model.CodeSessionExpired
			}
		}
	}
	f.finish()
}

func (f *zkCall) finish() {
	for i, other := range f.session.calls {
		if other == f {
			f.session.calls = append(f.session.calls[:i:i], f.session.calls[i+1:]...)
			f.done(model.Result{At: f.session.s.unixMillis(), Ops: f.results})
			return
		}
	}
}

// perform carries out the operations from lo up to hi on the server, as one unit.
func (f *zkCall) perform(lo, hi int) {
	x, store := f.session, f.session.s.store
	f.topicExistence.record(x.s, f.call, lo, hi)
	x.s.monitor.caller = x.owner
	x.s.monitor.call = f.call
	defer x.s.monitor.clearCaller()
	if f.call.Atomic {
		ops := make([]server.Op, hi-lo)
		for i := range ops {
			ops[i] = server.OpOf(&f.call.Ops[lo+i])
		}
		rs, _ := store.Multi(x.id, ops)
		for i, r := range rs {
			f.results[lo+i] = r.Model()
		}
		return
	}
	op := &f.call.Ops[lo]
	switch {
	case !op.Kind.Writes():
		f.results[lo] = x.read(op)
	case f.call.Fenced:
		f.results[lo] = f.fenced(x.s.opt.Plant.alterWrite(f, op))
	default:
		r, _ := store.Apply(x.id, server.OpOf(op))
		f.results[lo] = r.Model()
	}
	f.results[lo] = x.s.opt.Plant.alterResult(x.s, op, f.results[lo])
	x.owner.recordResult(op, &f.results[lo])
}

// fenced carries out a write, but only if the controller epoch has not changed.
func (f *zkCall) fenced(op *model.Op) model.OpResult {
	if f.session.s.opt.Plant == FenceSkipped {
		r, _ := f.session.s.store.Apply(f.session.id, server.OpOf(op))
		return r.Model()
	}
	rs, _ := f.session.s.store.Multi(f.session.id, []server.Op{server.Check(model.ControllerEpochPath, f.call.Epoch), server.OpOf(op)})
	if rs[0].Code != server.OK {
		return model.OpResult{Code: model.CodeRuntimeInconsistency, Check: model.Code(rs[0].Code)}
	}
	return rs[1].Model()
}

func (x *session) read(op *model.Op) model.OpResult {
	var watcher server.Watcher
	if op.Watch {
		watcher = x
	}
	var r model.OpResult
	var stat server.Stat
	var code server.Code
	switch op.Kind {
	case model.OpGet:
		r.Data, stat, code = x.s.store.GetW(watcher, op.Path)
	case model.OpExists:
		stat, code = x.s.store.ExistsW(watcher, op.Path)
	default:
		r.Children, stat, code = x.s.store.ChildrenW(watcher, op.Path)
	}
	r.Code, r.Stat = code, stat.Stat
	return r
}

package sim

import (
	"fmt"
	"maps"
	"slices"

	"kstate/engine"
	"kstate/internal/debug/debugger"
	"kstate/internal/debug/invariants"
	"kstate/internal/debug/journal"
	"kstate/model"
)

// listener is the name of the only listener that controllers and brokers have.
const listener = "PLAINTEXT"

// A controller is a simulated controller process, consisting of an engine and its ZooKeeper
// session, broker channels and timers. It can crash and restart, and the life field distinguishes
// its incarnations.
type controller struct {
	s    *Sim
	id   int32
	life int
	eng  *engine.Engine // nil: the process is down
	inv  *invariants.Checker
	zk   *session

	paused  bool
	backlog []func() // what arrived while it was paused
	freed   int64    // when it will have processed the last of that

	busy      bool // the event thread is waiting for a call
	asides    map[uint64]model.Step
	alarms    map[string]int
	channels  map[int32]*channel
	armed     []Fault // faults that will strike at one of the next writes
	leftovers bool    // its batches still contain requests of an earlier term, and nothing removes them

	own    int // steps taken in all its lives
	record *journal.Writer
	held   *Held // set if a debugger takes its steps

	term    int32 // the last term that was counted in the statistics
	excuses map[string]string
	marked  map[string]int64 // topics marked ineligible for deletion, with the zxid at that moment
	current *flight          // the call whose result the invariants are checking
	czxids  map[model.TopicPartition]int64
}

func newController(s *Sim, id int32) *controller {
	c := &controller{s: s, id: id}
	if s.opt.Of == id {
		c.record = s.opt.Journal
	}
	return c
}

func (c *controller) String() string { return fmt.Sprintf("controller %d", c.id) }

// config returns the configuration of its engine.
func (c *controller) config() engine.Config {
	p := &c.s.plan
	cfg := engine.DefaultConfig(c.id)
	cfg.IBP, cfg.DeleteTopicEnable, cfg.AutoRebalance, cfg.ImbalanceCheckInterval = p.ibp, p.deletion, p.balancer, p.balancerEvery
	cfg.Fix = engine.Fixes{ClearBatches: p.clearBatches, GhostStates: p.fixGhosts, HalfDeletedTopics: p.fixHalves}
	if p.unclean {
		cfg.BrokerConfig = map[string]string{model.UncleanSetting: "true"}
	}
	cfg.NumPartitions, cfg.ReplicationFactor = int32(p.partitions), int16(p.replication)
	cfg.Self = &model.Broker{ID: c.id, Endpoints: []model.Endpoint{{Listener: listener, Protocol: listener, Host: "127.0.0.1", Port: 20_000 + c.id}}}
	return cfg
}

// start starts the process, unless it is running.
func (c *controller) start() {
	if c.eng != nil {
		return
	}
	c.life++
	c.eng = engine.New(c.config())
	c.record.Engine(c.s.unixMillis(), debugger.EncodeSettings(c.eng.Config()))
	c.inv = invariants.New(c.eng, c.znode)
	c.asides, c.alarms, c.channels = map[uint64]model.Step{}, map[string]int{}, map[int32]*channel{}
	c.marked = map[string]int64{}
	c.excuses, c.czxids = map[string]string{}, map[model.TopicPartition]int64{}
	c.busy, c.paused, c.backlog, c.armed, c.freed, c.leftovers = false, false, nil, nil, 0, false
	c.zk = c.s.open(c)
	c.s.tracef("%s starts, session 0x%x", c, c.zk.id)
	c.input(&model.Started{Session: c.zk.id})
	c.run()
}

// crash ends the process. Its session ends later.
func (c *controller) crash() {
	if c.eng == nil || c.held != nil {
		return
	}
	c.s.tracef("%s crashes", c)
	c.life++
	c.eng.Close()
	c.eng = nil
	for _, id := range slices.Sorted(maps.Keys(c.channels)) {
		c.channels[id].drop()
	}
	c.s.hungUp(c)
	c.zk.end(c.s.upTo(c.s.plan.sessionTimeout))
}

// deliver lets something happen in the process: now, or when the process continues.
func (c *controller) deliver(f func()) {
	life := c.life
	do := func() {
		if c.life == life && c.eng != nil {
			f()
			c.run()
		}
	}
	switch {
	case c.eng == nil:
	case c.paused:
		c.backlog = append(c.backlog, do)
	case c.freed > c.s.now: // what arrived while it was stopped must come first
		c.s.at(c.freed, do)
	default:
		do()
	}
}

// pause stops the process for a time, like SIGSTOP.
func (c *controller) pause(d int64) {
	if c.eng == nil || c.paused || c.held != nil {
		return
	}
	c.paused = true
	life, zk := c.life, c.zk
	c.s.tracef("%s is stopped for %d ms", c, d/1000)
	c.s.after(c.s.plan.sessionTimeout, func() {
		if c.life == life && c.paused && c.zk == zk {
			zk.expire()
		}
	})
	c.s.after(d, func() {
		if c.life == life {
			c.resume()
		}
	})
}

// resume continues a paused process. It processes what has arrived in the meantime bit by
// bit, while its event thread is already working again.
func (c *controller) resume() {
	if !c.paused {
		return
	}
	c.s.tracef("%s goes on", c)
	c.paused = false
	at := c.s.now
	for _, do := range c.backlog {
		at += c.s.upTo(2_000)
		c.s.at(at, do)
	}
	c.freed, c.backlog = at, nil
	c.run()
}

func (c *controller) input(in model.Input) {
	c.s.tracef("%s < %s", c, in)
	if c.held != nil {
		c.held.tell(in)
		return
	}
	x := model.TimedInput{At: c.s.unixMillis(), Of: in}
	c.record.Input(x)
	c.eng.Accept(x)
}

// expired tells the process that its session has ended.
func (c *controller) expired(x *session) {
	c.inv.Fault("the session expired")
	c.input(&model.SessionExpired{})
	for _, f := range slices.Clone(x.flights) {
		f.abandon()
	}
}

// renew opens the next session. It is called when the Expire event has ended.
func (c *controller) renew() {
	life := c.life
	c.s.after(c.s.latency()*2, func() {
		if c.life != life || c.eng == nil {
			return
		}
		c.deliver(func() {
			c.zk = c.s.open(c)
			c.input(&model.SessionRenewed{Session: c.zk.id})
		})
	})
}

// run takes all steps that can be taken now.
func (c *controller) run() {
	for c.eng != nil && !c.paused && c.held == nil && c.s.failure == nil {
		if c.s.hold(c) {
			return
		}
		if c.runAside() {
			continue
		}
		step := c.eng.At()
		if c.busy || step == nil {
			return
		}
		if call, ok := step.(*model.Call); ok {
			c.busy = true
			c.s.tracef("%s: %s", c, step)
			n := c.record.Step(c.s.unixMillis(), c.eng.EventSeq(), 0, step)
			c.zk.do(call, func(f *flight, r model.Result) {
				c.busy = false
				c.s.traceResult(c, f, r)
				c.record.Settled(n, step, r)
				c.settle(step, r, f)
			})
			return
		}
		c.s.tracef("%s: %s", c, step)
		c.settle(step, c.performNow(step, c.eng.EventSeq(), 0), nil)
	}
}

// runAside takes one step of a client's request.
func (c *controller) runAside() bool {
	for _, a := range c.eng.Asides() {
		if c.asides[a.ID] == a.Step {
			continue
		}
		c.s.tracef("%s #%d: %s", c, a.ID, a.Step)
		call, ok := a.Step.(*model.Call)
		if !ok {
			c.eng.SettleAside(a.ID, c.performNow(a.Step, 0, a.ID))
			return true
		}
		c.asides[a.ID] = a.Step
		n := c.record.Step(c.s.unixMillis(), 0, a.ID, call)
		c.zk.do(call, func(_ *flight, r model.Result) {
			delete(c.asides, a.ID)
			c.record.Settled(n, call, r)
			c.eng.SettleAside(a.ID, r)
		})
		return true
	}
	return false
}

// performNow carries out a step that needs no answer from ZooKeeper, and records it.
func (c *controller) performNow(step model.Step, event, aside uint64) model.Result {
	if !debugger.HasExternalEffect(step) {
		r := c.perform(step)
		c.record.Taken(r.At, event, aside, step)
		return r
	}
	n := c.record.Step(c.s.unixMillis(), event, aside, step)
	r := c.perform(step)
	c.record.Settled(n, step, r)
	return r
}

// settle takes a step by giving the engine its result.
func (c *controller) settle(step model.Step, r model.Result, f *flight) {
	c.eng.Settle(r)
	c.took(step, r, f)
}

// took updates the statistics and checks the invariants after a step.
func (c *controller) took(step model.Step, r model.Result, f *flight) {
	c.s.steps++
	c.own++
	c.current, c.s.checking = f, c
	c.s.monitor.onStep(c, step)
	if v := c.eng.Epoch(); v != 0 && v < c.s.monitor.latestEpoch { // writes of the old controller fail now, and so do its events
		c.inv.Fault("another controller was elected")
	}
	if v := c.eng.Epoch(); v == 0 && c.eng.HasOpenRequests() { // it has resigned, and nothing removes them
		c.leftovers = true
		c.inv.Fault(leftovers)
	}
	c.inv.CheckStep(step, r)
	c.current = nil
	if end, ok := step.(*model.End); ok {
		c.ended(end)
	}
	if b := c.inv.Violations(); len(b) > 0 && c.s.failure == nil {
		c.s.fail("%s: %s", c, b[0])
	}
	c.s.checking = nil
}

// ended does what is due at the end of an event.
func (c *controller) ended(end *model.End) {
	if _, expire := end.Event.Event.(*model.Expire); expire {
		c.renew()
	}
	if _, ok := engine.NeverLed(end.Err); ok {
		c.excuses[anyTopic] = neverLed // the event has stopped halfway, so anything may be missing
	}
	if c.eng.Epoch() == 0 { // the controller has given up its role and forgotten everything
		clear(c.excuses)
		clear(c.marked)
		if len(c.s.monitor.damagedTopics) == 0 {
			c.inv.Resigned()
		}
	} else if c.eng.IsActive() && c.term != c.eng.Epoch() {
		c.term = c.eng.Epoch()
		c.s.stats.Failovers++
	}
	c.s.monitor.checkLeaderships(c)
}

// perform carries out a step that is not a call to ZooKeeper.
func (c *controller) perform(step model.Step) model.Result {
	r := model.Result{At: c.s.unixMillis()}
	switch x := step.(type) {
	case *model.Send:
		c.s.markActivity()
		if ch := c.channels[x.Broker]; ch != nil {
			if req := c.s.opt.Plant.request(x.Request); req != nil {
				ch.put(req)
			}
		}
	case *model.Link:
		if ch := c.channels[x.Broker.ID]; ch != nil && !x.Up {
			ch.drop()
			delete(c.channels, x.Broker.ID)
		} else if ch == nil && x.Up {
			c.channels[x.Broker.ID] = &channel{c: c, broker: x.Broker.ID}
		}
	case *model.Reply:
		c.s.answered(c, x)
	case *model.Alarm:
		c.alarm(x)
	case *model.Draw:
		r.ID = c.s.randomTopicID()
	}
	return r
}

func (c *controller) alarm(a *model.Alarm) {
	c.alarms[a.Name]++
	n, life, name := c.alarms[a.Name], c.life, a.Name
	if a.Cancel {
		return
	}
	c.s.after(a.AfterMillis*1000, func() {
		if c.life == life && c.eng != nil && c.alarms[name] == n {
			c.deliver(func() { c.input(&model.AlarmRang{Name: name}) })
		}
	})
}

// excuse records a fault from which Kafka's controller does not recover until the next
// term, so that the final check accepts what it leaves undone. The topic is the one that
// the fault concerns.
func (c *controller) excuse(why, topic string) {
	if c.eng != nil {
		c.inv.Fault(why)
		c.excuses[topic] = why
	}
}

// idle reports whether the process has nothing to do.
func (c *controller) idle() bool {
	return c.eng != nil && !c.paused && !c.busy && c.eng.At() == nil && len(c.asides) == 0 && c.zk.up && c.freed <= c.s.now
}

// struck lets a waiting fault strike at a write. unit is the part of the call that is
// being carried out; before says whether it has yet to happen. struck returns true if the
// connection is lost.
func (c *controller) struck(f *flight, unit int, before bool) bool {
	if len(c.armed) == 0 || !f.call.Ops[f.units[unit][0]].Kind.Writes() || c.held != nil {
		return false
	}
	for i, fault := range c.armed {
		switch {
		case fault == LostBefore && before, fault == LostAfter && !before,
			(fault == MidCallExpiry || fault == MidCallCrash) && !before && len(f.todo) > 0:
		default:
			continue
		}
		c.armed = slices.Delete(c.armed, i, i+1)
		c.s.tracef("%s: %s at %s", c, fault, f.call)
		if fault != LostAfter { // LostAfter is counted where the answer is lost
			c.s.stats.fault(fault)
		}
		switch fault {
		case MidCallExpiry:
			c.zk.expire()
		case MidCallCrash:
			c.crash()
			c.s.after(c.s.upTo(10*second), c.start)
		default:
			c.zk.lose(c.s.upTo(second))
		}
		return true
	}
	return false
}

func (s *Sim) traceResult(c *controller, f *flight, r model.Result) {
	if s.opt.Trace == nil {
		return
	}
	for i := range r.Ops {
		x := &r.Ops[i]
		s.tracef("%s:   %s = %s %s v%d %q %v (%q)", c, f.call.Ops[i].String(), x.Code, x.Check, x.Stat.Version, x.Data, x.Children, f.call.Ops[i].Data)
	}
}

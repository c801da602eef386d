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
	s           *Sim
	id          int32
	incarnation int
	eng         *engine.Engine // nil: the process is down
	inv         *invariants.Checker
	zk          *session

	paused       bool
	backlog      []func() // what arrived while it was paused
	backlogUntil int64    // when it will have processed the last of that

	awaitingCall bool // the event thread is waiting for a call
	asides       map[uint64]model.Step
	alarms       map[string]int
	channels     map[int32]*channel
	armedFaults  []Fault // faults that will strike at one of the next writes
	hasLeftovers bool    // its batches still contain requests of an earlier term, and nothing removes them

	steps   int // steps taken in all its lives
	journal *journal.Writer
	held    *Held // set if a debugger takes its steps

	countedEpoch int32 // the last term that was counted in the statistics
	deadEnds     map[string]string
	ineligibleAt map[string]int64 // topics marked ineligible for deletion, with the zxid at that moment
	checkedCall  *zkCall          // the call whose result the invariants are checking
	stateCzxids  map[model.TopicPartition]int64
}

func newController(s *Sim, id int32) *controller {
	c := &controller{s: s, id: id}
	if s.opt.Of == id {
		c.journal = s.opt.Journal
	}
	return c
}

func (c *controller) String() string { return fmt.Sprintf("controller %d", c.id) }

// config returns the configuration of its engine.
func (c *controller) config() engine.Config {
	p := &c.s.plan
	cfg := engine.DefaultConfig(c.id)
	cfg.IBP, cfg.DeleteTopicEnable, cfg.AutoRebalance, cfg.ImbalanceCheckInterval = p.ibp, p.deletion, p.balancer, p.balancerMillis
	cfg.Fix = engine.Fixes{ClearBatches: p.clearBatches, GhostStates: p.fixGhostStates, HalfDeletedTopics: p.fixHalfDeleted}
	if p.unclean {
		cfg.BrokerConfig = map[string]string{model.UncleanSetting: "true"}
	}
	cfg.NumPartitions, cfg.ReplicationFactor = int32(p.maxPartitions), int16(p.maxReplicas)
	cfg.Self = &model.Broker{ID: c.id, Endpoints: []model.Endpoint{{Listener: listener, Protocol: listener, Host: "127.0.0.1", Port: 20_000 + c.id}}}
	return cfg
}

// start starts the process, unless it is running.
func (c *controller) start() {
	if c.eng != nil {
		return
	}
	c.incarnation++
	c.eng = engine.New(c.config())
	c.journal.Engine(c.s.unixMillis(), debugger.EncodeSettings(c.eng.Config()))
	c.inv = invariants.New(c.eng, c.znode)
	c.asides, c.alarms, c.channels = map[uint64]model.Step{}, map[string]int{}, map[int32]*channel{}
	c.ineligibleAt = map[string]int64{}
	c.deadEnds, c.stateCzxids = map[string]string{}, map[model.TopicPartition]int64{}
	c.awaitingCall, c.paused, c.backlog, c.armedFaults, c.backlogUntil, c.hasLeftovers = false, false, nil, nil, 0, false
	c.zk = c.s.openSession(c)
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
	c.incarnation++
	c.eng.Close()
	c.eng = nil
	for _, id := range slices.Sorted(maps.Keys(c.channels)) {
		c.channels[id].drop()
	}
	c.s.failRequestsTo(c)
	c.zk.abandon(c.s.upTo(c.s.plan.sessionTimeout))
}

// deliver lets something happen in the process: now, or when the process continues.
func (c *controller) deliver(f func()) {
	life := c.incarnation
	do := func() {
		if c.incarnation == life && c.eng != nil {
			f()
			c.run()
		}
	}
	switch {
	case c.eng == nil:
	case c.paused:
		c.backlog = append(c.backlog, do)
	case c.backlogUntil > c.s.now: // what arrived while it was stopped must come first
		c.s.at(c.backlogUntil, do)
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
	life, zk := c.incarnation, c.zk
	c.s.tracef("%s is stopped for %d ms", c, d/1000)
	c.s.after(c.s.plan.sessionTimeout, func() {
		if c.incarnation == life && c.paused && c.zk == zk {
			zk.expire()
		}
	})
	c.s.after(d, func() {
		if c.incarnation == life {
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
	c.backlogUntil, c.backlog = at, nil
	c.run()
}

func (c *controller) input(in model.Input) {
	c.s.tracef("%s < %s", c, in)
	if c.held != nil {
		c.held.forwardInput(in)
		return
	}
	x := model.TimedInput{At: c.s.unixMillis(), Of: in}
	c.journal.Input(x)
	c.eng.Accept(x)
}

// onSessionExpired tells the process that its session has ended.
func (c *controller) onSessionExpired(x *session) {
	c.inv.Fault("the session expired")
	c.input(&model.SessionExpired{})
	for _, f := range slices.Clone(x.calls) {
		f.failExpired()
	}
}

// renewSession opens the next session. It is called when the Expire event has ended.
func (c *controller) renewSession() {
	life := c.incarnation
	c.s.after(c.s.latency()*2, func() {
		if c.incarnation != life || c.eng == nil {
			return
		}
		c.deliver(func() {
			c.zk = c.s.openSession(c)
			c.input(&model.SessionRenewed{Session: c.zk.id})
		})
	})
}

// run takes all steps that can be taken now.
func (c *controller) run() {
	for c.eng != nil && !c.paused && c.held == nil && c.s.failure == nil {
		if c.s.tryHandOver(c) {
			return
		}
		if c.runAside() {
			continue
		}
		step := c.eng.At()
		if c.awaitingCall || step == nil {
			return
		}
		if call, ok := step.(*model.Call); ok {
			c.awaitingCall = true
			c.s.tracef("%s: %s", c, step)
			n := c.journal.Step(c.s.unixMillis(), c.eng.EventSeq(), 0, step)
			c.zk.submit(call, func(f *zkCall, r model.Result) {
				c.awaitingCall = false
				c.s.traceResult(c, f, r)
				c.journal.Settled(n, step, r)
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
		n := c.journal.Step(c.s.unixMillis(), 0, a.ID, call)
		c.zk.submit(call, func(_ *zkCall, r model.Result) {
			delete(c.asides, a.ID)
			c.journal.Settled(n, call, r)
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
		c.journal.Taken(r.At, event, aside, step)
		return r
	}
	n := c.journal.Step(c.s.unixMillis(), event, aside, step)
	r := c.perform(step)
	c.journal.Settled(n, step, r)
	return r
}

// settle takes a step by giving the engine its result.
func (c *controller) settle(step model.Step, r model.Result, f *zkCall) {
	c.eng.Settle(r)
	c.checkStep(step, r, f)
}

// checkStep updates the statistics and checks the invariants after a step.
func (c *controller) checkStep(step model.Step, r model.Result, f *zkCall) {
	c.s.steps++
	c.steps++
	c.checkedCall, c.s.checking = f, c
	c.s.monitor.onStep(c, step)
	if v := c.eng.Epoch(); v != 0 && v < c.s.monitor.latestEpoch { // writes of the old controller fail now, and so do its events
		c.inv.Fault("another controller was elected")
	}
	if v := c.eng.Epoch(); v == 0 && c.eng.HasOpenRequests() { // it has resigned, and nothing removes them
		c.hasLeftovers = true
		c.inv.Fault(leftovers)
	}
	c.inv.CheckStep(step, r)
	c.checkedCall = nil
	if end, ok := step.(*model.End); ok {
		c.onEventEnd(end)
	}
	if b := c.inv.Violations(); len(b) > 0 && c.s.failure == nil {
		c.s.fail("%s: %s", c, b[0])
	}
	c.s.checking = nil
}

// onEventEnd does what is due at the end of an event.
func (c *controller) onEventEnd(end *model.End) {
	if _, expire := end.Event.Event.(*model.Expire); expire {
		c.renewSession()
	}
	if _, ok := engine.NeverLed(end.Err); ok {
		c.deadEnds[anyTopic] = neverLed // the event has stopped halfway, so anything may be missing
	}
	if c.eng.Epoch() == 0 { // the controller has given up its role and forgotten everything
		clear(c.deadEnds)
		clear(c.ineligibleAt)
		if len(c.s.monitor.damagedTopics) == 0 {
			c.inv.Resigned()
		}
	} else if c.eng.IsActive() && c.countedEpoch != c.eng.Epoch() {
		c.countedEpoch = c.eng.Epoch()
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
			if req := c.s.opt.Plant.alterRequest(x.Request); req != nil {
				ch.enqueue(req)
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
		c.s.sendReply(c, x)
	case *model.Alarm:
		c.setAlarm(x)
	case *model.Draw:
		r.ID = c.s.randomTopicID()
	}
	return r
}

func (c *controller) setAlarm(a *model.Alarm) {
	c.alarms[a.Name]++
	n, life, name := c.alarms[a.Name], c.incarnation, a.Name
	if a.Cancel {
		return
	}
	c.s.after(a.AfterMillis*1000, func() {
		if c.incarnation == life && c.eng != nil && c.alarms[name] == n {
			c.deliver(func() { c.input(&model.AlarmRang{Name: name}) })
		}
	})
}

// recordDeadEnd records a fault from which Kafka's controller does not recover until the next
// term, so that the final check accepts what it leaves undone. The topic is the one that
// the fault concerns.
func (c *controller) recordDeadEnd(why, topic string) {
	if c.eng != nil {
		c.inv.Fault(why)
		c.deadEnds[topic] = why
	}
}

// idle reports whether the process has nothing to do.
func (c *controller) idle() bool {
	return c.eng != nil && !c.paused && !c.awaitingCall && c.eng.At() == nil && len(c.asides) == 0 && c.zk.connected() && c.backlogUntil <= c.s.now
}

func (s *Sim) traceResult(c *controller, f *zkCall, r model.Result) {
	if s.opt.Trace == nil {
		return
	}
	for i := range r.Ops {
		x := &r.Ops[i]
		s.tracef("%s:   %s = %s %s v%d %q %v (%q)", c, f.call.Ops[i].String(), x.Code, x.Check, x.Stat.Version, x.Data, x.Children, f.call.Ops[i].Data)
	}
}

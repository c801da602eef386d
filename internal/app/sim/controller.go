package sim

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"kstate/engine"
	"kstate/internal/debug/debugger"
	"kstate/internal/debug/journal"
	"kstate/model"
)

// listener is the name of the only listener that controllers and brokers have.
const listener = "PLAINTEXT"

// localEndpoints returns the endpoints of a controller or broker. Nothing listens on the port.
func localEndpoints(port int32) []model.Endpoint {
	return []model.Endpoint{{Listener: listener, Protocol: listener, Host: "127.0.0.1", Port: port}}
}

// A controller is a simulated controller that can crash, restart and be paused.
//
// It drives an engine, which does no I/O itself. The engine accepts inputs and offers one step at a
// time, such as a ZooKeeper call or a request to a broker. The controller performs the step in the
// simulated cluster, gives the engine the result and checks the invariants (see controller_checks.go).
// Everything that reaches the controller from outside goes through deliver.
type controller struct {
	s  *Sim
	id int32

	// incarnation increases at each start and crash. A scheduled action compares it to find out
	// whether the process that it was meant for is gone.
	incarnation int
	process

	steps        int             // taken by all incarnations
	countedEpoch int32           // the last controller epoch that was counted as a failover
	checkedCall  *zkCall         // the call whose result the invariants are checking, if any
	journal      *journal.Writer // nil unless this controller is recorded
	heldBy       *Held           // nil unless a debugger drives this controller
}

// A process is the part of a controller that is replaced at each start.
type process struct {
	eng           *engine.Engine // nil while the process is down
	zk            *session
	channels      map[int32]*channel // by broker id
	alarmVersions map[string]int     // how often each timer was set or cancelled

	// ZooKeeper calls in progress. An aside is an admin request that runs outside the event queue.
	awaitingCall bool                  // the event thread waits for a call
	asideCalls   map[uint64]model.Step // the call for which each aside waits, by its id

	// Injected faults.
	paused       bool
	backlog      []func()      // what has arrived during the pause
	backlogUntil time.Duration // after a pause, when the last of the backlog is delivered
	armedFaults  []Fault       // faults that wait for one of the next writes

	processChecks
}

func newController(s *Sim, id int32) *controller {
	c := &controller{s: s, id: id}
	if s.opt.Of == id {
		c.journal = s.opt.Journal
	}
	return c
}

func (c *controller) String() string { return fmt.Sprintf("controller %d", c.id) }

func (c *controller) running() bool { return c.eng != nil }

// stillRuns reports whether the given incarnation of the process is the one that is running.
func (c *controller) stillRuns(incarnation int) bool {
	return c.running() && c.incarnation == incarnation
}

// idle reports whether the process is running, connected and has nothing to do.
func (c *controller) idle() bool {
	if !c.running() || c.paused || c.backlogUntil > c.s.now || !c.zk.connected() {
		return false
	}
	return !c.awaitingCall && len(c.asideCalls) == 0 && c.eng.At() == nil
}

// config returns the engine configuration that the plan calls for.
func (c *controller) config() engine.Config {
	p := &c.s.plan
	cfg := engine.DefaultConfig(c.id)
	cfg.Self = &model.Broker{ID: c.id, Endpoints: localEndpoints(20_000 + c.id)}
	cfg.IBP = p.ibp
	cfg.DeleteTopicEnable = p.deletion
	cfg.AutoRebalance = p.balancer
	cfg.ImbalanceCheckInterval = p.balancerInterval.Milliseconds()
	cfg.NumPartitions = int32(p.maxPartitions)
	cfg.ReplicationFactor = int16(p.maxReplicas)
	cfg.Fix = engine.Fixes{ClearBatches: p.clearBatches, GhostStates: p.fixGhostStates, HalfDeletedTopics: p.fixHalfDeleted}
	if p.unclean {
		cfg.BrokerConfig = map[string]string{model.UncleanSetting: "true"}
	}
	return cfg
}

// start starts the process, unless it is running.
func (c *controller) start() {
	if c.running() {
		return
	}
	c.incarnation++
	c.process = process{
		eng:           engine.New(c.config()),
		channels:      map[int32]*channel{},
		alarmVersions: map[string]int{},
		asideCalls:    map[uint64]model.Step{},
	}
	c.journal.Engine(c.s.unixMillis(), debugger.EncodeSettings(c.eng.Config()))
	c.processChecks = newProcessChecks(c)
	c.zk = c.s.openSession(c)

	c.s.tracef("%s starts, session 0x%x", c, c.zk.id)
	c.input(&model.Started{Session: c.zk.id})
	c.run()
}

// crash ends the process, unless a debugger drives it. Its ZooKeeper session ends later.
func (c *controller) crash() {
	if !c.running() || c.heldBy != nil {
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

// pause stops the process for the given duration, like SIGSTOP, unless a debugger drives it.
func (c *controller) pause(duration time.Duration) {
	if !c.running() || c.paused || c.heldBy != nil {
		return
	}
	c.paused = true
	c.s.tracef("%s is stopped for %d ms", c, duration.Milliseconds())

	incarnation := c.incarnation
	zk := c.zk
	c.s.after(c.s.plan.sessionTimeout, func() {
		if c.incarnation == incarnation && c.paused && c.zk == zk {
			zk.expire()
		}
	})
	c.s.after(duration, func() {
		if c.incarnation == incarnation {
			c.resume()
		}
	})
}

// resume continues a paused process. The backlog is delivered gradually, so the event thread works
// with outdated knowledge for a moment.
func (c *controller) resume() {
	if !c.paused {
		return
	}
	c.s.tracef("%s goes on", c)
	c.paused = false

	c.backlogUntil = c.s.now
	for _, delivery := range c.backlog {
		c.backlogUntil += c.s.upTo(2 * time.Millisecond)
		c.s.at(c.backlogUntil, delivery)
	}
	c.backlog = nil
	c.run()
}

// deliver runs action in the process and then lets the engine take its steps. If the process is
// paused, that happens after it resumes. If it is down or crashes first, the action is dropped.
func (c *controller) deliver(action func()) {
	if !c.running() {
		return
	}
	incarnation := c.incarnation
	delivery := func() {
		if c.stillRuns(incarnation) {
			action()
			c.run()
		}
	}

	switch {
	case c.paused:
		c.backlog = append(c.backlog, delivery)
	case c.backlogUntil > c.s.now: // what arrived during the pause must come first
		c.s.at(c.backlogUntil, delivery)
	default:
		delivery()
	}
}

// input gives an input to the engine, or to the debugger that drives it.
func (c *controller) input(in model.Input) {
	c.s.tracef("%s < %s", c, in)
	if c.heldBy != nil {
		c.heldBy.forwardInput(in)
		return
	}
	timed := model.TimedInput{At: c.s.unixMillis(), Of: in}
	c.journal.Input(timed)
	c.eng.Accept(timed)
}

// onSessionExpired tells the engine that its session has ended, and fails the session's calls.
func (c *controller) onSessionExpired(expired *session) {
	c.checker.Fault("the session expired")
	c.input(&model.SessionExpired{})
	for _, call := range slices.Clone(expired.calls) {
		call.failExpired()
	}
}

// renewSession opens the next session, which takes a round trip. It is called when the Expire event
// has ended.
func (c *controller) renewSession() {
	incarnation := c.incarnation
	c.s.after(c.s.latency()*2, func() {
		if !c.stillRuns(incarnation) {
			return
		}
		c.deliver(func() {
			c.zk = c.s.openSession(c)
			c.input(&model.SessionRenewed{Session: c.zk.id})
		})
	})
}

// In the journal, a step belongs either to an event or to an aside. The other id is zero.
const noEvent, noAside = 0, 0

// run takes steps until the engine has none left or has to wait for ZooKeeper.
func (c *controller) run() {
	for c.running() && !c.paused && c.heldBy == nil && c.s.failure == nil {
		if c.s.tryHandOver(c) {
			return
		}
		if c.takeAsideStep() {
			continue
		}

		step := c.eng.At()
		if c.awaitingCall || step == nil {
			return
		}
		c.s.tracef("%s: %s", c, step)
		if call, ok := step.(*model.Call); ok {
			c.startCall(call)
			return
		}
		result := c.performAndRecord(step, c.eng.EventSeq(), noAside)
		c.eng.Settle(result)
		c.checkStep(step, result)
	}
}

// startCall starts a ZooKeeper call of the event thread, which waits for the result.
func (c *controller) startCall(call *model.Call) {
	c.awaitingCall = true
	entry := c.journal.Step(c.s.unixMillis(), c.eng.EventSeq(), noAside, call)

	c.zk.submit(call, func(finished *zkCall, result model.Result) {
		c.awaitingCall = false
		c.traceResult(call, result)
		c.journal.Settled(entry, call, result)
		c.eng.Settle(result)

		c.checkedCall = finished
		c.checkStep(call, result)
		c.checkedCall = nil
	})
}

// takeAsideStep takes a step of the first aside that isn't waiting for ZooKeeper. It reports whether
// there was one.
func (c *controller) takeAsideStep() bool {
	for _, aside := range c.eng.Asides() {
		if c.asideCalls[aside.ID] == aside.Step {
			continue
		}
		c.s.tracef("%s #%d: %s", c, aside.ID, aside.Step)

		call, ok := aside.Step.(*model.Call)
		if !ok {
			result := c.performAndRecord(aside.Step, noEvent, aside.ID)
			c.eng.SettleAside(aside.ID, result)
			return true
		}

		c.asideCalls[aside.ID] = call
		entry := c.journal.Step(c.s.unixMillis(), noEvent, aside.ID, call)
		c.zk.submit(call, func(_ *zkCall, result model.Result) {
			delete(c.asideCalls, aside.ID)
			c.journal.Settled(entry, call, result)
			c.eng.SettleAside(aside.ID, result)
		})
		return true
	}
	return false
}

// performAndRecord is like perform, but also writes the step to the journal.
func (c *controller) performAndRecord(step model.Step, eventSeq, asideID uint64) model.Result {
	if !debugger.HasExternalEffect(step) {
		result := c.perform(step)
		c.journal.Taken(result.At, eventSeq, asideID, step)
		return result
	}
	entry := c.journal.Step(c.s.unixMillis(), eventSeq, asideID, step)
	result := c.perform(step)
	c.journal.Settled(entry, step, result)
	return result
}

// perform carries out a step that is not a call to ZooKeeper.
func (c *controller) perform(step model.Step) model.Result {
	result := model.Result{At: c.s.unixMillis()}
	switch step := step.(type) {
	case *model.Send:
		c.sendToBroker(step)
	case *model.Link:
		c.updateChannel(step)
	case *model.Reply:
		c.s.sendReply(c, step)
	case *model.Alarm:
		c.setAlarm(step)
	case *model.Draw:
		result.ID = c.s.randomTopicID()
	}
	return result
}

func (c *controller) sendToBroker(send *model.Send) {
	c.s.markActivity()
	ch := c.channels[send.Broker]
	if ch == nil {
		return
	}
	if request := c.s.opt.Plant.alterRequest(send.Request); request != nil {
		ch.enqueue(request)
	}
}

// updateChannel opens or closes the channel to a broker.
func (c *controller) updateChannel(link *model.Link) {
	id := link.Broker.ID
	ch, isOpen := c.channels[id]
	switch {
	case link.Up && !isOpen:
		c.channels[id] = &channel{c: c, broker: id}
	case !link.Up && isOpen:
		ch.drop()
		delete(c.channels, id)
	}
}

// setAlarm sets or cancels a timer. Either way, an earlier timer of the same name won't fire.
func (c *controller) setAlarm(alarm *model.Alarm) {
	name := alarm.Name
	c.alarmVersions[name]++
	if alarm.Cancel {
		return
	}

	version := c.alarmVersions[name]
	incarnation := c.incarnation
	c.s.after(time.Duration(alarm.AfterMillis)*time.Millisecond, func() {
		if c.stillRuns(incarnation) && c.alarmVersions[name] == version {
			c.deliver(func() { c.input(&model.AlarmRang{Name: name}) })
		}
	})
}

func (c *controller) traceResult(call *model.Call, result model.Result) {
	if c.s.opt.Trace == nil {
		return
	}
	for i, r := range result.Ops {
		op := &call.Ops[i]
		c.s.tracef("%s:   %s = %s %s v%d %q %v (%q)", c, op.String(), r.Code, r.Check, r.Stat.Version, r.Data, r.Children, op.Data)
	}
}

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

// The port of a controller or broker is its id plus one of these. Nothing listens on it.
const (
	controllerPortBase = 20_000
	brokerPortBase     = 9_000
)

func localEndpoints(port int32) []model.Endpoint {
	return []model.Endpoint{{Listener: listener, Protocol: listener, Host: "127.0.0.1", Port: port}}
}

// A controller is a simulated controller that can crash, restart and be paused.
//
// It drives an engine, which does no I/O itself. The engine accepts inputs and offers one step at a
// time, such as a ZooKeeper call or a request to a broker. This file has the life cycle of the process,
// and delivers its inputs. controller_steps.go performs the steps, and controller_checks.go checks them.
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

	// ZooKeeper calls in progress. An admin request runs outside the event queue.
	awaitingCall bool                  // the event thread waits for a call
	adminCalls   map[uint64]model.Step // the call for which each admin request waits, by its ID

	armedFaults []Fault // injected faults that wait for one of the next writes
	pauseState
	processChecks
}

// pauseState holds back the inputs of a process that is stopped as if by SIGSTOP.
type pauseState struct {
	paused       bool
	backlog      []func()      // what has arrived during the pause
	backlogUntil time.Duration // after a pause, when the last of the backlog is delivered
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
	return !c.awaitingCall && len(c.adminCalls) == 0 && c.eng.At() == nil
}

// config returns the engine configuration that the plan calls for.
func (c *controller) config() engine.Config {
	p := &c.s.plan
	cfg := engine.DefaultConfig(c.id)
	cfg.Self = &model.Broker{ID: c.id, Endpoints: localEndpoints(controllerPortBase + c.id)}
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
		adminCalls:    map[uint64]model.Step{},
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
	expiryDelay := c.s.upTo(c.s.plan.sessionTimeout)
	c.zk.abandon(expiryDelay)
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
	c.s.after(c.s.plan.sessionTimeout, func() { // a stopped process sends no heartbeats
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

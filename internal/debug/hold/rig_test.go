package hold_test

import (
	"strings"
	"testing"
	"time"

	"kstate/engine"
	"kstate/internal/debug/hold"
	"kstate/internal/diagnose/whatif/world"
	"kstate/internal/testkit/worldtest"
	"kstate/internal/zk/server"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/history"
	"kstate/model/znode"
)

// This file defines the rig on which the package's tests run: a real controller engine, an in-memory ZooKeeper
// and a Hold, all on one goroutine. The cluster starts with brokers 1 to 4 and one partition, t-0, on brokers
// 1, 2 and 3. Broker 1 leads it.
//
// The operator can pause the controller before any step, such as a ZooKeeper write. The Hold is the code under
// test, which decides whether that step is still safe to take afterwards. Besides those in doc.go,
// its terms are:
//
//	poll       the Hold's own read of ZooKeeper, which finds the changes that a paused controller misses
//	outdated   describes a step that those changes have made harmful
//
// The controller takes steps only when a test lets it. A typical test gives it work, pauses it before
// one of its steps, changes the cluster, and checks what the Hold makes of that:
//
//	r := newRig(t)
//	r.killBroker(1) // the controller will elect broker 2
//	r.pauseBefore(leaderAndISRWrite)
//	r.killBroker(2)
//	r.wantStepOutdated("broker 2 is down, and taking the step would leave t-0 without a working leader")
//
// The methods that drive the controller differ in how far they let it go:
//
//	noticeChanges   takes no step, but lets the Hold and the engine learn what has happened
//	takeStep        takes one step, without asking the Hold
//	run, runUpTo    take steps for as long as the Hold allows, up to idleness or to a named step
//	stepThrough     is run during a pause: the operator takes each step by hand, and the pause goes on
//	pauseBefore     pauses, and steps up to a named step
//	resumeBy...     end the pause, and run
//
// The steps are named in steps_test.go, the methods that change the cluster are in situations_test.go, and
// the checks are in expect_test.go.

// A rig drives a controller and its Hold the way kstate's debugger does.
type rig struct {
	t    *testing.T
	hold *hold.Hold // under test

	engine   *engine.Engine
	store    *server.Store   // ZooKeeper
	world    *world.World    // the simulated cluster, which performs the engine's steps and queues its inputs
	sessions map[int32]int64 // each broker's ZooKeeper session

	paused        bool // by the operator
	now           time.Time
	lastRequestID uint64
	dropOutcome   *hold.Outcome // of the last drop, or nil if no drop has finished
}

// newRig returns a rig whose controller has started and is idle.
func newRig(t *testing.T, options ...func(*engine.Config, *hold.Options)) *rig {
	r := &rig{t: t, store: server.NewStore(server.Options{FirstZxid: 1}), sessions: map[int32]int64{}}
	r.world = world.New(world.Options{Store: r.store, Respond: worldtest.Obey})

	for _, path := range znode.PersistentPaths() {
		r.putZnode(path, nil)
	}
	r.putZnode(znode.ParentPath(znode.TopicConfigPath("t")), nil)
	r.startBroker(1, 2, 3, 4)
	r.writeTopicT(onBrokers(1, 2, 3))

	const controllerID = 1000
	cfg := engine.DefaultConfig(controllerID)
	cfg.AutoRebalance = false
	opt := hold.Options{
		HasRealBrokers: true,
		IsHeld:         func() bool { return r.paused && !r.hold.IsDropping() },
		Znodes:         func() history.Znodes { return new(r.store.Znodes()) },
	}
	for _, option := range options {
		option(&cfg, &opt)
	}
	r.engine = engine.New(cfg)
	t.Cleanup(r.engine.Close)
	opt.Engine = r.engine
	r.hold = hold.New(opt)

	r.world.Push(&model.Started{Session: r.world.Session})
	r.run()
	return r
}

// These functions are options for newRig.

// inLab makes the brokers count as simulated, so that the Hold lets outdated steps through.
func inLab(_ *engine.Config, opt *hold.Options) { opt.HasRealBrokers = false }

// withBalancer turns on auto.leader.rebalance.enable.
func withBalancer(cfg *engine.Config, _ *hold.Options) { cfg.AutoRebalance = true }

// withoutMirror denies the Hold its local copy of the znodes, so that it knows only what the controller reads.
func withoutMirror(_ *engine.Config, opt *hold.Options) {
	opt.Znodes = func() history.Znodes { return nil }
}

// pause and unpause change only whether the controller counts as paused. They take no step.
func (r *rig) pause()   { r.paused = true }
func (r *rig) unpause() { r.paused = false }

// noticeChanges lets the Hold and the engine learn what has happened, without taking a step of an event.
func (r *rig) noticeChanges() {
	r.deliverInputs()
	r.now = r.now.Add(time.Second)
	r.pollIfDue()
}

// takeStep takes the pending step, whether or not the Hold allows it. If the step is a stepped deletion's point of
// no return, the operator confirms that first.
func (r *rig) takeStep() {
	if r.hold.HasStepped() && r.hold.ErasesLogs() {
		r.operatorConfirms()
	}
	r.finishStepWith(r.perform(r.engine.At()))
}

// finishStepWith completes the pending step with the given result.
func (r *rig) finishStepWith(result model.Result) {
	if call, isCall := r.engine.At().(*model.Call); isCall {
		r.hold.AddStepped(call, &result)
	}
	outcome := r.hold.Take(r.engine.At(), result)
	if outcome != nil {
		r.dropOutcome = outcome
	}
}

func (r *rig) hasDroppedStep() bool { return r.dropOutcome != nil }

// isBefore reports whether the pending step is the named one (see steps_test.go).
func (r *rig) isBefore(step string) bool {
	pending := r.engine.At()
	return pending != nil && strings.HasPrefix(pending.String(), step)
}

// run takes steps until the controller is idle or the Hold forbids a step.
func (r *rig) run() {
	r.runUntil(func() bool { return false })
}

// stepThrough pauses the controller, and takes all its steps as an operator would by hand. It stays paused.
func (r *rig) stepThrough() {
	r.pause()
	r.run()
}

// runUpTo is like run, but also stops before the named step. It reports whether it got there.
func (r *rig) runUpTo(step string) (reached bool) {
	return r.runUntil(func() bool { return r.isBefore(step) })
}

// pauseBefore pauses the controller and steps it up to the named step.
func (r *rig) pauseBefore(step string) {
	r.t.Helper()
	r.pause()
	reached := r.runUpTo(step)
	if !reached {
		r.t.Fatalf("the controller stopped at %v (outdated: %v), want it to reach %q", r.engine.At(), r.hold.Outdated(), step)
	}
}

// endPause ends the pause in the given way and lets the controller run.
func (r *rig) endPause(by hold.Exit) {
	r.noticeChanges()
	r.hold.Release(by)
	r.unpause()
	if by == hold.ByResigning {
		r.startDrop()
		r.inject(&model.Stopping{})
	}
	r.run()
}

func (r *rig) resumeByKeypress() { r.endPause(hold.ByKeypress) }
func (r *rig) resumeByTimer()    { r.endPause(hold.Unattended) }
func (r *rig) quit()             { r.endPause(hold.ByResigning) }

// These methods only announce to the Hold how the pause ends. The Hold may schedule a drop in response, but
// the controller doesn't run, so that a test can look at the drop before it begins.

func (r *rig) announceKeypress() { r.hold.Release(hold.ByKeypress) }
func (r *rig) announceTimeout()  { r.hold.Release(hold.Unattended) }
func (r *rig) announceQuit()     { r.hold.Release(hold.ByResigning) }
func (r *rig) announceRoleLoss() { r.hold.Release(hold.ByLosingRole) }

// resumeWithoutRunning ends the pause by a keypress, and leaves it to the test to take the next steps.
func (r *rig) resumeWithoutRunning() {
	r.announceKeypress()
	r.unpause()
}

// mustRequestDrop asks, as the operator, for the pending step to be dropped.
func (r *rig) mustRequestDrop(cmd command.DropStep) {
	r.t.Helper()
	if err := r.hold.RequestDrop(cmd); err != nil {
		r.t.Fatalf("RequestDrop(%+v): %v", cmd, err)
	}
}

// operatorAbandonsRequest drops the pending step, withdraws the request that it belongs to, and lets the controller run.
func (r *rig) operatorAbandonsRequest() {
	r.t.Helper()
	r.noticeChanges()
	r.mustRequestDrop(command.DropStep{
		Abandon: true,
		Prevent: true, // also turn off any setting that would repeat the work, such as the leader balancer
	})
	r.unpause()
	r.run()
}

package hold_test

import (
	"strings"
	"testing"
	"time"

	"kstate/engine"
	"kstate/internal/debug/hold"
	"kstate/internal/diagnose/whatif/world"
	"kstate/internal/zk/server"
	"kstate/model"
)

// This file defines the rig on which the package's tests run: a real controller engine, an in-memory ZooKeeper
// and a Hold, all on one goroutine. The cluster starts with brokers 1 to 4 and one partition, t-0, on brokers
// 1, 2 and 3. Broker 1 leads it.
//
// The operator can pause the controller before any step, such as a ZooKeeper write. The Hold is the code under
// test, which decides whether that step is still safe to take afterwards. Its terms are:
//
//	poll       the Hold's own read of ZooKeeper, which finds the changes that a paused controller misses
//	outdated   describes a step that those changes have made harmful
//	drop       to discard the step, by starting a new controller epoch in its place
//	abandon    to drop the step and also withdraw the request, such as a deletion, that it belongs to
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
	r.world = world.New(world.Options{Store: r.store, Respond: world.Obey})

	for _, path := range model.PersistentPaths() {
		r.putZnode(path, nil)
	}
	r.putZnode(model.ParentPath(model.TopicConfigPath("t")), nil)
	r.startBroker(1, 2, 3, 4)
	r.writeTopicT(onBrokers(1, 2, 3))

	const controllerID = 1000
	cfg := engine.DefaultConfig(controllerID)
	cfg.AutoRebalance = false
	opt := hold.Options{
		HasRealBrokers: true,
		IsHeld:         func() bool { return r.paused && !r.hold.IsDropping() },
		Znodes:         func() model.Znodes { return new(r.store.Znodes()) },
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
	opt.Znodes = func() model.Znodes { return nil }
}

// inject passes an input straight to the Hold and the engine.
func (r *rig) inject(in model.Input) {
	r.hold.Input(in)
	r.engine.Accept(model.TimedInput{Of: in})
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

// deliverInputs passes on the queued inputs. It also runs CreateTopics, DeleteTopics and CreatePartitions
// requests, which the engine calls asides because they bypass the event queue.
func (r *rig) deliverInputs() {
	for {
		for in, ok := r.world.Next(); ok; in, ok = r.world.Next() {
			r.inject(in.Of)
		}

		adminRequests := r.engine.Asides()
		if len(adminRequests) == 0 {
			return
		}
		request := adminRequests[0]
		result := r.perform(request.Step)
		r.engine.SettleAside(request.ID, result)
	}
}

func (r *rig) pollIfDue() {
	if poll, _ := r.hold.NextPoll(r.now); poll != nil {
		poll.Read(r.world.Perform)
		r.hold.FinishPoll(poll, r.now)
	}
}

// perform carries out a step in the simulated cluster and returns its result.
func (r *rig) perform(step model.Step) model.Result {
	if reply, ok := step.(*model.Reply); ok {
		r.hold.Replied(reply)
	}
	return r.world.Perform(step)
}

// takeStep takes the pending step, whether or not the Hold allows it.
func (r *rig) takeStep() { r.finishStepWith(r.perform(r.engine.At())) }

// finishStepWith completes the pending step with the given result.
func (r *rig) finishStepWith(result model.Result) {
	outcome := r.hold.Take(r.engine.At(), result)
	if outcome != nil {
		r.dropOutcome = outcome
	}
}

// startDrop makes the engine begin the drop that the Hold has scheduled.
func (r *rig) startDrop() {
	drop := r.hold.BeginDrop()
	r.inject(&drop.Input)
}

func (r *rig) hasDroppedStep() bool { return r.dropOutcome != nil }

// isBefore reports whether the pending step is the named one (see steps_test.go).
func (r *rig) isBefore(step string) bool {
	pending := r.engine.At()
	return pending != nil && strings.HasPrefix(pending.String(), step)
}

// run takes steps until the controller is idle or the Hold forbids a step. During a pause, that is as if
// the operator stepped through them all.
func (r *rig) run() {
	r.runUntil(func() bool { return false })
}

// runUpTo is like run, but also stops before the named step. It reports whether it got there.
func (r *rig) runUpTo(step string) (reached bool) {
	return r.runUntil(func() bool { return r.isBefore(step) })
}

// runUntil implements run and runUpTo. It carries out any drop that the Hold schedules on the way.
func (r *rig) runUntil(isAtTarget func() bool) (reached bool) {
	for {
		r.noticeChanges()
		if r.engine.At() == nil {
			return false // the controller is idle
		}
		if isAtTarget() {
			return true
		}

		verdict := r.hold.Judge() // may schedule a drop
		switch {
		case r.hold.IsDropDue():
			r.startDrop()
		case verdict == hold.Proceed:
			r.takeStep()
		default:
			return false
		}
	}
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

// scheduleDropByTimer tells the Hold that the pause has timed out, in a situation where that calls for a drop.
// Unlike resumeByTimer, it doesn't let the controller run, so the drop has yet to begin.
func (r *rig) scheduleDropByTimer() { r.hold.Release(hold.Unattended) }

// mustRequestDrop asks, as the operator, for the pending step to be dropped.
func (r *rig) mustRequestDrop(command model.DropStep) {
	r.t.Helper()
	if err := r.hold.RequestDrop(command); err != nil {
		r.t.Fatalf("RequestDrop(%+v): %v", command, err)
	}
}

// operatorAbandonsRequest drops the pending step, withdraws the request that it belongs to, and lets the controller run.
func (r *rig) operatorAbandonsRequest() {
	r.t.Helper()
	r.noticeChanges()
	r.mustRequestDrop(model.DropStep{
		Abandon: true,
		Prevent: true, // also turn off any setting that would repeat the work, such as the leader balancer
	})
	r.unpause()
	r.run()
}

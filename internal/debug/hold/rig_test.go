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

// This file defines the rig on which the package's tests run: a Hold, a real controller engine and an
// in-memory ZooKeeper, all on one goroutine. It starts with brokers 1 to 4 and one partition, t-0, on
// brokers 1, 2 and 3. Broker 1 leads it.
//
// The controller takes steps only when a test lets it. A typical test gives it work, pauses it before
// one of its steps, changes the cluster, and checks what the Hold makes of that:
//
//	r := newRig(t)
//	r.killBroker(1)            // the controller will elect broker 2
//	r.pauseBefore(leaderAndISRWrite) // pause just before it writes the new leader
//	r.killBroker(2)
//	r.wantStepOutdated("broker 2 is down, and taking the step would leave t-0 without a working leader")
//
// The methods that change the cluster are in situations_test.go, and the checks are in expect_test.go.

// A rig drives a Hold the way a session does.
type rig struct {
	t    *testing.T
	hold *hold.Hold // under test

	engine   *engine.Engine
	store    *server.Store   // ZooKeeper
	world    *world.World    // performs the engine's steps and queues its inputs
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

	cfg := engine.DefaultConfig(1000)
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

func inLab(_ *engine.Config, opt *hold.Options) { opt.HasRealBrokers = false }

func withBalancer(cfg *engine.Config, _ *hold.Options) { cfg.AutoRebalance = true }

// withoutMirror denies the Hold its mirror of ZooKeeper, so that it knows only what the controller reads.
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

// deliverInputs passes on the queued inputs, and runs the admin requests that bypass the event queue.
func (r *rig) deliverInputs() {
	for {
		for in, ok := r.world.Next(); ok; in, ok = r.world.Next() {
			r.inject(in.Of)
		}
		asides := r.engine.Asides()
		if len(asides) == 0 {
			break
		}
		r.engine.SettleAside(asides[0].ID, r.perform(asides[0].Step))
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
func (r *rig) takeStep() {
	step := r.engine.At()
	if outcome := r.hold.Take(step, r.perform(step)); outcome != nil {
		r.dropOutcome = outcome
	}
}

// run takes steps until the controller is idle or the Hold forbids a step.
func (r *rig) run() {
	r.runUntil(func(model.Step) bool { return false })
}

// runUpTo is like run, but also stops before a step whose text starts with prefix. It reports whether it got there.
func (r *rig) runUpTo(prefix string) bool {
	return r.runUntil(func(step model.Step) bool { return strings.HasPrefix(step.String(), prefix) })
}

// runUntil implements run and runUpTo. It carries out any drop that falls due on the way.
func (r *rig) runUntil(isTarget func(model.Step) bool) (reached bool) {
	for {
		r.noticeChanges()
		step := r.engine.At()
		if step == nil {
			return false
		}
		if isTarget(step) {
			return true
		}

		verdict := r.hold.Judge()
		switch {
		case r.hold.IsDropDue():
			r.inject(&r.hold.BeginDrop().Input)
		case verdict == hold.Proceed:
			r.takeStep()
		default:
			return false
		}
	}
}

// pauseBefore pauses the controller and steps it until the text of its next step starts with prefix.
func (r *rig) pauseBefore(prefix string) {
	r.t.Helper()
	r.pause()
	if !r.runUpTo(prefix) {
		r.t.Fatalf("the controller stopped at %v (outdated: %v), want it to reach %q", r.engine.At(), r.hold.Outdated(), prefix)
	}
}

// endPause ends the pause in the given way and lets the controller run.
func (r *rig) endPause(by hold.Exit) {
	r.noticeChanges()
	r.hold.Release(by)
	r.unpause()
	if by == hold.ByResigning {
		r.inject(&r.hold.BeginDrop().Input)
		r.inject(&model.Stopping{})
	}
	r.run()
}

func (r *rig) resumeByKeypress() { r.endPause(hold.ByKeypress) }
func (r *rig) resumeByTimer()    { r.endPause(hold.Unattended) }
func (r *rig) quit()             { r.endPause(hold.ByResigning) }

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
	r.mustRequestDrop(model.DropStep{Abandon: true, Prevent: true})
	r.unpause()
	r.run()
}

package debugger_test

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"kstate/engine"
	"kstate/internal/debug/debugger"
	"kstate/model"
)

// Many tests in this package are scripts: lists of actions that drive a controller and check its state.
//
//	scripts{
//		"pause ends at its time limit": {
//			pause, createExtraTopic, wantPausedWithPendingStep,
//			exceedPauseLimit, wantRunning,
//		},
//	}.run(t, model.ControlMode)
//
// Each script gets a new rig, with an active, idle controller in epoch 1. The cluster has brokers 0, 1
// and 2, and one partition, t0-0, which broker 0 leads. model.ControlMode applies the rules for a real
// cluster, and model.LabMode those for a simulated one.
//
// A script runs in a synctest bubble. Time passes only when it sleeps, and the controller does all that
// it can after each action, so a script can also check that something has not happened.
//
// The shared actions are in rig_actions_test.go, and the checks in rig_checks_test.go.

const (
	pauseLimit  = 20 * time.Second // how long a pause may keep work waiting
	readingTime = 2 * time.Minute  // the longer limit, if only the operator's own request is waiting
)

// An action does something to a rig, or checks its state.
type action func(*rig)

// inOrder combines several actions into one.
func inOrder(actions ...action) action {
	return func(r *rig) { r.do(actions...) }
}

// scripts holds test cases by name.
type scripts map[string][]action

// run runs each script as a subtest. The configure functions adjust the session's options.
func (s scripts) run(t *testing.T, mode model.Mode, configure ...func(*debugger.Options)) {
	for name, script := range s {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				r := newRig(t, mode, configure...)
				defer releaseZooKeeper(r)
				r.do(script...)
			})
		})
	}
}

// withDeadManFlag has the effect of --dead-man: pauseLimit applies to every pause, and a broker's death
// doesn't end one.
func withDeadManFlag(options *debugger.Options) {
	options.ResumeOnBrokerDeath = false
	options.ReadingTime = 0
}

// A rig is the state of one script. It is also the session's debugger.Environment.
type rig struct {
	*fakeCluster
	t           *testing.T
	session     *testSession
	breakpoints debugger.Breakpoints

	lastErr   error       // the result of the last command
	successor *rig        // the environment after a restart or a reset
	onRemark  chan func() // the session's loop runs a function from here when it records a remark

	// These are guarded by fakeCluster.mu.
	channels     []model.Channel
	disconnected bool
	gate         chan struct{} // if not nil, ZooKeeper calls and lab commands wait until it is closed
}

func newRig(t *testing.T, mode model.Mode, configure ...func(*debugger.Options)) *rig {
	r := &rig{fakeCluster: newFakeCluster(1), t: t, onRemark: make(chan func(), 1)}

	options := r.sessionOptions()
	options.Mode = mode
	options.Env = r
	if mode == model.LabMode {
		options.Env = &fakeLab{Environment: r, restart: r.restart, operate: r.operate}
	}
	options.Breakpoints = &r.breakpoints
	options.DeadMan = pauseLimit
	options.ReadingTime = readingTime
	options.ResumeOnBrokerDeath = true
	options.Znodes = r.snapshotZnodes
	options.Recorded = append(options.Recorded, r.runRemarkHook)
	for _, adjust := range configure {
		adjust(&options)
	}

	r.session = startSession(t, r.fakeCluster, options)
	synctest.Wait()
	return r
}

// do runs actions, and lets the controller react after each one.
func (r *rig) do(actions ...action) {
	for _, act := range actions {
		act(r)
		synctest.Wait()
	}
}

func (r *rig) frame() *model.Frame { return new(r.session.currentFrame()) }

func (r *rig) runRemarkHook(record model.Record) {
	if _, isRemark := record.Input.(*model.Remarked); isRemark && len(r.onRemark) > 0 {
		hook := <-r.onRemark
		hook()
	}
}

// operate accepts any lab command, and does nothing.
func (r *rig) operate(context.Context, model.Command) (string, error) {
	r.waitAtGate()
	return "", nil
}

// restart returns a new controller on a new cluster, which has two topics.
func (r *rig) restart(model.Command) (*engine.Engine, debugger.Environment, error) {
	r.waitAtGate()
	r.successor = &rig{fakeCluster: newFakeCluster(2)}
	r.successor.controller = r.controller
	return newEngine(), r.successor, nil
}

func (r *rig) waitAtGate() {
	r.mu.Lock()
	gate := r.gate
	r.mu.Unlock()
	if gate != nil {
		<-gate
	}
}

func (r *rig) Perform(step model.Step) model.Result {
	if _, isCall := step.(*model.Call); isCall {
		r.waitAtGate()
	}
	return r.fakeCluster.Perform(step)
}

func (r *rig) Channels() []model.Channel {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.channels
}

func (r *rig) Connection() model.Connection {
	r.mu.Lock()
	defer r.mu.Unlock()
	return model.Connection{Connected: !r.disconnected}
}

package debugger_test

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"kstate/engine"
	"kstate/internal/debug/debugger"
	"kstate/model/command"
	"kstate/model/frame"
)

// Many tests in this package are scripts: lists of actions that drive a controller and check its state.
//
//	runScripts(t, controlMode(), scripts{
//		"pause ends at its time limit": {
//			pause, createExtraTopic, wantPausedWithPendingStep,
//			exceedPauseLimit, wantRunning,
//		},
//	})
//
// Each script gets a new rig, with an active, idle controller in epoch 1. The cluster has brokers 0, 1
// and 2, and one partition, t0-0, which broker 0 leads.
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

// runScripts runs each script as a subtest.
func runScripts(t *testing.T, setup rigSetup, cases scripts) {
	for name, script := range cases {
		t.Run(name, func(t *testing.T) { runScript(t, setup, script...) })
	}
}

// runScript runs actions on a new rig.
func runScript(t *testing.T, setup rigSetup, script ...action) {
	synctest.Test(t, func(t *testing.T) {
		r := newRig(t, setup)
		defer r.release() // a goroutine that the script left stalled would deadlock the bubble
		r.do(script...)
	})
}

// A rigSetup selects the debugger's mode, and adjusts its options.
type rigSetup struct {
	mode      frame.Mode
	configure []func(*debugger.Options)
}

// controlMode applies the safety rules for a real cluster.
func controlMode(configure ...func(*debugger.Options)) rigSetup {
	return rigSetup{mode: frame.ControlMode, configure: configure}
}

// labMode applies the rules for the lab, a simulated cluster that the operator may break or reset.
func labMode(configure ...func(*debugger.Options)) rigSetup {
	return rigSetup{mode: frame.LabMode, configure: configure}
}

// withDeadManFlag has the effect of --dead-man: pauseLimit applies to every pause.
func withDeadManFlag(options *debugger.Options) {
	options.ReadingTime = 0
}

// A rig is the state of one script: a cluster, and the debugger that runs its controller.
type rig struct {
	*scriptCluster
	t           *testing.T
	session     *testSession
	breakpoints debugger.Breakpoints

	lastErr           error          // the result of the last command
	mustStep          bool           // the answer to the last announced write
	screen            frame.Frame    // what the operator last saw; see drawScreen
	clusterAfterReset *scriptCluster // set when the lab is reset, or its controller restarted
}

func newRig(t *testing.T, setup rigSetup) *rig {
	const topics = 1
	r := &rig{scriptCluster: newScriptCluster(topics), t: t}

	options := r.sessionOptions()
	options.Mode = setup.mode
	options.Env = r.scriptCluster
	if setup.mode == frame.LabMode {
		options.Env = &fakeLab{Environment: r.scriptCluster, restart: r.replaceCluster, operate: r.ignoreLabCommand}
	}
	options.Breakpoints = &r.breakpoints
	options.DeadMan = pauseLimit
	options.ReadingTime = readingTime
	options.Znodes = r.snapshotZnodes
	for _, adjust := range setup.configure {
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

// frame returns a snapshot of the controller's current state, as the dashboard would get it.
func (r *rig) frame() *frame.Frame { return new(r.session.currentFrame()) }

// ignoreLabCommand accepts a lab command, such as killing a broker, without carrying it out.
func (r *rig) ignoreLabCommand(context.Context, command.Command) (string, error) {
	r.waitWhileStalled()
	return "", nil
}

// replaceCluster handles a reset or a restart of the lab. It returns a new controller on a new cluster,
// which a script can recognize by its number of topics.
func (r *rig) replaceCluster(command.Command) (*engine.Engine, debugger.Environment, error) {
	r.waitWhileStalled()
	r.clusterAfterReset = newScriptCluster(topicsAfterReset)
	r.clusterAfterReset.controller = r.controller // its watch events go to the same debugger
	return newEngine(), r.clusterAfterReset, nil
}

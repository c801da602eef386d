package debugger_test

import (
	"context"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"kstate/engine"
	"kstate/internal/debug/debugger"
	"kstate/model"
)

// do runs actions, and lets the controller react after each one.
func (r *rig) do(actions ...action) {
	for _, act := range actions {
		act(r)
		synctest.Wait()
	}
}

func (r *rig) frame() *model.Frame { return new(r.session.currentFrame()) }

// operate accepts any lab command, and does nothing.
func (r *rig) operate(context.Context, model.Command) (string, error) {
	r.waitAtGate()
	return "", nil
}

// pauseLimit is the time limit of a pause in a rig.
const pauseLimit = 20 * time.Second

// readingTime replaces it for the operator's own request.
const readingTime = 2 * time.Minute

// rig is a session on a cluster in memory, with three brokers and the topic t0, which broker 0 leads. It runs in
// a synctest bubble: time passes only in sleep, and each action is over before the next begins. So a test can
// check that something has not happened.
type rig struct {
	*fakeCluster
	t           *testing.T
	session     *testSession
	breakpoints debugger.Breakpoints
	lastErr     error       // of the last command
	successor   *rig        // the environment after a restart or a reset
	onRemark    chan func() // the loop runs a function from here when it records a remark

	// These are guarded by outside.mu.
	channels     []model.Channel
	disconnected bool
	gate         chan struct{} // ZooKeeper calls and restarts wait until it is closed; nil if they do not wait
}

// An action does something to a rig, or checks its state.
type action func(*rig)

// scripts are test cases by name. Each begins with an active, idle controller.
type scripts map[string][]action

func (all scripts) run(t *testing.T, mode model.Mode, changes ...func(*debugger.Options)) {
	for name, script := range all {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				r := newRig(t, mode, changes...)
				defer unblockCalls(r)
				inOrder(script...)(r)
			})
		})
	}
}

func newRig(t *testing.T, mode model.Mode, changes ...func(*debugger.Options)) *rig {
	r := &rig{fakeCluster: newFakeCluster(1), t: t, onRemark: make(chan func(), 1)}
	options := r.sessionOptions()
	options.Mode, options.Env, options.Breakpoints = mode, r, &r.breakpoints
	options.DeadMan, options.ResumeOnBrokerDeath = pauseLimit, true
	options.ReadingTime = readingTime
	options.Znodes = func() model.Znodes {
		r.mu.Lock()
		defer r.mu.Unlock()
		return new(r.store.Znodes())
	}
	options.Recorded = append(options.Recorded, func(record model.Record) {
		if _, remark := record.Input.(*model.Remarked); remark && len(r.onRemark) > 0 {
			(<-r.onRemark)()
		}
	})
	if mode == model.LabMode {
		options.Env = &fakeLab{Environment: r, restart: r.restart, operate: func(context.Context, model.Command) (string, error) {
			r.waitAtGate()
			return "", nil
		}}
	}
	for _, change := range changes {
		change(&options)
	}
	r.session = startSession(t, r.fakeCluster, options)
	synctest.Wait()
	return r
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

func (r *rig) Perform(s model.Step) model.Result {
	if _, call := s.(*model.Call); call {
		r.waitAtGate()
	}
	return r.fakeCluster.Perform(s)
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

func inOrder(actions ...action) action {
	return func(r *rig) {
		for _, act := range actions {
			act(r)
			synctest.Wait()
		}
	}
}

// together has the session's loop find several commands in its queue at once.
func together(commands ...model.Command) action {
	return func(r *rig) {
		r.onRemark <- func() {
			for _, c := range commands {
				r.session.Do(c)
			}
		}
		r.session.Remark("the loop queues the commands itself")
	}
}

var (
	wantRunning      = wantFrame("running and idle", func(x *model.Frame) bool { return x.Run == model.Running && idle(x) })
	wantPausedAtStep = wantFrame("paused before a step", isPausedAtStep)
	wantNoLimit      = wantFrame("no time limit", func(x *model.Frame) bool { return x.ContinuesAt == 0 })
)

func wantFrame(what string, holds func(*model.Frame) bool) action {
	return func(r *rig) {
		if x := look(r.t, r.session); !holds(&x) {
			r.t.Fatalf("want %s; got %s (%q) at %v, urgent %q, notices %v", what, x.Run, x.StopReason, x.At, x.Urgent, x.Notices)
		}
	}
}

func wantPauseReason(reason string) action {
	return wantFrame("the pause "+reason, func(x *model.Frame) bool { return paused(x) && x.StopReason == reason })
}

func wantAtStep(step model.Pattern) action {
	return wantFrame("the step "+string(step), func(x *model.Frame) bool { return x.At != nil && step.In(x.At.String()) })
}

func wantNotice(text model.Pattern) action {
	return wantFrame("the notice "+string(text), func(x *model.Frame) bool {
		return slices.ContainsFunc(x.Notices, func(n model.Notice) bool { return text.In(n.Text) })
	})
}

func wantError(text model.Pattern) action {
	return func(r *rig) {
		if r.lastErr == nil || !text.In(r.lastErr.Error()) {
			r.t.Fatalf("want the refusal %q; got %v", text, r.lastErr)
		}
	}
}

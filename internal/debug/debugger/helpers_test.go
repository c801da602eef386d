package debugger_test

import (
	"context"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"kstate/internal/debug/debugger"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/frame"
)

// waitTimeout is how long a test waits for something that should happen at once.
const waitTimeout = time.Minute

// A testSession runs a debugger.Session and takes the place of the dashboard: it sends commands, and
// receives frames, which are snapshots of the controller's state. For example:
//
//	cluster := newFakeCluster(1)
//	session := startSession(t, cluster, cluster.sessionOptions())
//	session.waitUntilActive()
//	session.pause()
//	cluster.createTopics("extra")
//	frame := session.waitFor("a pause before the event", isPausedAtStep)
type testSession struct {
	*debugger.Session
	t    testing.TB
	stop func() // ends the session's loop and waits for it

	mu           sync.Mutex
	latest       frame.Frame
	arrivals     []time.Time   // when each frame was received
	frameArrived chan struct{} // closed and replaced at each frame
}

// startSession runs a controller of cluster until the test ends.
func startSession(t testing.TB, cluster *fakeCluster, options debugger.Options) *testSession {
	cluster.controller = debugger.NewSession(options)
	return runSession(t, cluster.controller)
}

// runSession runs the loop of an existing session until the test ends.
func runSession(t testing.TB, session *debugger.Session) *testSession {
	s := &testSession{Session: session, t: t, frameArrived: make(chan struct{})}
	ctx, cancel := context.WithCancel(context.Background())
	var running sync.WaitGroup
	running.Go(func() { s.Run(ctx) })
	running.Go(func() { s.receiveFrames(ctx) })

	s.stop = func() {
		cancel()
		running.Wait()
	}
	t.Cleanup(s.stop)
	return s
}

func (s *testSession) receiveFrames(ctx context.Context) {
	for {
		select {
		case f := <-s.Frames():
			s.mu.Lock()
			s.latest = f
			s.arrivals = append(s.arrivals, time.Now())
			close(s.frameArrived)
			s.frameArrived = make(chan struct{})
			s.mu.Unlock()
		case <-ctx.Done():
			return
		}
	}
}

// lastPublished returns the last frame that the session published, which may be slightly out of date.
func (s *testSession) lastPublished() frame.Frame {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.latest
}

// currentFrame asks the session for an up-to-date frame.
func (s *testSession) currentFrame() frame.Frame {
	s.t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), waitTimeout)
	defer cancel()
	f, err := s.Frame(ctx)
	if err != nil {
		s.t.Fatalf("Frame: %v", err)
	}
	return f
}

// tryExecute executes a command and returns its error.
func (s *testSession) tryExecute(c command.Command) error {
	ctx, cancel := context.WithTimeout(context.Background(), waitTimeout)
	defer cancel()
	_, err := s.Execute(ctx, c)
	return err
}

func (s *testSession) mustExecute(c command.Command) {
	s.t.Helper()
	if err := s.tryExecute(c); err != nil {
		s.t.Fatalf("Execute(%T): %v", c, err)
	}
}

// waitFor waits for a published frame that satisfies condition, and returns it.
func (s *testSession) waitFor(what string, condition func(*frame.Frame) bool) frame.Frame {
	s.t.Helper()
	deadline := time.After(waitTimeout)
	for {
		s.mu.Lock()
		f := s.latest
		frameArrived := s.frameArrived
		s.mu.Unlock()
		if f.Position > 0 && condition(&f) {
			return f
		}

		select {
		case <-frameArrived:
		case <-deadline:
			s.t.Fatalf("timed out waiting for %s; the last frame is %s at position %d, step %v, notices %v",
				what, f.Run, f.Position, f.PendingStep, f.Notices)
		}
	}
}

func (s *testSession) waitUntilActive() frame.Frame {
	s.t.Helper()
	return s.waitFor("an active, idle controller", isActiveAndIdle)
}

// waitForPauseAfter waits until the controller is paused before a step beyond the given position.
func (s *testSession) waitForPauseAfter(position uint64) frame.Frame {
	s.t.Helper()
	return s.waitFor("a pause at a later step", func(f *frame.Frame) bool {
		return isPausedAtStep(f) && f.Position > position
	})
}

// waitForFirstNotice waits until the operator has been shown a message, and returns the newest one.
func (s *testSession) waitForFirstNotice() frame.Notice {
	s.t.Helper()
	return s.waitForNoticeAfter(frame.Notice{})
}

// waitForNoticeAfter waits for a notice that is newer than previous, and returns the newest one.
func (s *testSession) waitForNoticeAfter(previous frame.Notice) frame.Notice {
	s.t.Helper()
	shown := s.waitFor("a new notice", func(f *frame.Frame) bool { return lastNotice(f).Seq > previous.Seq })
	return lastNotice(&shown)
}

// pause pauses the controller, and returns the frame that shows the pause.
func (s *testSession) pause() frame.Frame {
	s.t.Helper()
	s.Submit(command.WithoutReply(command.Pause{}))
	return s.waitFor("a pause", isPaused)
}

// Frame.PendingStep is the step that the controller will take next, or nil if it has nothing to do.

func isIdle(f *frame.Frame) bool {
	return f.PendingStep == nil && f.QueueLen == 0 && f.Run != frame.Waiting
}
func isActiveAndIdle(f *frame.Frame) bool { return isIdle(f) && f.Controller.Self }
func isPaused(f *frame.Frame) bool        { return f.Run == frame.Paused }
func isPausedAtStep(f *frame.Frame) bool  { return f.Run == frame.Paused && f.PendingStep != nil }

func onlinePartitions(f *frame.Frame) int { return f.View.PartitionCounts[model.OnlinePartition] }

// timeLeft returns how long it is until the controller resumes by itself.
func timeLeft(f *frame.Frame) time.Duration {
	return time.Duration(f.Pause.ContinuesAt-f.Now) * time.Millisecond
}

// lastNotice returns the newest notice in f, or the zero Notice.
func lastNotice(f *frame.Frame) frame.Notice {
	if len(f.Notices) == 0 {
		return frame.Notice{}
	}
	return f.Notices[len(f.Notices)-1]
}

func hasNotice(f *frame.Frame, text command.Pattern) bool {
	return slices.ContainsFunc(f.Notices, func(n frame.Notice) bool { return text.In(n.Text) })
}

// historyHasRemark reports whether a note in the history contains text.
func historyHasRemark(f *frame.Frame, text string) bool {
	for i := range f.History.N {
		if remark, ok := f.History.At(i).Input.(*model.Remarked); ok && strings.Contains(remark.Text, text) {
			return true
		}
	}
	return false
}

// stepsInHistory returns the steps of type S that the controller has taken, in order.
func stepsInHistory[S model.Step](f *frame.Frame) []S {
	var steps []S
	for i := range f.History.N {
		if step, ok := f.History.At(i).Step.(S); ok {
			steps = append(steps, step)
		}
	}
	return steps
}

func setBreakpoint(breakpoints *debugger.Breakpoints, condition string) error {
	return breakpoints.Set(command.SetBreakpoint{Breakpoint: command.Breakpoint{When: condition}})
}

func checkEqual[T comparable](t testing.TB, what string, got, want T) {
	t.Helper()
	if got != want {
		t.Errorf("%s: got %+v, want %+v", what, got, want)
	}
}

func checkContains(t testing.TB, what, got, want string) {
	t.Helper()
	if !strings.Contains(got, want) {
		t.Errorf("%s: got %q, want it to contain %q", what, got, want)
	}
}

func checkErrorContains(t testing.TB, err error, want string) {
	t.Helper()
	if err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("got error %v, want one that contains %q", err, want)
	}
}

func checkNotice(t testing.TB, got frame.Notice, wantLevel model.Level, wantText string) {
	t.Helper()
	if got.Level != wantLevel || !strings.Contains(got.Text, wantText) {
		t.Errorf("got %s notice %q, want %s notice that contains %q", got.Level, got.Text, wantLevel, wantText)
	}
}

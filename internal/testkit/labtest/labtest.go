package labtest

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"testing"
	"time"

	"kstate/internal/app"
	"kstate/internal/lab"
	"kstate/internal/lab/broker"
	"kstate/internal/testkit/wait"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/frame"
)

// Timeout is how long a test waits for something that must happen.
const Timeout = wait.Timeout

// Lab is a simulated cluster with kstate's controller. A test uses it as the dashboard does: it sends
// commands, and waits for frames, which are snapshots of the controller's state.
//
//	l := labtest.Start(t, options)
//	l.Do(command.KillBroker{Broker: 2})
//	l.Await("broker 2 is gone", func(f *frame.Frame) bool { return f.View.Broker(2) == nil })
type Lab struct {
	*app.Lab
	T testing.TB
	// Press sends a command through the screen. It is nil unless the lab was started by StartWithScreen.
	Press func(command.Command)

	mu      sync.Mutex
	latest  frame.Frame
	events  []broker.Event
	updated chan struct{} // closed and replaced when a frame or event arrives
}

// Start starts a lab, which ends with the test. Its controller does not move leadership back to
// preferred replicas by itself. Each adjust function may change the options.
func Start(t testing.TB, cluster lab.Options, adjust ...func(*app.LabOptions)) *Lab {
	t.Helper()
	l := startLab(t, cluster, adjust)
	l.collect(l.Session().Frames())
	return l
}

// StartWithScreen is like Start, but takes its frames from a screen. These also contain findings, and
// the results of commands sent with Press.
func StartWithScreen(t testing.TB, cluster lab.Options, adjust ...func(*app.LabOptions)) *Lab {
	t.Helper()
	l := startLab(t, cluster, adjust)
	screen := l.Screen(t.Context())
	l.Press = func(c command.Command) { screen.Submit(command.WithoutReply(c)) }
	l.collect(screen.Frames)
	return l
}

// WithProtocol returns an adjustment for Start that sets the controller's inter-broker protocol.
func WithProtocol(protocol model.InterBrokerProtocol) func(*app.LabOptions) {
	return func(options *app.LabOptions) { options.Protocol = protocol }
}

func startLab(t testing.TB, cluster lab.Options, adjust []func(*app.LabOptions)) *Lab {
	t.Helper()
	l := &Lab{T: t, updated: make(chan struct{})}
	cluster.OnBrokerEvent = l.recordEvent
	options := app.LabOptions{Cluster: cluster, KeepLeaders: true}
	for _, change := range adjust {
		change(&options)
	}

	var err error
	l.Lab, err = app.StartLab(context.Background(), options)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := l.Close(); err != nil {
			t.Error(err)
		}
	})
	return l
}

// collect records frames until the test ends. If the test has failed, it then logs the history's end.
func (l *Lab) collect(frames <-chan frame.Frame) {
	stop := make(chan struct{})
	var collector sync.WaitGroup
	collector.Go(func() {
		for {
			select {
			case f, open := <-frames:
				if !open {
					return
				}
				l.recordFrame(f)
			case <-stop:
				return
			}
		}
	})

	t := l.T
	t.Cleanup(func() {
		if t.Failed() {
			f := l.Frame()
			t.Logf("at the end:\n%s", Tail(&f, 60))
		}
		close(stop)
		collector.Wait()
	})
}

func (l *Lab) recordFrame(f frame.Frame) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.latest = f
	close(l.updated)
	l.updated = make(chan struct{})
}

func (l *Lab) recordEvent(e broker.Event) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.events = append(l.events, e)
	close(l.updated)
	l.updated = make(chan struct{})
}

// Frame returns the newest frame.
func (l *Lab) Frame() frame.Frame {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.latest
}

// Await waits until the condition is true for a frame, and returns that frame.
func (l *Lab) Await(what string, holds func(f *frame.Frame) bool) frame.Frame {
	l.T.Helper()
	deadline := time.After(Timeout)
	for {
		l.mu.Lock()
		shown := l.latest
		updated := l.updated
		l.mu.Unlock()
		if shown.Position > 0 && holds(&shown) {
			return shown
		}

		select {
		case <-updated:
		case <-deadline:
			l.T.Fatalf("no frame within %v in which %s", Timeout, what)
		}
	}
}

// Do sends a command and returns the text of the resulting notice. If the notice is a warning or an
// error, the test fails.
func (l *Lab) Do(cmd command.Command) string {
	l.T.Helper()
	notice := l.Try(cmd)
	if notice.Level > model.Info {
		l.T.Fatalf("%T: %s", cmd, notice.Text)
	}
	return notice.Text
}

// Try sends a command and returns the resulting notice, whatever its level.
func (l *Lab) Try(cmd command.Command) frame.Notice {
	l.T.Helper()
	shown := l.Frame()
	previousSeq := lastNoticeSeq(&shown)

	l.Session().Submit(command.WithoutReply(cmd))
	shown = l.Await(fmt.Sprintf("%T is answered", cmd), func(f *frame.Frame) bool {
		return lastNoticeSeq(f) > previousSeq
	})

	// The sequence numbers may have a gap, left by the notices of a scenario's setup.
	first := slices.IndexFunc(shown.Notices, func(n frame.Notice) bool { return n.Seq > previousSeq })
	return shown.Notices[first]
}

func lastNoticeSeq(f *frame.Frame) uint64 {
	if len(f.Notices) == 0 {
		return 0
	}
	return f.Notices[len(f.Notices)-1].Seq
}

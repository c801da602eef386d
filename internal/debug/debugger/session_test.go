package debugger_test

import (
	"context"
	"fmt"
	"runtime"
	"slices"
	"sync"
	"testing"
	"time"

	"kstate/model"
	"kstate/model/command"
	"kstate/model/frame"
)

// These tests cover the session's loop. They run a controller on an in-memory cluster, and watch the
// frames (snapshots for the dashboard) that it publishes. See testSession in helpers_test.go.

// The commands arrive while the controller is busy starting up with 300 topics.
func TestConcurrentCommandsAreAllExecuted(t *testing.T) {
	const (
		senders   = 5
		perSender = 200
		total     = senders * perSender
	)
	var mu sync.Mutex
	deleted := map[string]bool{}
	allDeleted := make(chan struct{})
	recordDeletion := func(_ context.Context, c command.Command) (string, error) {
		mu.Lock()
		defer mu.Unlock()
		deleted[c.(command.DeleteTopic).Topic] = true
		if len(deleted) == total {
			close(allDeleted)
		}
		return "", nil
	}
	cluster := newFakeCluster(300)
	options := cluster.sessionOptions()
	options.Env = &fakeLab{Environment: cluster, operate: recordDeletion}
	session := startSession(t, cluster, options)

	var sending sync.WaitGroup
	for sender := range senders {
		sending.Go(func() {
			for i := range perSender {
				session.Submit(command.WithoutReply(command.DeleteTopic{Topic: fmt.Sprint(sender, "-", i)}))
			}
		})
	}
	sending.Wait()

	select {
	case <-allDeleted:
	case <-time.After(waitTimeout):
		mu.Lock()
		defer mu.Unlock()
		t.Fatalf("got %d commands executed, want %d", len(deleted), total)
	}
}

func TestFrameRateIsAtMost30PerSecond(t *testing.T) {
	const (
		framesPerSecond = 30
		startupFrames   = 4 // not measured
	)
	cluster := newFakeCluster(1)
	session := startSession(t, cluster, cluster.sessionOptions())
	session.waitUntilActive()

	// Create topics as fast as possible, until two seconds' worth of frames have arrived.
	ctx, stopCreating := context.WithCancel(t.Context())
	var creating sync.WaitGroup
	creating.Go(func() {
		for n := 0; ctx.Err() == nil; n++ {
			cluster.createTopics(fmt.Sprintf("x%d", n))
		}
	})
	var arrivals []time.Time
	session.waitFor("enough frames", func(*frame.Frame) bool {
		session.mu.Lock()
		defer session.mu.Unlock()
		arrivals = slices.Clone(session.arrivals)
		return len(arrivals) > startupFrames+2*framesPerSecond
	})
	stopCreating()
	creating.Wait()

	// Frames are timed on arrival, so one may look late and the next early. Measure a second's worth
	// at a time, and allow for one frame of jitter.
	const wantAtLeast = (framesPerSecond - 1) * time.Second / framesPerSecond
	for i := startupFrames + framesPerSecond; i < len(arrivals); i++ {
		if got := arrivals[i].Sub(arrivals[i-framesPerSecond]); got < wantAtLeast {
			t.Errorf("%d frames took %v, want at least %v", framesPerSecond, got, wantAtLeast)
		}
	}
}

func TestExpiredSessionIsRenewedAfterExpireEvent(t *testing.T) {
	cluster := newFakeCluster(1)
	session := startSession(t, cluster, cluster.sessionOptions())
	shown := session.waitUntilActive()

	for expiries := 1; expiries <= 2; expiries++ {
		oldEpoch := shown.Controller.Epoch
		cluster.change(cluster.world.Expire)
		shown = session.waitFor("a new controller epoch", func(f *frame.Frame) bool {
			return isActiveAndIdle(f) && f.Controller.Epoch > oldEpoch
		})

		checkEqual(t, "controller epoch", shown.Controller.Epoch, oldEpoch+1)
		cluster.mu.Lock()
		checkEqual(t, "session renewals", cluster.renewals, expiries)
		cluster.mu.Unlock()
	}

	var events []string
	for _, end := range stepsInHistory[*model.End](&shown) {
		events = append(events, end.Event.Event.String())
	}
	expire := slices.Index(events, "Expire")
	if expire < 0 || slices.Index(events, "RegisterBrokerAndReelect") != expire+1 {
		t.Errorf("got events %q, want RegisterBrokerAndReelect right after Expire", events)
	}
}

func TestSessionLeaksNoGoroutines(t *testing.T) {
	before := runtime.NumGoroutine()

	// The subtest's cleanup stops the session in the middle of an event.
	t.Run("session", func(t *testing.T) {
		cluster := newFakeCluster(5)
		session := startSession(t, cluster, cluster.sessionOptions())
		session.waitUntilActive()
		session.pause()
		cluster.createTopics("extra")
		f := session.waitFor("a pause before the event", isPausedAtStep)
		session.Submit(command.WithoutReply(command.StepBy{Grain: model.TransitionGrain, Position: f.Position}))
		session.waitForPauseAfter(f.Position)
	})

	deadline := time.Now().Add(waitTimeout)
	for runtime.NumGoroutine() > before {
		if time.Now().After(deadline) {
			stacks := make([]byte, 1<<16)
			stacks = stacks[:runtime.Stack(stacks, true)]
			t.Fatalf("got %d goroutines, want at most %d:\n%s", runtime.NumGoroutine(), before, stacks)
		}
		runtime.Gosched()
	}
}

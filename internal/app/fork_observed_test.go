package app

import (
	"context"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"kstate/internal/cluster/state"
	"kstate/internal/util/progress"
	"kstate/model"
)

// While kstate observes a cluster, the operator can copy it into a lab, which is a simulated cluster.
// These tests copy made-up clusters. A clusterShape (fork_cluster_test.go) spreads three replicas of each
// partition over the first hostingBrokers brokers, and names the first topic load-00000.

func TestCopyShowsProgressAndCanBeCancelled(t *testing.T) {
	startCopying := model.Rehearse{On: true}
	cancelCopying := model.Rehearse{On: false}
	observed, snapshot := clusterShape{brokers: 3, hostingBrokers: 3, topics: 1, partitions: 3}.observe()

	// The first snapshot reports some progress, and then hangs until it is cancelled.
	var calls atomic.Int32
	cancelled := make(chan struct{})
	hangOnce := func(ctx context.Context) (*state.Snapshot, error) {
		if calls.Add(1) == 1 {
			task := progress.Begin(ctx, "listing", progress.Znodes)
			defer task.End()
			task.Set(1, 2)
			<-ctx.Done()
			close(cancelled)
		}
		return snapshot(ctx)
	}
	dashboard := startObservingScreen(t, observed, hangOnce)

	dashboard.Do(startCopying)
	waitForCopyProgress(t, dashboard, "listing: 1 of 2 znodes")

	dashboard.Do(cancelCopying)
	frame := waitForCopyResult(t, dashboard, "the copy was cancelled")
	if frame.Mode != model.ObserveMode {
		t.Errorf("mode after cancelling: got %v, want %v", frame.Mode, model.ObserveMode)
	}
	<-cancelled

	// The second attempt succeeds.
	dashboard.Do(startCopying)
	frame = waitForCopyResult(t, dashboard, "this is a copy with")
	if frame.Original == nil {
		t.Error("the frame has no Original, want a frame of the copy")
	}
}

// startObservingScreen returns a screen that has shown the observed frame, and that can switch to a copy
// of the cluster. It calls snapshot to read the cluster for each copy.
func startObservingScreen(t *testing.T, observed *model.Frame, snapshot snapshotFunc) Screen {
	observerFrames := make(chan model.Frame, 1)
	observerFrames <- *observed
	observer := Screen{Frames: observerFrames, Do: func(model.Command) {}}

	shown := make(chan model.Frame, 1)
	commands, do := newCommandQueue(t.Context())
	switcher := &forkSwitch{live: observer, snapshot: snapshot, out: shown}
	go switcher.run(t.Context(), commands)

	screen := Screen{Frames: shown, Do: do}
	waitForFrame(t, screen, "the observed cluster", func(f model.Frame) bool { return !isCopying(f) })
	return screen
}

func isCopying(f model.Frame) bool { return f.Copying != "" }

func waitForCopyProgress(t *testing.T, screen Screen, want string) {
	t.Helper()
	waitForFrame(t, screen, want, func(f model.Frame) bool { return f.Copying == want })
}

// waitForCopyResult waits until the copying has ended, and the last notice starts with wantNotice.
func waitForCopyResult(t *testing.T, screen Screen, wantNotice string) model.Frame {
	t.Helper()
	return waitForFrame(t, screen, wantNotice, func(f model.Frame) bool {
		if isCopying(f) || len(f.Notices) == 0 {
			return false
		}
		return strings.HasPrefix(f.Notices[len(f.Notices)-1].Text, wantNotice)
	})
}

func waitForFrame(t *testing.T, screen Screen, what string, matches func(model.Frame) bool) model.Frame {
	t.Helper()
	timeout := time.After(time.Minute)
	for {
		select {
		case frame := <-screen.Frames:
			if matches(frame) {
				return frame
			}
		case <-timeout:
			t.Fatalf("timed out waiting for a frame that shows %q", what)
		}
	}
}

func TestCopyOfHalfDeletedTopicWarns(t *testing.T) {
	shape := clusterShape{brokers: 3, deadBrokers: 1, hostingBrokers: 3, topics: 1, partitions: 1}
	observed, snapshot := shape.observe()
	snap, err := snapshot(t.Context())
	must(t, err)

	// An interrupted deletion leaves a partition without a leader, although its ISR member is alive.
	leaderless := model.LeaderAndIsr{Leader: model.NoLeader, ISR: []int32{2}}
	snap = snap.Fork()
	snap.Apply(model.Znode{
		Path: model.TopicPartitionStatePath(model.TP("load-00000", 0)),
		Data: model.EncodePartitionState(model.LeaderIsrAndControllerEpoch{LeaderAndIsr: leaderless}),
	})
	halfDeleted := func(context.Context) (*state.Snapshot, error) { return snap, nil }

	copied, err := startCopyAt(t.Context(), halfDeleted, observed, TimeOptions{})

	must(t, err)
	checkGreetingWarns(t, copied.greeting, "unfinished deletion of load-00000")
}

// checkGreetingWarns checks the notice that a copy shows when it starts.
func checkGreetingWarns(t *testing.T, got greeting, want string) {
	t.Helper()
	if got.level != model.Warn {
		t.Errorf("level of the greeting: got %v, want %v", got.level, model.Warn)
	}
	checkContains(t, "greeting", got.text, want)
}

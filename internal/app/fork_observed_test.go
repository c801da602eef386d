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
	"kstate/model/command"
	"kstate/model/frame"
	"kstate/model/znode"
)

// While kstate observes a cluster, the operator can copy it into a lab, which is a simulated cluster.
// These tests copy made-up clusters. A clusterShape (fork_cluster_test.go) spreads three replicas of each
// partition over the first hostingBrokers brokers, and names the first topic load-00000.

// The dashboard's commands to start and cancel a copy.
var (
	startCopying  = command.Rehearse{On: true}
	cancelCopying = command.Rehearse{On: false}
)

func TestCopyShowsProgressAndCanBeCancelled(t *testing.T) {
	observedFrame, takeSnapshot := clusterShape{brokers: 3, hostingBrokers: 3, topics: 1, partitions: 3}.observe()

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
		return takeSnapshot(ctx)
	}
	dashboard := startObservingScreen(t, observedFrame, hangOnce)

	dashboard.Submit(command.WithoutReply(startCopying))
	waitForCopyProgress(t, dashboard, "listing: 1 of 2 znodes")

	dashboard.Submit(command.WithoutReply(cancelCopying))
	f := waitForCopyResult(t, dashboard, "the copy was cancelled")
	if f.Mode != frame.ObserveMode {
		t.Errorf("mode after cancelling: got %v, want %v", f.Mode, frame.ObserveMode)
	}
	<-cancelled

	// The second attempt succeeds.
	dashboard.Submit(command.WithoutReply(startCopying))
	f = waitForCopyResult(t, dashboard, "this is a copy with")
	if !showsCopy(f) {
		t.Error("got a frame of the observed cluster, want one of the copy")
	}
}

// startObservingScreen returns a screen that has shown the observed frame, and that can switch to a copy
// of the cluster. It calls takeSnapshot to read the cluster for each copy.
func startObservingScreen(t *testing.T, observedFrame *frame.Frame, takeSnapshot snapshotFunc) Screen {
	observerFrames := make(chan frame.Frame, 1)
	observerFrames <- *observedFrame
	observer := Screen{Frames: observerFrames, Submit: func(command.Submission) {}}

	shown := make(chan frame.Frame, 1)
	commands := newCommandQueue(t.Context())
	switcher := &forkSwitch{live: observer, snapshot: takeSnapshot, out: shown} // shows the observer or its copy
	go switcher.run(t.Context(), commands)

	screen := Screen{Frames: shown, Submit: commands.submit}
	waitForFrame(t, screen, "the observed cluster", func(f frame.Frame) bool { return !isCopying(f) })
	return screen
}

// showsCopy reports whether f is a frame of a copy. Only a copy has an original.
func showsCopy(f frame.Frame) bool { return f.Original != nil }

func isCopying(f frame.Frame) bool { return f.Copying != "" }

func waitForCopyProgress(t *testing.T, screen Screen, want string) {
	t.Helper()
	waitForFrame(t, screen, want, func(f frame.Frame) bool { return f.Copying == want })
}

// waitForCopyResult waits until the copying has ended, and the last notice starts with wantNotice.
func waitForCopyResult(t *testing.T, screen Screen, wantNotice string) frame.Frame {
	t.Helper()
	return waitForFrame(t, screen, wantNotice, func(f frame.Frame) bool {
		if isCopying(f) || len(f.Notices) == 0 {
			return false
		}
		return strings.HasPrefix(f.Notices[len(f.Notices)-1].Text, wantNotice)
	})
}

func waitForFrame(t *testing.T, screen Screen, what string, matches func(frame.Frame) bool) frame.Frame {
	t.Helper()
	timeout := time.After(time.Minute)
	for {
		select {
		case f := <-screen.Frames:
			if matches(f) {
				return f
			}
		case <-timeout:
			t.Fatalf("timed out waiting for a frame that shows %q", what)
		}
	}
}

// A topic is half deleted if its deletion marker was removed after the brokers were told to delete its
// logs. So there is no marker. The only trace is a partition without a leader, whose one ISR member is alive.
func TestCopyOfHalfDeletedTopicWarns(t *testing.T) {
	// Broker 3 is dead. That is what makes a deletion hang, so that somebody removes its marker.
	shape := clusterShape{brokers: 3, deadBrokers: 1, hostingBrokers: 3, topics: 1, partitions: 1}
	observedFrame, takeSnapshot := shape.observe()
	intact, err := takeSnapshot(t.Context())
	must(t, err)

	leaderless := model.LeaderAndIsr{Leader: model.NoLeader, ISR: []int32{2}}
	halfDeleted := intact.Fork()
	halfDeleted.Apply(model.Znode{
		Path: znode.TopicPartitionStatePath(model.TP("load-00000", 0)),
		Data: znode.EncodePartitionState(model.LeaderIsrAndControllerEpoch{LeaderAndIsr: leaderless}),
	})

	copied, err := startCopyAt(t.Context(), fixedSnapshot(halfDeleted), observedFrame, TimeOptions{})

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

package app

import (
	"context"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"kstate/internal/cluster/state"
	"kstate/internal/lab/broker"
	"kstate/internal/util/clock"
	"kstate/internal/util/progress"
	"kstate/model"
)

// These tests copy an observed cluster into a lab. The clusters and helpers are in fork_cluster_test.go.

// The lab's clock advances by at most clock.Allowance while the controller or a broker is working.
// Otherwise followers would seem to lag whenever the machine is slow.
func TestSlowWorkBarelyAdvancesLabClock(t *testing.T) {
	var l *Lab
	labTimes := make(chan time.Duration, 2)
	workSlowly := func() {
		labStart := l.clock.Now()
		wallStart := time.Now()
		for time.Since(wallStart) < 5*clock.Allowance {
			// Keep the processor busy.
		}
		labTimes <- l.clock.Now().Sub(labStart)
	}

	// Delay the controller's first transition, and the first request to a broker.
	var inController, inBroker sync.Once
	shape := clusterShape{brokers: 4, deadBrokers: 1, hostingBrokers: 4, topics: 1, partitions: 4}
	l = startPausedCopy(t, shape, func(opt *LabOptions) {
		opt.onRecord = func(record model.Record) {
			if record.IsTransition() {
				inController.Do(workSlowly)
			}
		}
		opt.Cluster.OnBrokerEvent = func(event broker.Event) {
			if event.Kind == broker.Received {
				inBroker.Do(workSlowly)
			}
		}
	})
	executeAndWait(t, l, model.Continue{}, func(view *model.View) bool {
		return view.Epoch == 2 && countUnderReplicated(view) == 3 // the dead broker's partitions
	})

	for range 2 {
		if got := <-labTimes; got > clock.Allowance {
			t.Errorf("the lab's clock advanced by %v during slow work, want at most %v", got, clock.Allowance)
		}
	}
}

func TestCopyShowsProgressAndCanBeCancelled(t *testing.T) {
	observed, snapshot := clusterShape{brokers: 3, hostingBrokers: 3, topics: 1, partitions: 3}.observe()
	liveFrames := make(chan model.Frame, 1)
	liveFrames <- *observed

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

	shown := make(chan model.Frame, 1)
	forks := &forkSwitch{live: Screen{Frames: liveFrames, Do: func(model.Command) {}}, snapshot: hangOnce, out: shown}
	commands, do := newCommandQueue(t.Context())
	go forks.run(t.Context(), commands)
	waitForFrame(t, shown, wantFrame{})

	do(model.Rehearse{On: true})
	waitForFrame(t, shown, wantFrame{progress: "listing: 1 of 2 znodes"})

	do(model.Rehearse{On: false})
	frame := waitForFrame(t, shown, wantFrame{notice: "the copy was cancelled"})
	if frame.Mode != model.ObserveMode {
		t.Errorf("mode after cancelling: got %v, want %v", frame.Mode, model.ObserveMode)
	}
	<-cancelled

	// The second attempt succeeds.
	do(model.Rehearse{On: true})
	frame = waitForFrame(t, shown, wantFrame{notice: "this is a copy with"})
	if frame.Original == nil {
		t.Error("the frame has no Original, want a frame of the copy")
	}
}

type wantFrame struct {
	progress string // empty while no copy is being made
	notice   string // the start of the last notice; empty matches anything
}

func waitForFrame(t *testing.T, frames <-chan model.Frame, want wantFrame) model.Frame {
	t.Helper()
	timeout := time.After(time.Minute)
	for {
		select {
		case frame := <-frames:
			lastNotice := ""
			if n := len(frame.Notices); n > 0 {
				lastNotice = frame.Notices[n-1].Text
			}
			if frame.Copying == want.progress && strings.HasPrefix(lastNotice, want.notice) {
				return frame
			}
		case <-timeout:
			t.Fatalf("timed out waiting for a frame with %+v", want)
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

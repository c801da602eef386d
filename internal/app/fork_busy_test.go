package app

import (
	"context"
	"strings"
	"sync"
	"testing"
	"time"

	"kstate/internal/cluster/state"
	"kstate/internal/lab/broker"
	"kstate/internal/util/clock"
	"kstate/internal/util/progress"
	"kstate/model"
)

// However long the controller or a broker needs for something, followers must not seem to lag meanwhile.
func TestSlowWorkTakesNoTimeInTheLab(t *testing.T) {
	var l *Lab
	passed := make(chan time.Duration, 2)
	slowly := func() {
		began := l.clock.Now()
		for wall := time.Now(); time.Since(wall) < 5*clock.Allowance; {
		}
		passed <- l.clock.Now().Sub(began)
	}
	var controller, brokers sync.Once
	_, now := observed(4, 1, 4, 1, 4)
	l = startCopy(t, now, func(o *LabOptions) {
		o.onRecord = func(r model.Record) {
			if r.IsTransition() {
				controller.Do(slowly)
			}
		}
		o.Cluster.OnBrokerEvent = func(e broker.Event) {
			if e.Kind == broker.Received {
				brokers.Do(slowly)
			}
		}
	})
	after(t, l, model.Continue{}, func(v *model.View) bool { return v.Epoch == 2 && underReplicated(v) == 3 })
	for range 2 {
		if d := <-passed; d > clock.Allowance {
			t.Errorf("%v have passed", d)
		}
	}
}

func TestACopyShowsItsProgressAndCanBeCancelled(t *testing.T) {
	shown, now := observed(3, 0, 3, 1, 3)
	frames, ended := make(chan model.Frame, 1), make(chan struct{})
	frames <- *shown
	first := make(chan struct{}, 1)
	first <- struct{}{}
	slowAtFirst := func(ctx context.Context) (*state.Snapshot, error) {
		select {
		case <-first:
			task := progress.Begin(ctx, "listing", progress.Znodes)
			defer task.End()
			task.Set(1, 2)
			<-ctx.Done()
			close(ended)
		default:
		}
		return now(ctx)
	}
	r := &forkSwitch{live: Screen{frames, func(model.Command) {}}, snapshot: slowAtFirst, out: make(chan model.Frame, 1)}
	commands, do := newCommandQueue(t.Context())
	go r.run(t.Context(), commands)
	await := func(copying, notice string) model.Frame {
		t.Helper()
		for late := time.After(time.Minute); ; {
			select {
			case f := <-r.out:
				if f.Copying == copying && (notice == "" || len(f.Notices) > 0 && strings.HasPrefix(f.Notices[len(f.Notices)-1].Text, notice)) {
					return f
				}
			case <-late:
				t.Fatalf("no frame with %q and %q", copying, notice)
			}
		}
	}
	await("", "")
	do(model.Rehearse{On: true})
	await("listing: 1 of 2 znodes", "")
	do(model.Rehearse{})
	if f := await("", "the copy was cancelled"); f.Mode != model.ObserveMode {
		t.Errorf("the screen shows %v", f.Mode)
	}
	<-ended
	do(model.Rehearse{On: true})
	if f := await("", "this is a copy with"); f.Original == nil {
		t.Error("the next copy is not shown")
	}
}

func TestACopyOfAHalfDeletedTopicWarns(t *testing.T) {
	shown, now := observed(3, 1, 3, 1, 1)
	halfDeleted := func(ctx context.Context) (*state.Snapshot, error) {
		snap, err := now(ctx)
		snap = snap.Fork()
		l := model.LeaderIsrAndControllerEpoch{LeaderAndIsr: model.LeaderAndIsr{Leader: model.NoLeader, ISR: []int32{2}}}
		snap.Apply(model.Znode{Path: model.TopicPartitionStatePath(model.TP("load-00000", 0)), Data: model.EncodePartitionState(l)})
		return snap, err
	}
	copied, err := startCopyAt(t.Context(), halfDeleted, shown, TimeOptions{})
	if err != nil || copied.greeting.level != model.Warn || !strings.Contains(copied.greeting.text, "unfinished deletion of load-00000") {
		t.Errorf("%q, %v", copied.greeting.text, err)
	}
}

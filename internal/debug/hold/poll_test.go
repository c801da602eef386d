package hold_test

import (
	"maps"
	"slices"
	"testing"
	"time"

	"kstate/internal/debug/hold"
	"kstate/model"
)

// While the controller is paused, the Hold polls ZooKeeper itself. These tests check when it does so, and
// that a step waits (the verdict Wait) until a fresh poll has succeeded.
//
// The tests use the rig in rig_test.go, which starts with brokers 1 to 4. Its deliverAndPoll method runs any
// poll that is due, and pauseAt pauses the controller just before the named step.

// newPollingRig returns a paused rig whose Hold has just polled the brokers, because broker 4 has died.
func newPollingRig(t *testing.T) *rig {
	r := newRig(t)
	r.held = true
	r.kill(4)
	r.deliverAndPoll()
	return r
}

func TestPollsArePaced(t *testing.T) {
	r := newPollingRig(t)
	poll, wait := r.NextPoll(r.now)
	if poll != nil || wait <= 0 {
		t.Fatalf("right after a poll: got %+v and a wait of %v, want no poll and a positive wait", poll, wait)
	}

	r.now = r.now.Add(wait)
	poll, _ = r.NextPoll(r.now)
	if poll == nil {
		t.Fatalf("after waiting %v: got no poll, want one", wait)
	}
	second, _ := r.NextPoll(r.now)
	wantEqual(t, "poll while another is running", second, nil)
	poll.Read(r.world.Perform)
	r.FinishPoll(poll, r.now)

	r.held = false
	poll, _ = r.NextPoll(r.now.Add(time.Hour))
	wantEqual(t, "poll without a pause", poll, nil)

	// A step that waits for a poll gets one at once.
	r.Release(hold.ByKeypress)
	poll, _ = r.NextPoll(r.now)
	if poll == nil {
		t.Error("after a keypress: got no poll, want one")
	}
}

func TestPollIsNotNeededWhileNothingIsWatched(t *testing.T) {
	r := newRig(t)
	r.held = true

	poll, _ := r.NextPoll(r.now.Add(time.Hour))

	wantEqual(t, "poll", poll, nil)
}

func TestPollThatBeganBeforeChangeIsIgnored(t *testing.T) {
	r := newPollingRig(t)
	r.start(5)
	poll, _ := r.NextPoll(r.now.Add(time.Second))
	poll.Read(r.world.Perform)

	r.kill(3)
	r.deliverAndPoll()
	r.FinishPoll(poll, r.now)

	wantEqual(t, "verdict", r.Judge(), hold.Wait)
	wantEqual(t, "last known brokers", model.BrokerIDs(r.Registrations()), []int32{1, 2, 3})
}

func TestFailedPollCountsNoBrokerAsDeparted(t *testing.T) {
	connectionLoss := model.Result{Code: model.CodeConnectionLoss}
	secondIsDenied := model.Result{Ops: []model.OpResult{{}, {Code: model.CodeNoAuth}, {}}}
	tests := []struct {
		name      string
		failingOp model.OpKind
		result    model.Result
	}{
		{"listing the brokers fails", model.OpChildren, connectionLoss},
		{"reading all registrations fails", model.OpGet, connectionLoss},
		{"reading one registration fails", model.OpGet, secondIsDenied},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			r := newPollingRig(t)
			r.world.Fault = func(call *model.Call) *model.Result {
				if call.Ops[0].Kind == tt.failingOp {
					return &tt.result
				}
				return nil
			}

			r.wantDeparted(4) // polls first
			wantEqual(t, "verdict", r.Judge(), hold.Wait)
			wantEqual(t, "last known brokers", model.BrokerIDs(r.Registrations()), []int32{1, 2, 3})
		})
	}
}

// The listing has a child that is not a broker ID, and broker 4, whose registration is gone when it is read.
func TestPollSkipsChildrenWithoutRegistration(t *testing.T) {
	r := newPollingRig(t)
	r.world.Fault = func(call *model.Call) *model.Result {
		if call.Ops[0].Kind == model.OpChildren {
			return &model.Result{Ops: []model.OpResult{{Children: []string{"1", "2", "3", "4", "typo"}}}}
		}
		wantEqual(t, "registrations read", len(call.Ops), 4)
		return nil
	}

	r.deliverAndPoll()

	wantEqual(t, "registered brokers", slices.Sorted(maps.Keys(r.RegisteredEpochs())), []int32{1, 2, 3})
}

func TestPollIsAwaitedFromFirstSignOfDeath(t *testing.T) {
	r := newRig(t)
	askPreferred(r)
	r.pauseAt(stateWrite)

	r.inject(&model.WatchFired{Kind: model.NodeDeleted, Path: model.BrokerIDPath(2)})

	wantEqual(t, "verdict", r.Judge(), hold.Wait)
}

func TestPollIsRepeatedOnceControllerHasListedBrokers(t *testing.T) {
	r := newPollingRig(t)
	takeNextCall := func() {
		r.pauseAt("call")
		step := r.engine.At()
		r.Take(step, r.perform(step))
	}

	takeNextCall()
	wantEqual(t, "verdict after listing the brokers", r.Judge(), hold.Wait)

	takeNextCall()
	wantEqual(t, "verdict after reading their registrations", r.Judge(), hold.Proceed)
}

// The watch on a broker's registration can fire before the one that queues the BrokerChange event.
func TestPollIsStillAwaitedAfterUnrelatedEvent(t *testing.T) {
	r := newRig(t)
	askPreferred(r)
	r.pauseAt("end")
	r.inject(&model.WatchFired{Kind: model.NodeDeleted, Path: model.BrokerIDPath(2)})

	end := r.engine.At()
	r.Take(end, r.perform(end))

	wantEqual(t, "verdict", r.Judge(), hold.Wait)
}

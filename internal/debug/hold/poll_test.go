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
// that the controller's next step waits until a fresh poll has succeeded. The rig (see rig_test.go) is a Hold
// with a controller and brokers 1 to 4.

// newPollingRig returns a paused rig whose Hold has just polled the brokers, because broker 4 has died.
func newPollingRig(t *testing.T) *rig {
	r := newRig(t)
	r.pause()
	r.killBroker(4)
	r.noticeChanges()
	return r
}

func TestPollsArePaced(t *testing.T) {
	r := newPollingRig(t)
	poll, wait := r.hold.NextPoll(r.now)
	wantEqual(t, "poll right after another", poll, nil)
	if wait <= 0 {
		t.Fatalf("got a wait of %v until the next poll, want a positive one", wait)
	}

	// After that wait, exactly one poll starts.
	r.now = r.now.Add(wait)
	poll = r.mustStartPoll(r.now)
	r.wantNoPollDue(r.now)
	poll.Read(r.world.Perform)
	r.hold.FinishPoll(poll, r.now)

	// A running controller needs no polls.
	r.unpause()
	r.wantNoPollDue(r.now.Add(time.Hour))

	// But a step that waits for a poll gets one at once.
	r.hold.Release(hold.ByKeypress)
	r.mustStartPoll(r.now)
}

func TestPollIsNotNeededWhileNothingIsWatched(t *testing.T) {
	r := newRig(t)
	r.pause()

	r.wantNoPollDue(r.now.Add(time.Hour))
}

func TestPollThatBeganBeforeChangeIsIgnored(t *testing.T) {
	r := newPollingRig(t)
	r.startBroker(5)
	poll := r.mustStartPoll(r.now.Add(time.Second))
	poll.Read(r.world.Perform)

	r.killBroker(3)
	r.noticeChanges()
	r.hold.FinishPoll(poll, r.now)

	r.wantNextStepToWait()
	wantEqual(t, "last known brokers", model.BrokerIDs(r.hold.Registrations()), []int32{1, 2, 3})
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

			r.noticeChanges()

			r.wantDepartedBrokers(4) // it was dead before the failed poll
			r.wantNextStepToWait()
			wantEqual(t, "last known brokers", model.BrokerIDs(r.hold.Registrations()), []int32{1, 2, 3})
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

	r.noticeChanges()

	wantEqual(t, "registered brokers", slices.Sorted(maps.Keys(r.hold.RegisteredEpochs())), []int32{1, 2, 3})
}

func TestPollIsAwaitedFromFirstSignOfDeath(t *testing.T) {
	r := newRig(t)
	requestPreferredElection(r)
	r.pauseBefore(leaderAndISRWrite)

	r.fireRegistrationWatch(2)

	r.wantNextStepToWait()
}

func TestPollIsRepeatedOnceControllerHasListedBrokers(t *testing.T) {
	r := newPollingRig(t)

	r.pauseBefore(zkGetChildren("/brokers/ids"))
	r.takeStep()
	r.wantNextStepToWait()

	// Reading the registrations calls for no further poll.
	r.pauseBefore(zkGet("/brokers/ids/"))
	r.takeStep()
	r.wantNextStepAllowed()
}

// The watch on a broker's registration can fire before the one that queues the BrokerChange event.
func TestPollIsStillAwaitedAfterUnrelatedEvent(t *testing.T) {
	r := newRig(t)
	requestPreferredElection(r)
	r.pauseBefore(endOfEvent)
	r.fireRegistrationWatch(2)

	r.takeStep() // ends the election event

	r.wantNextStepToWait()
}

// fireRegistrationWatch reports that a broker's registration was deleted, but queues no BrokerChange event.
func (r *rig) fireRegistrationWatch(broker int32) {
	r.inject(&model.WatchFired{Kind: model.NodeDeleted, Path: model.BrokerIDPath(broker)})
}

func (r *rig) mustStartPoll(now time.Time) *hold.Poll {
	r.t.Helper()
	poll, wait := r.hold.NextPoll(now)
	if poll == nil {
		r.t.Fatalf("got no poll and a wait of %v, want a poll", wait)
	}
	return poll
}

func (r *rig) wantNoPollDue(now time.Time) {
	r.t.Helper()
	poll, _ := r.hold.NextPoll(now)
	wantEqual(r.t, "due poll", poll, nil)
}

func (r *rig) wantNextStepToWait() {
	r.t.Helper()
	wantEqual(r.t, "verdict on the next step", r.hold.Judge(), hold.Wait)
}

func (r *rig) wantNextStepAllowed() {
	r.t.Helper()
	wantEqual(r.t, "verdict on the next step", r.hold.Judge(), hold.Proceed)
}

package hold_test

import (
	"maps"
	"slices"
	"testing"
	"time"

	"kstate/internal/debug/hold"
	"kstate/model"
)

// A paused controller doesn't notice brokers coming and going. So once a watch reports such a change, the Hold
// polls their registrations in ZooKeeper itself. These tests check when it does so, and that the controller's
// next step waits until a fresh poll has succeeded.
//
// The rig (see rig_test.go) has brokers 1 to 4, and partition t-0 on brokers 1, 2 and 3, led by broker 1.
// Its controller moves only when told to: run lets it work until it is idle, and pauseBefore steps it up to
// the named step and leaves it paused there.
// noticeChanges delivers the watches that have fired, and runs a poll if one is due.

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
	r.mustStartPoll(r.now.Add(wait))
	r.wantNoPollDue(r.now.Add(wait))
}

func TestPollsStopWhenControllerRuns(t *testing.T) {
	r := newPollingRig(t)

	r.unpause()

	r.wantNoPollDue(r.now.Add(time.Hour))
}

// The first step after a pause waits for a fresh poll, so that poll must not wait for its turn.
func TestPollStartsAtOnceWhenPauseEnds(t *testing.T) {
	r := newPollingRig(t)

	r.resumeWithoutRunning()

	r.mustStartPoll(r.now)
}

// No broker has changed, and the controller has no work that depends on a znode.
func TestPollIsNotNeededWhileNothingIsWatched(t *testing.T) {
	r := newRig(t)
	r.pause()

	r.wantNoPollDue(r.now.Add(time.Hour))
}

func TestPollThatBeganBeforeChangeIsIgnored(t *testing.T) {
	// The last poll has found brokers 1, 2 and 3. A new one also finds broker 5, but doesn't finish yet.
	r := newPollingRig(t)
	r.startBroker(5)
	poll := r.mustStartPoll(r.now.Add(time.Second))
	poll.Read(r.world.Perform)

	// The watch reports the death of broker 3 before that poll finishes.
	r.killBroker(3)
	r.noticeChanges() // starts no poll while one is in flight
	r.hold.FinishPoll(poll, r.now)

	// The Hold has discarded the result, so it doesn't know broker 5.
	r.wantNextStepToAwaitPoll()
	wantEqual(t, "last known brokers", model.BrokerIDs(r.hold.Registrations()), []int32{1, 2, 3})
}

// A broker has departed if it has died or restarted, and the controller has not handled that yet.
func TestFailedPollCountsNoBrokerAsDeparted(t *testing.T) {
	connectionLoss := model.Result{Code: model.CodeConnectionLoss}
	success := model.OpResult{Code: model.CodeOK}
	denied := model.OpResult{Code: model.CodeNoAuth}
	secondIsDenied := model.Result{Ops: []model.OpResult{success, denied, success}}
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
				return nil // other calls succeed
			}

			r.noticeChanges()

			r.wantDepartedBrokers(4) // it was dead before the failed poll
			r.wantNextStepToAwaitPoll()
			wantEqual(t, "last known brokers", model.BrokerIDs(r.hold.Registrations()), []int32{1, 2, 3})
		})
	}
}

// The listing has a child that is not a broker ID, and broker 4, whose registration is gone when it is read.
func TestPollSkipsChildrenWithoutRegistration(t *testing.T) {
	r := newPollingRig(t)
	var readsPerCall []int
	r.world.Fault = func(call *model.Call) *model.Result {
		if call.Ops[0].Kind == model.OpChildren {
			return &model.Result{Ops: []model.OpResult{{Children: []string{"1", "2", "3", "4", "typo"}}}}
		}
		readsPerCall = append(readsPerCall, len(call.Ops))
		return nil // the read goes to ZooKeeper
	}

	r.noticeChanges()

	wantEqual(t, "registrations read, by call", readsPerCall, []int{4}) // all but "typo"
	wantEqual(t, "registered brokers", slices.Sorted(maps.Keys(r.hold.RegisteredEpochs())), []int32{1, 2, 3})
}

func TestPollIsAwaitedFromFirstSignOfDeath(t *testing.T) {
	r := newRig(t)
	requestPreferredElection(r)
	r.pauseBefore(leaderAndISRWrite)

	r.fireRegistrationWatch(2) // as if broker 2 had died

	r.wantNextStepToAwaitPoll()
}

// The controller's own list of brokers may be newer than the last poll's.
func TestPollIsRepeatedOnceControllerHasListedBrokers(t *testing.T) {
	r := newPollingRig(t)

	r.pauseBefore(zkGetChildren("/brokers/ids"))
	r.takeStep()
	r.wantNextStepToAwaitPoll()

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
	r.fireRegistrationWatch(2) // as if broker 2 had died

	r.takeStep() // ends the election event

	r.wantNextStepToAwaitPoll()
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

// wantNextStepToAwaitPoll checks that the Hold demands a new poll before it lets the controller go on.
func (r *rig) wantNextStepToAwaitPoll() {
	r.t.Helper()
	wantEqual(r.t, "verdict on the next step", r.hold.Judge(), hold.Wait)
}

func (r *rig) wantNextStepAllowed() {
	r.t.Helper()
	wantEqual(r.t, "verdict on the next step", r.hold.Judge(), hold.Proceed)
}

package hold_test

import (
	"maps"
	"slices"
	"testing"
	"time"

	"kstate/internal/debug/hold"
	"kstate/model"
)

func afterHeldDeath(t *testing.T) *rig {
	r := newRig(t)
	r.held = true
	r.kill(4)
	r.notice()
	return r
}

func TestLooksArePaced(t *testing.T) {
	r := afterHeldDeath(t)
	poll, wait := r.NextPoll(r.now)
	if poll != nil || wait <= 0 {
		t.Fatalf("right after a look: %+v in %v", poll, wait)
	}
	r.now = r.now.Add(wait)
	poll, _ = r.NextPoll(r.now)
	if poll == nil {
		t.Fatal("no look is due after the wait")
	}
	second, _ := r.NextPoll(r.now)
	wantEqual(t, "while one is under way", second, nil)
	poll.Read(r.world.Perform)
	r.FinishPoll(poll, r.now)

	r.held = false
	poll, _ = r.NextPoll(r.now.Add(time.Hour))
	wantEqual(t, "without a hold", poll, nil)
	r.Release(hold.ByKeypress)
	if poll, _ := r.NextPoll(r.now); poll == nil {
		t.Error("a step waits for a look that is not due")
	}
}

func TestLookIsNotNeededWhileNothingIsWatched(t *testing.T) {
	r := newRig(t)
	r.held = true
	poll, _ := r.NextPoll(r.now.Add(time.Hour))
	wantEqual(t, "the look", poll, nil)
}

func TestLookThatBeganBeforeAChangeIsIgnored(t *testing.T) {
	r := afterHeldDeath(t)
	r.start(5)
	poll, _ := r.NextPoll(r.now.Add(time.Second))
	poll.Read(r.world.Perform)
	r.kill(3)
	r.notice()
	r.FinishPoll(poll, r.now)
	wantEqual(t, "verdict", r.Judge(), hold.Wait)
	wantEqual(t, "brokers", model.BrokerIDs(r.Registrations()), []int32{1, 2, 3})
}

func TestLookThatFailsTakesNoBrokerForGone(t *testing.T) {
	for name, c := range map[string]struct {
		op     model.OpKind
		result model.Result
	}{
		"the list":          {model.OpChildren, model.Result{Code: model.CodeConnectionLoss}},
		"all registrations": {model.OpGet, model.Result{Code: model.CodeConnectionLoss}},
		"one registration":  {model.OpGet, model.Result{Ops: []model.OpResult{{}, {Code: model.CodeNoAuth}, {}}}},
	} {
		r := afterHeldDeath(t)
		r.world.Fault = func(call *model.Call) *model.Result {
			if call.Ops[0].Kind == c.op {
				return &c.result
			}
			return nil
		}
		r.wantGone(4)
		wantEqual(t, name+": verdict", r.Judge(), hold.Wait)
		wantEqual(t, name+": last known", model.BrokerIDs(r.Registrations()), []int32{1, 2, 3})
	}
}

func TestLookLeavesOutWhatIsNoRegistration(t *testing.T) {
	r := afterHeldDeath(t)
	r.world.Fault = func(call *model.Call) *model.Result {
		if call.Ops[0].Kind == model.OpChildren {
			return &model.Result{Ops: []model.OpResult{{Children: []string{"1", "2", "3", "4", "typo"}}}}
		}
		wantEqual(t, "registrations read", len(call.Ops), 4)
		return nil
	}
	r.notice()
	wantEqual(t, "registered", slices.Sorted(maps.Keys(r.RegisteredEpochs())), []int32{1, 2, 3})
}

func TestLookIsAwaitedFromTheFirstSignOfADeath(t *testing.T) {
	r := newRig(t)
	askPreferred(r)
	r.holdAt(stateWrite)
	r.accept(&model.WatchFired{Kind: model.NodeDeleted, Path: model.BrokerIDPath(2)})
	wantEqual(t, "verdict", r.Judge(), hold.Wait)
}

func TestLookIsRepeatedOnceTheControllerHasListedTheBrokers(t *testing.T) {
	r := afterHeldDeath(t)
	for _, want := range []hold.Verdict{hold.Wait, hold.Proceed} { // after the list, and after the registrations
		r.holdAt("call")
		step := r.engine.At()
		r.Take(step, r.perform(step))
		wantEqual(t, "after "+step.String(), r.Judge(), want)
	}
}

// The watch on a broker's registration can fire before the one that queues the BrokerChange event.
func TestPollIsStillAwaitedAfterAnUnrelatedEvent(t *testing.T) {
	r := newRig(t)
	askPreferred(r)
	r.holdAt("end")
	r.accept(&model.WatchFired{Kind: model.NodeDeleted, Path: model.BrokerIDPath(2)})

	end := r.engine.At()
	r.Take(end, r.perform(end))

	wantEqual(t, "verdict", r.Judge(), hold.Wait)
}

package hold_test

import (
	"testing"

	"kstate/engine"
	"kstate/internal/debug/hold"
	"kstate/model"
)

func TestTimerDropsOnlyRequestsThatCanLoseRecords(t *testing.T) {
	beforeAnotherElection := func(r *rig) {
		killLastInSync(r)
		r.notice()
		r.elect(1, model.PreferredElection, t0)
	}
	for name, c := range map[string]struct {
		cause  func(*rig)
		at     string
		drops  bool
		leader int32
	}{
		"unclean, queued":                  {askUnclean, "begin", true, model.NoLeader},
		"unclean, chosen":                  {askUnclean, stateWrite, true, model.NoLeader},
		"unclean, written":                 {askUnclean, "send", false, 2},
		"preferred, queued":                {askPreferred, "begin", false, 2},
		"preferred, chosen":                {askPreferred, stateWrite, false, 2},
		"unclean by the topic's setting":   {killLastInSync, stateWrite, false, 2},
		"the same, with a request waiting": {beforeAnotherElection, stateWrite, false, 2},
		"a reassignment":                   {askMove, "begin", false, 1},
	} {
		t.Run(name, func(t *testing.T) {
			r := newRig(t)
			c.cause(r)
			r.holdAt(c.at)
			wantEqual(t, "a drop is announced", r.DropsUnattended(), c.drops)
			r.end(hold.Unattended)
			wantEqual(t, "dropped", r.outcome != nil, c.drops)
			wantEqual(t, "leader", r.state().Leader, c.leader)
		})
	}
}

func TestTimerDropsAChangeThatWillElectUncleanly(t *testing.T) {
	for _, elects := range []bool{false, true} {
		r := newRig(t, func(_ *engine.Config, opt *hold.Options) {
			opt.ElectsUncleanly = func() bool { return elects }
		})
		askMove(r)
		r.holdAt("begin")
		r.Release(hold.Unattended)
		wantEqual(t, "a drop is due", r.IsDropDue(), elects)
	}
}

func TestKeyTakesWhatTheTimerWouldDrop(t *testing.T) {
	r := newRig(t)
	askUnclean(r)
	r.holdAt(stateWrite)
	r.end(hold.ByKeypress)
	r.wantState(2, 2)

	r = steppedUpTo(t, beforeLogsGo)
	r.end(hold.ByKeypress)
	wantEqual(t, "the topic exists", r.engine.View().KnowsTopic("t"), false)
}

func TestQuittingDropsOnlyAHeldStep(t *testing.T) {
	quit := func(what string, r *rig, want hold.Verdict) {
		r.notice()
		r.Release(hold.ByResigning)
		wantEqual(t, what, r.Judge(), want)
	}
	r := newRig(t)
	r.held = true
	quit("idle", r, hold.Proceed)
	r.held = false
	askMove(r)
	quit("running", r, hold.Proceed)
	r.held = true
	quit("held", r, hold.Wait)

	r = newRig(t, inLab)
	askMove(r)
	r.held = true
	quit("held in the lab", r, hold.Proceed)
}

func outdatedFailover(r *rig) {
	r.kill(1)
	r.holdAt(stateWrite)
	r.kill(2)
	r.notice()
}

func TestLabShowsAnOutdatedStepAndTakesIt(t *testing.T) {
	r := newRig(t, inLab)
	outdatedFailover(r)
	wantEqual(t, "outdated", r.Outdated() != nil, true)
	wantEqual(t, "verdict", r.Judge(), hold.Proceed)
}

func TestOutdatedStepStopsWhileTheOperatorIsThere(t *testing.T) {
	r := newRig(t)
	r.end(hold.Unattended) // an earlier hold
	outdatedFailover(r)
	wantEqual(t, "during the hold", r.Judge(), hold.Stop)
	r.end(hold.ByKeypress)
	wantEqual(t, "after a key", r.Judge(), hold.Stop)
	r.wantState(1, 1, 2, 3)
}

func TestDropByKeyNeedsAReason(t *testing.T) {
	heldAt := func(next string) func(*rig) {
		return func(r *rig) {
			askPreferred(r)
			r.holdAt(next)
		}
	}
	writtenBeforeStepped := func(r *rig) {
		heldAt("send")(r)
		r.markStepped("t")
	}
	outdatedAdmission := func(r *rig) {
		r.isolateLeader()
		r.admit(1, 2)
		r.holdAt(stateWrite)
		r.restart(2)
	}
	for name, c := range map[string]struct {
		prepare func(*rig)
		abandon bool
		refusal string
	}{
		"a current step":           {heldAt(stateWrite), false, "not outdated"},
		"an outdated step":         {outdatedAdmission, false, ""},
		"a stepped deletion":       {writtenBeforeStepped, false, ""},
		"abandoning no request":    {outdatedAdmission, true, "not working on"},
		"abandoning a written one": {heldAt("send"), true, "too late"},
	} {
		r := newRig(t)
		c.prepare(r)
		r.notice()
		refusal := ""
		if err := r.RequestDrop(model.DropStep{Abandon: c.abandon}); err != nil {
			refusal = err.Error()
		}
		wantPhrase(t, name, refusal, c.refusal)
		wantEqual(t, name+": a drop is due", r.IsDropDue(), c.refusal == "")
	}
}

func TestDropOfASteppedDeletionByEachExit(t *testing.T) {
	for exit, why := range map[hold.Exit]string{
		hold.ByKeypress: "you asked", hold.Unattended: "ended automatically", hold.ByResigning: "is resigning", hold.ByLosingRole: "lost the controller role",
	} {
		r := steppedUpTo(t, stateWrite)
		r.Release(exit)
		if exit == hold.ByKeypress {
			wantEqual(t, "the refusal", r.RequestDrop(model.DropStep{Abandon: true}), nil)
		}
		in := r.BeginDrop().Input
		wantPhrase(t, "why", in.Why, why)
		wantEqual(t, why+": abandons", in.Abandons, "the deletion of t")
		wantEqual(t, why+": pauses again", in.Pauses, exit == hold.ByKeypress)
		// The next controller completes the deletion, so "no" would be a lie.
		wantEqual(t, why+": clients are told no", in.Refuse != nil, exit != hold.ByLosingRole)
	}
}

func TestDropSparesTheOtherRequestsOfClients(t *testing.T) {
	r := newRig(t)
	r.create("u", 1, 2)
	r.move(1, 4)
	r.move(2, 4)
	r.moveAll(3, moveTo(u0, 4))
	r.elect(4, model.UncleanElection, t0)
	r.moveAll(5|hold.OperatorRequestBit, moveTo(u0, 3))
	r.admit(1, 2)
	r.holdAt("begin")
	wantEqual(t, "the refusal", r.RequestDrop(model.DropStep{Abandon: true}), nil)
	wantEqual(t, "spared", r.BeginDrop().Input.Spare, []uint64{3, 4})
}

func TestDropWithdrawsNoDeletionOfAClient(t *testing.T) {
	r := newRig(t)
	r.create("u", 4)
	r.mark("t")
	r.holdAt(stateWrite)
	r.markStepped("u")
	r.end(hold.Unattended)
	wantEqual(t, "the client's topic exists", r.engine.View().KnowsTopic("t"), false)
	wantEqual(t, "the operator's topic exists", r.engine.View().KnowsTopic("u"), true)
}

func TestQuittingDoesNotDropADrop(t *testing.T) {
	r := steppedUpTo(t, beforeLogsGo)
	r.Release(hold.Unattended)
	r.BeginDrop()
	r.Release(hold.ByResigning)
	wantEqual(t, "another drop is due", r.IsDropDue(), false)
}

func TestDropWithdrawsADeletionOnce(t *testing.T) {
	r := steppedUpTo(t, beforeLogsGo)
	r.remove(model.DeleteTopicPath("t"))
	r.notice()
	r.Release(hold.Unattended)
	wantEqual(t, "withdrawn", r.BeginDrop().Input.Withdraw.Deletions, []string{"t"})
}

func TestJudgeChecksOnlyWritesOnceAllWorkWasFoundSafe(t *testing.T) {
	r := newRig(t)
	askPreferred(r)
	r.holdAt("begin")
	r.kill(4)
	r.notice()
	r.Release(hold.ByKeypress)
	r.held = false
	r.runTo("elect")

	r.kill(2) // the preferred replica
	r.run()

	wantPhrase(t, "the step that is not taken", r.engine.At().String(), stateWrite)
	wantEqual(t, "verdict", r.Judge(), hold.Stop)
}

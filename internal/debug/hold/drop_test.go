package hold_test

import (
	"fmt"
	"testing"

	"kstate/engine"
	"kstate/internal/debug/hold"
	"kstate/model"
)

// These tests check whether the pending step is taken or dropped when a pause ends (see the table in doc.go).
// Dropping a step means starting a new controller epoch instead of taking it. A step is outdated if the cluster
// has changed so that it would do harm. A stepped deletion is one that the operator requests during a pause.
//
// The tests use the rig in rig_test.go, which starts with brokers 1 to 4 and t-0 on brokers 1, 2 and 3.
// pauseBefore steps the controller up to the named step, and leaves it paused there.

func TestTimerDropsOnlyRequestsThatCanLoseRecords(t *testing.T) {
	killLastInSyncThenRequestPreferred := func(r *rig) {
		killLastInSync(r)
		r.noticeChanges()
		r.clientRequestsElection(model.PreferredElection, t0)
	}
	tests := []struct {
		name        string
		cause       func(*rig)
		pauseBefore string
		wantDrop    bool
		wantLeader  int32
	}{
		{
			name:  "requested unclean election is queued",
			cause: requestUncleanElection, pauseBefore: startOfEvent,
			wantDrop: true, wantLeader: model.NoLeader,
		},
		{
			name:  "requested unclean election has chosen a leader",
			cause: requestUncleanElection, pauseBefore: leaderAndISRWrite,
			wantDrop: true, wantLeader: model.NoLeader,
		},
		{
			name:  "requested unclean election is already written",
			cause: requestUncleanElection, pauseBefore: nextRequestToBroker,
			wantLeader: 2,
		},
		{
			name:  "preferred election is queued",
			cause: requestPreferredElection, pauseBefore: startOfEvent,
			wantLeader: 2,
		},
		{
			name:  "preferred election has chosen a leader",
			cause: requestPreferredElection, pauseBefore: leaderAndISRWrite,
			wantLeader: 2,
		},
		{
			name:  "unclean election by config",
			cause: killLastInSync, pauseBefore: leaderAndISRWrite,
			wantLeader: 2,
		},
		{
			name:  "unclean election by config, with a request queued",
			cause: killLastInSyncThenRequestPreferred, pauseBefore: leaderAndISRWrite,
			wantLeader: 2,
		},
		{
			name:  "reassignment is queued",
			cause: requestReassignment, pauseBefore: startOfEvent,
			wantLeader: 1,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			r := newRig(t)
			tt.cause(r)
			r.pauseBefore(tt.pauseBefore)
			wantEqual(t, "DropsUnattended", r.hold.DropsUnattended(), tt.wantDrop)

			r.resumeByTimer()

			wantEqual(t, "a step was dropped", r.dropOutcome != nil, tt.wantDrop)
			wantEqual(t, "leader of t-0 in ZooKeeper", r.storedState().Leader, tt.wantLeader)
		})
	}
}

func TestTimerDropsChangeThatWillElectUncleanly(t *testing.T) {
	for _, electsUncleanly := range []bool{false, true} {
		t.Run(fmt.Sprint("ElectsUncleanly=", electsUncleanly), func(t *testing.T) {
			r := newRig(t, func(_ *engine.Config, opt *hold.Options) {
				opt.ElectsUncleanly = func() bool { return electsUncleanly }
			})
			r.clientReassignsT0To(4, 2)
			r.pauseBefore(startOfEvent)

			r.hold.Release(hold.Unattended)

			wantEqual(t, "IsDropDue", r.hold.IsDropDue(), electsUncleanly)
		})
	}
}

func TestKeypressTakesStepThatTimerWouldDrop(t *testing.T) {
	t.Run("unclean election", func(t *testing.T) {
		r := newRig(t)
		requestUncleanElection(r)
		r.pauseBefore(leaderAndISRWrite)

		r.resumeByKeypress()

		r.wantLeaderAndISR(2, []int32{2})
	})

	t.Run("stepped deletion", func(t *testing.T) {
		r := newRig(t)
		r.operatorRequestsSteppedDeletion("t")
		r.pauseBefore(startOfLogDeletion)

		r.resumeByKeypress()

		wantEqual(t, "t exists", r.engine.View().KnowsTopic("t"), false)
	})
}

func TestQuittingDropsOnlyHeldStep(t *testing.T) {
	const noDrop, dropIsDue = hold.Proceed, hold.Wait
	verdictAfterQuitting := func(r *rig) hold.Verdict {
		r.noticeChanges()
		r.hold.Release(hold.ByResigning)
		return r.hold.Judge()
	}

	r := newRig(t)
	r.pause()
	wantEqual(t, "paused without work", verdictAfterQuitting(r), noDrop)

	r.unpause()
	r.clientReassignsT0To(4, 2)
	wantEqual(t, "running with work", verdictAfterQuitting(r), noDrop)

	r.pause()
	wantEqual(t, "paused with work", verdictAfterQuitting(r), dropIsDue)

	lab := newRig(t, inLab)
	requestReassignment(lab)
	lab.pause()
	wantEqual(t, "paused with work in the lab", verdictAfterQuitting(lab), noDrop)
}

// pauseAtOutdatedElection pauses the controller before it makes broker 2 the leader, and kills that broker.
func (r *rig) pauseAtOutdatedElection() {
	r.killBroker(1)
	r.pauseBefore(leaderAndISRWrite)
	r.killBroker(2)
	r.noticeChanges()
}

func TestLabShowsOutdatedStepButTakesIt(t *testing.T) {
	r := newRig(t, inLab)

	r.pauseAtOutdatedElection()

	wantEqual(t, "the step is outdated", r.hold.Outdated() != nil, true)
	wantEqual(t, "verdict", r.hold.Judge(), hold.Proceed)
}

func TestOutdatedStepStopsWhileOperatorIsPresent(t *testing.T) {
	r := newRig(t)
	r.resumeByTimer() // the operator's absence from an earlier pause must not count

	r.pauseAtOutdatedElection()
	wantEqual(t, "verdict during the pause", r.hold.Judge(), hold.Stop)

	r.resumeByKeypress()
	wantEqual(t, "verdict after a keypress", r.hold.Judge(), hold.Stop)
	r.wantLeaderAndISR(1, []int32{1, 2, 3})
}

func TestRequestDropNeedsReason(t *testing.T) {
	unwrittenElection := func(r *rig) {
		requestPreferredElection(r)
		r.pauseBefore(leaderAndISRWrite)
	}
	writtenElection := func(r *rig) {
		requestPreferredElection(r)
		r.pauseBefore(nextRequestToBroker)
	}
	steppedDeletion := func(r *rig) {
		writtenElection(r)
		r.operatorRequestsSteppedDeletion("t")
	}
	outdatedISRChange := func(r *rig) {
		r.shrinkISRToLeader()
		r.leaderProposesISR(1, 2)
		r.pauseBefore(leaderAndISRWrite)
		r.restartBroker(2)
	}
	tests := []struct {
		name    string
		prepare func(*rig)
		abandon bool
		wantErr string // empty if the drop is allowed
	}{
		{name: "current step", prepare: unwrittenElection, wantErr: "not outdated"},
		{name: "outdated step", prepare: outdatedISRChange},
		{name: "stepped deletion", prepare: steppedDeletion},
		{name: "abandoning without a request", prepare: outdatedISRChange, abandon: true, wantErr: "not working on"},
		{name: "abandoning a written election", prepare: writtenElection, abandon: true, wantErr: "too late"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			r := newRig(t)
			tt.prepare(r)
			r.noticeChanges()

			err := r.hold.RequestDrop(model.DropStep{Abandon: tt.abandon})

			gotErr := ""
			if err != nil {
				gotErr = err.Error()
			}
			wantPhrase(t, "error", gotErr, tt.wantErr)
			wantEqual(t, "IsDropDue", r.hold.IsDropDue(), tt.wantErr == "")
		})
	}
}

func TestDropOfSteppedDeletionDependsOnExit(t *testing.T) {
	tests := []struct {
		name             string
		exit             hold.Exit
		operatorAbandons bool
		wantWhy          string
		wantPause        bool // in the new epoch
		wantRejection    bool // of clients that wait for the deletion
	}{
		{
			name: "keypress", exit: hold.ByKeypress, operatorAbandons: true,
			wantWhy: "you asked", wantPause: true, wantRejection: true,
		},
		{name: "timer", exit: hold.Unattended, wantWhy: "ended automatically", wantRejection: true},
		{name: "quitting", exit: hold.ByResigning, wantWhy: "is resigning", wantRejection: true},
		// The next controller completes the deletion, so a rejection would be false.
		{name: "losing the role", exit: hold.ByLosingRole, wantWhy: "lost the controller role"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			r := newRig(t)
			r.operatorRequestsSteppedDeletion("t")
			r.pauseBefore(leaderAndISRWrite)
			r.hold.Release(tt.exit)
			if tt.operatorAbandons {
				r.mustRequestDrop(model.DropStep{Abandon: true})
			}

			got := r.hold.BeginDrop().Input

			wantPhrase(t, "Why", got.Why, tt.wantWhy)
			wantEqual(t, "Abandons", got.Abandons, "the deletion of t")
			wantEqual(t, "Pauses", got.Pauses, tt.wantPause)
			wantEqual(t, "Refuse is set", got.Refuse != nil, tt.wantRejection)
		})
	}
}

func TestDropSparesUnrelatedClientRequests(t *testing.T) {
	r := newRig(t)
	r.createTopic("u", onBrokers(1, 2))
	r.clientReassignsT0To(4) // the request to abandon
	r.clientReassignsT0To(4) // its retry
	otherReassignment := r.clientSends(reassignment(moveTo(u0, 4)))
	election := r.clientRequestsElection(model.UncleanElection, t0)
	r.operatorSends(reassignment(moveTo(u0, 3)))
	r.leaderProposesISR(1, 2)
	r.pauseBefore(startOfEvent)

	r.mustRequestDrop(model.DropStep{Abandon: true})

	wantEqual(t, "spared requests", r.hold.BeginDrop().Input.Spare, []uint64{otherReassignment, election})
}

func TestDropWithdrawsOperatorsDeletionButNotClients(t *testing.T) {
	r := newRig(t)
	r.createTopic("u", onBrokers(4))
	r.clientMarksForDeletion("t")
	r.pauseBefore(leaderAndISRWrite)
	r.operatorRequestsSteppedDeletion("u")

	r.resumeByTimer()

	wantEqual(t, "the client's topic exists", r.engine.View().KnowsTopic("t"), false)
	wantEqual(t, "the operator's topic exists", r.engine.View().KnowsTopic("u"), true)
}

func TestQuittingDuringDropSchedulesNoSecondDrop(t *testing.T) {
	r := newRig(t)
	r.operatorRequestsSteppedDeletion("t")
	r.pauseBefore(startOfLogDeletion)
	r.hold.Release(hold.Unattended)
	r.hold.BeginDrop()

	r.hold.Release(hold.ByResigning)

	wantEqual(t, "IsDropDue", r.hold.IsDropDue(), false)
}

// There are two reasons to withdraw this deletion: it is stepped, and its znode has been removed.
func TestDropWithdrawsDeletionOnce(t *testing.T) {
	r := newRig(t)
	r.operatorRequestsSteppedDeletion("t")
	r.pauseBefore(startOfLogDeletion)
	r.deleteZnode(model.DeleteTopicPath("t"))
	r.noticeChanges()

	r.hold.Release(hold.Unattended)

	wantEqual(t, "withdrawn deletions", r.hold.BeginDrop().Input.Withdraw.Deletions, []string{"t"})
}

func TestJudgeChecksOnlyWritesOnceAllWorkWasFoundSafe(t *testing.T) {
	// An unrelated broker dies during the pause. The election is still safe, and goes ahead.
	r := newRig(t)
	requestPreferredElection(r)
	r.pauseBefore(startOfEvent)
	r.killBroker(4)
	r.noticeChanges()
	r.hold.Release(hold.ByKeypress)
	r.unpause()
	r.runUpTo("elect")

	r.killBroker(2) // the preferred replica
	r.run()

	wantPhrase(t, "the step that is not taken", r.engine.At().String(), leaderAndISRWrite)
	wantEqual(t, "verdict", r.hold.Judge(), hold.Stop)
}

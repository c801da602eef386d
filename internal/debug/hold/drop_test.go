package hold_test

import (
	"testing"

	"kstate/engine"
	"kstate/internal/debug/hold"
	"kstate/model"
)

// These tests check whether the controller's next step is taken or dropped when a pause ends: by a keypress,
// by the pause's timer, or because the operator quits (see the table in doc.go).
//
//	outdated   The cluster has changed during the pause, so that the step would do harm.
//	stepped    Describes a topic deletion that the operator requested during a pause.
//	held       Describes the next step of a paused controller.
//	lab        kstate's simulated cluster. No real data is at stake there, so outdated steps are taken.
//	verdict    What Hold.Judge says about the step: Proceed takes it, Stop leaves the decision to the operator,
//	           and Wait means that a drop or a read of ZooKeeper must come first.
//
// The rig (see rig_test.go) has brokers 1 to 4, and partition t-0 on brokers 1, 2 and 3, led by broker 1.
// Its controller moves only when told to: run lets it work until it is idle, and pauseBefore steps it up to
// the named step and leaves it paused there. noticeChanges lets the Hold see what has just happened.
// The resumeBy methods end the pause and let the controller run, so a drop is carried out. The announce methods
// only tell the Hold how the pause ends, so a drop is merely scheduled.

// An unclean election needs the operator's confirmation if somebody requested it, but not if the topic's config
// calls for it. An election that goes ahead makes broker 2 the leader. One that is dropped leaves t-0 offline.
func TestTimerDropsOnlyRequestsThatCanLoseRecords(t *testing.T) {
	killLastInSyncThenRequestPreferred := func(r *rig) {
		killLastInSync(r)
		r.noticeChanges()
		r.clientRequestsElection(model.PreferredElection, t0)
	}
	tests := []struct {
		name        string
		cause       func(*rig) // gives the controller work
		pauseBefore string
		wantDrop    bool
		wantLeader  int32
	}{
		{
			name:        "requested unclean election is queued",
			cause:       requestUncleanElection,
			pauseBefore: startOfEvent,
			wantDrop:    true,
			wantLeader:  model.NoLeader,
		},
		{
			name:        "requested unclean election has chosen a leader",
			cause:       requestUncleanElection,
			pauseBefore: leaderAndISRWrite,
			wantDrop:    true,
			wantLeader:  model.NoLeader,
		},
		{
			name:        "requested unclean election is already written",
			cause:       requestUncleanElection,
			pauseBefore: nextRequestToBroker,
			wantLeader:  2,
		},
		{
			name:        "preferred election is queued",
			cause:       requestPreferredElection,
			pauseBefore: startOfEvent,
			wantLeader:  2,
		},
		{
			name:        "preferred election has chosen a leader",
			cause:       requestPreferredElection,
			pauseBefore: leaderAndISRWrite,
			wantLeader:  2,
		},
		{
			name:        "unclean election by config",
			cause:       killLastInSync,
			pauseBefore: leaderAndISRWrite,
			wantLeader:  2,
		},
		{
			name:        "unclean election by config, with a request queued",
			cause:       killLastInSyncThenRequestPreferred,
			pauseBefore: leaderAndISRWrite,
			wantLeader:  2,
		},
		{
			name:        "reassignment is queued",
			cause:       requestReassignment,
			pauseBefore: startOfEvent,
			wantLeader:  1, // there is no election
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			r := newRig(t)
			tt.cause(r)
			r.pauseBefore(tt.pauseBefore)
			wantEqual(t, "the Hold predicts that a timeout drops the step", r.hold.DropsUnattended(), tt.wantDrop)

			r.resumeByTimer()

			wantEqual(t, "a step was dropped", r.hasDroppedStep(), tt.wantDrop)
			wantEqual(t, "leader of t-0 in ZooKeeper", r.storedState().Leader, tt.wantLeader)
		})
	}
}

// Some of the operator's changes take several requests. Options.ElectsUncleanly tells the Hold that one of
// the later requests will be an unclean election.
func TestTimerDropsChangeThatWillElectUncleanly(t *testing.T) {
	tests := []struct {
		name                      string
		electsUncleanly, wantDrop bool
	}{
		{name: "no unclean election follows"},
		{name: "unclean election follows", electsUncleanly: true, wantDrop: true},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			r := newRig(t, func(_ *engine.Config, opt *hold.Options) {
				opt.ElectsUncleanly = func() bool { return tt.electsUncleanly }
			})
			r.clientReassignsT0To(4, 2)
			r.pauseBefore(startOfEvent)

			r.announceTimeout()

			wantEqual(t, "a drop is scheduled", r.hold.IsDropDue(), tt.wantDrop)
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
	t.Run("paused with work", func(t *testing.T) {
		r := newRig(t)
		r.clientReassignsT0To(4, 2)
		r.pause()
		r.noticeChanges()

		r.announceQuit()

		wantEqual(t, "a drop is scheduled", r.hold.IsDropDue(), true)
		wantEqual(t, "verdict", r.hold.Judge(), hold.Wait)
	})

	t.Run("paused without work", func(t *testing.T) {
		r := newRig(t)
		r.pause()
		r.noticeChanges()

		r.announceQuit()

		wantEqual(t, "verdict", r.hold.Judge(), hold.Proceed)
	})

	t.Run("running with work", func(t *testing.T) {
		r := newRig(t)
		r.clientReassignsT0To(4, 2)
		r.noticeChanges()

		r.announceQuit()

		wantEqual(t, "verdict", r.hold.Judge(), hold.Proceed)
	})

	t.Run("paused with work in the lab", func(t *testing.T) {
		r := newRig(t, inLab)
		r.clientReassignsT0To(4, 2)
		r.pause()
		r.noticeChanges()

		r.announceQuit()

		wantEqual(t, "verdict", r.hold.Judge(), hold.Proceed)
	})
}

// pauseAtOutdatedElection pauses the controller before it makes broker 2 the leader, and kills that broker.
func (r *rig) pauseAtOutdatedElection() {
	r.killBroker(1)
	r.pauseBefore(leaderAndISRWrite)
	r.killBroker(2)
	r.noticeChanges()
}

// The lab's brokers are simulated, so the controller may do there what Kafka's would.
func TestLabShowsOutdatedStepButTakesIt(t *testing.T) {
	r := newRig(t, inLab)

	r.pauseAtOutdatedElection()

	wantEqual(t, "the step is outdated", r.hold.Outdated() != nil, true)
	wantEqual(t, "verdict", r.hold.Judge(), hold.Proceed)
}

func TestOutdatedStepStopsWhileOperatorIsPresent(t *testing.T) {
	r := newRig(t)

	// An earlier pause has timed out. The operator's absence from that one must not count.
	r.pause()
	r.resumeByTimer()

	r.pauseAtOutdatedElection()
	wantEqual(t, "verdict during the pause", r.hold.Judge(), hold.Stop)

	r.resumeByKeypress()
	wantEqual(t, "verdict after a keypress", r.hold.Judge(), hold.Stop)
	r.wantLeaderAndISR(1, []int32{1, 2, 3})
}

// When a pause ends, the Hold reviews all the work ahead. If that is safe, it checks only ZooKeeper writes from
// then on. So a later change stops the controller at its next write, and no earlier.
func TestJudgeChecksOnlyWritesOnceAllWorkWasFoundSafe(t *testing.T) {
	// An unrelated broker dies while the election of broker 2 is paused.
	r := newRig(t)
	requestPreferredElection(r)
	r.pauseBefore(startOfEvent)
	r.killBroker(4)
	r.noticeChanges()

	// A keypress ends the pause. The election is still safe, and runs until it is about to choose the leader.
	r.resumeWithoutRunning()
	r.runUpTo(electionOf(t0))

	r.killBroker(2)
	r.run()

	wantPhrase(t, "the step at which the controller stops", r.engine.At().String(), leaderAndISRWrite)
	wantEqual(t, "verdict", r.hold.Judge(), hold.Stop)
}

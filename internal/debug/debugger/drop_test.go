package debugger_test

import (
	"testing"

	"kstate/model"
)

// A paused controller's pending step becomes outdated if the cluster changes so that the step would do
// harm. On a real cluster, such a step is dropped: the controller starts a new epoch instead of taking it.
// So epoch 2 means that a step was dropped, and wantLeader shows whether the election of t0-0 was written.
//
// The cases are scripts: lists of actions and checks, as explained in rig_test.go.

var (
	// pauseBeforeUncleanElection pauses before the write that makes broker 1 the leader. Broker 0 is
	// down, and alone in the ISR.
	pauseBeforeUncleanElection = inOrder(
		killBroker(1), killBroker(2), killBroker(0), startBroker(1), wantLeader(model.NoLeader),
		pause, request(&model.ElectLeaders{Type: model.UncleanElection}), stepTo(t0StateWrite),
	)

	// pauseBeforePreferredElection pauses before the write that makes broker 2 the leader, in place of 0.
	pauseBeforePreferredElection = inOrder(
		reassign(t0Partition, 2, 0, 1),
		pause, clientRequestsElection, stepTo(t0StateWrite),
	)

	// In outdatedUncleanElection, the in-sync replica returns during the pause.
	outdatedUncleanElection = inOrder(
		pauseBeforeUncleanElection, startBroker(0), waitASecond,
		wantOutdated(model.Outdated{Change: "broker 0 is back", Cost: "lose records from t0-0"}),
	)

	// In outdatedPreferredElection, the chosen leader dies during the pause.
	outdatedPreferredElection = inOrder(
		pauseBeforePreferredElection, killBroker(2), waitASecond,
		wantOutdated(model.Outdated{Change: "broker 2 is down", Cost: "leave t0-0 without a working leader"}),
	)

	wantNotOutdated = wantFrame("a pause at a step that isn't outdated", func(f *model.Frame) bool {
		return isPausedAtStep(f) && f.Outdated == nil
	})
)

func wantOutdated(want model.Outdated) action {
	return func(r *rig) {
		if got := r.frame().Outdated; got == nil || *got != want {
			r.t.Fatalf("got Outdated %+v, want %+v", got, want)
		}
	}
}

func TestPauseEndsAtUpToDateStep(t *testing.T) {
	scripts{
		"resuming takes the step": {
			pauseBeforeUncleanElection, wantNotOutdated,
			resume, waitASecond,
			wantLeader(1), wantEpoch(1),
		},
		"timeout takes a preferred election": {
			pauseBeforePreferredElection, exceedPauseLimit,
			wantLeader(2), wantEpoch(1),
		},
		"timeout drops an unclean election": {
			pauseBeforeUncleanElection, exceedPauseLimit,
			wantLeader(model.NoLeader), wantEpoch(2),
			wantNotice("The request for the unclean election of t0-0 was discarded"),
		},
		"quitting drops the step": {
			pauseBeforePreferredElection, startResigning, waitASecond,
			wantLeader(0),
		},
		"quitting in slow motion drops the step": {
			pauseBeforePreferredElection, startSlowMotion, startResigning, waitASecond,
			wantLeader(0),
		},
		"losing the controller role drops the step": {
			pauseBeforePreferredElection, loseRole, waitASecond,
			wantLeader(0),
		},
		"unrelated change is no reason to drop the step": {
			pauseBeforePreferredElection, startBroker(7), waitASecond, wantNotOutdated,
			dropStep, wantNotice("the step is not outdated"),
			exceedPauseLimit, wantLeader(2), wantEpoch(1),
		},
	}.run(t, model.ControlMode, withDeadManFlag)
}

func TestPauseEndsAtOutdatedStep(t *testing.T) {
	scripts{
		"neither stepping nor resuming takes it": {
			outdatedUncleanElection,
			stepBy(model.EffectGrain), waitASecond,
			resume, waitASecond,
			wantLeader(model.NoLeader), wantPausedWithPendingStep,
		},
		"operator's drop pauses the new epoch": {
			outdatedUncleanElection, dropStep, waitASecond,
			wantLeader(0), wantEpoch(2), wantPaused,
		},
		"timeout drops it and resumes": {
			outdatedPreferredElection, exceedPauseLimit,
			wantLeader(0), wantEpoch(2), wantRunning,
		},
		"change just before resuming is detected": {
			pauseBeforePreferredElection,
			stallZooKeeper, killBroker(2), resume, releaseZooKeeper, waitASecond,
			wantLeader(0), wantPausedWithPendingStep,
		},
		"step is up to date again once the change is undone": {
			outdatedUncleanElection, killBroker(0), waitASecond,
			wantNotOutdated,
		},
		"drop for another position is rejected": {
			outdatedPreferredElection, command(model.DropStep{Position: 1}),
			wantNotice("the controller has moved on"), wantEpoch(1),
		},
	}.run(t, model.ControlMode, withDeadManFlag)
}

func TestBrokerDiesDuringPausedElection(t *testing.T) {
	scripts{
		"chosen leader's death drops the step and resumes": {
			pauseBeforePreferredElection, killBroker(2), waitASecond,
			wantLeader(0), wantEpoch(2), wantRunning,
		},
		"death of a broker without replicas changes nothing": {
			startBroker(7), pauseBeforePreferredElection, killBroker(7), waitASecond,
			wantNotOutdated,
		},
	}.run(t, model.ControlMode)
}

// The lab shows what Kafka would do, however harmful.
func TestLabTakesOutdatedStep(t *testing.T) {
	scripts{
		"needless unclean election": {
			outdatedUncleanElection, stepBy(model.EffectGrain),
			wantLeader(1), wantEpoch(1),
		},
		"election of a dead broker": {
			outdatedPreferredElection, stepBy(model.EffectGrain),
			wantLeader(2), wantEpoch(1),
		},
		"not if the operator abandons it": {
			outdatedUncleanElection, abandonRequest, waitASecond,
			wantLeader(0), wantEpoch(2),
		},
	}.run(t, model.LabMode, withDeadManFlag)
}

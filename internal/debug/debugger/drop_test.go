package debugger_test

import (
	"testing"

	"kstate/model"
	"kstate/model/command"
	"kstate/model/frame"
)

// A paused controller's pending step becomes outdated if the cluster changes so that the step would do
// harm. On a real cluster, such a step is dropped: the controller starts a new epoch instead of taking it.
//
// A broker's death ends a pause at once, except at a breakpoint. So the tests in which the controller stays
// paused after one use asIfAtBreakpoint.
//
// Each case is a script: a list of actions and checks (see rig_test.go). At its start, kstate is the
// controller of brokers 0, 1 and 2, and broker 0 leads the only partition, t0-0.

var (
	asIfAtBreakpoint = func(r *rig) { r.session.TreatPauseAsBreakpoint() }

	makeBroker2Preferred = clientReassigns(t0Partition, toBrokers(2, 0, 1))

	// pauseBeforeUncleanElection pauses before the write that makes broker 1 the leader. Broker 0 is
	// down, and alone in the ISR.
	pauseBeforeUncleanElection = inOrder(
		killBroker(1), killBroker(2), killBroker(0), startBroker(1), wantLeader(model.NoLeader),
		pause, request(&model.ElectLeaders{Type: model.UncleanElection}), stepTo(t0StateWrite),
	)

	// pauseBeforePreferredElection pauses before the write that makes broker 2 the leader, in place of 0.
	pauseBeforePreferredElection = inOrder(
		makeBroker2Preferred,
		pause, clientRequestsElection, stepTo(t0StateWrite),
	)

	// In outdatedUncleanElection, the in-sync replica returns during the pause.
	outdatedUncleanElection = inOrder(
		pauseBeforeUncleanElection, startBroker(0), waitASecond,
		wantOutdated(frame.Outdated{Change: "broker 0 is back", Cost: "lose records from t0-0"}),
	)

	// In outdatedPreferredElection, the chosen leader dies during the pause.
	outdatedPreferredElection = inOrder(
		pauseBeforePreferredElection, asIfAtBreakpoint, killBroker(2), waitASecond,
		wantOutdated(frame.Outdated{Change: "broker 2 is down", Cost: "leave t0-0 without a working leader"}),
	)

	// Once an outdated unclean election is dropped, the new epoch elects the in-sync replica that is back.
	wantCleanElectionInstead = wantLeader(0)

	wantNotOutdated = wantFrame("a pause at a step that isn't outdated", func(f *frame.Frame) bool {
		return isPausedAtStep(f) && f.Pause.Outdated == nil
	})
)

func wantOutdated(want frame.Outdated) action {
	return func(r *rig) {
		if got := r.frame().Pause.Outdated; got == nil || *got != want {
			r.t.Fatalf("got Outdated %+v, want %+v", got, want)
		}
	}
}

func TestPauseEndsAtUpToDateStep(t *testing.T) {
	runScripts(t, controlMode(withDeadManFlag), scripts{
		"resuming takes the step": {
			pauseBeforeUncleanElection, wantNotOutdated,
			resume, waitASecond,
			wantLeader(1), wantSameEpoch,
		},
		"timeout takes a preferred election": {
			pauseBeforePreferredElection, exceedPauseLimit,
			wantLeader(2), wantSameEpoch,
		},
		"timeout drops an unclean election": {
			pauseBeforeUncleanElection, exceedPauseLimit,
			wantLeader(model.NoLeader), wantNewEpoch,
			wantNotice("The request for the unclean election of t0-0 was discarded"),
		},
		"quitting drops the step": {
			pauseBeforePreferredElection, startResigning, waitASecond,
			wantLeaderUnchanged,
		},
		"quitting in slow motion drops the step": {
			pauseBeforePreferredElection, startSlowMotion, startResigning, waitASecond,
			wantLeaderUnchanged,
		},
		"losing the controller role drops the step": {
			pauseBeforePreferredElection, loseRole, waitASecond,
			wantLeaderUnchanged,
		},
		"unrelated change is no reason to drop the step": {
			pauseBeforePreferredElection, startBroker(7), waitASecond, wantNotOutdated,
			dropStep, wantNotice("the step is not outdated"),
			exceedPauseLimit, wantLeader(2), wantSameEpoch,
		},
	})
}

func TestPauseEndsAtOutdatedStep(t *testing.T) {
	dropEarlierStep := execute(command.DropStep{Position: 1}) // the first record of the history, long past

	runScripts(t, controlMode(withDeadManFlag), scripts{
		"neither stepping nor resuming takes it": {
			outdatedUncleanElection,
			stepOverPhase, waitASecond,
			resume, waitASecond,
			wantLeader(model.NoLeader), wantPausedWithPendingStep,
		},
		"operator's drop pauses the new epoch": {
			outdatedUncleanElection, dropStep, waitASecond,
			wantCleanElectionInstead, wantNewEpoch, wantPaused,
		},
		"timeout drops it and resumes": {
			outdatedPreferredElection, exceedPauseLimit,
			wantLeaderUnchanged, wantNewEpoch, wantRunning,
		},
		"change just before resuming is detected": {
			pauseBeforePreferredElection,
			stallZooKeeper, killBroker(2), // kstate can't yet read which broker has died
			resume, releaseZooKeeper, waitASecond,
			wantLeaderUnchanged, wantPausedWithPendingStep,
		},
		"step is up to date again once the change is undone": {
			outdatedUncleanElection, asIfAtBreakpoint, killBroker(0), waitASecond,
			wantNotOutdated,
		},
		"drop for another position is rejected": {
			outdatedPreferredElection, dropEarlierStep,
			wantNotice("the controller has moved on"), wantSameEpoch,
		},
	})
}

// The death of a broker that has replicas ends the pause.
func TestBrokerDiesDuringPausedElection(t *testing.T) {
	runScripts(t, controlMode(), scripts{
		"chosen leader's death drops the step and resumes": {
			pauseBeforePreferredElection, killBroker(2), waitASecond,
			wantLeaderUnchanged, wantNewEpoch, wantRunning,
		},
		"death of a broker without replicas changes nothing": {
			startBroker(7), pauseBeforePreferredElection, killBroker(7), waitASecond,
			wantNotOutdated,
		},
	})
}

// The lab, a simulated cluster, shows what Kafka would do, however harmful.
func TestLabTakesOutdatedStep(t *testing.T) {
	runScripts(t, labMode(withDeadManFlag), scripts{
		"needless unclean election": {
			outdatedUncleanElection, stepOverPhase,
			wantLeader(1), wantSameEpoch,
		},
		"election of a dead broker": {
			outdatedPreferredElection, stepOverPhase,
			wantLeader(2), wantSameEpoch,
		},
		"not if the operator abandons it": {
			outdatedUncleanElection, abandonRequest, waitASecond,
			wantCleanElectionInstead, wantNewEpoch,
		},
	})
}

package audit

import (
	"fmt"
	"testing"
	"time"

	"kstate/internal/diagnose/rules"
	"kstate/internal/testkit/rounds"
	"kstate/model"
)

// These tests check that kstate tells a slow controller from one that has stopped working. They run random
// histories on a watchedCluster (watched_cluster_test.go), which has a simulated clock and a dashboard.
// To hold its controller still, they edit the brokers' registrations without letting it run.

// At no point during a working controller's reaction may the dashboard or a command blame it, or warn
// of lost records. That includes takeovers and elections that keep writing for up to two minutes.
func TestWorkingControllerIsNeverBlamed(t *testing.T) {
	t.Parallel()
	for seed := range rounds.Tiered(4, 20, 300) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			t.Parallel()
			w := newWatchedCluster(t, seed)
			commands := &commandRunner{cluster: w}
			w.afterRefresh = func() {
				w.checkNoFalseAlarm("the dashboard", w.dashboard.Concerns)
				commands.startAndResume()
			}

			// A large cluster is slow to audit, so it gets half of the seeds and fewer events.
			if seed%2 == 0 {
				w.runRandomEvents(8)
				return
			}
			w.makeLarge()
			w.runRandomEvents(3)
			w.runLongestTakeover()
		})
	}
}

func TestStoppedControllerIsBlamedUntilItMoves(t *testing.T) {
	t.Parallel()
	seeds := rounds.Tiered(10, 40, 300)

	seedsWithMissedWork := 0
	for seed := range seeds {
		w := newWatchedCluster(t, seed)
		w.runRandomEvents(w.random.IntN(5))
		w.wait(2 * time.Minute)
		broker, ok := w.randomNonControllerBroker()
		if !ok {
			continue
		}
		isLeader := w.isLeader(broker)

		checkBlameForMissedFailure(w, broker)

		// When the broker returns, the controller has work only if the broker still leads a partition.
		w.register(broker)
		w.wait(5 * time.Second)
		if !isLeader {
			w.wantControllerNotBlamed()
			continue
		}
		w.wantControllerBlamed()
		seedsWithMissedWork++

		checkSuspicionBecomesCertain(w)
		checkMoveEndsBlame(w)
	}

	if seedsWithMissedWork < seeds/2 {
		t.Errorf("only %d of %d seeds gave the controller work to miss, want at least half", seedsWithMissedWork, seeds)
	}
}

// checkBlameForMissedFailure lets a broker die. The controller must be blamed after ten seconds, but only
// if it could have elected another leader.
func checkBlameForMissedFailure(w *watchedCluster, broker int32) {
	electionIsPossible := w.isReplaceableLeader(broker)

	w.unregister(broker)
	w.wait(9 * time.Second)
	w.wantControllerNotBlamed()

	w.wait(2 * time.Second)
	if electionIsPossible {
		w.wantControllerBlamed()
	} else {
		w.wantControllerNotBlamed()
	}
}

func checkSuspicionBecomesCertain(w *watchedCluster) {
	w.wait(90 * time.Second)

	if got := w.dashboard.Concerns[0].Kind; got != rules.ControllerNotDraining {
		w.t.Fatalf("%v: the first concern is %s, want %s:\n%s",
			w.history, got, rules.ControllerNotDraining, concernsText(w.dashboard.Concerns))
	}
	w.wantMoveAsFirstFix()
}

func checkMoveEndsBlame(w *watchedCluster) {
	w.moveController()

	for _, delay := range []time.Duration{0, 5 * time.Second, 2 * time.Minute} {
		w.wait(delay)
		w.wantControllerNotBlamed()
	}
}

func TestNewControllerThatDoesNothingIsBlamedAfter30Seconds(t *testing.T) {
	t.Parallel()
	seeds := rounds.Tiered(10, 40, 300)

	seedsWithMissedWork := 0
	for seed := range seeds {
		w := newWatchedCluster(t, seed)
		w.runRandomEvents(w.random.IntN(3))
		if w.controller == nil || !w.isReplaceableLeader(w.controllerID()) {
			continue
		}
		seedsWithMissedWork++

		// The controller's broker dies, and its successor never elects new leaders.
		w.unregister(w.controllerID())
		w.stopController()
		w.electIdleController()

		w.wait(29 * time.Second)
		w.wantControllerNotBlamed()

		w.wait(2 * time.Second)
		w.wantControllerBlamed()
		w.wantMoveAsFirstFix()
	}

	if seedsWithMissedWork < seeds/3 {
		t.Errorf("only %d of %d seeds gave the controller work to miss, want at least a third", seedsWithMissedWork, seeds)
	}
}

func (w *watchedCluster) randomNonControllerBroker() (id int32, ok bool) {
	if w.controller == nil {
		return 0, false
	}
	others := model.Without(w.view().Live(), []int32{w.controllerID()})
	if len(others) == 0 {
		return 0, false
	}
	return randomElement(w.random, others), true
}

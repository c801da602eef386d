package audit

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/rules"
	"kstate/internal/testkit/rounds"
	"kstate/model"
)

// These tests check that kstate tells a slow controller from one that has stopped working. They run
// random histories on a watchedCluster (watched_cluster_test.go), which simulates a cluster with a
// clock and a dashboard. Its controller runs only when told to: w.kill and w.moveController run it,
// but w.register, w.unregister and w.wait don't.

// At no point during a working controller's reaction may the dashboard or a command blame it, or warn
// of lost records.
func TestWorkingControllerIsNeverBlamed(t *testing.T) {
	t.Parallel()
	for seed := range rounds.Tiered(4, 20, 300) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			t.Parallel()
			w := newWatchedCluster(t, seed)
			commands := &commandRunner{w: w}
			w.afterRefresh = func() {
				w.checkNoFalseAlarm("the dashboard", w.dashboard.Concerns)
				commands.advance()
			}

			w.runRandomEvents(8)
		})
	}
}

func TestStoppedControllerIsBlamedUntilItMoves(t *testing.T) {
	t.Parallel()
	seeds := rounds.Tiered(10, 40, 300)
	usefulSeeds := 0
	for seed := range seeds {
		w := newWatchedCluster(t, seed)
		w.runRandomEvents(w.random.IntN(5))
		w.wait(2 * time.Minute)
		broker, ok := w.randomNonControllerBroker()
		if !ok {
			continue
		}
		leads, replaceable := w.isLeader(broker), w.isReplaceableLeader(broker)

		// From here on, the controller does nothing. A broker dies, and ten seconds later the
		// controller is blamed if it could have elected another leader.
		w.unregister(broker)
		w.wait(9 * time.Second)
		w.wantControllerBlamed(false)
		w.wait(2 * time.Second)
		w.wantControllerBlamed(replaceable)

		// The broker returns, and the controller should confirm it as the leader of its partitions.
		w.register(broker)
		w.wait(5 * time.Second)
		w.wantControllerBlamed(leads)
		if !leads {
			continue
		}
		usefulSeeds++

		// After 90 seconds, the suspicion becomes certain.
		w.wait(90 * time.Second)
		concerns := w.dashboard.Concerns
		if rules.Kind(concerns[0].Kind) != rules.ControllerNotDraining || !advisesMoveFirst(concerns) {
			t.Fatalf("%v: 95 s after broker %d returned, want a stuck controller and a move, got:\n%s",
				w.history, broker, concernsText(concerns))
		}

		// A new controller ends it for good.
		w.moveController()
		for _, delay := range []time.Duration{0, 5 * time.Second, 2 * time.Minute} {
			w.wait(delay)
			w.wantControllerBlamed(false)
		}
	}

	if usefulSeeds < seeds/2 {
		t.Errorf("only %d of %d seeds gave the controller work to miss, want at least half", usefulSeeds, seeds)
	}
}

func TestNewControllerThatDoesNothingIsBlamedAfter30Seconds(t *testing.T) {
	t.Parallel()
	seeds := rounds.Tiered(10, 40, 300)
	usefulSeeds := 0
	for seed := range seeds {
		w := newWatchedCluster(t, seed)
		w.runRandomEvents(w.random.IntN(3))
		if w.controller == nil {
			continue
		}
		oldController := w.controllerID()
		if !w.isReplaceableLeader(oldController) {
			continue
		}
		usefulSeeds++

		// The controller's broker dies, and its successor never elects new leaders.
		w.unregister(oldController)
		w.stopController()
		w.electIdleController()

		w.wait(29 * time.Second)
		w.wantControllerBlamed(false)
		w.wait(2 * time.Second)
		w.wantControllerBlamed(true)
		if !advisesMoveFirst(w.dashboard.Concerns) {
			t.Errorf("%v: the first fix does not move the controller:\n%s", w.history, concernsText(w.dashboard.Concerns))
		}
	}

	if usefulSeeds < seeds/3 {
		t.Errorf("only %d of %d seeds gave the controller work to miss, want at least a third", usefulSeeds, seeds)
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
	return others[w.random.IntN(len(others))], true
}

func (w *watchedCluster) wantControllerBlamed(want bool) {
	w.t.Helper()
	if got := blamesController(w.dashboard.Concerns); got != want {
		w.t.Fatalf("%v: controller is blamed: got %t, want %t:\n%s", w.history, got, want, concernsText(w.dashboard.Concerns))
	}
}

// checkNoFalseAlarm fails if the concerns blame the controller while a broker is up, or warn of lost
// records. reporter names their origin for the failure message.
func (w *watchedCluster) checkNoFalseAlarm(reporter string, concerns []model.Concern) {
	if blamesController(concerns) && len(w.view().Live()) > 0 {
		w.t.Fatalf("%v: %s blames the controller:\n%s", w.history, reporter, concernsText(concerns))
	}
	if warning := falseLossWarning(concerns); warning != "" {
		w.t.Fatalf("%v: %s warns of lost records: %s\n%s", w.history, reporter, warning, concernsText(concerns))
	}
}

// blamesController reports whether a concern is about the controller, or has a move as its first fix.
func blamesController(concerns []model.Concern) bool {
	kinds := append([]rules.Kind{rules.ControllerNotReacting, rules.BrokerReturnMissed}, rules.ControllerOutOfAction...)
	for concern := range (&model.Attention{Concerns: concerns}).All {
		if slices.Contains(kinds, rules.Kind(concern.Kind)) {
			return true
		}
	}
	return advisesMoveFirst(concerns)
}

func advisesMoveFirst(concerns []model.Concern) bool {
	return slices.ContainsFunc(concerns, func(concern model.Concern) bool {
		return len(concern.Fix) > 0 && isControllerMove(&concern.Fix[0].Remedy)
	})
}

func isControllerMove(r *model.Remedy) bool {
	return r.Kind == rules.MoveController || r.Kind == rules.InOrder(rules.DisableUnclean, rules.MoveController)
}

// falseLossWarning returns a warning of lost records, or "" if there is none. Such a warning is false
// in a watchedCluster, where no disk is lost and nobody removes a znode by hand.
func falseLossWarning(concerns []model.Concern) string {
	for concern := range (&model.Attention{Concerns: concerns}).All {
		if rules.Kind(concern.Kind) == rules.UnfinishedDeletion || strings.Contains(concern.Text, "by hand") {
			return concern.Text
		}
		for i, fix := range concern.Fix {
			// A later fix may be an unclean election, which does lose records.
			firstFixLoses := i == 0 && fix.Worst() >= model.LosesRecords
			if firstFixLoses || strings.Contains(fix.Price, "by hand") {
				return fix.Text("")
			}
		}
	}
	return ""
}

// A commandRunner keeps starting kstate audit and kstate check --if-down on a watchedCluster, and checks
// their results. Like source.Decode, a run may read the cluster up to three times, but it waits for
// the simulated clock in between.
type commandRunner struct {
	w       *watchedCluster
	waiting []commandRun
}

type commandRun struct {
	reads      int
	backlog    *state.Backlog // from its last read
	nextReadAt int64
}

// advance starts a new run, and continues the runs that have waited long enough.
func (r *commandRunner) advance() {
	runs := append(r.waiting, commandRun{})
	r.waiting = nil
	for _, run := range runs {
		if run.nextReadAt > r.w.now.UnixMilli() {
			r.waiting = append(r.waiting, run)
		} else {
			r.readCluster(run)
		}
	}
}

// readCluster reads the cluster once. It then either schedules another read or finishes the run.
func (r *commandRunner) readCluster(run commandRun) {
	snap := r.w.snapshot()
	decoded := state.ClusterOf(snap)
	if run.backlog != nil {
		decoded.CompareWith(run.backlog)
		snap.Timing = decoded.Timing()
	}
	run.reads++
	run.backlog = decoded.Backlog()

	needsSecondRead := run.reads == 1 && run.backlog.NeedsRecheck()
	needsThirdRead := run.reads == 2 && run.backlog.HasNewSuspicion()
	if needsSecondRead || needsThirdRead {
		run.nextReadAt = r.w.now.UnixMilli() + snap.Timing.RecheckAfter.Milliseconds()
		r.waiting = append(r.waiting, run)
		return
	}

	result := runAudit(r.w.t, snap)
	r.w.checkAuditResult(result)
	for _, broker := range decoded.View().Live() {
		r.w.checkIfDownResult(result, broker)
	}
}

func (w *watchedCluster) checkAuditResult(result *Result) {
	// A command reports a missing controller even if only its last read fell between two controllers.
	if w.controller == nil && result.Snapshot.Timing.Watched {
		return
	}
	w.checkNoFalseAlarm("audit", rules.Concerns(result.Findings))

	// The printed output orders its remedies differently from the dashboard.
	if advice := rules.Advice(result.Findings); len(advice) > 0 && isControllerMove(&advice[0]) {
		w.t.Fatalf("%v: audit first moves the controller:\n%s", w.history, auditText(w.t, result.Snapshot))
	}
}

// checkIfDownResult fails if the verdict warns of lost records, or is safe while the controller has yet
// to replace a dead leader.
func (w *watchedCluster) checkIfDownResult(result *Result, broker int32) {
	outage, err := result.IfDown(w.t.Context(), broker)
	if err != nil {
		return // "unknown" is always acceptable
	}
	if len(outage.Lost) > 0 {
		w.t.Fatalf("%v: check --if-down %d warns of lost records: %s", w.history, broker, outage.Reason)
	}
	if !outage.Safe {
		return
	}

	for _, dead := range model.Without(watchedBrokers, result.Cluster.View().Live()) {
		if w.isReplaceableLeader(dead) {
			w.t.Fatalf("%v: check --if-down %d is safe, although dead broker %d is still a leader", w.history, broker, dead)
		}
	}
}

package audit

import (
	"time"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/rules"
	"kstate/model"
)

// This file runs kstate audit and kstate check --if-down on a watchedCluster (watched_cluster_test.go) whose
// controller works, and fails the test if they raise a false alarm.

// A commandRunner has several runs of the commands under way. Like source.Decode, a run may read the
// cluster up to three times, but it waits for the simulated clock in between.
type commandRunner struct {
	cluster *watchedCluster
	waiting []*commandRun
}

// startAndResume starts a new run, and resumes the runs that have waited long enough.
func (r *commandRunner) startAndResume() {
	w := r.cluster
	runs := append(r.waiting, &commandRun{nextReadAt: w.now})

	r.waiting = nil
	for _, run := range runs {
		if w.now.Before(run.nextReadAt) {
			r.waiting = append(r.waiting, run)
			continue
		}

		snap := run.readCluster(w)
		if run.needsAnotherRead() {
			run.nextReadAt = w.now.Add(snap.Timing.RecheckAfter)
			r.waiting = append(r.waiting, run)
			continue
		}
		w.checkCommands(snap)
	}
}

type commandRun struct {
	reads      int
	backlog    *state.Backlog // the controller's unfinished work at the last read
	nextReadAt time.Time
}

// readCluster takes a snapshot, and records in it whether the controller has progressed since the last.
func (run *commandRun) readCluster(w *watchedCluster) *state.Snapshot {
	snap := w.snapshot()
	decoded := state.ClusterOf(snap)
	if run.backlog != nil {
		decoded.CompareWith(run.backlog)
		snap.Timing = decoded.Timing()
	}
	run.reads++
	run.backlog = decoded.Backlog()
	return snap
}

func (run *commandRun) needsAnotherRead() bool {
	switch run.reads {
	case 1:
		return run.backlog.NeedsRecheck()
	case 2:
		return run.backlog.HasNewSuspicion()
	default:
		return false
	}
}

func (w *watchedCluster) checkCommands(snap *state.Snapshot) {
	result := runAudit(w.t, snap)
	w.checkAuditResult(result)
	for _, broker := range result.Cluster.View().Live() {
		w.checkIfDownResult(result, broker)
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

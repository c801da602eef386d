package shadow

import "kstate/model/znode"

// This file holds the part of the tracker's main loop that runs while there is no engine (its copy of
// the controller). Queued changes then go straight into the tracker's copy of the znodes, until it is
// time to start an engine.

// stepWithoutEngine starts an engine if one should start now, and otherwise applies the next queued
// change that is due.
func (tr *tracker) stepWithoutEngine() bool {
	tr.reportMissedSteps()

	if tr.canStartEngine() {
		// A takeover is reported only if the controller has changed since the last engine ran.
		if _, epoch, _ := tr.controller(); tr.hadEngine && epoch != tr.epoch {
			tr.startEngine(reportTakeover)
		} else {
			tr.startEngine(catchUp)
		}
		return true
	}

	p := tr.changes.head()
	if p == nil || !tr.clock.reached(p.seenAt+arrivalDelayMillis) {
		return false
	}
	if tr.needsEngine(p) {
		p.startedEngine = true
		tr.startEngine(catchUp)
		return true
	}

	// If this is the znode that the last engine could not decode, it may have been repaired.
	if p.Znode.Path == tr.obstacle.path {
		tr.restarts.bringForward(tr.clock.now)
	}
	// A broker that leaves or returns halts or resumes topic deletions, and no engine sees that.
	if p.ref.Kind == znode.BrokerKind {
		tr.reportLostDeletions(allTopics)
	}
	tr.applyPending(p)
	return true
}

// needsEngine reports whether the change p justifies starting an engine ahead of schedule. Only a
// topic deletion request qualifies, because a blocked deletion would otherwise show no steps until
// it finished.
func (tr *tracker) needsEngine(p *pendingChange) bool {
	if !p.requestsDeletion() || p.startedEngine {
		return false
	}

	_, _, hasController := tr.controller()
	lastEngineFailed := tr.obstacle.exists() && !tr.obstacle.isReordering()
	return hasController && !lastEngineFailed && !tr.changes.failoverIsNext(&tr.tree)
}

// canStartEngine reports whether an engine should start now. For a newly elected controller, the
// engine starts immediately so that it can follow the failover. Otherwise it waits until the queue
// is empty and the restart schedule allows it.
func (tr *tracker) canStartEngine() bool {
	_, epoch, hasController := tr.controller()
	if !hasController || tr.changes.failoverIsNext(&tr.tree) {
		return false
	}

	newlyElected := tr.hadEngine && epoch > tr.epoch
	if newlyElected {
		return true
	}
	return tr.changes.head() == nil && tr.restarts.mayStart(&tr.clock)
}

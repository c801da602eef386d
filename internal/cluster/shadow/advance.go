package shadow

// This file holds the tracker's main loop. The tracker follows a cluster's real controller with a
// copy of that controller (the engine), which runs on a delayed copy of the znodes (the tree). Each
// round of the loop does one unit of work: it lets the engine take a step, starts or stops an
// engine, or moves queued changes into the tree.
//
// The functions whose names start with "step" return false if there is nothing to do right now.

const (
	// arrivalDelayMillis is how long a change waits in the queue. Changes arrive out of order, and
	// by then the earlier ones have arrived.
	arrivalDelayMillis = 120

	// lateChangeMillis is how long a write of the real controller waits if the engine has not
	// proposed it. The change that caused the write may still be on its way.
	lateChangeMillis = 400
)

// advance does all the work that is due at the given time. It returns the time at which it must be
// called again if no update arrives first, or noWakeup.
func (tr *tracker) advance(now int64) int64 {
	tr.clock.set(now)
	tr.clock.wakeAt = noWakeup // whatever still has to wait will request a new wakeup

	for tr.step() {
	}
	return tr.clock.wakeAt
}

// step performs one unit of work.
func (tr *tracker) step() bool {
	if !tr.synced {
		return false
	}
	if !tr.run.isRunning() {
		return tr.stepWithoutEngine()
	}

	if tr.run.awaited != nil {
		// An engine that failed to take over wants to resign. The real controller won't make
		// those writes, so don't wait for them.
		if tr.run.engine.TakeoverError() != nil {
			tr.stopFailedEngine()
			return true
		}
		return tr.stepAwaitedCall()
	}

	if next := tr.run.engine.At(); next != nil {
		tr.perform(next)
		return true
	}
	return tr.stepBetweenEvents()
}

// stepBetweenEvents performs the most urgent unit of work while the engine is idle. New changes
// have the lowest priority, so that the engine finishes handling earlier ones first.
func (tr *tracker) stepBetweenEvents() bool {
	tr.reportMissedSteps()
	if !tr.run.engine.IsActive() {
		tr.stopFailedEngine()
		return true
	}

	// Send the inputs that the tracker makes up itself, one at a time.
	sentInput := tr.respondToStopReplica() || tr.rereadStates()
	if sentInput {
		return true
	}

	// An engine that has nothing left to do has caught up.
	if tr.run.catchingUp {
		tr.finishCatchingUp()
		return true
	}

	return tr.stepRestart() || tr.stepQueuedChanges()
}

// stepRestart restarts the engine if a planned restart is due, or plans one if the engine needs it.
func (tr *tracker) stepRestart() bool {
	if tr.restarts.planned() {
		isDue := tr.restarts.mayStart(&tr.clock)
		if isDue {
			tr.restartEngine()
		}
		return isDue
	}

	// If rereading partition states has not corrected the engine, only a restart will.
	reread := tr.run.rereader.takeUnverified()
	isStillWrong := hasLeaderMismatch(tr.run.engine, reread)
	if isStillWrong {
		tr.restarts.plan(tr.clock.now)
	}
	return isStillWrong
}

// reportMissedSteps reports the steps that the tree proves but that no engine has reported. It must
// not be called during an event, which might still report them.
func (tr *tracker) reportMissedSteps() {
	tr.reportMissedMoves()
	tr.deletions.finishDue(tr.deletionEvidence())
}

// stepQueuedChanges handles the change at the head of the queue once it has waited long enough. If
// the real controller made the change, the tracker tries to infer its cause, since the engine
// didn't propose it. Otherwise it applies all the changes up to the controller's next write.
func (tr *tracker) stepQueuedChanges() bool {
	p := tr.changes.head()
	if p == nil {
		return false
	}

	byController := isControllerWrite(p, tr.tree.Find(p.Znode.Path))
	dueAt := p.seenAt + arrivalDelayMillis
	if byController {
		dueAt = p.seenAt + lateChangeMillis
	}
	if !tr.clock.reached(dueAt) {
		return false
	}

	switch {
	case tr.changes.failoverIsNext(&tr.tree):
		tr.stopEngine()
	case byController:
		tr.explainWrite(p)
	default:
		tr.applyUntilControllerWrite()
	}
	return true
}

// applyUntilControllerWrite applies the queued changes that come before the real controller's next write.
func (tr *tracker) applyUntilControllerWrite() {
	for p := tr.changes.head(); p != nil; p = tr.changes.head() {
		if isControllerWrite(p, tr.tree.Find(p.Znode.Path)) {
			return
		}
		tr.inferDeletionSetting(p)
		tr.applyPending(p)
		tr.forwardConfigChange(p)
	}
}

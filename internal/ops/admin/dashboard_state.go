package admin

import (
	"sync"
	"sync/atomic"

	"kstate/model/command"
)

// dashboardState holds what an Administrator remembers between the dashboard's commands.
type dashboardState struct {
	unfinished sync.Map                           // set of the *Operation values that are written but unfinished
	lastRun    atomic.Pointer[backgroundRun]      // the most recent batch run
	savedOrder atomic.Pointer[command.SavedOrder] // the latest replica order that the operator can restore
}

// activeRun returns the batch run that is in progress, or nil.
func (s *dashboardState) activeRun() *backgroundRun {
	if run := s.lastRun.Load(); run != nil && !run.isOver() {
		return run
	}
	return nil
}

// unfinishedOperations iterates over the operations that are written but unfinished.
func (s *dashboardState) unfinishedOperations(yield func(*Operation) bool) {
	s.unfinished.Range(func(op, _ any) bool { return yield(op.(*Operation)) })
}

// recordUnfinishedOperations gives each unfinished operation a final entry in the audit log, before kstate exits.
func (a *Administrator) recordUnfinishedOperations() {
	for op := range a.dashboard.unfinishedOperations {
		_ = a.recordEnd(op.Plan(), statusAtExit(op)) // it is too late to show a failure
	}
}

// statusAtExit describes, for the audit log, an operation that is unfinished when kstate exits.
func statusAtExit(op *Operation) string {
	abandonment := op.withdrawalAttempt.Load()
	if abandonment == nil {
		return "kstate was stopped before the change finished; the request remains in effect"
	}
	if pendingOrConfirmed := abandonment.progress(); pendingOrConfirmed != nil {
		return pendingOrConfirmed.summary()
	}
	return "unknown: " + unconfirmedWithdrawalText
}

package observe

import (
	"cmp"
	"time"

	"kstate/internal/cluster/state"
)

const (
	// checkPeriod is how often the checks run that depend on the passing of time, not on a change of a znode.
	checkPeriod = time.Second
	// suspicionTimeout is how long work may wait before the controller is suspected to hang. The shadow, which
	// infers the controller's steps, then waits longer for the controller's writes.
	suspicionTimeout = 3 * time.Second
)

// periodicChecks schedules the Observer's time-based checks. The zero value uses the default
// intervals, which tests can shorten.
type periodicChecks struct {
	period   time.Duration
	timeouts state.Timeouts // after how long pending work counts as overdue or stuck
	lastRun  time.Time
}

// startIfDue reports whether the checks are due and, if so, records that they have run.
func (c *periodicChecks) startIfDue() bool {
	if !hasElapsed(c.lastRun, cmp.Or(c.period, checkPeriod)) {
		return false
	}
	c.lastRun = time.Now()
	return true
}

// runPeriodicChecks runs the time-based checks if they are due. It skips them while the znodes are
// out of date, because all pending work would appear to be stalled.
func (o *Observer) runPeriodicChecks() {
	if !o.conn.isCurrent() || !o.checks.startIfDue() {
		return
	}
	now := time.Now().UnixMilli()
	o.deletions.pollDue(now)
	o.admin.forgetDeletions(o.deletions.isFollowed)
	o.remark(o.reorders.End(now)) // one line in the log for a series of reordered replica lists that has ended
	o.controller.checkCrashLoop(&o.out, o.cluster, now)

	const supervised = false // the controller is not kstate's own
	o.cluster.Tick(now, o.checks.timeouts, supervised)
	backlog := o.cluster.Backlog()
	o.shadowLink.shadow.Suspect(backlog.Idle() >= suspicionTimeout)
	o.controller.checkStall(&o.out, backlog, now)

	o.checkFlaps(now)
	o.checkMigration(now)
}

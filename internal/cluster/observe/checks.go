package observe

import (
	"cmp"
	"time"

	"kstate/internal/cluster/state"
)

const (
	// checkPeriod is the interval of the checks that depend on elapsed time, not on a znode change.
	checkPeriod = time.Second
	// suspicionTimeout is how long work may be pending before the controller is suspected of hanging.
	// The shadow, which infers the controller's steps, then waits longer for the controller's writes.
	suspicionTimeout = 3 * time.Second
)

// periodicChecks schedules the Observer's time-based checks. The zero value uses the default
// intervals, which tests can shorten.
type periodicChecks struct {
	period   time.Duration
	timeouts state.Timeouts // how long until pending work counts as overdue or stuck
	lastRun  time.Time
}

func (c *periodicChecks) isDue() bool {
	return hasElapsed(c.lastRun, cmp.Or(c.period, checkPeriod))
}

// runPeriodicChecks runs the time-based checks if they are due. It skips them while the znodes are
// out of date, because all pending work would appear to be stalled.
func (o *Observer) runPeriodicChecks() {
	if !o.conn.isCurrent() || !o.checks.isDue() {
		return
	}
	o.checks.lastRun = time.Now()
	now := time.Now().UnixMilli()

	o.deletions.pollDue(now)
	o.admin.forgetDeletions(o.deletions.isFollowed)

	// If another process has finished reordering replica lists, sum that up in the history.
	o.remark(o.reorders.End(now))

	o.controller.checkCrashLoop(&o.out, o.cluster, now)
	o.checkBacklog(now)
	o.checkFlaps(now)
	o.checkMigration(now)
}

// checkBacklog updates the age of the controller's pending work, and reacts if it has waited too long.
func (o *Observer) checkBacklog(now int64) {
	const supervised = false // the controller is not kstate's own
	o.cluster.Tick(now, o.checks.timeouts, supervised)

	backlog := o.cluster.Backlog()
	o.shadowLink.shadow.SetUnresponsive(backlog.Idle() >= suspicionTimeout)
	o.controller.checkStall(&o.out, backlog, now)
}

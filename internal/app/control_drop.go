package app

import (
	"fmt"
	"sync/atomic"
	"time"

	"kstate/internal/debug/hold"
	"kstate/internal/ops/admin"
	"kstate/model"
	"kstate/model/znode"
)

// A paused controller can drop its pending step, by ending its epoch without taking the step. A drop
// that also withdraws the request behind the step, such as a topic deletion, is an abandonment. This
// file records drops in the audit log, and notifies the operations whose requests are withdrawn.

// dropState holds what a Control remembers about drops.
type dropState struct {
	abandonment         *admin.Abandonment     // the latest one, or nil; only the session's loop uses it
	unseenOutcome       atomic.Pointer[string] // an outcome that the operator may have missed, to print at exit
	failedWhileStopping atomic.Bool
}

// dropping is called before the controller drops a step. It notifies the operations that the drop
// abandons, and records the drop in the audit log.
//
// The drop doesn't wait for the audit log, and goes ahead if that fails. Otherwise the timer that
// ends a pause would carry out the step that the operator has rejected.
func (c *Control) dropping(d *hold.Drop) {
	withdrawal := d.Input.Withdraw
	if d.IsAbandonment() {
		stopsBatches := !d.AbandonsOnlyDeletions()
		c.drops.abandonment = c.admin.Abandon(withdrawal, stopsBatches)
	}

	plan := c.rolePlan(dropName(d))
	plan.Request = withdrawalLines(withdrawal)
	_ = c.admin.Audit.InBackground(c.reportFailure).RecordIntent(plan, c.conns.Conn.State().SessionID)
}

// dropped is called with the outcome of a drop, and records it.
func (c *Control) dropped(o *hold.Outcome) {
	// Closing the connection makes a failed drop fail once more. Record only the first failure.
	if c.stopping.Load() && o.Err != nil {
		failedBefore := c.drops.failedWhileStopping.Swap(true)
		if failedBefore {
			return
		}
	}
	if c.drops.abandonment != nil {
		c.drops.abandonment.Settle(o.Abandoned)
	}

	d := o.Drop
	switch {
	case c.stopping.Load() && (d.Request != nil || d.Input.Withdraw.Gone != nil):
		// The dashboard has closed, so it can't show the outcome.
		c.drops.unseenOutcome.Store(&o.Text)
	case d.IsAbandonment() && !d.IsByKeypress():
		// The dashboard may close before the operator returns.
		text := "at " + time.Now().Format(time.TimeOnly) + ": " + o.Text
		c.drops.unseenOutcome.Store(&text)
	}
	c.auditRole(dropName(d), auditedOutcome(o))
}

// auditedOutcome describes the outcome of a drop for the audit log.
func auditedOutcome(o *hold.Outcome) string {
	switch {
	case !o.Drop.IsAbandonment():
		return o.Text
	case !o.Abandoned:
		return "failed: " + o.Text
	case o.Err != nil:
		return "partly: " + o.Text
	}
	return "done: " + o.Text
}

func dropName(d *hold.Drop) string {
	if d.IsAbandonment() {
		return "abandon " + d.Input.Abandons
	}
	return "drop the pending step"
}

// withdrawalLines lists the effects of a drop for the audit log.
func withdrawalLines(w model.Withdrawal) []string {
	lines := []string{"end the controller epoch without the pending step"}
	for _, topic := range w.Deletions {
		lines = append(lines, "delete "+znode.DeleteTopicPath(topic))
	}
	for _, l := range w.Leaders {
		lines = append(lines, fmt.Sprintf("%s: restore leader %s, ISR %s", l.TopicPartition, model.LeaderName(l.Leader), model.JoinIDs(l.ISR)))
	}
	if w.Gone != nil {
		gone := model.NameBrokers(w.Gone)
		lines = append(lines, "take "+gone+" out of the ISRs, and raise those partitions' leader epochs")
	}
	for _, r := range w.Reassignments {
		lines = append(lines, fmt.Sprintf("%s: restore replicas %s", r.TopicPartition, model.JoinIDs(r.Target)))
	}
	if w.PreferredElection {
		lines = append(lines, "delete "+znode.PreferredReplicaElectionPath)
	}
	for _, topic := range w.ForbidUnclean {
		lines = append(lines, "set "+model.UncleanSetting+"=false for "+topic)
	}
	if w.StopBalancer {
		lines = append(lines, "turn the balancer off")
	}
	return lines
}

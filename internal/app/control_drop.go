package app

import (
	"fmt"
	"time"

	"kstate/internal/cluster/state"
	"kstate/internal/debug/hold"
	"kstate/model"
)

// dropping records a step that the controller is about to drop, and tells the changes that it abandons.
// The drop does not wait for the audit log, and goes ahead if that fails: otherwise the timer would carry out what the
// operator has refused.
func (c *Control) dropping(d *hold.Drop) {
	withdrawal := d.Input.Withdraw
	if d.IsAbandonment() {
		c.abandonment = c.admin.Abandon(withdrawal, !d.AbandonsOnlyDeletions())
	}
	p := c.rolePlan(dropName(d))
	p.Request = withdrawalLines(withdrawal)
	_ = c.admin.Audit.InBackground(c.reportFailure).Intent(p, c.conns.Conn.State().SessionID)
}

// dropped records how the term of a dropped step has ended.
func (c *Control) dropped(o *hold.Outcome) {
	d := o.Drop
	if c.stopping.Load() && o.Err != nil && c.dropFailed.Swap(true) { // closing the connection has failed it once more
		return
	}
	if c.abandonment != nil {
		c.abandonment.Settle(o.Abandoned)
	}
	switch {
	case c.stopping.Load() && (d.Request != nil || d.Input.Withdraw.Gone != nil): // the screen is gone
		c.unseenDrop.Store(&o.Text)
	case d.IsAbandonment() && !d.IsByKeypress(): // it may be gone before the operator returns
		c.unseenDrop.Store(new("at " + time.Now().Format(time.TimeOnly) + ": " + o.Text))
	}
	text := o.Text
	switch {
	case !d.IsAbandonment():
	case !o.Abandoned:
		text = "failed: " + text
	case o.Err != nil:
		text = "partly: " + text
	default:
		text = "done: " + text
	}
	c.auditRole(dropName(d), text)
}

func dropName(d *hold.Drop) string {
	if d.IsAbandonment() {
		return "abandon " + d.Input.Abandons
	}
	return "drop the pending step"
}

// withdrawalLines lists all that a drop does, for the audit log.
func withdrawalLines(w model.Withdrawal) []string {
	lines := []string{"end the controller epoch without the pending step"}
	for _, topic := range w.Deletions {
		lines = append(lines, "delete "+model.DeleteTopicPath(topic))
	}
	for _, l := range w.Leaders {
		lines = append(lines, fmt.Sprintf("%s: restore leader %s, ISR %s", l.TopicPartition, model.LeaderName(l.Leader), model.JoinIDs(l.ISR)))
	}
	if w.Gone != nil {
		lines = append(lines, "take "+state.NameBrokers(w.Gone)+" out of the ISRs, and raise those partitions' leader epochs")
	}
	for _, r := range w.Reassignments {
		lines = append(lines, fmt.Sprintf("%s: restore replicas %s", r.TopicPartition, model.JoinIDs(r.Target)))
	}
	if w.PreferredElection {
		lines = append(lines, "delete "+model.PreferredReplicaElectionPath)
	}
	for _, topic := range w.ForbidUnclean {
		lines = append(lines, "set "+model.UncleanSetting+"=false for "+topic)
	}
	if w.StopBalancer {
		lines = append(lines, "turn the balancer off")
	}
	return lines
}

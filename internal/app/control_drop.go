package app

import (
	"fmt"

	"kstate/internal/cluster/state"
	"kstate/internal/debug/hold"
	"kstate/model"
)

// dropping records a step that the controller is about to drop, and ends the changes that the operator abandons.
// The drop does not wait for the audit log, and goes ahead if that fails: otherwise the timer would carry out what the
// operator has refused.
func (c *Control) dropping(d *hold.Drop) {
	switch { // kstate may have to exit before the outcome
	case !c.leaving.Load():
	case d.Unprotected != "":
		c.lastDrop.Store(new(d.String() + ". " + d.Unprotected))
	case d.Request != nil:
		c.lastDrop.Store(new(d.String()))
	}
	withdrawal := d.Input.Withdraw
	if d.IsAbandonment() {
		c.admin.Abandon(withdrawal)
	}
	p := c.rolePlan(dropName(d))
	p.Request = withdrawalLines(withdrawal)
	_ = c.admin.Audit.InBackground(c.failed).Intent(p, c.outside.Conn.State().SessionID)
}

// dropped records how the term of a dropped step has ended.
func (c *Control) dropped(o *hold.Outcome) {
	text := o.Text
	if c.leaving.Load() && (o.Drop.Request != nil || o.Drop.Input.Withdraw.Gone != nil) { // the screen is gone
		c.lastDrop.Store(&o.Text)
	}
	switch {
	case !o.Drop.IsAbandonment():
	case o.Err != nil:
		text = "failed: " + text
	default:
		text = "done: " + text
	}
	c.auditRole(dropName(o.Drop), text)
}

func dropName(d *hold.Drop) string {
	if d.IsAbandonment() {
		return "abandon " + d.Request.What
	}
	return "drop the held step"
}

// withdrawalLines lists all that a drop does, for the audit log.
func withdrawalLines(w model.Withdrawal) []string {
	lines := []string{"end the controller epoch without the held step"}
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

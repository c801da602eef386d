package app

import (
	"fmt"

	"kstate/internal/debug/debugger"
	"kstate/model"
)

// dropping records a step that the controller is about to drop, and ends the changes that the operator abandons.
// The drop goes ahead even if the audit log fails, because it is what protects the cluster.
func (c *Control) dropping(d debugger.Drop) {
	if !d.Abandoned {
		c.auditRole("drop the held step", d.String())
		if c.leaving.Load() && d.Request != nil { // the screen is gone
			c.droppedLast.Store(new(d.String()))
		}
		return
	}
	c.admin.Abandon(d.Withdraw)
	p := c.rolePlan("abandon " + d.Request.What)
	p.Request = withdrawalLines(d.Withdraw)
	if err := c.admin.Audit.Intent(p, c.outside.Conn.State().SessionID); err != nil {
		c.failed(err)
	}
}

// abandoned records how an abandonment has ended.
func (c *Control) abandoned(d debugger.Drop, failure error) {
	outcome := "done: the request is withdrawn, and a new term has begun"
	if failure != nil {
		outcome = "failed: " + failure.Error()
	}
	c.auditRole("abandon "+d.Request.What, outcome)
}

// withdrawalLines lists all that an abandonment does, for the audit log.
func withdrawalLines(w model.Withdrawal) []string {
	lines := []string{"drop the held step, replace " + model.ControllerPath + ", and raise " + model.ControllerEpochPath}
	for _, topic := range w.Deletions {
		lines = append(lines, "delete "+model.DeleteTopicPath(topic))
	}
	for _, l := range w.Leaders {
		lines = append(lines, fmt.Sprintf("%s: restore leader %s, ISR %s", l.TopicPartition, model.LeaderName(l.Leader), model.JoinIDs(l.ISR)))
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

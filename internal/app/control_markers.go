package app

import (
	"fmt"
	"strings"
	"time"

	"kstate/model/znode"
)

// The marker of a stepped deletion is written only once the operator has confirmed the loss of the records.
// This file records that write in the audit log, and gives the dashboard a stand-in until then.

// auditMarkers calls write, which creates the markers of topics, between two records in the audit log.
func (c *Control) auditMarkers(topics []string, write func() error) error {
	plan := c.rolePlan("confirm the deletion of " + strings.Join(topics, ", "))
	for _, topic := range topics {
		plan.Request = append(plan.Request, "create "+znode.DeleteTopicPath(topic))
	}

	session := c.conns.Conn.State().SessionID
	if err := c.admin.Audit.RecordIntent(plan, session); err != nil {
		return fmt.Errorf("nothing was written, because it could not be recorded first: %w", err)
	}

	err := write()
	outcome := "written"
	if err != nil {
		outcome = err.Error()
	}

	// The controller is waiting for this function, and the markers stand whether or not this is recorded.
	_ = c.admin.Audit.InBackground(c.reportFailure).RecordOutcome(plan, session, outcome)
	return err
}

// showStandIn adds or removes the stand-in for a topic's marker. It leaves a real marker alone.
func (m *mirror) showStandIn(topic string, shown bool) {
	m.mu.Lock()
	defer m.mu.Unlock()

	tree := &m.working.tree
	marker := znode.UnwrittenMarker(topic, time.Now().UnixMilli())
	if tree.Find(marker.Path) != nil && !tree.IsUnwritten(topic) {
		return
	}

	// A deletion counts as begun if one of the topic's states was written after its marker.
	marker.Stat.Czxid = m.lastZxid + 1
	marker.Stat.Mzxid = marker.Stat.Czxid
	marker.Missing = !shown

	tree.Apply(&marker)
	m.decoded.Apply(marker)
	m.publish()
}

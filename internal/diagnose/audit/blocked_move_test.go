package audit

import (
	"testing"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/rules"
	"kstate/model"
	"kstate/model/finding"
)

// A reassignment is in progress only if nothing is known to keep its new replicas from catching up. In
// these tests, broker 3 is being added to t-0 of healthyCluster (cluster_test.go).

var withMoveToBroker3 = allOf(withReassignmentAdding3, withState("t-0", leader(1), isr(1, 2)), withBrokersQueried)

func withFailedDirOnBroker3(c *cluster) {
	c.response(3).Dirs = append(c.response(3).Dirs, state.LogDir{Path: "/small", Failed: true})
}

func withOldLogOnBroker3(c *cluster) { c.response(3).Logs["t"] = unservedLog(500) }

func TestReassignmentThatCannotFinishIsBlocked(t *testing.T) {
	withoutLogOnBroker3 := func(c *cluster) { c.deleteLogs("t", 3) }
	withThrottle := func(c *cluster) { c.throttleBroker3(1_000_000, "t") }
	withOldRelease := func(c *cluster) {
		c.response(3).Settings = map[string]string{"inter.broker.protocol.version": "3.9-IV0"}
		c.response(3).Newest = model.IBP_3_9_IV0
		c.response(1).Oldest = model.IBP_2_4_IV0
		c.response(1).Newest = model.IBP_2_4_IV0
	}

	tests := []struct {
		name       string
		obstacle   func(*cluster)
		wantCause  string
		wantRemedy string
	}{
		{"failed directory", allOf(withFailedDirOnBroker3, withoutLogOnBroker3), "failed log directory", "restart broker 3"},
		{"old log", withOldLogOnBroker3, "not serving its log", "out of its log directory"},
		{"old log and a throttle", allOf(withOldLogOnBroker3, withThrottle), "not serving its log", "out of its log directory"},
		{"old release", withOldRelease, "too old", "broker 3"},
		{"hung broker", withSilentBroker(3), "not responding", "broker 3"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			snap := clusterWith(withMoveToBroker3, tt.obstacle).Snapshot

			f := mustFind(t, runAudit(t, snap).Findings, rules.ReassignmentInProgress)
			wantEqual(t, "severity", f.Severity, finding.SeverityWarning)
			for _, command := range []string{"audit", "why partition t-0"} {
				text := commandText(t, snap, command)
				wantContains(t, text, "is blocked", tt.wantCause, tt.wantRemedy)
				wantAbsent(t, text, "in progress", "wait for broker 3 to catch up")
			}
			wantAbsent(t, commandText(t, snap, "why broker 3"), "wait for broker 3 to catch up")

			snap = clusterWith(withMoveToBroker3, tt.obstacle, withDeletionOf("t")).Snapshot
			wantAbsent(t, commandText(t, snap, "why topic t"), "wait for broker 3 to catch up")
		})
	}
}

func TestReassignmentWithoutObstacleIsInProgress(t *testing.T) {
	changes := map[string]func(*cluster){
		"log is in a healthy directory": withFailedDirOnBroker3,
		"log has yet to be created":     func(c *cluster) { c.deleteLogs("t", 3) },
		"broker was queried before the reassignment began": func(c *cluster) {
			withOldLogOnBroker3(c)
			c.response(3).Strays = map[string][]int32{"t": {0}}
		},
		"broker has yet to apply the reassignment": func(c *cluster) {
			withOldLogOnBroker3(c)
			c.response(3).Gaps = []state.Gap{{About: state.AboutLeaders, Why: state.ChangeInProgress}}
		},
	}
	for name, change := range changes {
		t.Run(name, func(t *testing.T) {
			findings := runAudit(t, clusterWith(withMoveToBroker3, change).Snapshot).Findings
			wantEqual(t, "in progress", mustFind(t, findings, rules.ReassignmentInProgress).InProgress, true)
		})
	}
}

package audit

import (
	"testing"
	"time"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/rules"
	"kstate/internal/testkit/remedytest"
	"kstate/internal/testkit/texttest"
	"kstate/model/finding"
	"kstate/model/znode"
)

// These tests continue those in half_deleted_test.go. Broker 2, which the deletion has emptied and left in the ISR, is
// down too, and the controller has changed. Only the order of the zxids sets this apart from an ordinary outage.

// withOutageOfT0 leaves t-0 offline, with its last in-sync replica on broker 2.
func withOutageOfT0(c *cluster) {
	c.removeBrokers(2)
	c.setState("t-0", noLeader, isr(2))
	c.setState("u-0", leader(1), isr(1))
}

// withRequestRemovedByHand makes the last change to the topics a creation, which is older than a removed request.
func withRequestRemovedByHand(c *cluster) {
	c.Znodes.Edit(znode.TopicsPath).Pzxid = 1
	c.Znodes.Edit(znode.DeleteTopicsPath).Pzxid = 30
	if c.Znodes.Find(znode.ControllerPath) != nil {
		c.Znodes.Edit(znode.ControllerPath).Czxid = 40
	}
}

func withAllBrokersDown(c *cluster) {
	c.removeBrokers(1, 2, 3)
	withoutController(c)
}

func withEmptyLogOfTOnBroker1(c *cluster) { c.response(1).Logs["t"] = []state.Log{{}} }

func TestDoubtfulOutageStartsNoBrokerThatMayEraseTheLastCopy(t *testing.T) {
	tests := []struct {
		name       string
		change     func(*cluster)
		wantSteps  []string // in the first remedy, in order
		wantAbsent string
	}{
		{
			name:       "brokers were not queried",
			change:     withBroker3Down,
			wantSteps:  []string{"query the brokers before you start brokers 2 and 3"},
			wantAbsent: "--cancel",
		},
		{
			name:       "broker 3 is back, and brokers were not queried",
			change:     func(c *cluster) { c.Znodes.Edit(znode.BrokerIDPath(3)).Czxid = 50 },
			wantSteps:  []string{"query the brokers before you start broker 2"},
			wantAbsent: "--cancel",
		},
		{
			name:       "broker 3 is down",
			change:     allOf(withBroker3Down, withEmptyLogOfTOnBroker1),
			wantSteps:  []string{"--cancel --topic t", "start broker 3", "before you start broker 2"},
			wantAbsent: "still has its data",
		},
		{
			name:       "no broker is up to be queried",
			change:     withAllBrokersDown,
			wantSteps:  []string{"--cancel --topic t", "start brokers 1 and 3", "before you start broker 2"},
			wantAbsent: "query the brokers",
		},
		{
			name:       "broker 3 is back",
			change:     withEmptyLogOfTOnBroker1,
			wantSteps:  []string{"--cancel --topic t", "start broker 2", "elect the replica with the most records"},
			wantAbsent: "still has its data",
		},
	}
	for _, tt := range tests {
		c := clusterWith(withStaticMinISR(1), tt.change, withOutageOfT0, withRequestRemovedByHand)

		t.Run(tt.name, func(t *testing.T) {
			offline := mustFind(t, runAudit(t, c.Snapshot).Findings, rules.OfflinePartition)

			for _, first := range []*finding.Remedy{firstRemedy(t, c.Snapshot), &offline.Remedies[0]} {
				texttest.CheckInOrder(t, remedytest.Text(first), tt.wantSteps...)
				wantAbsent(t, remedytest.Text(first), tt.wantAbsent)
			}
			wantEqual(t, "number of remedies for t-0", len(offline.Remedies), 1)
		})

		for _, command := range []string{"audit", "why broker 2", "why partition t-0", "why topic t"} {
			t.Run(tt.name+"/"+command, func(t *testing.T) {
				text := commandText(t, c.Snapshot, command)

				wantContains(t, text, tt.wantSteps[0])
				wantAbsent(t, text, ": start broker")
			})
		}
	}
}

func TestOutageWithoutARemovedRequestKeepsItsShortAnswer(t *testing.T) {
	c := clusterWith(withStaticMinISR(1), withEmptyLogOfTOnBroker1, withOutageOfT0)

	text := commandText(t, c.Snapshot, "audit")

	wantContains(t, text, "Fix: start broker 2")
	wantAbsent(t, text, "delet")
}

// A dashboard doesn't learn the zxid of a removal that it has watched, but it has seen the deletion.
func TestDashboardDoubtsTheOutageAfterADeletionThatItHasSeen(t *testing.T) {
	var m Monitor
	c := halfDeletedCluster()
	c.requestDeletion("t")
	updateFindings(&m, c, 0)

	withOutageOfT0(c)
	c.Znodes.Remove(znode.DeleteTopicPath("t"))
	c.put(znode.ControllerEpochPath, "2")
	withEmptyLogOfTOnBroker1(c)
	updateFindings(&m, c, time.Minute)
	m.Try()

	fix := concernOfKind(&m, rules.BrokerDown).Remedies[0]
	texttest.CheckInOrder(t, remedytest.Text(&fix.Remedy),
		"--cancel --topic t", "start broker 3", "before you start broker 2")
}

// The dashboard hasn't seen whether broker 2, the last in-sync replica, deleted its log before it went down.
func TestDashboardDoubtsTheOutageIfTheInSyncReplicaMayHaveItsLog(t *testing.T) {
	var m Monitor
	c := halfDeletedCluster()
	c.requestDeletion("t")
	withOutageOfT0(c)
	updateFindings(&m, c, 0)

	c.Znodes.Remove(znode.DeleteTopicPath("t"))
	c.put(znode.ControllerEpochPath, "2")
	updateFindings(&m, c, time.Minute)
	m.Try()

	fix := concernOfKind(&m, rules.BrokerDown).Remedies[0]
	wantContains(t, remedytest.Text(&fix.Remedy), "before you start broker")
}

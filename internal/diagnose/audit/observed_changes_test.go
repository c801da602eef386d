package audit

import (
	"testing"
	"time"

	"kstate/internal/cluster/state"
	"kstate/internal/testkit/texttest"
	"kstate/model/znode"
)

// While the dashboard watches ZooKeeper, it records events that leave no trace in the znodes, such as
// a dropped deletion request. Snapshot.ObservedChanges lists them, each by the creation zxid of the
// znode concerned. These tests check the findings that result. They start from healthyCluster
// (cluster_test.go), whose znodes were all created at the same zxid.
//
// dashboardText shows a snapshot to a Monitor, at the given time after the znodes were written.

// defaultCzxid is the zxid at which healthyCluster creates its znodes.
const defaultCzxid = 1

// The brokers may still have the old topic's logs, so moving the controller could lose records.
func TestRecreatedTopicWithoutStatesRequiresBrokerQuery(t *testing.T) {
	tests := []struct {
		name        string
		observed    state.ObservedChanges
		wantAtFirst string
	}{
		{
			name:        "removed by hand",
			observed:    state.ObservedChanges{RemovedTopics: []int64{defaultCzxid}},
			wantAtFirst: "query the brokers",
		},
		{
			name:        "deleted normally",
			observed:    state.ObservedChanges{},
			wantAtFirst: "is being created",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			c := healthyCluster()
			var m Monitor
			observe(&m, c.liveSnapshot(), 0) // the monitor sees the original topic

			c.removeTopic("t")
			withRecreatedT(c)
			c.ObservedChanges = tt.observed
			snap := c.liveSnapshot()
			wantContains(t, dashboardText(&m, snap, 10*time.Second), tt.wantAtFirst)

			// Even when the states are overdue, the controller is not blamed yet.
			overdue := dashboardText(&m, snap, 100*time.Second)
			wantContains(t, overdue, "query the brokers")
			wantAbsent(t, overdue, "has stopped working", "controller move")

			// It is blamed once the brokers report that they have no logs.
			c.deleteLogs("t", 1, 2, 3)
			c.Brokers.At++ // a later poll, so that the monitor reads the responses
			texttest.CheckInOrder(t, dashboardText(&m, c.liveSnapshot(), 200*time.Second),
				"has stopped working", "controller move")
		})
	}
}

func TestLogDirFailureIsReportedUntilBrokerRestarts(t *testing.T) {
	const registrationCzxid = 20
	c := healthyCluster()
	c.Znodes.Edit(znode.BrokerIDPath(2)).Czxid = registrationCzxid
	c.setState("t-0", leader(1), isr(1, 3))
	c.setState("u-0", noLeader, isr(2))
	var m Monitor

	// From the znodes alone, broker 2 only seems to lag.
	wantContains(t, dashboardText(&m, c.liveSnapshot(), time.Hour), "catch up")

	c.ObservedChanges.FailedDirs = []int64{registrationCzxid}
	text := dashboardText(&m, c.liveSnapshot(), time.Hour)
	texttest.CheckInOrder(t, text, "a log directory on broker 2 has failed", "query the brokers", "restart broker 2")
	wantAbsent(t, text, "catch up", "controller move")

	// The failure doesn't apply to a later registration.
	c.Znodes.Edit(znode.BrokerIDPath(2)).Czxid = registrationCzxid + 10
	wantAbsent(t, dashboardText(&m, c.liveSnapshot(), time.Hour), "a log directory on broker 2")
}

func TestDroppedDeletionRequestIsReported(t *testing.T) {
	const topicCzxid = 7
	c := healthyCluster()
	c.Znodes.Edit(znode.TopicPath("t")).Czxid = topicCzxid
	c.ObservedChanges.DroppedDeletions = []int64{topicCzxid}

	texttest.CheckInOrder(t, dashboardText(&Monitor{}, c.liveSnapshot(), time.Hour),
		"the request to delete t was dropped", "delete.topic.enable=true")

	text := whyText(t, c.snapshotAfter(time.Minute), "topic t")
	wantContains(t, text, "was dropped")
	wantAbsent(t, text, "recreated")
}

func TestDeletionRequestIsLeftoverAtOnceIfTopicVanishedWhileBlocked(t *testing.T) {
	c := clusterWith(withDeletionOf("t"))
	c.removeTopic("t")
	var m Monitor

	// A request that briefly outlives its topic is normal.
	wantContains(t, dashboardText(&m, c.liveSnapshot(), 10*time.Second), "t is being deleted")

	// It is not if the topic went while the controller was unable to delete it.
	c.ObservedChanges.StrandedDeletions = []int64{defaultCzxid}
	texttest.CheckInOrder(t, dashboardText(&m, c.liveSnapshot(), 11*time.Second),
		"its deletion request was left behind", "controller move")
	wantEqual(t, "LeftBehind in the deletion queue", m.last.Deletions["t"].LeftBehind, true)
}

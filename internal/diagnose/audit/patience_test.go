package audit

import (
	"testing"
	"time"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/rules"
	"kstate/internal/testkit/texttest"
	"kstate/model"
	"kstate/model/znode"
)

// A new controller gets 30 seconds to take over, and brokers get as long to apply its updates. These
// tests check that kstate advises waiting during that time, and not afterwards. They start from
// healthyCluster (cluster_test.go). snapshotAfter gives all znodes, including /controller, the same age.

// Ages on either side of the 30 seconds.
const (
	withinGracePeriod = 29 * time.Second
	afterGracePeriod  = 31 * time.Second
)

func TestTakeoverGetsOnlyTheAdviceToWait(t *testing.T) {
	c := clusterWith(withStaticMinISR(1))
	c.removeBrokers(2) // it still leads u-0

	early := auditText(t, c.snapshotAfter(withinGracePeriod))
	texttest.CheckInOrder(t, early, "error", "u-0 is offline", "wait a few seconds", "has not finished taking over")
	wantAbsent(t, early, "move the controller", "start broker")

	verdict := stopVerdict(t, runAudit(t, c.snapshotAfter(withinGracePeriod)), 3)
	texttest.CheckInOrder(t, verdict, "unknown: ", "has not finished taking over")

	wantContains(t, auditText(t, c.snapshotAfter(afterGracePeriod)), "move the controller")
}

func TestTakeoverDoesNotDelayARepair(t *testing.T) {
	c := healthyCluster()
	c.removeBrokers(2)
	c.setState("t-0", noLeader, isr(1), controllerEpoch(9)) // the controller, in epoch 1, can't change this

	texttest.CheckInOrder(t, auditText(t, c.snapshotAfter(time.Second)),
		znode.ControllerEpochPath, "move the controller")
}

func TestTakeoverThatCannotSucceedGetsNoTime(t *testing.T) {
	c := healthyCluster()
	c.removeBrokers(2)
	c.put(znode.PreferredReplicaElectionPath, `{"partitions":7}`) // a controller fails to start on this

	wantAbsent(t, auditText(t, c.snapshotAfter(time.Second)), "wait a few seconds")
}

// In ZooKeeper, a half-deleted topic looks like one whose leader is about to be elected.
func TestHalfDeletedTopicIsNotSuspectedWhileElectionMayBePending(t *testing.T) {
	c := halfDeletedCluster()

	early := auditText(t, c.snapshotAfter(withinGracePeriod))
	texttest.CheckInOrder(t, early, "t-0 is offline", "wait a few seconds")
	wantAbsent(t, early, "by hand", "DATA LOSS", "start broker 3")

	result := runAudit(t, c.snapshotAfter(withinGracePeriod))
	for _, broker := range result.Cluster.View().Live() {
		wantPrefix(t, stopVerdict(t, result, broker), "unknown: ")
	}

	wantContains(t, auditText(t, c.snapshotAfter(afterGracePeriod)), "removed by hand")
}

func TestDashboardThatSawTheDeletionKeepsItsWarningDuringAnElection(t *testing.T) {
	var m Monitor
	c := halfDeletedCluster()
	c.requestDeletion("t")
	dashboardText(&m, c.snapshotAfter(0), 0)

	c.Znodes.Remove(znode.DeleteTopicPath("t"))

	wantContains(t, dashboardText(&m, c.snapshotAfter(0), time.Second), "removed by hand")
}

func TestBrokersGetTimeToApplyANewState(t *testing.T) {
	brokersHaveOldState := func(c *cluster) {
		c.setState("t-0", leader(1), isr(1, 2, 3), leaderEpoch(1))
		c.queryBrokers()
		c.Brokers.Disputes = []state.ReportedPartition{
			{Observed: observedT0, Leader: model.NoLeader, Epoch: 0, ISR: []int32{1, 2, 3}, Replicas: []int32{1, 2, 3}},
		}
	}
	brokersHaveOldController := func(c *cluster) {
		for id := int32(1); id <= 3; id++ {
			c.response(id).OtherController = new(int32(2))
		}
	}

	tests := []struct {
		name      string
		change    func(*cluster)
		wantLater string // the advice after the grace period
	}{
		{"all brokers still have the old leader", brokersHaveOldState, "move the controller"},
		{"all brokers still name the old controller", brokersHaveOldController, "find the cause"},
		{"the new leader is not serving yet", withLeaderRejectingT0, "restart broker 1"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			c := clusterWith(tt.change)

			early := auditText(t, c.snapshotAfter(withinGracePeriod))
			wantContains(t, early, "wait 30 seconds")
			wantAbsent(t, early, "move the controller", "restart broker")

			wantContains(t, auditText(t, c.snapshotAfter(afterGracePeriod)), tt.wantLater)
		})
	}
}

// Right after an election, a follower may still have uncommitted records that the new leader lacks.
func TestLongerFollowerLogIsNotSavedRightAfterElection(t *testing.T) {
	tests := []struct {
		name      string
		leaderEnd int64 // the follower's log ends at 10
		age       time.Duration
		wantSave  bool
	}{
		{name: "the leader was just elected", leaderEnd: 9, age: time.Second},
		{name: "it still rejects requests after a minute", leaderEnd: 9, age: time.Minute, wantSave: true},
		{name: "it is empty", leaderEnd: 0, age: time.Second, wantSave: true},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			c := clusterWith(withLeaderRejectingT0, withBroker3Down)
			c.response(1).Logs["t"][0].End = tt.leaderEnd

			wantContainsIf(t, tt.wantSave, auditText(t, c.snapshotAfter(tt.age)), "save a copy of the logs")
		})
	}
}

// A broker that dies under a working controller is no part of a takeover, however new that controller is.
func TestOrdinaryFailureHasItsFixBeforeControllerReacts(t *testing.T) {
	for _, controllerAge := range []time.Duration{time.Second, 5 * time.Minute} {
		w := newWatchedCluster(t, 0)
		w.moveController()
		w.makeLarge() // the new controller makes every broker a leader
		w.wait(controllerAge)
		broker, _ := w.randomNonControllerBroker()
		w.reassignInstantly(model.TP("t", 0), w.controllerID())
		w.unregister(broker)

		result := runAudit(t, w.snapshot())

		fixes := mustFind(t, result.Findings, rules.BrokerDown).Remedies.Fixes()
		if len(fixes) == 0 || fixes[0].Kind != rules.StartBroker {
			t.Errorf("controller is %s old: got fixes %+v, want to start the broker first", controllerAge, fixes)
		}
		w.checkAuditResult(result)
	}
}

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

// These tests check two faults that show that the controller has stopped working: it missed a broker's
// restart, or someone edited /controller. They start from healthyCluster (cluster_test.go), where
// broker 1 is the controller and broker 2 leads u-0. damage_controller_test.go causes the faults.

// In withMissedRestart, broker 2 has registered again but still leads u-0. That proves a fault only if the
// controller was at work before the restart, and has written no state since. The zxids give the order:
//
//	1   the controller is elected
//	10  the states are written (statesWrittenZxid)
//	20  broker 2 registers again (broker2RestartZxid)
func TestMissedBrokerRestartNeedsEveryCondition(t *testing.T) {
	const beforeRestart, afterRestart = statesWrittenZxid + 5, broker2RestartZxid + 1
	stateWrittenAt := func(zxid int64) func(*cluster) {
		return func(c *cluster) { c.Znodes.Edit(statePath("t-0")).Mzxid = zxid }
	}
	controllerElectedAt := func(zxid int64) func(*cluster) {
		return func(c *cluster) { c.Znodes.Edit(znode.ControllerPath).Czxid = zxid }
	}
	running := func(releases model.ReleaseRange) func(*cluster) {
		return func(c *cluster) { c.Config.Inferred.Releases = releases }
	}

	tests := []struct {
		name      string
		change    func(*cluster)
		wantFound bool
	}{
		{name: "all conditions hold", change: noChange, wantFound: true},
		{name: "release is unknown", change: running(model.ReleaseRange{}), wantFound: true},
		{name: "release is before 2.2", change: running(releasesUntil(model.IBP_2_1_IV2)), wantFound: false},
		{name: "controller has written another state since", change: stateWrittenAt(afterRestart), wantFound: false},
		{name: "controller is newer than the restart", change: controllerElectedAt(afterRestart), wantFound: false},
		{
			name:      "controller had written nothing, so it may have been starting",
			change:    controllerElectedAt(beforeRestart),
			wantFound: false,
		},
		{name: "topic is being deleted", change: withDeletionOf("u"), wantFound: false},
		{name: "leader is not a replica", change: withReplicas("u", replicas(3, 1)), wantFound: false},
		{
			name:      "state is from a newer controller",
			change:    withState("u-0", leader(2), isr(2, 3, 1), controllerEpoch(5)),
			wantFound: false,
		},
		{name: "broker is only a follower", change: withState("u-0", leader(3), isr(2, 3, 1)), wantFound: false},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			snap := clusterWith(withMissedRestart, tt.change).snapshotAfter(10 * time.Second)
			wantFindingIf(t, tt.wantFound, runAudit(t, snap).Findings, rules.BrokerReturnMissed)
		})
	}
}

func TestNoBrokerMayStopAfterMissedRestart(t *testing.T) {
	c := clusterWith(withMissedRestart)

	for _, age := range []time.Duration{time.Second, 10 * time.Second, time.Hour} {
		t.Run(age.String(), func(t *testing.T) {
			wantNotSafeToStop(t, runAudit(t, c.snapshotAfter(age)), 3)
		})
	}
}

func TestMissedBrokerRestartBecomesCertainWithAge(t *testing.T) {
	c := clusterWith(withMissedRestart)

	texttest.CheckInOrder(t, auditText(t, c.snapshotAfter(10*time.Second)),
		"may have stopped working", "not serving u-0", "Fix: move the controller")
	texttest.CheckInOrder(t, auditText(t, c.snapshotAfter(time.Hour)),
		"has stopped working", "not serving u-0", "Fix: move the controller")
}

// A working controller gets three seconds to react. If the event is more recent than that, a command
// reads the cluster again before it judges.
func TestRecentRestartOrControllerEditNeedsRecheck(t *testing.T) {
	changes := map[string]func(*cluster){
		"broker restarted":       withMissedRestart,
		"/controller was edited": withControllerIDEdited,
	}
	for name, change := range changes {
		t.Run(name, func(t *testing.T) {
			needsRecheckAfter := func(age time.Duration) bool {
				return state.ClusterOf(clusterWith(change).snapshotAfter(age)).Backlog().HasNewSuspicion()
			}
			wantEqual(t, "needs a recheck after 1 s", needsRecheckAfter(time.Second), true)
			wantEqual(t, "needs a recheck after 4 s", needsRecheckAfter(4*time.Second), false)
		})
	}
}

// Normally, /controller has version 0 and belongs to the session of the broker that it names.
// withControllerStat(owner, version) sets both.
func TestEditedControllerZnodeIsDetectedByOwnerAndVersion(t *testing.T) {
	const (
		certain  = "error    there is no working controller"
		possible = "warning  there may be no working controller"
		move     = "Fix: move the controller"
	)
	createdAfterBroker1Registered := func(c *cluster) {
		const laterZxid = 5 // broker 1 registered at zxid 1
		c.Znodes.Edit(znode.ControllerPath).Czxid = laterZxid
	}
	createdByHand := allOf(withControllerStat(otherSession, neverEdited), createdAfterBroker1Registered)
	namesUnknownBroker := func(c *cluster) { c.setController(77) }
	changedToUnknownID := allOf(namesUnknownBroker, withControllerIDEdited)

	runOutputTests(t, []outputTest{
		{name: "ID was changed", change: withControllerIDEdited, command: "audit", want: []string{certain, move}},
		{name: "created by hand", change: createdByHand, command: "audit", want: []string{certain, move}},
		{
			name:    "ID was changed and changed back",
			change:  withControllerStat(broker1Session, editedTwice),
			command: "audit",
			want:    []string{possible, move},
		},
		{
			name:     "same ID was written again",
			change:   withControllerStat(broker1Session, editedOnce),
			command:  "audit",
			dontWant: []string{"working controller"},
		},
		{
			name:     "its broker has a new session",
			change:   withControllerStat(otherSession, neverEdited),
			command:  "audit",
			dontWant: []string{"working controller"},
		},
		{
			name:    "ID was changed to an unknown broker",
			change:  changedToUnknownID,
			command: "audit",
			want:    []string{"not registered", "controller move"},
		},
		{
			name:    "why controller",
			change:  withControllerIDEdited,
			command: "why controller",
			want:    []string{"no working controller", move},
		},
	})
}

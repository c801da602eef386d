package audit

import (
	"testing"
	"time"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/rules"
	"kstate/model"
)

// These tests check two faults that show that the controller has stopped working: it missed a broker's
// restart, or someone edited /controller. They start from healthyCluster (cluster_test.go), where
// broker 1 is the controller and broker 2 leads u-0. damage_test.go defines withMissedRestart and
// withControllerStat.

func TestMissedBrokerRestartNeedsEveryCondition(t *testing.T) {
	// The states were last written at zxid 10, and broker 2 registered again at zxid 20.
	stateWrittenAt := func(zxid int64) func(*cluster) {
		return func(c *cluster) { c.Znodes.Edit(statePath("t-0")).Mzxid = zxid }
	}
	controllerElectedAt := func(zxid int64) func(*cluster) {
		return func(c *cluster) { c.Znodes.Edit(model.ControllerPath).Czxid = zxid }
	}
	running := func(release model.Release) func(*cluster) {
		return func(c *cluster) { c.Config.Inferred.Release = release }
	}

	tests := []struct {
		name      string
		change    func(*cluster)
		wantFound bool
	}{
		{"all conditions hold", noChange, true},
		{"release is unknown", running(model.Release{}), true},
		{"release is before 2.2", running(model.Release{}.Until(model.IBP_2_1_IV2)), false},
		{"another state was written since", stateWrittenAt(21), false},
		{"controller is newer than the restart", controllerElectedAt(21), false},
		{"broker registered during a failover", controllerElectedAt(15), false},
		{"topic is being deleted", withDeletionOf("u"), false},
		{"leader is not a replica", withReplicas("u", replicas(3, 1)), false},
		{"state is from a newer controller", withState("u-0", leader(2), isr(2, 3, 1), controllerEpoch(5)), false},
		{"broker is only a follower", withState("u-0", leader(3), isr(2, 3, 1)), false},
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

	wantInOrder(t, auditText(t, c.snapshotAfter(10*time.Second)),
		"may have stopped working", "not serving u-0", "Fix: move the controller")
	wantInOrder(t, auditText(t, c.snapshotAfter(time.Hour)),
		"has stopped working", "not serving u-0", "Fix: move the controller")
}

// A working controller needs a moment to react, so a command reads the cluster again before it judges.
func TestRecentRestartOrControllerEditNeedsRecheck(t *testing.T) {
	changes := map[string]func(*cluster){
		"broker restarted":       withMissedRestart,
		"/controller was edited": withControllerStat(otherSession, 1),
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
func TestEditedControllerZnodeIsDetectedByOwnerAndVersion(t *testing.T) {
	const (
		certain  = "error    there is no working controller"
		possible = "warning  there may be no working controller"
		move     = "Fix: move the controller"
	)
	const neverEdited, editedOnce, editedTwice = 0, 1, 2
	idChanged := withControllerStat(otherSession, editedOnce)
	createdByHand := func(c *cluster) {
		withControllerStat(otherSession, neverEdited)(c)
		c.Znodes.Edit(model.ControllerPath).Czxid = 5 // after broker 1 registered
	}
	changedToUnknownID := func(c *cluster) {
		c.setController(77)
		idChanged(c)
	}

	runOutputTests(t, []outputTest{
		{name: "ID was changed", change: idChanged, command: "audit", want: []string{certain, move}},
		{name: "created by hand", change: createdByHand, command: "audit", want: []string{certain, move}},
		{
			name: "ID was changed and changed back", command: "audit",
			change: withControllerStat(broker1Session, editedTwice),
			want:   []string{possible, move},
		},
		{
			name: "same ID was written again", command: "audit",
			change:   withControllerStat(broker1Session, editedOnce),
			dontWant: []string{"working controller"},
		},
		{
			name: "its broker has a new session", command: "audit",
			change:   withControllerStat(otherSession, neverEdited),
			dontWant: []string{"working controller"},
		},
		{
			name: "ID was changed to an unknown broker", change: changedToUnknownID, command: "audit",
			want: []string{"not registered", "controller move"},
		},
		{
			name: "why controller", change: idChanged, command: "why controller",
			want: []string{"no working controller", move},
		},
	})
}

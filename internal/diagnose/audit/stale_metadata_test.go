package audit

import (
	"fmt"
	"testing"
	"time"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/rules"
	"kstate/internal/testkit/remedytest"
	"kstate/internal/testkit/texttest"
	"kstate/model"
	"kstate/model/finding"
	"kstate/model/znode"
)

// These tests check the advice for brokers that don't receive the controller's updates. If a
// certificate has expired, open connections still work but new ones fail, so moving the controller or
// stopping a broker can make things worse. They start from healthyCluster (cluster_test.go), where
// broker 1 is the controller.

// withNoMetadataOn makes a broker look as if it had received nothing since it started.
func withNoMetadataOn(id int32) func(*cluster) {
	return func(c *cluster) {
		c.response(id).Stale = []state.ReportedPartition{
			{Observed: observedT0, Missing: true},
			{Observed: observedU0, Missing: true},
		}
	}
}

// withNoBrokerUpdated leaves brokers 1 and 2 with the previous controller, and broker 3 with nothing.
func withNoBrokerUpdated(c *cluster) {
	c.response(1).OtherController = new(int32(2))
	c.response(2).OtherController = new(int32(2))
	withNoMetadataOn(3)(c)
}

func TestControllerMovesOnlyAfterItsLogWasRead(t *testing.T) {
	changes := map[string]func(*cluster){
		"the broker leads nothing": withNoMetadataOn(3),
		"the broker still leads":   withNoMetadataOn(2),
		"no broker is updated":     withNoBrokerUpdated,
	}
	for name, change := range changes {
		t.Run(name, func(t *testing.T) {
			remedies := remediesFor(t, clusterWith(change).Snapshot)

			first := remedytest.Text(&remedies[0])
			wantContains(t, first, "controller.log")
			wantAbsent(t, first, "controller move")

			// A move is still offered, in case the log shows that the controller has stopped.
			moves := filter(remedies, isOfKind(rules.MoveController))
			if len(moves) == 0 {
				t.Error("got no remedy that moves the controller, want one with a condition")
			}
			for _, move := range moves {
				wantContains(t, move.If, "if the controller's log shows no attempt")
			}
		})
	}
}

func TestBrokersThatAllMissTheControllerAreOneProblem(t *testing.T) {
	findings := runAudit(t, clusterWith(withNoBrokerUpdated).Snapshot).Findings

	mustBeOneConcern(t, rules.Concerns(findings))
}

func TestStopIsOfferedOnlyIfOthersCanTakeOver(t *testing.T) {
	tests := []struct {
		name     string
		change   func(*cluster)
		stale    []int32 // brokers that believe t-0 has no leader
		wantStop bool
	}{
		{name: "the others are up to date", change: noChange, stale: []int32{2}, wantStop: true},
		{name: "another is stale too", change: noChange, stale: []int32{2, 3}, wantStop: false},
		{name: "it is the controller", change: noChange, stale: []int32{1}, wantStop: false},
		{name: "it is in no ISR", change: withBroker3InNoISR, stale: []int32{3}, wantStop: false},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			c := clusterWith(tt.change)
			for _, id := range tt.stale {
				c.response(id).Stale = []state.ReportedPartition{{Observed: observedT0, Leader: model.NoLeader}}
			}

			wantContainsIf(t, tt.wantStop, auditText(t, c.Snapshot), "stop broker")
		})
	}
}

// These are phrases from the advice.
const (
	// Brokers ignore a controller whose epoch is lower than one they have seen. So the advice may be to
	// write a higher epoch, under a condition.
	raiseEpoch           = "to /controller_epoch"
	onlyIfMoveDidNotHelp = "the controller connects to them and a move didn't help"

	repairConnection = "can reach broker" // as in "fix the cause so that the controller can reach broker 2"
	repeatedRemedy   = "remedy above"     // a second finding refers to the first one's remedy
)

// If one broker names the wrong controller, its connection is the suspect. If all do, the epoch is.
func TestBrokersThatIgnoreTheController(t *testing.T) {
	allIgnore := withWrongControllerOn(1, 2, 3)

	runOutputTests(t, []outputTest{
		{
			name:    "all brokers",
			change:  allIgnore,
			command: "audit",
			want: []string{
				"broker 1 is not hearing from the controller: it thinks broker 3 is the controller, but ZooKeeper says broker 1",
				onlyIfMoveDidNotHelp,
				raiseEpoch,
			},
			dontWant: []string{"Fix:", repairConnection, repeatedRemedy},
		},
		{
			name:    "why controller",
			change:  allIgnore,
			command: "why controller",
			want:    []string{"it thinks broker 3 is the controller"},
		},
		{
			name:    "why broker",
			change:  allIgnore,
			command: "why broker 2",
			want:    []string{"it thinks broker 3 is the controller"},
		},
		{
			name:     "one broker",
			change:   withWrongControllerOn(2),
			command:  "audit",
			want:     []string{repairConnection + " 2"},
			dontWant: []string{raiseEpoch},
		},
		{
			name:     "controller changed after the query",
			change:   allOf(allIgnore, withZnode(znode.ControllerEpochPath, "2")),
			command:  "audit",
			dontWant: []string{"is not hearing"},
		},
		{
			name:     "controller is known to be broken",
			change:   allOf(allIgnore, withControllerWatchLost),
			command:  "audit",
			dontWant: []string{"is not hearing"},
		},
		{
			name:     "no broker knows a partition",
			change:   withT0UnknownToBrokers,
			command:  "audit",
			want:     []string{onlyIfMoveDidNotHelp, raiseEpoch},
			dontWant: []string{"Fix:"},
		},
	})
}

func TestControllerEpochIsRaisedFirstIfZnodesShowItWasReset(t *testing.T) {
	stateFromLaterEpoch := withState("u-0", leader(2), isr(2, 3, 1), controllerEpoch(2))
	// /controller_epoch is newer than a znode that a controller wrote, so it must have been recreated.
	epochZnodeRecreated := func(c *cluster) {
		const laterZxid = 9
		c.put(znode.TopicPartitionsPath("t"), "") // at zxid 1
		c.Znodes.Edit(znode.ControllerEpochPath).Czxid = laterZxid
	}
	changes := map[string]func(*cluster){
		"later epoch in a state, brokers lack a partition":    allOf(stateFromLaterEpoch, withT0UnknownToBrokers),
		"later epoch in a state, brokers name another leader": allOf(stateFromLaterEpoch, withLeaderOfT0Disputed),
		"recreated znode, brokers name another controller":    allOf(epochZnodeRecreated, withWrongControllerOn(1, 2, 3)),
	}
	for name, change := range changes {
		t.Run(name, func(t *testing.T) {
			remedy := firstRemedy(t, clusterWith(change).Snapshot)
			wantContains(t, remedy.Do, raiseEpoch)
			wantEqual(t, "condition", remedy.If, "")
		})
	}
}

func TestControllerBefore27MayKeepRecreatedTopicQueuedForDeletion(t *testing.T) {
	const hint = "the controller keeps the name queued"
	c := clusterWith(withT0UnknownToBrokers)

	c.Config.Inferred.Releases = releasesUntil(model.IBP_2_6_IV0)
	wantContains(t, commandText(t, c.Snapshot, "audit"), hint)

	c.Config.Inferred.Releases = releasesSince(model.IBP_2_7_IV0)
	wantAbsent(t, commandText(t, c.Snapshot, "audit"), hint)
}

func TestStaleBrokerIsAssumedBusyFor30Seconds(t *testing.T) {
	changes := map[string]func(*cluster){
		"wrong leader":     withStaleMetadataOn(2),
		"wrong controller": withWrongControllerOn(2),
	}
	for name, change := range changes {
		t.Run(name, func(t *testing.T) {
			snap := clusterWith(change).liveSnapshot()
			var m Monitor

			early := dashboardText(&m, snap, 10*time.Second)
			wantContains(t, early, "wait 30 seconds")
			wantAbsent(t, early, "stop broker")

			late := dashboardText(&m, snap, 40*time.Second)
			texttest.CheckInOrder(t, late, "is not hearing from the controller", "stop broker 2")
			wantAbsent(t, late, "busy")
		})
	}
}

// A broker may be just busy for rules.BusyGracePeriod, which is 30 seconds. A new write to the partition's state
// must not restart that period.
func TestStaleMetadataBecomesErrorEvenIfZnodesKeepChanging(t *testing.T) {
	c := clusterWith(withStaleMetadataOn(2))
	steps := []struct {
		elapsed time.Duration
		want    finding.Severity
	}{
		{0, finding.SeverityWarning},
		{20 * time.Second, finding.SeverityWarning},
		{rules.BusyGracePeriod + time.Second, finding.SeverityError},
	}

	var m Monitor
	for _, step := range steps {
		snap := c.liveSnapshot()
		snap.Znodes.Edit(statePath("t-0")).Mtime += step.elapsed.Milliseconds() // it was just rewritten

		first := observe(&m, snap, step.elapsed).Concerns[0]

		wantEqual(t, fmt.Sprint("concern after ", step.elapsed), first.Kind, rules.BrokerMetadataStale)
		wantEqual(t, fmt.Sprint("severity after ", step.elapsed), first.Severity, step.want)
	}
}

func TestNoOtherBrokerMayStopEvenIfMetadataOnlyJustBecameStale(t *testing.T) {
	const upToDateBroker = 3
	snap := clusterWith(withStaleMetadataOn(2)).snapshotAfter(time.Second)

	wantNotSafeToStop(t, runAudit(t, snap), upToDateBroker)
}

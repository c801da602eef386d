package audit

import (
	"testing"
	"time"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/rules"
	"kstate/model/finding"
	"kstate/model/znode"
)

// A throttle that no reassignment needs is a leftover, which slows any replica that has to catch up. These
// tests check when kstate warns of one. They start from healthyCluster (cluster_test.go), where broker 3
// follows both t-0 and u-0. snapshotAfter gives the znodes an age, while c.Snapshot has no clock, like a
// saved file.

// withTAndUThrottled lets broker 3 fetch at most 1000 bytes per second for the two topics.
func withTAndUThrottled(c *cluster) { c.throttleBroker3(1000, "t", "u") }

// withBroker3CopyingT reassigns t-0 to broker 3, which has yet to catch up.
var withBroker3CopyingT = allOf(withReassignmentAdding3, withState("t-0", leader(1), isr(1, 2)))

// A throttle on u that was set together with the reassignment of t is not a separate problem.
func TestThrottledReassignmentIsOneNote(t *testing.T) {
	stages := map[string]func(*cluster){
		"copying":                  withReassignmentAdding3,
		"removing the old replica": withReassignmentRemoving3,
	}
	for name, stage := range stages {
		t.Run(name, func(t *testing.T) {
			c := clusterWith(stage)
			c.setState("t-0", leader(1), isr(1, 2))
			withTAndUThrottled(c)

			note := mustBeOneConcern(t, rules.Concerns(runAudit(t, c.snapshotAfter(time.Minute)).Findings))
			wantEqual(t, "severity", note.Severity, finding.SeverityInfo)
			wantContains(t, note.Text, "u will stay throttled")
		})
	}
}

func TestThrottleUnrelatedToReassignmentIsLeftover(t *testing.T) {
	wantLeftover := func(t *testing.T, snap *state.Snapshot) {
		t.Helper()
		f := mustFind(t, runRules(t, snap).Findings, rules.LeftoverThrottle)
		wantEqual(t, "severity", f.Severity, finding.SeverityWarning)
	}

	t.Run("reassignment is done", func(t *testing.T) {
		wantLeftover(t, clusterWith(withTAndUThrottled).snapshotAfter(time.Minute))
	})

	t.Run("u was throttled an hour before t", func(t *testing.T) {
		snap := clusterWith(withTAndUThrottled, withBroker3CopyingT).snapshotAfter(time.Minute)
		snap.Znodes.Edit(znode.TopicConfigPath("u")).Mtime -= time.Hour.Milliseconds()
		wantLeftover(t, snap)
	})

	t.Run("nothing shows that both were throttled together", func(t *testing.T) {
		const unknownTime = 0
		c := clusterWith(withTAndUThrottled, withBroker3CopyingT)
		c.Znodes.Edit(znode.TopicConfigPath("t")).Mtime = unknownTime
		c.Znodes.Edit(znode.TopicConfigPath("u")).Mtime = unknownTime
		wantLeftover(t, c.Snapshot)
	})

	// Even if both were throttled together, the throttle on u is a problem once it slows a replica.
	laggingOnU := clusterWith(withTAndUThrottled, withBroker3CopyingT, withState("u-0", leader(2), isr(2, 1)))
	t.Run("throttle slows u", func(t *testing.T) {
		wantLeftover(t, laggingOnU.snapshotAfter(time.Minute))
	})
	t.Run("throttle slows u, in a saved snapshot", func(t *testing.T) {
		wantLeftover(t, laggingOnU.Snapshot)
	})
}

func TestLeftoverThrottlesHaveDistinctConcernKeys(t *testing.T) {
	c := clusterWith(withTAndUThrottled)

	concerns := rules.Concerns(runRules(t, c.Snapshot).Findings)

	if len(concerns) != 2 {
		t.Fatalf("got %d concerns, want 2:\n%s", len(concerns), concernsText(concerns))
	}
	if concerns[0].Key == concerns[1].Key {
		t.Errorf("got the key %q twice, want distinct keys", concerns[0].Key)
	}
}

func TestRemedyForLeftoverThrottleNamesItsTopic(t *testing.T) {
	const removesU = "kstate reassign --throttle none --topic u"
	withOnlyUThrottled := func(c *cluster) { c.throttleBroker3(1000, "u") }

	runOutputTests(t, []outputTest{
		{name: "one topic", change: withOnlyUThrottled, command: "audit", want: []string{"Fix:", removesU}},
		{name: "two topics", change: withTAndUThrottled, command: "audit", want: []string{removesU}, dontWant: []string{"--all"}},
		{
			name:    "a reassignment is running",
			change:  allOf(withOnlyUThrottled, withBroker3CopyingT),
			command: "audit",
			want:    []string{removesU},
		},
	})
}

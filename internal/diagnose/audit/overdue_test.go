package audit

import (
	"testing"
	"time"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/rules"
	"kstate/model"
)

// These tests check whom kstate blames for work that has been pending for too long, and what it
// advises. They start from healthyCluster (cluster_test.go). snapshotAfter gives its znodes an age.
// busySnapshotAfter does too, but also shows the controller finishing other work.

func warningsAndErrors(result *Result) []model.Finding {
	return filter(result.Findings, func(f model.Finding) bool { return f.Severity != model.SeverityInfo })
}

// wantOnlyNotes checks that all findings have the severity info.
func wantOnlyNotes(t *testing.T, result *Result) {
	t.Helper()
	for _, finding := range warningsAndErrors(result) {
		t.Errorf("got the %s %q, want only notes", finding.Severity, finding.Text)
	}
}

func TestWorkThatBusyControllerSkipsIsWarning(t *testing.T) {
	for name, work := range workOnExistingTopics { // a deletion, an election, a reassignment and so on
		t.Run(name, func(t *testing.T) {
			result := runAudit(t, clusterWith(work).busySnapshotAfter(19*time.Minute))

			if len(warningsAndErrors(result)) == 0 {
				t.Errorf("got no warning in:\n%s", resultText(t, result, noLimit))
			}
			wantNoFinding(t, result.Findings, rules.ControllerNotDraining)

			first := rules.Advice(result.Findings)[0]
			wantEqual(t, "first remedy", first.Kind, rules.MoveController)
			if first.If == "" {
				t.Errorf("%q has no condition, want one since the controller may only be slow", first.Do)
			}

			wantContains(t, explanationText(t, mustExplain(t, result.Audit, "controller")), "far behind")
		})
	}
}

// If a dead broker stays in an ISR, the controller is not reacting, and may miss the next stop too.
func TestNoBrokerMayStopWhileDeadBrokerIsStillInISR(t *testing.T) {
	const deadBroker = 4
	leaders := map[string]int32{"dead broker leads": deadBroker, "dead broker follows": 1}
	for name, id := range leaders {
		t.Run(name, func(t *testing.T) {
			c := healthyCluster()
			c.setTopic("t", replicas(deadBroker, 1, 2, 3), leader(id), isr(deadBroker, 1, 2, 3))
			c.setTopicConfig("t", model.UncleanSetting, "false")

			// A saved snapshot doesn't show how long this has lasted, but a live one does.
			wantPrefix(t, stopVerdict(t, runAudit(t, c.Snapshot), 3), "safe: ")
			wantNotSafeToStop(t, runAudit(t, c.snapshotAfter(time.Hour)), 3)
		})
	}
}

func TestOldRequestForMissingTopicIsLeftover(t *testing.T) {
	requests := map[rules.Kind]func(*cluster){
		rules.ReassignmentEntryStale: withReassignmentOfMissingTopic,
		rules.StaleDeleteMarker:      withDeletionOf("gone"),
	}
	for kind, request := range requests {
		t.Run(string(kind), func(t *testing.T) {
			c := clusterWith(request)

			wantOnlyNotes(t, runAudit(t, c.snapshotAfter(time.Second)))

			for _, snap := range []*state.Snapshot{c.snapshotAfter(2 * time.Minute), c.busySnapshotAfter(2 * time.Minute)} {
				result := runAudit(t, snap)
				finding := mustFind(t, result.Findings, kind)
				wantEqual(t, "number of findings", len(result.Findings), 1)
				wantEqual(t, "severity", finding.Severity, model.SeverityWarning)
				wantEqual(t, "has a fix", finding.Fix != nil, true)
				wantContains(t, explanationText(t, mustExplain(t, result.Audit, "controller")), "left behind")
			}
		})
	}
}

// A partition without a state znode was either just added, or its state was removed by hand.
func TestAddedPartitionIsNotMistakenForLostState(t *testing.T) {
	addT1 := func(c *cluster) {
		c.setReplicas("t", replicas(1, 2, 3), replicas(2, 3))
		c.Znodes.Edit(model.TopicPath("t")).Version++ // the znode was rewritten, as it is to add a partition
	}
	logOfT1Exists := func(c *cluster) { c.response(2).Logs["t"] = []state.Log{{Partition: 0}, {Partition: 1, Bytes: 10}} }
	childZnodeWasDeleted := func(c *cluster) { c.Pruned = map[string]bool{"t": true} }

	// Right after the partition was added, nothing is wrong.
	wantOnlyNotes(t, runAudit(t, clusterWith(addT1).snapshotAfter(time.Second)))

	runOutputTests(t, []outputTest{
		{
			name:     "audit",
			change:   addT1,
			command:  "audit",
			want:     []string{"was added", "lasted"},
			dontWant: []string{"DATA LOSS", "restart"},
		},
		{
			name:     "why partition",
			change:   addT1,
			command:  "why partition t-1",
			want:     []string{"was added"},
			dontWant: []string{"DATA LOSS", "restart"},
		},
		{
			name:     "a broker has its log",
			change:   allOf(addT1, logOfT1Exists),
			command:  "audit",
			want:     []string{"removed by hand"},
			dontWant: []string{"was added"},
		},
		{
			name:     "a znode below its topic was deleted",
			change:   allOf(addT1, childZnodeWasDeleted),
			command:  "audit",
			want:     []string{"removed by hand"},
			dontWant: []string{"was added"},
		},
	})
}

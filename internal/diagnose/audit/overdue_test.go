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

// withDeletionBegun requests the deletion of t, and takes t-0 offline as the controller does first.
func withDeletionBegun(c *cluster) {
	c.requestDeletion("t")
	c.setState("t-0", noLeader, isr(1))
}

func warningsAndErrors(result *Result) []model.Finding {
	return filter(result.Findings, func(f model.Finding) bool { return f.Severity != model.SeverityInfo })
}

func wantOnlyNotes(t *testing.T, result *Result) {
	t.Helper()
	for _, finding := range warningsAndErrors(result) {
		t.Errorf("got the %s %q, want only notes", finding.Severity, finding.Text)
	}
}

func TestWorkThatBusyControllerSkipsIsWarning(t *testing.T) {
	for name, work := range pendingWork() {
		if name == "new topic" { // this one is an error, with the remedies for a topic that was removed by hand
			continue
		}
		t.Run(name, func(t *testing.T) {
			result := runAudit(t, clusterWith(work).busySnapshotAfter(19*time.Minute))

			if len(warningsAndErrors(result)) == 0 {
				t.Errorf("got no warning in:\n%s", resultText(t, result, noLimit))
			}
			wantNoFinding(t, result.Findings, rules.ControllerNotDraining)

			first := rules.Advice(result.Findings)[0]
			wantEqual(t, "first remedy", first.Kind, rules.MoveController)
			wantEqual(t, "it has a condition", first.If != "", true)

			wantContains(t, explanationText(t, mustExplain(t, result.Audit, "controller")), "far behind")
		})
	}
}

// A deletion that has begun waits either for a broker to delete its log, or for the controller to
// finish. Only the brokers' responses show which.
func TestStalledDeletionIsBlamedAccordingToEvidence(t *testing.T) {
	tests := []struct {
		name       string
		change     func(*cluster)
		wantKind   rules.Kind
		wantText   string // in the finding
		wantAnswer string // in the answer of why topic t
		wantAdvice string // how the finding's first advice begins
	}{
		{
			name:       "brokers were not queried",
			change:     noChange,
			wantKind:   rules.DeletionNotBlocked,
			wantText:   "either for a broker",
			wantAnswer: "either for a broker",
			wantAdvice: "query the brokers",
		},
		{
			name:       "one broker is in no ISR",
			change:     withState("u-0", leader(2), isr(2, 1)),
			wantKind:   rules.DeletionNotBlocked,
			wantText:   "broker 3 is not in sync with any other",
			wantAnswer: "broker 3 is not in sync with any other",
			wantAdvice: "query the brokers",
		},
		{
			name:       "all brokers have their logs",
			change:     withBrokersQueried,
			wantKind:   rules.DeletionNotBlocked,
			wantText:   "either for a broker",
			wantAnswer: "either for a broker",
			wantAdvice: "find the cause in broker 1's controller.log",
		},
		{
			name:       "one broker has its log",
			change:     func(c *cluster) { c.deleteLogs("t", 1, 2) },
			wantKind:   rules.DeletionBlocked,
			wantText:   "waiting for broker 3",
			wantAnswer: "broker 3",
			wantAdvice: "find the cause in broker 1's controller.log",
		},
		{
			name:       "no broker has a log",
			change:     func(c *cluster) { c.deleteLogs("t", 1, 2, 3) },
			wantKind:   rules.ControllerNotDraining,
			wantText:   "has stopped working",
			wantAnswer: "has stopped working",
			wantAdvice: "move the controller",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			c := clusterWith(withDeletionBegun, tt.change)

			// After a minute, nobody is blamed yet.
			early := mustFind(t, runAudit(t, c.snapshotAfter(time.Minute)).Findings, rules.DeletionNotBlocked)
			wantEqual(t, "in progress after a minute", early.InProgress, true)

			// After two minutes, kstate audit names the suspect.
			result := runAudit(t, c.snapshotAfter(2*time.Minute))
			finding := mustFind(t, warningsAndErrors(result), tt.wantKind)
			wantContains(t, finding.Text, tt.wantText)
			wantPrefix(t, finding.Advice[0].Do, tt.wantAdvice)
			if tt.wantKind != rules.ControllerNotDraining {
				wantNoFinding(t, result.Findings, rules.ControllerNotDraining)
				wantEqual(t, "a guess is called a fix", finding.Fix != nil, false)
			}

			// The other commands agree.
			topic := mustExplain(t, result.Audit, "topic t")
			wantEqual(t, "why topic finds a problem", topic.Found, true)
			wantContains(t, topic.Answer, tt.wantAnswer)
			controller := mustExplain(t, result.Audit, "controller")
			wantEqual(t, "why controller is undecided", controller.Undecided, tt.wantKind == rules.DeletionNotBlocked)
			wantNotSafeToStop(t, result, 1)
		})
	}
}

func TestBrokerMayStopDuringOverdueDeletionIfControllerWorks(t *testing.T) {
	result := runAudit(t, clusterWith(withDeletionBegun).busySnapshotAfter(2*time.Minute))

	wantPrefix(t, stopVerdict(t, result, 1), "safe: ")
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
		rules.ReassignmentEntryStale: damage[rules.ReassignmentEntryStale],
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

// A new controller would apply the old request to the new topic of the same name.
func TestRequestOlderThanItsTopicIsDeletedBeforeControllerMoves(t *testing.T) {
	c := clusterWith(withReassignmentRequestForU)
	c.Znodes.Edit(model.TopicPath("u")).Czxid = 2 // the request has zxid 1

	findings := runAudit(t, c.snapshotAfter(time.Hour)).Findings

	wantEqual(t, "number of findings", len(findings), 1)
	advice := rules.Advice(findings)
	if len(advice) != 1 {
		t.Fatalf("got the remedies %+v, want one", advice)
	}
	wantPrefix(t, advice[0].Do, "delete "+model.ReassignPartitionsPath)
}

// withOffsetsTopicDeletion adds a healthy __consumer_offsets on the brokers and requests its deletion.
func withOffsetsTopicDeletion(ids ...int32) func(*cluster) {
	return func(c *cluster) {
		c.setTopic(model.GroupMetadataTopic, ids, leader(ids[0]), isr(ids...))
		c.requestDeletion(model.GroupMetadataTopic)
	}
}

// A new controller carries out whatever the stuck one left undone, including harmful work.
func TestMovingStuckControllerStartsWithPrecautions(t *testing.T) {
	tests := []struct {
		name          string
		change        func(*cluster)
		wantFirstStep string
	}{
		{
			name:          "offsets topic would be deleted",
			change:        withOffsetsTopicDeletion(1, 2, 3),
			wantFirstStep: "cancel the deletion",
		},
		{
			name: "leader would be elected uncleanly",
			change: allOf(
				withElectionRequestForU,
				withTopic("v", replicas(4, 1), noLeader, isr(4)),
				withUncleanElection("v"),
			),
			wantFirstStep: "unclean",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			result := runAudit(t, clusterWith(tt.change).snapshotAfter(2*time.Minute))

			fix := mustFind(t, result.Findings, rules.ControllerNotDraining).Fix[0]
			wantContains(t, fix.Order[0].Do, tt.wantFirstStep)
			wantEqual(t, "the fix loses records", fix.Worst() >= model.LosesRecords, false)

			// kstate check --if-down has no room for the precautions, so it refers to kstate why.
			verdict := stopVerdict(t, result, 3)
			wantInOrder(t, verdict, "unsafe: ", "kstate why controller")
			wantAbsent(t, verdict, "controller move")
		})
	}
}

// Under a stuck controller, all brokers look out of touch. That won't keep the next controller from
// deleting their logs, so a plain move must not be called harmless.
func TestControllerMoveIsHarmfulEvenIfBrokersSeemOutOfTouch(t *testing.T) {
	faults := map[string]func(*cluster){
		"stale metadata": allOf(withStaleMetadataOn(2), withStaleMetadataOn(3)),
		"no response":    allOf(withSilentBroker(2), withSilentBroker(3)),
	}
	for name, fault := range faults {
		t.Run(name, func(t *testing.T) {
			c := clusterWith(withOffsetsTopicDeletion(2, 3), fault)

			for _, finding := range runAudit(t, c.snapshotAfter(2*time.Minute)).Findings {
				for _, fix := range finding.Fix {
					if fix.Kind == rules.MoveController && fix.Worst() < model.LosesRecords {
						t.Errorf("%s: the fix %q doesn't warn of lost records", finding.Kind, fix.Do)
					}
				}
			}
		})
	}
}

// A partition without a state znode was either just added, or its state was removed by hand.
func TestAddedPartitionIsNotMistakenForLostState(t *testing.T) {
	addT1 := func(c *cluster) {
		c.setReplicas("t", replicas(1, 2, 3), replicas(2, 3))
		c.Znodes.Edit(model.TopicPath("t")).Version = 1
	}
	logOfT1Exists := func(c *cluster) { c.response(2).Logs["t"] = []state.Log{{Partition: 0}, {Partition: 1, Bytes: 10}} }
	childZnodeWasDeleted := func(c *cluster) { c.Pruned = map[string]bool{"t": true} }

	wantOnlyNotes(t, runAudit(t, clusterWith(addT1).snapshotAfter(time.Second)))

	runOutputTests(t, []outputTest{
		{
			name: "audit", change: addT1, command: "audit",
			want:     []string{"was added", "lasted"},
			dontWant: []string{"DATA LOSS", "restart"},
		},
		{
			name: "why partition", change: addT1, command: "why partition t-1",
			want:     []string{"was added"},
			dontWant: []string{"DATA LOSS", "restart"},
		},
		{
			name: "a broker has its log", change: allOf(addT1, logOfT1Exists), command: "audit",
			want:     []string{"removed by hand"},
			dontWant: []string{"was added"},
		},
		{
			name: "a znode below its topic was deleted", change: allOf(addT1, childZnodeWasDeleted), command: "audit",
			want:     []string{"removed by hand"},
			dontWant: []string{"was added"},
		},
	})
}

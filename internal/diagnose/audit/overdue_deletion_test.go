package audit

import (
	"testing"
	"time"

	"kstate/internal/diagnose/rules"
)

// A deletion that has begun waits either for a broker to delete its log, or for the controller to
// finish. Only the brokers' responses show which. These tests check whom kstate blames once it has lasted
// for over 90 seconds. They start from healthyCluster (cluster_test.go), and snapshotAfter gives its
// znodes an age.

// withDeletionBegun requests the deletion of t, and takes t-0 offline as the controller does first.
func withDeletionBegun(c *cluster) {
	c.requestDeletion("t")
	c.setState("t-0", noLeader, isr(1))
}

// auditOverdueDeletion returns the audit after two minutes. It checks what holds whoever is to blame: the
// deletion was still in progress after one minute, and the controller's broker may not stop now.
func auditOverdueDeletion(t *testing.T, c *cluster) *Result {
	t.Helper()
	early := mustFind(t, runAudit(t, c.snapshotAfter(time.Minute)).Findings, rules.DeletionNotBlocked)
	wantEqual(t, "in progress after a minute", early.InProgress, true)

	const controller = 1
	result := runAudit(t, c.snapshotAfter(2*time.Minute))
	wantNotSafeToStop(t, result, controller)
	return result
}

// wantTopicProblem checks that kstate why topic t finds a problem, and has the phrase in its answer.
func wantTopicProblem(t *testing.T, result *Result, phrase string) {
	t.Helper()
	explanation := mustExplain(t, result.Audit, "topic t")
	wantEqual(t, "why topic finds a problem", explanation.Found, true)
	wantContains(t, explanation.Answer, phrase)
}

func TestStalledDeletionIsBlamedAccordingToEvidence(t *testing.T) {
	tests := []struct {
		name          string
		change        func(*cluster)
		wantKind      rules.Kind
		wantText      string // in the finding
		wantAnswer    string // in the answer of why topic t
		wantAdvice    string // how the finding's first advice begins
		wantUndecided bool   // whether why controller can't tell if the controller works
	}{
		{
			name:          "brokers were not queried",
			change:        noChange,
			wantKind:      rules.DeletionNotBlocked,
			wantText:      "either for a broker",
			wantAnswer:    "either for a broker",
			wantAdvice:    "query the brokers",
			wantUndecided: true,
		},
		{
			name:          "one broker is in no ISR",
			change:        withState("u-0", leader(2), isr(2, 1)),
			wantKind:      rules.DeletionNotBlocked,
			wantText:      "broker 3 is not in sync with any other",
			wantAnswer:    "broker 3 is not in sync with any other",
			wantAdvice:    "query the brokers",
			wantUndecided: true,
		},
		{
			name:          "all brokers have their logs",
			change:        withBrokersQueried,
			wantKind:      rules.DeletionNotBlocked,
			wantText:      "either for a broker",
			wantAnswer:    "either for a broker",
			wantAdvice:    "find the cause in broker 1's controller.log",
			wantUndecided: true,
		},
		{
			name:       "only broker 3 has its log",
			change:     func(c *cluster) { c.deleteLogs("t", 1, 2) },
			wantKind:   rules.DeletionBlocked,
			wantText:   "waiting for broker 3",
			wantAnswer: "broker 3",
			wantAdvice: "find the cause in broker 1's controller.log",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			result := auditOverdueDeletion(t, clusterWith(withDeletionBegun, tt.change))

			finding := mustFind(t, warningsAndErrors(result), tt.wantKind)
			wantContains(t, finding.Text, tt.wantText)
			wantPrefix(t, finding.Advice[0].Do, tt.wantAdvice)
			if finding.Fix != nil {
				t.Errorf("got the fixes %+v, want only advice, since the cause is unknown", finding.Fix)
			}
			wantNoFinding(t, result.Findings, rules.ControllerNotDraining)

			wantTopicProblem(t, result, tt.wantAnswer)
			wantEqual(t, "why controller is undecided", mustExplain(t, result.Audit, "controller").Undecided, tt.wantUndecided)
		})
	}
}

func TestStalledDeletionIsBlamedOnControllerIfNoBrokerHasALog(t *testing.T) {
	c := clusterWith(withDeletionBegun)
	c.deleteLogs("t", 1, 2, 3)

	result := auditOverdueDeletion(t, c)

	finding := mustFind(t, warningsAndErrors(result), rules.ControllerNotDraining)
	wantContains(t, finding.Text, "has stopped working")
	wantPrefix(t, finding.Advice[0].Do, "move the controller")

	wantTopicProblem(t, result, "has stopped working")
	wantEqual(t, "why controller is undecided", mustExplain(t, result.Audit, "controller").Undecided, false)
}

func TestBrokerMayStopDuringOverdueDeletionIfControllerWorks(t *testing.T) {
	const controller = 1
	snap := clusterWith(withDeletionBegun).busySnapshotAfter(2 * time.Minute) // it has just finished other work

	wantPrefix(t, stopVerdict(t, runAudit(t, snap), controller), "safe: ")
}

package triage_test

import (
	"fmt"
	"testing"

	"kstate/internal/logs/triage"
	"kstate/internal/testkit/texttest"
)

// A line with a newer controller epoch shows that another controller has taken over, even if its
// election isn't in the log. See helpers_test.go for the functions that build logs.

// requestFromEpoch returns the line with which broker 3 accepts a request from a controller.
func requestFromEpoch(epoch int) string {
	return fmt.Sprint("INFO [Broker id=3] Add 1 partitions and deleted 0 partitions from metadata cache ",
		"in response to UpdateMetadata request sent by controller 1 epoch ", epoch)
}

// stateChangeInEpoch returns a line that broker 3 logs as the controller, about an unrelated partition.
func stateChangeInEpoch(epoch int) string {
	return fmt.Sprintf("INFO [Controller id=3 epoch=%d] Changed partition b-0 state from NonExistentPartition to NewPartition", epoch)
}

func TestReassignmentMayHaveEndedUnderNewerController(t *testing.T) {
	// In epoch 1, the reassignment of a-1 needs broker 2, which is down. Then comes one more line, and an
	// hour passes without news of the reassignment.
	blockedAndThen := func(line string) string {
		return logOf(electedIn(1), reassignmentBegins, liveBrokers("1,3,4"), line) + lineAt(3600, idleLine)
	}

	runSummaryCases(t, []summaryCase{
		// The controller is the same, so the reassignment is still blocked.
		{
			name: "request from the same epoch",
			log:  blockedAndThen(requestFromEpoch(1)),
			want: []string{"To act on:", "a-1 is waiting for broker 2"},
		},
		{
			name: "state change in the same epoch",
			log:  blockedAndThen(stateChangeInEpoch(1)),
			want: []string{"To act on:", "a-1 is waiting for broker 2"},
		},

		// The controller of epoch 2, whose log is missing, may have finished the reassignment.
		{
			name:       "request from a newer epoch",
			log:        blockedAndThen(requestFromEpoch(2)),
			want:       []string{"another broker's log"},
			wantAbsent: []string{"To act on"},
		},
		{
			name:       "state change after a missing epoch",
			log:        blockedAndThen(stateChangeInEpoch(3)),
			want:       []string{"another broker's log"},
			wantAbsent: []string{"To act on"},
		},
	})
}

// Some problems end when a new controller is elected. A request from a newer epoch must end them too.
func TestNewerEpochEndsControllerProblem(t *testing.T) {
	threeQuietMinutes := lineAt(200, idleLine) // shows that the problem doesn't come back

	for _, kind := range kindsEndedOnlyByElection(t) {
		t.Run(kind.Title, func(t *testing.T) {
			problemInEpoch8 := lineAt(0, brokerStarted) + lineAt(1, requestFromEpoch(8)) + lineAt(10, kind.Line)

			sameEpoch := problemInEpoch8 + lineAt(20, requestFromEpoch(8)) + threeQuietMinutes
			checkAbsent(t, summaryOf(sameEpoch), "a new controller took over")

			newerEpoch := problemInEpoch8 + lineAt(20, requestFromEpoch(9)) + threeQuietMinutes
			texttest.CheckInOrder(t, summaryOf(newerEpoch), "a new controller took over")
		})
	}
}

// kindsEndedOnlyByElection returns the known problems that an election ends. It leaves out those that
// also end when Kafka stops repeating their line, because the quiet minutes would end them in any epoch.
func kindsEndedOnlyByElection(t *testing.T) []triage.KindCase {
	t.Helper()
	var kinds []triage.KindCase
	for _, kind := range triage.KindCases() {
		if kind.EndsByElection && !kind.EndsBySilence {
			kinds = append(kinds, kind)
		}
	}
	if len(kinds) == 0 {
		t.Fatal("found no kind of problem that an election ends")
	}
	return kinds
}

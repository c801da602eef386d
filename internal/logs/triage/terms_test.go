package triage_test

import (
	"fmt"
	"strings"
	"testing"

	"kstate/internal/logs/triage"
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
	tests := []struct {
		name        string
		lastLine    string
		wantBlocked bool
	}{
		{name: "request from the same epoch", lastLine: requestFromEpoch(1), wantBlocked: true},
		{name: "request from a newer epoch", lastLine: requestFromEpoch(2)},
		{name: "state change in the same epoch", lastLine: stateChangeInEpoch(1), wantBlocked: true},
		{name: "state change after a missing epoch", lastLine: stateChangeInEpoch(3)},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			// In epoch 1, the reassignment needs broker 2, which is down.
			log := logOf(electedIn(1), reassignmentBegins, liveBrokers("1,3,4"), tt.lastLine) + lineAt(3600, idleLine)

			summary := summaryOf(log)

			if tt.wantBlocked {
				checkInOrder(t, summary, "To act on:", "a-1 is waiting for broker 2")
			} else {
				checkInOrder(t, summary, "another broker's log")
				checkAbsent(t, summary, "To act on")
			}
		})
	}
}

// A newer epoch must end the problems that an election ends. Those that silence also ends are skipped.
func TestNewerEpochEndsControllerProblem(t *testing.T) {
	tested := 0
	for _, kind := range triage.KindCases() {
		if !strings.Contains(kind.EndLine, "elected as the controller") || kind.EndsBySilence {
			continue
		}
		tested++
		t.Run(kind.Title, func(t *testing.T) {
			log := lineAt(0, brokerStarted) + lineAt(1, requestFromEpoch(8)) + lineAt(10, kind.Line)

			sameEpoch := log + lineAt(20, requestFromEpoch(8)) + lineAt(200, idleLine)
			checkAbsent(t, summaryOf(sameEpoch), "a new controller took over")

			newerEpoch := log + lineAt(20, requestFromEpoch(9)) + lineAt(200, idleLine)
			checkInOrder(t, summaryOf(newerEpoch), "a new controller took over")
		})
	}
	if tested == 0 {
		t.Error("found no kind of problem that an election ends")
	}
}

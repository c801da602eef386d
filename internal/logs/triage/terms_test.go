package triage_test

import (
	"fmt"
	"strings"
	"testing"

	"kstate/internal/logs/triage"
)

func acceptedFrom(epoch int) string {
	return fmt.Sprint("INFO [Broker id=3] Add 1 partitions and deleted 0 partitions from metadata cache ",
		"in response to UpdateMetadata request sent by controller 1 epoch ", epoch)
}

func TestNewerEpochPutsTheEndOfWorkInAnotherLog(t *testing.T) {
	blockedUntil := func(last string) []string {
		return []string{electedIn(1), moveBegins, liveBrokers("1,3,4"), last}
	}
	changedIn := func(epoch int) string {
		return fmt.Sprintf("INFO [Controller id=3 epoch=%d] Changed partition b-0 state from NonExistentPartition to NewPartition", epoch)
	}
	blocked := []string{"To act on:", "a-1 is waiting for broker 2"}
	unknown := []string{"!To act on", "another broker's log"}
	checkWorkCases(t, map[string]workCase{
		"a request of the same epoch": {blockedUntil(acceptedFrom(1)), blocked},
		"a request of a newer epoch":  {blockedUntil(acceptedFrom(2)), unknown},
		"a line of the same epoch":    {blockedUntil(changedIn(1)), blocked},
		"a line after a missing term": {blockedUntil(changedIn(3)), unknown},
	})
}

func TestNewerEpochEndsAControllersProblem(t *testing.T) {
	for _, c := range triage.KindCases() {
		if !strings.Contains(c.End, "elected as the controller") || c.BySilence {
			continue
		}
		log := once(0, hasStarted) + once(1, acceptedFrom(8)) + once(10, c.Line)
		says(t, c.Title, summaryOf(log+once(20, acceptedFrom(8))+once(200, idleLine)), "!a new controller took over")
		says(t, c.Title, summaryOf(log+once(20, acceptedFrom(9))+once(200, idleLine)), "a new controller took over")
	}
}

package triage_test

import (
	"strings"
	"testing"

	"kstate/internal/testkit/texttest"
)

// These tests check that a problem ends when the log shows that it has, and not before. The numbers
// given to lineAt and everySecond are seconds after 14:00:00, logOf puts lines one second apart, and
// idleLine shows that the broker is still running (see helpers_test.go).

// An incident that is over must not change how a later, similar one is described.
func TestNewIncidentInheritsNothingFromEarlierOne(t *testing.T) {
	const becomesFollower = "INFO [Broker id=3] Follower a-1 starts at leader epoch 8 from offset 0"
	tests := []struct{ name, earlier, later string }{
		{
			name:    "fetches fail for a different reason",
			earlier: everySecond(1, 12, cannotConnect),
			later:   lineAt(200, fetchUnanswered) + lineAt(231, fetchUnanswered),
		},
		{
			name:    "topic IDs differ again later",
			earlier: lineAt(1, inconsistentTopicID),
			later:   lineAt(36, strings.ReplaceAll(inconsistentTopicID, "a-1", "b-1")),
		},
		{
			name:    "another partition goes offline",
			earlier: lineAt(1, goesOffline("a-1")) + lineAt(9, becomesFollower),
			later:   lineAt(20, goesOffline("b-1")),
		},
		{
			name:    "same partition goes offline again",
			earlier: lineAt(1, goesOffline("a-1")) + lineAt(9, becomesFollower),
			later:   lineAt(20, goesOffline("a-1")),
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			alone := summaryOf(lineAt(0, brokerStarted) + tt.later)
			both := summaryOf(lineAt(0, brokerStarted) + tt.earlier + tt.later)

			want := nowSection(alone)
			if want == "" {
				t.Fatalf("the summary of the later incident says nothing about the present:%s", alone)
			}
			if got := nowSection(both); got != want {
				t.Errorf("got this present:\n%s\nwant the same as without the earlier incident:\n%s", got, want)
			}
			texttest.CheckInOrder(t, both, "Earlier:")
		})
	}
}

func TestUnrelatedLineDoesNotEndProblem(t *testing.T) {
	const (
		belowMinISR        = "ERROR NotEnoughReplicas: min.isr requirement of 3 for partition a-1"
		isrUpdatedTo       = "INFO [Partition a-1 broker=3] ISR updated to "
		zooKeeperLost      = "WARN Session 0x1 for server zk, Closing socket connection\njava.net."
		zooKeeperConnected = "INFO Session establishment complete on server zk"
		electedInEpoch8    = "INFO [Controller id=3 epoch=1] Changed partition a-1 from NewPartition to OnlinePartition with state LeaderAndIsr(leader=2, leaderEpoch=8, isr=List(2))"
	)
	tests := []struct{ name, log string }{
		{
			name: "ISR was large enough before the error",
			log:  logOf(isrUpdatedTo+"3,2,1 and version updated to 4", belowMinISR),
		},
		{
			name: "new ISR is still too small",
			log:  logOf(belowMinISR, isrUpdatedTo+"3,2 and version updated to 4"),
		},
		{
			name: "broker follows a request from before the failure",
			log: logOf(
				electedInEpoch8,
				goesOffline("a-1"),
				"INFO [Broker id=3] Follower a-1 starts at leader epoch 8",
			),
		},
		{
			name: "connections fail with a different exception",
			log: lineAt(0, zooKeeperLost+"SocketException: reset") +
				everySecond(1, 60, zooKeeperLost+"ConnectException: refused"),
		},
		{
			name: "each new connection breaks again",
			log:  everySecond(0, 60, zooKeeperLost+"SocketException: reset") + everySecond(1, 61, zooKeeperConnected),
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			summary := summaryOf(tt.log)
			texttest.CheckInOrder(t, summary, "1 problem to act on")
			checkAbsent(t, summary, "Earlier")
		})
	}
}

func TestControllerChangeDoesNotEndOfflinePartition(t *testing.T) {
	runSummaryCases(t, []summaryCase{
		{
			name:       "next controller fails too",
			log:        logOf(goesOffline("a-1")) + lineAt(3600, electedIn(5)) + lineAt(3601, goesOffline("a-1")),
			want:       []string{"To act on:", "(2 times, 14:00:00 to 15:00:01)"},
			wantAbsent: []string{"Not known", "Earlier"},
		},
		{
			name:       "controller resigns",
			log:        logOf(goesOffline("a-1"), resigned),
			want:       []string{"1 problem not known to be over", "another broker's log"},
			wantAbsent: []string{"by itself"},
		},
	})
}

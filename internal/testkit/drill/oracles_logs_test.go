package drill

import (
	"slices"
	"testing"
)

// The LogsFit oracle runs only on real Kafka. These tests cover its two parts without a cluster.

// Two headlines from a summary of kstate replay.
const (
	sessionExpired = "the ZooKeeper session of broker 2 expired"
	recordsDropped = "broker 2 dropped records: possible DATA LOSS"
)

func TestOnlyHeadlinesToActOnAreExtracted(t *testing.T) {
	const summary = `Summary
  - it started
To act on:
  - ` + sessionExpired + `
      Cause: x
  - ` + recordsDropped + `
Over:
  - more
`
	want := []string{sessionExpired, recordsDropped}
	if got := ProblemsToActOn(summary); !slices.Equal(got, want) {
		t.Errorf("got headlines %q, want %q", got, want)
	}
}

func TestLostSessionExplainsExpiryButNotDataLoss(t *testing.T) {
	lostSession := []action{{verb: verbNamed("nozk")}}

	if !hasCause(sessionExpired, lostSession) {
		t.Errorf("hasCause(%q) = false, want true", sessionExpired)
	}
	if hasCause(recordsDropped, lostSession) {
		t.Errorf("hasCause(%q) = true, want false", recordsDropped)
	}
}

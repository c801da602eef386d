package cli

import (
	"testing"

	"kstate/internal/cluster/state"
	"kstate/internal/debug/timeline"
	"kstate/internal/testkit/clitest"
)

// Later formats of tree files and bundles hold more than znodes. These tests check that kstate still
// reads that data from the stored files, which never change.

// The files in testdata/format2 include the brokers' settings.
func TestStoredSettings(t *testing.T) {
	runKstate(t, "audit --tree testdata/format2/tree.json").wantExit(exitFound).wantInStdout(clitest.RefusesProducers)

	bundle := clitest.LoadHistory(t, "testdata/format2/bundle.zip")
	end := timeline.FrameAt(&bundle.Frame, bundle.Frame.History, bundle.LastKnownIndex)
	snap := bundle.Snapshot(end, timeline.Znodes(end), nil)
	if got := state.ClusterOf(snap).Health().UnderMinISR; got != 1 {
		t.Errorf("got %d partitions under the bundle's min.insync.replicas, want 1", got)
	}
	if !snap.Config.UncleanElection() {
		t.Error("the bundle has lost unclean.leader.election.enable=true")
	}
}

// The files in testdata/format3 include the brokers' responses.
func TestStoredAnswers(t *testing.T) {
	runKstate(t, "audit --tree testdata/format3/tree.json").
		wantExit(exitFound).wantInStdout("orders-0 is not being served by its leader, broker 3")

	answer := clitest.LoadHistory(t, "testdata/format3/bundle.zip").Answers().Brokers[3]
	if answer == nil {
		t.Fatal("the bundle has lost the response of broker 3")
	}
	if len(answer.Stale) != 1 || len(answer.Refusals) != 1 {
		t.Errorf("got %d stale partitions and %d refusals, want 1 of each", len(answer.Stale), len(answer.Refusals))
	}
	if got := answer.Logs["orders"][0].Bytes; got != 10_000 {
		t.Errorf("got %d bytes for orders-0, want 10000", got)
	}
}

package cli

import (
	"strings"
	"testing"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/labtest"
)

// During a migration, a KRaft controller keeps ZooKeeper up to date ("dual write"). clitest.DualWrite
// is the tree file of such a cluster, in which two of three brokers are down.

// kstate can trust the znodes only while the KRaft controller still writes them.
func TestCommandsAnswerOnlyDuringDualWrite(t *testing.T) {
	finalized := labtest.LoadTree(t, clitest.DualWrite)
	finalized.Config.DualWrite = false
	finalizedTree := writeTree(t, finalized)

	for _, tt := range clitest.DualWriteCommands {
		line := strings.Join(tt.Args, " ") + " --tree"
		runKstate(t, line, clitest.DualWrite).wantExit(tt.Code).wantInStdout(tt.Out)

		after := runKstate(t, line, finalizedTree).wantExit(exitUnknown).wantInStdout(tt.Unknown)
		after.wantInStderr("KRaft controller 3000 owns the cluster, and kstate did not see it write to ZooKeeper")
	}
}

func TestCheckIfDownWorksDuringDualWrite(t *testing.T) {
	byBroker := runKstate(t, "check --if-down 3 --tree", clitest.DualWrite)
	byBroker.wantExit(exitFound).wantInStdout("4 partitions would go offline")

	byRack := runKstate(t, "check --if-down-rack a --tree", clitest.DualWrite)
	byRack.wantExit(exitUnknown).wantInStderr("Name the brokers with --if-down")
}

func TestAskBrokersIsNotSuggestedDuringDualWrite(t *testing.T) {
	for _, command := range []string{"check --ignore offline-partition,under-replicated", "audit"} {
		got := runKstate(t, command+" --tree", clitest.DualWrite)
		got.wantInStdout("not queried while KRaft").wantNotInStdout("--ask-brokers")
	}
}

func TestElectionDuringDualWriteSuggestsKafkaTool(t *testing.T) {
	const tool = "kafka-leader-election.sh --bootstrap-server HOST:PORT --election-type preferred"
	tests := []struct{ scope, wantCommand string }{
		{"--all", tool + " --all-topic-partitions"},
		{"--topic orders --partition 1", tool + " --topic orders --partition 1"},
		{"--topic orders", "for p in $(seq 0 2); do " + tool + " --topic orders --partition $p; done"},
	}
	for _, tt := range tests {
		got := runKstate(t, "elect run --strategy preferred --dry-run "+tt.scope+" --tree", clitest.DualWrite)
		got.wantExit(exitError).wantInOutput(tt.wantCommand)
	}
}

package cli

import (
	"strings"
	"testing"

	"kstate/internal/testkit/clitest"
)

// On a terminal, kstate uses colors and symbols, wraps its lines and shortens long lists. In a pipe it
// prints plain text. These tests run each command both ways on troubledTree (troubled_tree_test.go).
// Of its six brokers, 4 and 5 are down. Its partitions are:
//
//	topic    all  offline              under-replicated  led by broker 2, although 1 is preferred
//	events   72   12 (3, 9, ... 69)    24                12 (0, 6, ... 66)
//	logs      6    1 (3)                2                 1 (0)
//	x\u202e   1    0                    0                 1 (0)
//	total    79   13                   26                14
//
// The deletion of logs is stuck, so summaries and elections leave that topic out. The name x\u202e
// contains a right-to-left override, which kstate must escape.

// The audit counts the offline partitions on a terminal, and lists them all in a pipe.
func TestOutputAdaptsToTerminalAndPipe(t *testing.T) {
	t.Parallel()
	got := runBothWays(t, "audit")

	got.wantOnTerminal(
		"✗ brokers 4 and 5 are down; 12 partitions are offline",
		"4 of 6 brokers",
		"✗ broker 4 is down",
		"12 partitions are offline: 12 in events",
		"--limit 0 shows all",
	)
	got.wantInPipe(
		"4 of 6 brokers, 3 topics, 79 partitions, 12 of them offline\n",
		"error    broker 4 is down",
		"events-63, events-69\n",
		"2. start broker 5\n",
	)
	const consequenceLabel = "and: " // consequences are only indented
	got.wantInNeither(consequenceLabel)
}

func TestCheckSummaryNamesNoPartition(t *testing.T) {
	t.Parallel()
	got := runBothWays(t, "check")

	got.wantOnTerminal("✗ brokers 4 and 5 are down; 12 partitions are offline")
	got.wantInPipe("brokers 4 and 5 are down; 12 partitions are offline; ")
	got.wantInNeither("events-3")
}

func TestWhyPrintsCommandOnLineOfItsOwn(t *testing.T) {
	t.Parallel()
	const indentedCommand = "\n          kstate controller move"
	got := runBothWays(t, "why partition events-3")

	got.wantOnTerminal("✗ events-3 is offline", "Fix: ", indentedCommand, "Evidence")
	got.wantInPipe("events-3 is offline", "Fix: ", indentedCommand)
	got.wantInNeither("it has no leader") // "offline" already says so
}

func TestWhyMarksEachProblemOnTerminal(t *testing.T) {
	t.Parallel()
	got := runBothWays(t, "why topic logs")

	got.wantOnTerminal("✗ Deletion of logs is stuck", "Fix: ", "start broker", "✗ Also: broker 5")
	got.wantInPipe("Deletion of logs is stuck", "Fix: ", "start broker")
}

func TestWhyShortensEvidenceOnTerminal(t *testing.T) {
	t.Parallel()
	const (
		fourthEvidence = "/brokers/topics/events/partitions/18/state" // after 0, 6 and 12
		lastEvidence   = "/brokers/topics/events/partitions/66/state"
	)
	got := runBothWays(t, "why leadership")

	got.wantOnTerminal(fourthEvidence, " more: --limit 0 shows all")
	got.wantInPipe(lastEvidence)
}

func TestStateSortsAndLimitsItsTables(t *testing.T) {
	t.Parallel()
	const (
		rowOfDeadBroker4 = "\n  4   down"
		rowOfLiveBroker1 = "\n  1   up"
	)
	got := runBothWays(t, "state --limit 37") // of 39: 13 offline and 26 under-replicated

	// Partitions are sorted by number, and dead brokers come first.
	got.wantOnTerminal(
		"✗ 12 partitions offline",
		"partitions not online: 13, including 1 in topics marked for deletion",
		"events-9   OfflinePartition",
		"events-15  OfflinePartition",
		"logs-3     OfflinePartition",
		"brokers: 6",
		rowOfDeadBroker4,
		rowOfLiveBroker1,
	)
	// A pipe has room for the column "why".
	got.wantInPipe(
		"12 partitions offline, 24 partitions under-replicated, 2 of 6 brokers down, 1 deletion blocked\n",
		"leader  isr  replicas  why\n",
		"... and 2 more: --limit 0 shows all",
	)
	got.wantInNeither("partitions online:")
}

// Broker 1 can take over 13 partitions. Of the others, 36 have their preferred leader. The remaining 30 are
// blocked: the 6 of logs, and 12 each that prefer the dead brokers 4 and 5.
func TestElectionPreviewIsShortenedOnlyOnTerminal(t *testing.T) {
	t.Parallel()
	const leadershipsOfBroker1 = "1       0          13     +13" // broker, before, after, change
	got := runBothWays(t, "elect preview")

	got.wantOnTerminal(
		"! 13 leaders will change. 30 blocked, 36 unchanged. No data loss.",
		"leaders by broker",
		leadershipsOfBroker1,
		"events-6   2 → 1",
		"events-12  2 → 1",
		"... and 3 more: --limit 0 shows all", // after 10 of the 13
		"12 partitions: broker 4 is down",
	)
	got.wantInPipe(
		"13 leaders will change.",
		"events-0   2 -> 1",
		"events-66  2 -> 1",
		`x\u202e-0  2 -> 1`,
		"12 partitions: broker 4 is down",
		"events-63, events-69\n",
		"no election needed: 36",
		"events-71\n",
	)
	got.wantInNeither("failed to elect") // nothing was attempted
}

func TestFailoverListsOfflinePartitionsUpToLimit(t *testing.T) {
	t.Parallel()
	got := runBothWays(t, "failover --limit 3") // of 13

	got.wantOnTerminal("✓ a new controller would start", "events-9", "events-15", "... and 10 more")
	got.wantInPipe("a new controller would start")
	got.wantInNeither("logs-0") // it is online
}

func TestMigrationCheckShowsErrorsAsSymbolsOnTerminal(t *testing.T) {
	t.Parallel()
	got := runBothWays(t, "migrate check")

	got.wantOnTerminal("✗ The migration would never begin", "✗ Broker 4 is down")
	got.wantInPipe("error    Broker 4 is down")
}

// In events, 36 partitions lack their preferred leader: 12 each that prefer brokers 1, 4 and 5.
func TestElectionPlanObeysLimitOnTerminalAndInPipe(t *testing.T) {
	t.Parallel()
	got := runBothWays(t, "elect run --strategy preferred --topic events --dry-run --limit 5")

	got.wantOnTerminal("expected:", "events-0: ", " more: --limit 0 shows all", "checked:")
	got.wantInPipe("expected:", "... and 31 more", "checked:")
	got.wantInNeither("events-66: ")
}

func TestDeletionPlanMarksWarningsOnlyOnTerminal(t *testing.T) {
	t.Parallel()
	got := runBothWays(t, "topics delete --topic events --dry-run")

	got.wantOnTerminal("✗ This will cause data loss.", "! WARNING: ", "nothing was written")
	got.wantInPipe("\nThis will cause data loss.\n", "\nWARNING: ")
}

// Programs read these formats, sometimes through a terminal, as with ssh -t.
func TestPromisedFormatsAreUnchangedOnTerminal(t *testing.T) {
	t.Parallel()
	tree := troubledTree()
	lines := []string{"state --json", "check --format nagios", "check --format prometheus", "topics list", "topics describe"}
	for _, line := range lines {
		args := strings.Fields(line + " --tree -")
		terminal := runOnTerminal(tree, args...)
		pipe := clitest.KstateWithInput(t, tree, args...)

		if line == "topics describe" { // the only one that gets colors
			terminal.Out = styleSequence.ReplaceAllString(terminal.Out, "")
		}
		if terminal != pipe || pipe.Out == "" {
			t.Errorf("%s: on a terminal\n%v\nin a pipe\n%v", line, terminal, pipe)
		}
	}
}

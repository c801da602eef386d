package cli

import (
	"strings"
	"testing"

	"kstate/internal/testkit/labtest"
	"kstate/model"
	"kstate/model/znode"
)

// In this tree, a preferred election succeeds for orders-0, is not needed for orders-1, and fails for
// other partitions.
var preferredElectionTree = reportFile("26-preferred-election-outcomes.json")

func TestElectPreview(t *testing.T) {
	result := runKstate(t, "elect preview --strategy preferred --topic orders --partition 0 --json --tree",
		preferredElectionTree)
	var got struct {
		Elections map[string]struct {
			Leader     *int32
			Error      *string
			Candidates []struct{ Broker int32 }
		}
	}
	result.wantExit(exitOK).mustDecodeJSON(&got)

	election, ok := got.Elections["orders-0"]
	if !ok || len(got.Elections) != 1 {
		t.Fatalf("got elections %+v, want one for orders-0 only", got.Elections)
	}
	if election.Error != nil {
		t.Fatalf("got error %s, want none", *election.Error)
	}
	if got := *election.Leader; got != 1 {
		t.Errorf("got leader %d, want 1", got)
	}
	if got := election.Candidates[0].Broker; got != 1 {
		t.Errorf("got broker %d as the first candidate, want 1", got)
	}
}

func TestElectPreviewDefaultsToPreferredElectionOfAllPartitions(t *testing.T) {
	want := runKstate(t, "elect preview --strategy preferred --all --tree", preferredElectionTree)
	want.wantExit(exitFound).wantInStdout("no election needed: 1\n  orders-1\n", "  broker 1 is up and in sync")

	got := runKstate(t, "elect preview --tree", preferredElectionTree).wantExit(exitFound)
	if got.stdout != want.stdout || got.stderr != want.stderr {
		got.errorf("want the same output as with the flags:\n%s%s", want.stdout, want.stderr)
	}
}

func TestElectPreviewPassesIfNoElectionIsNeeded(t *testing.T) {
	runKstate(t, "elect preview --topic orders --partition 1 --tree", preferredElectionTree).
		wantExit(exitOK).wantInStdout("no election needed")
}

func TestElectPreviewRejectsImpossibleRequests(t *testing.T) {
	runKstate(t, "elect preview --strategy offline --topic nowhere --tree", preferredElectionTree).
		wantExit(exitError).wantInStderr("topic nowhere does not exist, or has no partitions")
	runKstate(t, "elect preview --strategy dance --all --tree", preferredElectionTree).
		wantExit(exitUsage).wantInStderr("must be one of offline, unclean, reassign, preferred, controlled-shutdown")
	runKstate(t, "elect preview --partition 0 --tree", preferredElectionTree).
		wantExit(exitUsage).wantInStderr("--partition needs --topic")
	runKstate(t, "elect preview").
		wantExit(exitUsage).wantInStderr("kstate: which cluster? Pass --zookeeper, --tree or --zookeeper-data")
	runKstate(t, "elect preview --strategy offline --all --tree", reportFile("55-topic-znode-null-data.json")).
		wantExit(exitError).wantInStderr("IllegalArgumentException")
}

// On this tree, the simulated controller elects uncleanly as soon as it starts, before the requested
// election. The preview must not hide that loss.
func TestElectPreviewReportsLossFromControllerStartup(t *testing.T) {
	t.Parallel()
	const preview = "elect preview --strategy unclean --all --tree"
	got := runKstate(t, preview, uncleanTopicTree).wantExit(exitFound)
	got.wantInStdout("which is not in sync, so any records it is missing will be LOST")
	if headline, _, _ := strings.Cut(got.stdout, "\n"); !strings.HasSuffix(headline, "lose records.") {
		t.Errorf(`got headline %q, want it to end with "lose records."`, headline)
	}

	runKstate(t, preview, uncleanTopicTree, "--json").wantExit(exitFound).wantInStdout(`"loses_records": true`)
}

func TestElectPreviewExplainsWhyNoControllerStarts(t *testing.T) {
	t.Parallel()
	got := runKstate(t, "elect preview --tree", crashingControllerTree)
	got.wantExit(exitError).wantInStderr("there is no election: IllegalStateException")

	got = runKstate(t, "elect preview --tree", reportFile("40-kraft-controller-left-behind.json"))
	got.wantExit(exitError).wantInStderr("there is no election (see kstate why controller)")
}

// Without the topic's config, kstate can't know whether unclean election is enabled.
func TestPreviewAndPlanNameTheirAssumptions(t *testing.T) {
	t.Parallel()
	snap := labtest.LoadSnapshot(t, uncleanTopicTree).Fork()
	snap.Apply(model.Znode{Path: znode.TopicConfigPath("events"), Err: "NoAuth", Code: model.CodeNoAuth})
	tree := encodeTree(t, snap.File())

	preview := runOnTreeText(t, tree, "elect preview").wantExit(exitFound)
	preview.wantInStdout("Otherwise, the controller's next election will lose records from events-0")

	plan := runOnTreeText(t, tree, "controller move --dry-run").wantExit(exitOK)
	plan.wantInStdout("No data loss, assuming that unclean.leader.election.enable is false (no permission to read /config/topics/events")

	jsonPlan := runOnTreeText(t, tree, "controller move --dry-run --json").wantExit(exitOK)
	jsonPlan.wantInStdout(`"verdict": "depends-on-assumption"`)
}

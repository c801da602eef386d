package cli

import (
	"strings"
	"testing"

	"kstate/internal/testkit/labtest"
	"kstate/model"
)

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
	snap.Apply(model.Znode{Path: model.TopicConfigPath("events"), Err: "NoAuth"})
	tree := encodeTree(t, snap.File())

	preview := runOnTreeText(t, tree, "elect preview").wantExit(exitFound)
	preview.wantInStdout("Otherwise, the controller's next election will lose records from events-0")

	plan := runOnTreeText(t, tree, "controller move --dry-run").wantExit(exitOK)
	plan.wantInStdout("No data loss, assuming that unclean.leader.election.enable is false (no permission to read /config/topics/events")

	jsonPlan := runOnTreeText(t, tree, "controller move --dry-run --json").wantExit(exitOK)
	jsonPlan.wantInStdout(`"verdict": "depends-on-assumption"`)
}

package cli

import (
	"strings"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/labtest"
	"kstate/model"
)

// The takeover of the copy elects uncleanly. The preview must not hide that.
func TestElectPreviewReportsLossFromControllerStartup(t *testing.T) {
	t.Parallel()
	args := []string{"elect", "preview", "--strategy", "unclean", "--all", "--tree", clitest.Reports + "21-unclean-enabled-on-topic.json"}
	o := clitest.Kstate(t, args...)
	o.Check(t, exitFound, "which is not in sync, so any records it is missing will be LOST", "")
	if first, _, _ := strings.Cut(o.Out, "\n"); !strings.HasSuffix(first, "lose records.") {
		t.Errorf("the preview begins with %q", first)
	}
	clitest.Kstate(t, append(args, "--json")...).Check(t, exitFound, `"loses_records": true`, "")
}

func TestElectPreviewExplainsWhyNoControllerStarts(t *testing.T) {
	t.Parallel()
	for tree, want := range map[string]string{
		"07": "there is no election: IllegalStateException",
		"40": "there is no election (see kstate why controller)",
	} {
		clitest.Kstate(t, "elect", "preview", "--tree", clitest.TreeFile(t, tree)).Check(t, exitError, "", want)
	}
}

func TestPreviewAndPlanNameTheirAssumptions(t *testing.T) {
	t.Parallel()
	snap := labtest.LoadSnapshot(t, clitest.Reports+"21-unclean-enabled-on-topic.json").Fork()
	snap.Apply(model.Znode{Path: model.TopicConfigPath("events"), Err: "NoAuth"})
	var tree strings.Builder
	if err := state.Write(&tree, snap.File()); err != nil {
		t.Fatal(err)
	}
	ask := func(line string) clitest.Output {
		return clitest.KstateWith(t, tree.String(), strings.Fields(line+" --tree -")...)
	}
	ask("elect preview").Check(t, exitFound, "Otherwise, the controller's next election will lose records from events-0", "")
	ask("controller move --dry-run").Check(t, exitOK, "No data loss, assuming that unclean.leader.election.enable is false (no permission to read /config/topics/events", "")
	ask("controller move --dry-run --json").Check(t, exitOK, `"verdict": "depends-on-assumption"`, "")
}

package cli

import (
	"path/filepath"
	"strings"
	"testing"

	"kstate/internal/testkit/clitest"
)

// A paste is the output of kafka-topics --describe, which --tree accepts in place of znodes. It shows
// nothing about the controller, and doesn't say whether a broker is up.
//
// clitest.PastedDescription describes the topic jobs. Partition 0 (clitest.PastedHealthyLine) is fine, and partition 1
// is offline with only broker 3 in its ISR.

func TestPasteClaimsOnlyWhatItShows(t *testing.T) {
	// Exporting a paste must not turn what is unknown into facts, now or in a stored file of format 4.
	inputs := map[string]string{
		"paste":         clitest.PastedDescription,
		"fresh export":  runOnTreeText(t, clitest.PastedDescription, "export --out -").stdout,
		"stored export": mustReadFile(t, "testdata/format4/tree.json"),
	}
	unfoundedClaims := []string{
		"3 is down", "dead", "no controller is up", "there is no controller", "absent",
		"epoch 0", "epoch -1", "/brokers/", "healthy",
	}
	tests := []struct {
		line       string
		wantExit   int
		wantOutput string
	}{
		{"audit", exitFound, "look at broker 3"},
		{"state", exitOK, "controller  unknown\n"},
		{"state --json", exitOK, `"leader_epoch": null`},
		{"why partition jobs:1", exitFound, "only broker 3 could lead it"},
		{"why broker 3", exitFound, "Cannot tell whether broker 3 is up"},
		{"why broker 7", exitUnknown, "it includes 1, 2, 3"},
		{"why topic other", exitUnknown, "The paste shows no partitions for topic other"},
		{"why controller", exitUnknown, "The controller is unknown"},
		{"why leadership", exitFound, "broker 3 is not known to be up"},
		{"check", exitFound, "jobs-1 is offline"},
		{"check --if-down 2", exitFound, "do not stop broker 2: 1 partition would reject acks=all writes"},
		{"check --if-down 3", exitUnknown, "cannot tell whether it is safe to stop broker 3"},
		{"elect preview", exitFound, "1 -> 2"},
		{"elect preview --strategy unclean", exitOK, "Assuming broker 3 cannot lead"},
		{"failover", exitUnknown, "failover needs the cluster's znodes"},
		{"bundle --out -", exitUnknown, "bundle needs the cluster's znodes"},
		{"topics delete --topic jobs --dry-run", exitUnknown, "topics delete needs the cluster's znodes"},
	}
	for name, input := range inputs {
		t.Run(name, func(t *testing.T) {
			for _, tt := range tests {
				got := runOnTreeText(t, input, tt.line)
				got.wantExit(tt.wantExit).wantInOutput(tt.wantOutput).wantNotInOutput(unfoundedClaims...)
			}
		})
	}
}

func TestPasteWithoutFaultsIsNotHealthy(t *testing.T) {
	runOnTreeText(t, clitest.PastedHealthyLine, "check").
		wantExit(exitUnknown).wantInStderr("a paste does not show whether the controller and brokers are working")
	runOnTreeText(t, clitest.PastedHealthyLine, "audit").
		wantExit(exitOK).wantInStdout("Unknown: the other partitions in these topics.")
	runOnTreeText(t, clitest.PastedHealthyLine, "topics describe --json").
		wantExit(exitOK).
		wantInStdout(`"partition_count": null, "replication_factor": 2, "internal": false, "configs": null`)
}

func TestAuditFindsDeletionInPaste(t *testing.T) {
	marked := strings.Replace(clitest.PastedDescription, "\n", "\tMarkedForDeletion: true\n", 1)
	runOnTreeText(t, marked, "audit").wantExit(exitFound).wantInStdout("jobs is marked for deletion")
}

func TestTopicsDescribeOutputCanBePasted(t *testing.T) {
	want := runOnTreeText(t, clitest.PastedDescription, "state --json").stdout
	for _, line := range []string{"topics describe", "topics describe --json"} {
		description := runOnTreeText(t, clitest.PastedDescription, line).stdout
		got := runOnTreeText(t, description, "state --json").stdout

		// Only the name of the tool that printed the paste may differ.
		got = strings.Replace(got, "kstate topics describe", "kafka-topics --describe", 1)
		if got != want {
			t.Errorf("state after pasting the output of %q:\n got %s\nwant %s", line, got, want)
		}
	}
}

func TestTreeFlagAcceptsBundle(t *testing.T) {
	name := filepath.Join(t.TempDir(), "bundle.zip")
	runKstate(t, "bundle --tree", healthyTree, "--out", name).wantExit(exitOK).wantInStderr("written")

	want := runKstate(t, "topics list --tree", healthyTree).stdout
	runKstate(t, "topics list --tree", name).wantExit(exitOK).wantInStdout(want)
}

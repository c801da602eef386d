package cli

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"kstate/internal/testkit/system"
)

// kstate failover predicts what a new controller would do. With --steps, it then applies the changes
// listed in a file. A report tree can serve as its own steps file.

func TestFailoverExitCodeAgreesWithJSON(t *testing.T) {
	for _, tree := range allReportTrees(t) {
		t.Run(filepath.Base(tree), func(t *testing.T) {
			result := runKstate(t, "failover --json --tree", tree, "--steps", tree)
			var got struct {
				Starts bool
				Steps  []struct{ Active bool }
			}
			result.mustDecodeJSON(&got)

			if got.Starts {
				result.wantExit(exitOK)
			} else {
				result.wantExit(exitFound)
			}
		})
	}
}

func TestFailoverTextDescribesOutcome(t *testing.T) {
	tree := reportFile("02-delete-dead-replica-live-marker.json")
	got := runKstate(t, "failover --tree", tree, "--steps", tree).wantExit(exitOK)
	got.wantInStdout("a new controller would start with epoch 8\nbrokers: 1,2\n")
	got.wantInStdout("after step 1:", "deletion stuck: orders")

	runKstate(t, "failover --tree", crashingControllerTree).
		wantExit(exitFound).
		wantInStdout("no controller can start on this tree: every broker that takes over will fail in the same way\nIllegalStateException: ")
	runKstate(t, "failover --tree", persistentControllerTree).
		wantExit(exitFound).wantInStdout("no controller can start on this tree\n")
}

func TestFailoverWarnsOfPossibleLosses(t *testing.T) {
	const reason = "ZooKeeper no longer shows which replicas were in sync"
	tree := unparsableStateTree
	runKstate(t, "failover --tree", tree).
		wantExit(exitOK).wantInStdout("WARNING: stuck-1 would get a leader, but " + reason + "\n")

	var got struct {
		PossibleLosses map[string]string `json:"possible_losses"`
	}
	runKstate(t, "failover --json --tree", tree).mustDecodeJSON(&got)
	if got.PossibleLosses["stuck-1"] != reason {
		t.Errorf("got possible losses %q, want %q for stuck-1", got.PossibleLosses, reason)
	}
}

// Without a limit, a large cluster would fill one line with megabytes.
func TestFailoverListsAreBounded(t *testing.T) {
	var tree strings.Builder
	tree.WriteString(`{"format":1,"znodes":[{"path":"/brokers/ids"}`)
	for i := range 50 {
		fmt.Fprintf(&tree, `,{"path":"/brokers/topics/t%02d","data":"{\"version\":1,\"partitions\":{\"0\":[7]}}"}`, i)
	}
	tree.WriteString("]}")

	bounded := runOnTreeText(t, tree.String(), "failover").wantExit(exitOK)
	bounded.wantInStdout("  t39-0  NewPartition\n  ... and 10 more: --limit 0 shows all\n")

	complete := runOnTreeText(t, tree.String(), "failover --limit 0").wantExit(exitOK)
	complete.wantInStdout("  t49-0  NewPartition\n").wantNotInStdout(" more")
}

func TestFailoverRejectsInvalidInput(t *testing.T) {
	steps := writeTempFile(t, "steps.json", `{"steps":[{"do":"dance"}]}`)
	got := runKstate(t, "failover --tree", stuckDeletionTree, "--steps", steps)
	got.wantExit(exitError).wantInStderr("step dance: no such step")

	got = runKstate(t, "failover --steps nowhere.json --tree", stuckDeletionTree)
	got.wantExit(exitError).wantInStderr("--steps nowhere.json: " + system.NoSuchFile)

	runKstate(t, "failover").wantExit(exitUsage).wantInStderr("which cluster?")
}

func TestFailoverRefusesStepsThatRunTogether(t *testing.T) {
	steps := writeTempFile(t, "steps.json", `{"steps":[{"do":"a","do":"b"}]}`)

	got := runKstate(t, "failover --tree", stuckDeletionTree, "--steps", steps)

	got.wantExit(exitError).wantInStderr(`"do" appears twice`)
}

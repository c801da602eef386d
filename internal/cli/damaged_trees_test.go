package cli

import (
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"kstate/internal/diagnose/whatif"
	"kstate/internal/testkit/rounds"
	"kstate/model"
	"kstate/model/znode"
)

// Every command gives an answer, however damaged the tree is. damaged_trees_builder_test.go makes the trees.

// linesOnDamagedTrees has at least one command line for each command that takes --tree. FILE stands
// for a file to write, and ORDER for one that holds a saved replica order.
var linesOnDamagedTrees = []string{
	"state",
	"audit",
	"check",
	"check --if-down 1",
	"check --if-down 2",
	"why topic a",
	"why partition a-0",
	"why replica a-0@2",
	"why broker 2",
	"why leadership",
	"why controller",
	"failover",
	"export --out FILE",
	"bundle --out FILE",
	"topics list",
	"topics describe",
	"topics create new --partitions 2 --replication-factor 1 --dry-run",
	"topics alter a --partitions 5 --dry-run",
	"topics delete a --dry-run",
	"topics delete a --cancel --dry-run",
	"reassign --list",
	"reassign --topic a --partition 1 --replicas 3,4 --dry-run",
	"reassign --replace-broker 2 --dry-run",
	"reassign --topic a --replication-factor 3 --dry-run",
	"elect preview",
	"elect preview --strategy unclean",
	"elect run --strategy preferred --all --dry-run",
	"elect balance --dry-run",
	"elect drain --broker 2 --dry-run",
	"elect restore ORDER --dry-run",
	"controller move --dry-run",
	"migrate check",
	"migrate status",
	"migrate back --dry-run",
}

const savedOrderOfDamagedTrees = `{"version":1,"partitions":[{"topic":"a","partition":0,"replicas":[2,1]}]}`

func TestEveryCommandThatTakesATreeIsRunOnDamagedOnes(t *testing.T) {
	for _, command := range leafCommands(commands()) {
		name := strings.TrimPrefix(command.CommandPath(), "kstate ")
		isRun := slices.ContainsFunc(linesOnDamagedTrees, func(line string) bool { return strings.HasPrefix(line, name) })
		runsUntilQuit := name == "lab"
		if hasFlag(command, "tree") && !isRun && !runsUntilQuit {
			t.Errorf("linesOnDamagedTrees lacks kstate %s", name)
		}
	}
}

func TestEveryCommandAnswersOnDamagedTrees(t *testing.T) {
	order := writeTempFile(t, "order.json", savedOrderOfDamagedTrees)
	loopsReported := 0
	for seed := range uint64(rounds.Tiered(20, 60, 300)) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			tree := newDamagedTree(rand.New(rand.NewPCG(seed, 1)))
			text := tree.encode()
			files := strings.NewReplacer("FILE", filepath.Join(t.TempDir(), "out"), "ORDER", order)

			for _, line := range linesOnDamagedTrees {
				args := strings.Fields(line)
				for i := range args {
					args[i] = files.Replace(args[i])
				}
				got := runWithinStepBudget(t, text, args).wantExitOtherThan(exitUsage)

				if strings.Contains(got.stdout, whatif.NeverIdle) {
					loopsReported++
					if !tree.mayLoseAllReplicas {
						got.errorf("got a loop, although every partition keeps a replica")
					}
				}
			}
			if t.Failed() {
				t.Log(text)
			}
		})
	}

	if loopsReported == 0 {
		t.Error("no tree has made the controller loop")
	}
}

// runWithinStepBudget runs a command on a tree, and ends the test if its simulations take too many
// steps. The timer says only when to look at the count.
func runWithinStepBudget(t *testing.T, tree string, args []string) commandResult {
	const budget = 200_000
	start := whatif.StepsTaken()
	done := make(chan commandResult, 1)
	go func() { done <- runOnTreeText(t, tree, "", args...) }()

	for {
		var result *commandResult
		select {
		case finished := <-done:
			result = &finished
		case <-time.After(100 * time.Millisecond):
		}

		if taken := whatif.StepsTaken() - start; taken > budget {
			t.Fatalf("kstate %v: got %d steps, want at most %d, on\n%s", args, taken, budget, tree)
		}
		if result != nil {
			return *result
		}
	}
}

func TestControllerThatWouldNeverBecomeIdleIsReported(t *testing.T) {
	// The loop ends with the topic, whose deletion has to wait for broker 3.
	tree := newHealthyTree(rand.New(rand.NewPCG(1, 1)))
	tree.reassignToNobody(model.TP("a", 0))
	tree.markForDeletion(model.TP("a", 0))
	delete(tree.znodes, znode.BrokerIDPath(3))
	text := tree.encode()

	runOnTreeText(t, text, "failover").wantExit(exitFound).wantInStdout(whatif.NeverIdle, "partitions:")
	runOnTreeText(t, text, "controller move --dry-run").wantExit(exitError).wantInStdout(whatif.NeverIdle)
	runOnTreeText(t, text, "audit").wantExit(exitFound).
		wantInStdout("a-0 is being removed from all its brokers", "Fix: start broker 3")
}

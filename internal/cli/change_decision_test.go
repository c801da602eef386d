package cli

import (
	"encoding/json"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"kstate/internal/app"
	"kstate/internal/lab"
	"kstate/internal/lab/script"
	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/labtest"
	"kstate/internal/testkit/rounds"
	"kstate/internal/util/term"
	"kstate/model"
)

// Before it changes a cluster, kstate prints a plan and asks for confirmation. These tests check that
// whatever the operator needs for that decision is still visible on an 80x24 terminal at the prompt.

// inventoryTopic is a topic of the production scenario, with 6 partitions.
const inventoryTopic = "prod.eu-central-1.inventory.reservation-expired.v1"

// Most steps share one simulated cluster, and the later ones change it.
func TestEveryPromptShowsDecisionOnLastScreen(t *testing.T) {
	t.Parallel()
	cluster := startProductionLab(t)
	changer := clitest.NewChanger(t, cluster.Cluster().Addr())

	checkPrompt(changer, "reassign --replace-broker 5", "replicas from broker 5.")
	checkPrompt(changer, "topics delete "+inventoryTopic, "This will delete 6 partitions with 18 replicas")
	if !rounds.Thorough() {
		return
	}

	broker, _ := cluster.Cluster().Cluster().Broker(1).ClientAddress()
	byRequest := fmt.Sprintf(" --bootstrap-server %s:%d", broker.Host, broker.Port)
	checkPromptsWithoutPreparation(changer, byRequest)
	checkRestorePrompt(t, changer)
	checkCancelPrompts(cluster, changer, byRequest)
	checkElectAllPrompt(changer, byRequest)
	checkUncleanElectionPrompt(t)
	checkMigrateBackPrompt(t)
	checkTakeOverPlan(t, changer.Addr)
}

// checkPromptsWithoutPreparation covers the changes that are possible on the cluster as it starts.
// byRequest is the flag that makes a command send a request to the brokers instead of writing znodes.
func checkPromptsWithoutPreparation(changer *clitest.Changer, byRequest string) {
	changes := []struct{ line, wantEffect string }{
		{"topics create wide --partitions 300 --replication-factor 3", "300 partitions with 900 replicas"},
		{"topics alter " + inventoryTopic + " --partitions 200", "194 partitions with 582 replicas"},
		{
			"reassign --topic " + inventoryTopic + " --partition 0 --replicas 1,6",
			"will copy 2 replicas to brokers 1 and 6 and remove 3 replicas",
		},
		{"reassign --topic " + inventoryTopic + " --partition 0 --replicas 4,3,2", "1 reordered partition"},
		{"reassign --topic __consumer_offsets --replication-factor 4", "and remove no replicas"},
		{"reassign --replace-broker 5" + byRequest, "replicas from broker 5."},
		{"elect run --leader 3 --topic " + inventoryTopic, "new leaders"},
		{"elect balance", "new leaders"},
		{"elect drain --broker 1", "new leaders"},
		{"controller move", "One of 5 brokers will take over. The failover won't change any leaders"},
	}
	for _, change := range changes {
		checkPrompt(changer, change.line, change.wantEffect)
	}
}

// checkRestorePrompt drains a broker, so that there is a replica order to restore.
func checkRestorePrompt(t *testing.T, changer *clitest.Changer) {
	order := filepath.Join(t.TempDir(), "order.json")
	changer.RunJSON(exitOK, "elect drain --broker 2 --topic "+inventoryTopic+" --save "+order)
	checkPrompt(changer, "elect restore "+order, "1 reordered partition")
}

// checkCancelPrompts starts a reassignment and a deletion, and leaves both unfinished.
func checkCancelPrompts(cluster *labtest.Lab, changer *clitest.Changer, byRequest string) {
	// Canceling a reassignment that waits for a lagging broker.
	cluster.Cluster().Cluster().Broker(1).SetBehavior(clitest.Lagging)
	changer.RunJSON(exitOK, "reassign --timeout 0 --topic "+inventoryTopic+" --partition 0 --replicas 2,3,1")
	cluster.Await("the move runs", func(f *model.Frame) bool { return f.View.IsBeingReassigned(model.TP(inventoryTopic, 0)) })
	checkPrompt(changer, "reassign --cancel --topic "+inventoryTopic+" --partition 0"+byRequest, "remove 1 replica from broker 1")

	// Canceling a deletion that is stuck.
	const doomed = "prod.eu-west-1.checkout.order-placed.v2"
	changer.RunJSON(exitOK, "topics delete --timeout 0 "+doomed)
	cluster.Await("the deletion waits", func(f *model.Frame) bool { return f.View.IsQueued(doomed) && labtest.Idle(f) })
	checkPrompt(changer, "topics delete --cancel "+doomed, "This will keep 6 partitions")
}

func checkElectAllPrompt(changer *clitest.Changer, byRequest string) {
	// An election prompts only if it can elect a leader, so create such a partition.
	changer.RunJSON(exitOK, "topics create skewed --replica-assignment 2:3")
	changer.RunJSON(exitOK, "reassign --topic skewed --partition 0 --replicas 3,2"+byRequest)
	checkPrompt(changer, "elect run --all", "no new leader can be elected")
}

func checkUncleanElectionPrompt(t *testing.T) {
	// Expand replaces VIA with a --bootstrap-server flag.
	busy := clitest.StartBusyLab(t, 0)
	checkPrompt(busy.Changer, busy.Expand("elect run --strategy unclean --all VIA"), "unclean")
}

func checkMigrateBackPrompt(t *testing.T) {
	tree := labtest.LoadTree(t, clitest.MigrationTrees+"two-after-rollback.json")
	_, addr := labtest.ServeTree(t, tree)
	checkPrompt(clitest.NewChanger(t, addr+tree.Chroot), "migrate back", "epoch from 12 to 13")
}

// --take-over is its own confirmation, so there is no prompt. The plan must still end in the same way.
func checkTakeOverPlan(t *testing.T, addr string) {
	control := clitest.StartControl(t,
		"--take-over", "--zookeeper", addr, "--listener", "127.0.0.1:0", "--id", "2000")
	const linesBeforeTakeOver = `(?s)^(.*?\n)[^\n]*is the controller, epoch`
	plan := control.AwaitStderr(linesBeforeTakeOver)[1]
	checkLastScreen(t, plan, nil, "as the controller", addr, "will resume 1 deletion and 1 reassignment")
}

// startProductionLab starts a simulated cluster in which broker 5 is down.
func startProductionLab(t *testing.T) *labtest.Lab {
	scenario, err := script.Shipped("production")
	if err != nil {
		t.Fatal(err)
	}
	cluster := labtest.Start(t, lab.Options{}, func(o *app.LabOptions) { o.Scenario = scenario })
	cluster.Await("the scenario is set up", func(f *model.Frame) bool { return f.Scenario != nil && f.Scenario.Ready })
	return cluster
}

// checkPrompt runs a command on a terminal and cancels it at the prompt. The last screen must show
// wantEffect, and agree with the plan that a dry run prints as JSON.
func checkPrompt(changer *clitest.Changer, line, wantEffect string) {
	t := changer.T
	t.Helper()
	// Neither run has a time limit: under the race detector, a plan for hundreds of partitions can take a minute.
	args := append(strings.Fields(line), "--zookeeper", changer.Addr, "--audit-log", changer.Log)
	var dryRun, stdout, stderr strings.Builder
	clitest.Execute(t.Context(), append(args, "--dry-run", "--json"), strings.NewReader(""), &dryRun, &stderr)
	var output clitest.ChangeOutput
	if err := json.Unmarshal([]byte(dryRun.String()), &output); err != nil || output.Plan == nil {
		t.Fatalf("%s: want a plan as JSON, got:\n%s%s", line, &dryRun, &stderr)
	}
	plan := output.Plan

	recordsBefore := changer.AuditRecordCount()
	terminal := &term.Terminal{Writer: &stdout, Width: screenColumns}
	clitest.Execute(t.Context(), args, strings.NewReader("\n"), terminal, &stderr)

	if !strings.HasSuffix(stdout.String(), "Anything else cancels: ") {
		t.Fatalf("%s: want a prompt at the end, got:\n%s%s", line, &stdout, &stderr)
	}
	if got := changer.AuditRecordCount(); got != recordsBefore {
		t.Fatalf("%s: got %d audit log records after canceling, want %d", line, got, recordsBefore)
	}
	checkLastScreen(t, stdout.String(), plan.Warnings, plan.What, plan.ClusterID, plan.Source, wantEffect, riskText(plan))
	checkOmits(t, line, stdout.String(), "which must") // part of the exact writes, which the short plan omits
}

// riskText returns the sentence that a terminal shows for the verdict of a JSON plan.
func riskText(output *clitest.PlanOutput) string {
	plan := &model.Plan{
		Risk:    model.Risk(slices.Index(riskVerdicts[:], planVerdict(output.Verdict))),
		Assumed: output.Assumed,
		Erases:  strings.HasPrefix(output.What, "delete topic"),
	}
	return plan.RiskText()
}

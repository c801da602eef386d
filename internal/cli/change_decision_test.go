package cli

import (
	"encoding/json"
	"fmt"
	"io"
	"math/rand/v2"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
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

// Most steps share one simulated cluster, and the later ones change it.
func TestEveryPromptShowsDecisionOnLastScreen(t *testing.T) {
	t.Parallel()
	const topic = "prod.eu-central-1.inventory.reservation-expired.v1"
	cluster := startProductionLab(t)
	changer := clitest.NewChanger(t, cluster.Cluster().Addr())

	checkPrompt(changer, "reassign --replace-broker 5", "replicas from broker 5.")
	checkPrompt(changer, "topics delete "+topic, "This will delete 6 partitions with 18 replicas")
	if !rounds.Thorough() {
		return
	}

	// These changes need no preparation.
	broker, _ := cluster.Cluster().Cluster().Broker(1).ClientAddress()
	byRequest := fmt.Sprintf(" --bootstrap-server %s:%d", broker.Host, broker.Port)
	changes := []struct{ line, wantEffect string }{
		{"topics create wide --partitions 300 --replication-factor 3", "300 partitions with 900 replicas"},
		{"topics alter " + topic + " --partitions 200", "194 partitions with 582 replicas"},
		{"reassign --topic " + topic + " --partition 0 --replicas 1,6", "will copy 2 replicas to brokers 1 and 6 and remove 3 replicas"},
		{"reassign --topic " + topic + " --partition 0 --replicas 4,3,2", "1 reordered partition"},
		{"reassign --topic __consumer_offsets --replication-factor 4", "and remove no replicas"},
		{"reassign --replace-broker 5" + byRequest, "replicas from broker 5."},
		{"elect run --leader 3 --topic " + topic, "new leaders"},
		{"elect balance", "new leaders"},
		{"elect drain --broker 1", "new leaders"},
		{"controller move", "One of 5 brokers will take over. The failover won't change any leaders"},
	}
	for _, change := range changes {
		checkPrompt(changer, change.line, change.wantEffect)
	}

	// Restoring the replica order after a drain.
	order := filepath.Join(t.TempDir(), "order.json")
	changer.RunJSON(exitOK, "elect drain --broker 2 --topic "+topic+" --save "+order)
	checkPrompt(changer, "elect restore "+order, "1 reordered partition")

	// Canceling a reassignment that waits for a lagging broker.
	cluster.Cluster().Cluster().Broker(1).SetBehavior(clitest.Lagging)
	changer.RunJSON(exitOK, "reassign --timeout 0 --topic "+topic+" --partition 0 --replicas 2,3,1")
	cluster.Await("the move runs", func(f *model.Frame) bool { return f.View.IsBeingReassigned(model.TP(topic, 0)) })
	checkPrompt(changer, "reassign --cancel --topic "+topic+" --partition 0"+byRequest, "remove 1 replica from broker 1")

	// Canceling a deletion that is stuck.
	const doomed = "prod.eu-west-1.checkout.order-placed.v2"
	changer.RunJSON(exitOK, "topics delete --timeout 0 "+doomed)
	cluster.Await("the deletion waits", func(f *model.Frame) bool { return f.View.IsQueued(doomed) && labtest.Idle(f) })
	checkPrompt(changer, "topics delete --cancel "+doomed, "This will keep 6 partitions")

	// An election prompts only if it can elect a leader, so create such a partition.
	changer.RunJSON(exitOK, "topics create skewed --replica-assignment 2:3")
	changer.RunJSON(exitOK, "reassign --topic skewed --partition 0 --replicas 3,2"+byRequest)
	checkPrompt(changer, "elect run --all", "no new leader can be elected")

	// An unclean election, on another cluster. Expand replaces VIA with a --bootstrap-server flag.
	busy := clitest.StartBusyLab(t, 0)
	checkPrompt(busy.Changer, busy.Expand("elect run --strategy unclean --all VIA"), "unclean")

	// Rolling back a migration to KRaft, on a third cluster.
	f := labtest.LoadTree(t, clitest.MigrationTrees+"two-after-rollback.json")
	_, addr := labtest.ServeTree(t, f)
	checkPrompt(clitest.NewChanger(t, addr+f.Chroot), "migrate back", "epoch from 12 to 13")

	// --take-over is its own confirmation, so there is no prompt. The plan must still end in the same way.
	control := clitest.StartControl(t,
		"--take-over", "--zookeeper", changer.Addr, "--listener", "127.0.0.1:0", "--id", "2000")
	plan := control.AwaitStderr(`(?s)^(.*?\n)[^\n]*is the controller, epoch`)[1]
	checkLastScreen(t, plan, nil, "as the controller", changer.Addr, "will resume 1 deletion and 1 reassignment")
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

// However long a plan is, its decision fits on the last screen, and --limit 0 shows everything.
func TestDecisionFitsForPlanOfAnySize(t *testing.T) {
	for seed := range uint64(rounds.Of(40, 1000)) {
		plan := randomDeletionPlan(seed)
		checkLastScreen(t, renderPrompt(t, plan, fitToScreen), plan.Warnings,
			"delete topic n", "on prod-eu: cluster", plan.Source, plan.Outcome, plan.Risk.String())

		all := stripSpace(renderPrompt(t, plan, noLimit))
		for _, text := range slices.Concat(plan.Warnings, plan.Notes, plan.Expect) {
			if !strings.Contains(all, stripSpace(text)) {
				t.Fatalf("seed %d: --limit 0 lacks %s", seed, text)
			}
		}
	}
}

// randomDeletionPlan returns a plan with a topic name of random length, and with random numbers of
// warnings, notes and expected outcomes.
func randomDeletionPlan(seed uint64) *model.Plan {
	r := rand.New(rand.NewPCG(seed, 0))
	maxNameLength := []int{20, 60, 249}[seed%3]
	name := strings.Repeat("n", 1+r.IntN(maxNameLength))
	randomLines := func(kind string, most int) (list []string) {
		for i := range r.IntN(most) {
			list = append(list, fmt.Sprintf("%s %d of %s: the reason", kind, i, strings.Repeat(name+"-0, ", r.IntN(12))))
		}
		return list
	}

	return &model.Plan{
		What:      "delete topic " + name,
		Source:    "zk1:2181,zk2:2181,zk3:2181/kafka",
		Context:   "prod-eu",
		ClusterID: "abcdefghijklmnopqrstuv",
		Confirm:   name,
		Outcome:   "This will delete 12 partitions.",
		Risk:      model.MayLoseData,
		Warnings:  randomLines("warning", 1<<r.IntN(8)),
		Notes:     randomLines("note", 60),
		Expect:    randomLines("line", 200),
	}
}

// renderPrompt returns the short form of a plan and its prompt, as printed on a terminal.
func renderPrompt(t *testing.T, plan *model.Plan, limit int) string {
	var text strings.Builder
	var w io.Writer = &term.Terminal{Writer: &text, Width: screenColumns}
	if err := writeShortPlan(w, plan, limit); err != nil {
		t.Fatal(err)
	}
	p := term.NewPrinter(w)
	printQuestion(p, &model.Plan{Confirm: plan.Confirm})
	p.Flush()
	return text.String()
}

// moreWarnings matches a line such as "3 more warnings above", after stripSpace.
var moreWarnings = regexp.MustCompile(`(\d+)morewarnings?(above|:)`)

// checkLastScreen checks the part of text that stays visible on a terminal. It must show all the facts
// and the first warnings, which are the worst, and count the other warnings. A failure ends the test.
func checkLastScreen(t *testing.T, text string, warnings []string, facts ...string) {
	t.Helper()
	rows := terminalRows(text)
	screen := stripSpace(rows[max(0, len(rows)-screenRows):]...)
	if len(rows) >= 100 {
		t.Errorf("got %d rows of output, want fewer than 100", len(rows))
	}
	for _, fact := range facts {
		if !strings.Contains(screen, stripSpace(fact)) {
			t.Errorf("the screen lacks %q", fact)
		}
	}

	shown := len(warnings)
	if match := moreWarnings.FindStringSubmatch(screen); match != nil {
		hidden, _ := strconv.Atoi(match[1])
		shown -= hidden
	}
	if shown == 0 && len(warnings) > 0 {
		t.Error("the screen lacks the worst warning")
	}

	// A long warning may be shortened, so look only for its beginning.
	rest := screen
	for _, warning := range warnings[:shown] {
		start := stripSpace("WARNING: " + warning)
		var found bool
		_, rest, found = strings.Cut(rest, start[:min(len(start), 60)])
		if !found {
			t.Errorf("the screen lacks this warning, or has it out of order: %s", warning)
		}
	}

	if t.Failed() {
		t.Fatalf("\n%s", text)
	}
}

// terminalRows splits text into the rows that it fills on a terminal of screenColumns columns.
func terminalRows(text string) (rows []string) {
	for line := range strings.SplitSeq(text, "\n") {
		rest := []rune(line)
		for len(rest) > screenColumns {
			rows = append(rows, string(rest[:screenColumns]))
			rest = rest[screenColumns:]
		}
		rows = append(rows, string(rest))
	}
	return rows
}

// stripSpace joins rows and removes all white space, so that a phrase is found wherever it was wrapped.
func stripSpace(rows ...string) string {
	return strings.Join(strings.Fields(strings.Join(rows, " ")), "")
}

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

// terminalRows are the rows that a text has on a terminal of 80 columns.
func terminalRows(text string) (rows []string) {
	for line := range strings.SplitSeq(text, "\n") {
		for rest := []rune(line); ; rest = rest[screenColumns:] {
			rows = append(rows, string(rest[:min(len(rest), screenColumns)]))
			if len(rest) <= screenColumns {
				break
			}
		}
	}
	return rows
}

// stripSpace has no white space, so that a text is found wherever it was wrapped.
func stripSpace(rows ...string) string {
	return strings.Join(strings.Fields(strings.Join(rows, " ")), "")
}

var countOfWarnings = regexp.MustCompile(`(\d+)morewarnings?(above|:)`)

// checkDecision reads the last screen of a text. It must have the facts, and the first warnings, and count the others.
func checkDecision(t *testing.T, text string, warnings []string, facts ...string) {
	t.Helper()
	rows := terminalRows(text)
	screen := stripSpace(rows[max(0, len(rows)-screenRows):]...)
	if len(rows) >= 100 {
		t.Errorf("%d rows", len(rows))
	}
	for _, fact := range facts {
		if !strings.Contains(screen, stripSpace(fact)) {
			t.Errorf("the screen lacks %q", fact)
		}
	}
	shown, rest := len(warnings), screen
	if count := countOfWarnings.FindStringSubmatch(screen); count != nil {
		above, _ := strconv.Atoi(count[1])
		shown -= above
	}
	for _, warning := range warnings[:shown] {
		start := stripSpace("WARNING: " + warning)
		var found bool
		if _, rest, found = strings.Cut(rest, start[:min(len(start), 60)]); !found {
			t.Errorf("the screen lacks this warning, or has it out of order: %s", warning)
		}
	}
	if shown == 0 && len(warnings) > 0 {
		t.Error("the screen lacks the worst warning")
	}
	if t.Failed() {
		t.Fatalf("\n%s", text)
	}
}

// checkPrompt runs a command on a terminal, and checks its question against the plan of a dry run.
func checkPrompt(c *clitest.Changer, line, effect string) {
	c.T.Helper()
	// Neither run has a time limit: under the race detector, a plan for hundreds of partitions can take a minute.
	var plan, out, errs strings.Builder
	clitest.Execute(c.T.Context(), append(strings.Fields(line), "--dry-run", "--json", "--zookeeper", c.Addr, "--audit-log", c.Log),
		strings.NewReader(""), &plan, &errs)
	var r clitest.ChangeOutput
	if json.Unmarshal([]byte(plan.String()), &r) != nil || r.Plan == nil {
		c.T.Fatalf("%s has no plan:\n%s%s", line, &plan, &errs)
	}
	records := c.Records()
	clitest.Execute(c.T.Context(), append(strings.Fields(line), "--zookeeper", c.Addr, "--audit-log", c.Log),
		strings.NewReader("\n"), &term.Terminal{Writer: &out, Width: screenColumns}, &errs)
	if !strings.HasSuffix(out.String(), "Anything else cancels: ") || c.Records() != records {
		c.T.Fatalf("%s does not ask:\n%s%s", line, &out, &errs)
	}
	risk := model.Risk(slices.Index(riskVerdicts[:], planVerdict(r.Plan.Verdict)))
	verdict := (&model.Plan{Risk: risk, Assumed: r.Plan.Assumed, Erases: strings.HasPrefix(r.Plan.What, "delete topic")}).RiskText()
	checkDecision(c.T, out.String(), r.Plan.Warnings, r.Plan.What, r.Plan.ClusterID, r.Plan.Source, effect, verdict)
	if strings.Contains(out.String(), "which must") {
		c.T.Errorf("%s prints its writes:\n%s", line, &out)
	}
}

// startProductionLab has broker 5 down.
func startProductionLab(t *testing.T) *labtest.Lab {
	scenario, err := script.Shipped("production")
	if err != nil {
		t.Fatal(err)
	}
	d := labtest.Start(t, lab.Options{}, func(o *app.LabOptions) { o.Scenario = scenario })
	d.Await("the scenario is set up", func(f *model.Frame) bool { return f.Scenario != nil && f.Scenario.Ready })
	return d
}

func TestEveryPromptShowsDecisionOnLastScreen(t *testing.T) {
	t.Parallel()
	const topic, doomed = "prod.eu-central-1.inventory.reservation-expired.v1", "prod.eu-west-1.checkout.order-placed.v2"
	d := startProductionLab(t)
	c := clitest.NewChanger(t, d.Cluster().Addr())
	checkPrompt(c, "reassign --replace-broker 5", "replicas from broker 5.")
	checkPrompt(c, "topics delete "+topic, "This will delete 6 partitions with 18 replicas")
	if !rounds.Thorough() {
		return
	}
	broker, _ := d.Cluster().Cluster().Broker(1).ClientAddress()
	byRequest := fmt.Sprintf(" --bootstrap-server %s:%d", broker.Host, broker.Port)
	order := filepath.Join(t.TempDir(), "order.json")
	for _, x := range []struct{ line, effect string }{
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
	} {
		checkPrompt(c, x.line, x.effect)
	}
	c.JSON(exitOK, "elect drain --broker 2 --topic "+topic+" --save "+order)
	checkPrompt(c, "elect restore "+order, "1 reordered partition")
	d.Cluster().Cluster().Broker(1).SetBehavior(clitest.Lagging)
	c.JSON(exitOK, "reassign --timeout 0 --topic "+topic+" --partition 0 --replicas 2,3,1")
	d.Await("the move runs", func(f *model.Frame) bool { return f.View.IsBeingReassigned(model.TP(topic, 0)) })
	checkPrompt(c, "reassign --cancel --topic "+topic+" --partition 0"+byRequest, "remove 1 replica from broker 1")
	c.JSON(exitOK, "topics delete --timeout 0 "+doomed)
	d.Await("the deletion is waiting", func(f *model.Frame) bool { return f.View.IsQueued(doomed) && labtest.Idle(f) })
	checkPrompt(c, "topics delete --cancel "+doomed, "This will keep 6 partitions")

	// An election asks only if it can elect a leader.
	c.JSON(exitOK, "topics create skewed --replica-assignment 2:3")
	c.JSON(exitOK, "reassign --topic skewed --partition 0 --replicas 3,2"+byRequest)
	checkPrompt(c, "elect run --all", "no new leader can be elected")
	busy := clitest.StartBusyLab(t, 0)
	checkPrompt(busy.Changer, busy.Expand("elect run --strategy unclean --all VIA"), "unclean")

	f := labtest.LoadTree(t, clitest.MigrationTrees+"two-after-rollback.json")
	_, addr := labtest.ServeTree(t, f)
	checkPrompt(clitest.NewChanger(t, addr+f.Chroot), "migrate back", "epoch from 12 to 13")

	// With --take-over, starting kstate is the answer, so its plan ends in the same way without a question.
	control := clitest.StartControl(t, "--take-over", "--zookeeper", c.Addr, "--listener", "127.0.0.1:0", "--id", "2000")
	plan := control.Says(`(?s)^(.*?\n)[^\n]*is the controller, epoch`)[1]
	checkDecision(t, plan, nil, "as the controller", c.Addr, "will resume 1 deletion and 1 reassignment")
}

func TestDecisionFitsForPlanOfAnySize(t *testing.T) {
	for seed := range uint64(rounds.Of(40, 1000)) {
		r := rand.New(rand.NewPCG(seed, 0))
		name := strings.Repeat("n", 1+r.IntN([]int{20, 60, 249}[seed%3]))
		texts := func(kind string, most int) (list []string) {
			for i := range r.IntN(most) {
				list = append(list, fmt.Sprintf("%s %d of %s: the reason", kind, i, strings.Repeat(name+"-0, ", r.IntN(12))))
			}
			return list
		}
		plan := &model.Plan{What: "delete topic " + name, Source: "zk1:2181,zk2:2181,zk3:2181/kafka", Context: "prod-eu", ClusterID: "abcdefghijklmnopqrstuv",
			Confirm: name, Outcome: "This will delete 12 partitions.", Risk: model.MayLoseData,
			Warnings: texts("warning", 1<<r.IntN(8)), Notes: texts("note", 60), Expect: texts("line", 200)}
		printed := func(limit int) string {
			var text strings.Builder
			var w io.Writer = &term.Terminal{Writer: &text, Width: screenColumns}
			if err := writeShortPlan(w, plan, limit); err != nil {
				t.Fatal(err)
			}
			p := term.NewPrinter(w)
			printQuestion(p, &model.Plan{Confirm: name})
			p.Flush()
			return text.String()
		}
		checkDecision(t, printed(-1), plan.Warnings, "delete topic n", "on prod-eu: cluster", plan.Source, plan.Outcome, plan.Risk.String())
		all := stripSpace(printed(0))
		for _, text := range slices.Concat(plan.Warnings, plan.Notes, plan.Expect) {
			if !strings.Contains(all, stripSpace(text)) {
				t.Fatalf("seed %d: --limit 0 lacks %s", seed, text)
			}
		}
	}
}

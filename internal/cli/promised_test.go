package cli

import (
	"errors"
	"fmt"
	"maps"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/pflag"

	"kstate/internal/app"
	"kstate/internal/lab"
	"kstate/internal/ops/migrate"
	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/compat"
	"kstate/internal/testkit/labtest"
	"kstate/internal/testkit/wait"
)

// These tests guard the promises of docs/compatibility.md.

const promisedDir = "testdata/promised/"

func checkPromises(t *testing.T, list string, facts []string) {
	t.Helper()
	if err := (compat.List{Path: promisedDir + list, Update: *clitest.Update}).Check(facts); err != nil {
		t.Error(err)
	}
}

func TestPromisedCommands(t *testing.T) {
	var facts []string
	for _, e := range exitMeanings {
		facts = append(facts, fmt.Sprintf("exit code %d", e.code))
	}
	for _, e := range errorCodes {
		facts = append(facts, "error code "+string(e.code))
	}
	for _, g := range gauges {
		facts = append(facts, fmt.Sprint("metric ", g.name, " ", g.labels))
	}
	for _, c := range leafCommands(commands()) {
		facts = append(facts, c.CommandPath())
		describe := func(name string, f *pflag.Flag) {
			fact, v := c.CommandPath()+" --"+name, f.Value.(*flagValue)
			if v.placeholder != boolKind {
				fact += " VALUE"
			}
			if facts = append(facts, fact); v.repeatable {
				facts = append(facts, fact+", repeated")
			}
		}
		c.Flags().VisitAll(func(f *pflag.Flag) { describe(f.Name, f) })
		for _, name := range slices.Concat(slices.Sorted(maps.Keys(formerFlags)), slices.Sorted(maps.Keys(kafkaFlags))) {
			if f := c.Flags().Lookup(name); f != nil {
				describe(name, f)
			}
		}
	}
	for line := range strings.Lines(clitest.Kstate(t, "lab", "--list").Out) {
		facts = append(facts, "kstate run "+strings.Fields(line)[0])
	}
	checkPromises(t, "commands.txt", facts)
}

// Each of these runs on each tree in testdata/promised. What follows the comma is left out of the list.
var onEachTree = []string{
	"state --json", "audit --json", "check --json", "check --json, --if-down 2", "export, --out -",
	"failover --json", "failover --json, --steps " + promisedDir + "steps.json", "topics list --json", "topics describe --json",
	"why --json, topic orders", "why --json, partition orders-0", "why --json, replica orders-0@3", "why --json, broker 3",
	"why --json, leadership", "why --json, controller", "reassign --list --json",
	"elect preview --json, --strategy preferred --all", "elect preview --json, --strategy unclean --all",
	"elect run --dry-run --json, --strategy preferred --all", "controller move --dry-run --json",
	"elect balance --dry-run --json", "elect drain --dry-run --json, --broker 1", "check --json, --if-down 1,2",
	"elect restore --dry-run --json, ../../internal/ops/order/testdata/format-1.json",
	"topics create --dry-run --json, --topic new --replica-assignment 1:2", "topics delete --dry-run --json, --topic orders",
	"topics alter --dry-run --json, --topic orders --partitions 3 --replica-assignment 1:2:3",
	"reassign --dry-run --json, --topic orders --partition 0 --replicas 2,1",
	"migrate check --json", "migrate status --json", "migrate back --dry-run --json",
}

var onThePast = []string{
	"replay --json, " + releasesDir + "2847ee3/lab.journal",
	"replay --json, " + releasesDir + "2847ee3/observe.journal",
	"replay --zookeeper-data --json, ../../internal/debug/replay/testdata/kafka-3.9.2/zookeeper",
	"history partition --json, kept-0 " + releasesDir + "2847ee3/lab.journal",
	"run --json, " + releasesDir + "2847ee3/scenario.kstate",
}

// commandLine puts the arguments after the comma in: before --json, which may follow anything.
func commandLine(line string) (name string, args []string) {
	name, rest, _ := strings.Cut(line, ", ")
	words := strings.Fields(name)
	args = slices.DeleteFunc(slices.Clone(words), func(w string) bool { return w == "--json" })
	if args = append(args, strings.Fields(rest)...); slices.Contains(words, "--json") {
		args = append(args, "--json")
	}
	return name, args
}

func TestPromisedFields(t *testing.T) {
	t.Parallel()
	var facts []string
	for _, line := range onEachTree {
		name, args := commandLine(line)
		for _, tree := range []string{"healthy", "offline", "stuck", "damaged"} {
			facts = append(facts, jsonFields(t, name, clitest.Kstate(t, append(args, "--tree", promisedDir+tree+".json")...).Out)...)
		}
	}
	for _, line := range onThePast {
		name, args := commandLine(line)
		facts = append(facts, jsonFields(t, name, clitest.Kstate(t, args...).Out)...)
	}
	for _, tree := range []string{"healthy", "offline"} {
		for _, m := range regexp.MustCompile(`(?m)^kstate_\w+`).FindAllString(clitest.Kstate(t, "check", "--format", "prometheus", "--tree", promisedDir+tree+".json").Out, -1) {
			facts = append(facts, "check --format prometheus: "+m)
		}
	}
	facts = append(facts, jsonFields(t, "version --json", clitest.Kstate(t, "version", "--json").Out)...)
	simulated := clitest.Kstate(t, "sim", "--json", "--seed", "1", "--max-steps", "50", "--traces", t.TempDir())
	simulated.Check(t, exitFound, `"failures"`, "kstate-sim-1.journal")
	checkPromises(t, "fields.txt", slices.Concat(facts, jsonFields(t, "sim --json", simulated.Out), fieldsOfAJournal(t), fieldsOfAChange(t), fieldsOfAContext(t), fieldsOfAMigration(t)))
}

// fieldsOfAMigration include those that only KRaft controllers, or the nodes' files, bring about.
func fieldsOfAMigration(t *testing.T) []string {
	var check, status strings.Builder
	report := migrate.Report{Begun: true, DualWrite: true, Finalized: true, Findings: []migrate.Finding{{Setting: "a", Lines: []string{"a=b"}}}}
	st := migrate.Status{UnsyncedBrokers: []string{"1"}, WaitsFor: []string{"1"}, Since: 1, DeletesInSeconds: new(int64(1)),
		Back: migrate.Verdict{Safe: new(false), Unknown: true, Note: "a"}, Controllers: migrate.Controllers{{Flag: new(true), Problem: "a"}}}
	if err := errors.Join(report.WriteJSON(&check), st.WriteJSON(&status)); err != nil {
		t.Fatal(err)
	}
	return slices.Concat(jsonFields(t, "migrate check --json", check.String()), jsonFields(t, "migrate status --json", status.String()))
}

func fieldsOfAContext(t *testing.T) []string {
	clitest.Kstate(t, "context", "save", "promised", "--replace", "--offline", "--zookeeper", "z").Check(t, exitOK, "", "")
	return slices.Concat(jsonFields(t, "context list --json", clitest.Kstate(t, "context", "list", "--json").Out),
		jsonFields(t, "context show --json", clitest.Kstate(t, "context", "show", "promised", "--json").Out))
}

// fieldsOfAJournal are those of its header, its settings and its steps. What else it has depends on timing.
func fieldsOfAJournal(t *testing.T) []string {
	path := filepath.Join(t.TempDir(), "journal")
	t.Run("record", func(t *testing.T) {
		labtest.Start(t, lab.Options{Brokers: 3}, func(o *app.LabOptions) { o.Journal.Path = path }).Up()
	})
	lines := regexp.MustCompile(`(?m)^.*"(kstate_journal|engine|step)":.*$`).FindAllString(readGzipFile(t, path), -1)
	lines = slices.DeleteFunc(lines, func(line string) bool { return strings.Contains(line, `"step":"Reply"`) })
	return jsonFields(t, "a journal", strings.Join(lines, "\n"))
}

// fieldsOfAChange are those that need a live cluster.
func fieldsOfAChange(t *testing.T) []string {
	d := labtest.Start(t, lab.Options{Brokers: 3})
	d.Up()
	addr, log := d.Cluster().Addr(), filepath.Join(t.TempDir(), "audit")
	watching := clitest.RunBeside(t, "watch", "--zookeeper", addr)
	watched := func() string { return string(clitest.Contents(t, watching.Out)) }
	wait.For(t, "that watch follows", func() bool { return strings.Contains(watched(), `"following"`) })
	change := clitest.Kstate(t, "topics", "create", "--topic", "new", "--replica-assignment", "1:2", "--zookeeper", addr, "--yes", "--json", "--audit-log", log)
	wait.For(t, "that watch shows the topic", func() bool { return strings.Contains(watched(), "OnlineReplica") })
	watching.End()
	var ofTheTopic string // what else it reports depends on timing
	for line := range strings.Lines(watched()) {
		if strings.Contains(line, `"type":"znode"`) && strings.Contains(line, "/brokers/topics/new") || strings.Contains(line, `"type":"transition"`) {
			ofTheTopic += line
		}
	}
	return slices.Concat(jsonFields(t, "topics create --json", change.Out), jsonFields(t, "the audit log", string(clitest.Contents(t, log))), jsonFields(t, "watch", ofTheTopic))
}

// keyedByData matches objects whose keys are data, not fields.
var keyedByData = regexp.MustCompile(`^\.(figures\.(faults|elections|excluded)|engine\.BrokerConfig|of\.Broker\.Features)$`)

// jsonFields lists the paths in JSON or JSON lines, each with its type. A null says nothing about that.
func jsonFields(t *testing.T, name, text string) (facts []string) {
	t.Helper()
	var walk func(path string, v any)
	walk = func(path string, v any) {
		switch v := v.(type) {
		case map[string]any:
			if keyedByData.MatchString(path) {
				facts = append(facts, name+": "+path+" object")
				return
			}
			for key, x := range v {
				walk(path+"."+key, x)
			}
		case []any:
			facts = append(facts, name+": "+path+" array")
			for _, x := range v {
				walk(path+"[]", x)
			}
		case float64:
			facts = append(facts, name+": "+path+" number")
		case string, bool:
			facts = append(facts, fmt.Sprintf("%s: %s %T", name, path, v))
		}
	}
	for _, v := range clitest.JSONValues[any](t, text) {
		walk("", v)
	}
	return facts
}

func TestDeprecatedNamesWorkButAreHidden(t *testing.T) {
	clitest.Kstate(t, "lab", "--headless", "--mend", "nothing").Check(t, exitUsage, "", `there is no fix "nothing"`)
	clitest.Kstate(t, "sim", "--seeds", "2").Check(t, exitOK, "2 seeds", "")
	clitest.Kstate(t, "sim", "--seed", "1", "--seeds", "2").Check(t, exitUsage, "", "--seed plays one seed")
	if help := clitest.Kstate(t, "help").Out + clitest.Kstate(t, "help", "lab").Out; regexp.MustCompile(`(?m)--mend|^  sim `).MatchString(help) {
		t.Errorf("the help shows a former word:\n%s", help)
	}
}

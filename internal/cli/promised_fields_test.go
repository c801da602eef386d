package cli

import (
	"errors"
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"kstate/internal/app"
	"kstate/internal/lab"
	"kstate/internal/ops/migrate"
	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/labtest"
	"kstate/internal/testkit/wait"
)

// TestPromisedFields collects the JSON fields that commands print, each as a "fact" such as
//
//	state --json: .brokers[].id number
//
// and compares the facts with the promised list in testdata/promised/fields.txt.

// A jsonCommand is a command line whose output has promised fields. Only its name appears in the facts.
type jsonCommand struct{ name, args string }

func (c jsonCommand) facts(t *testing.T, extraArgs ...string) []string {
	// --json goes after the arguments, because name may end with a flag that takes one.
	line, isJSON := strings.CutSuffix(c.name, " --json")
	line += " " + c.args
	if isJSON {
		line += " --json"
	}
	return jsonFields(t, c.name, runKstate(t, line, extraArgs...).stdout)
}

// treeCommands run on each tree in testdata/promised.
var treeCommands = []jsonCommand{
	{"state --json", ""},
	{"audit --json", ""},
	{"check --json", ""},
	{"check --json", "--if-down 2"},
	{"export", "--out -"},
	{"failover --json", ""},
	{"failover --json", "--steps testdata/promised/steps.json"},
	{"topics list --json", ""},
	{"topics describe --json", ""},
	{"why --json", "topic orders"},
	{"why --json", "partition orders-0"},
	{"why --json", "replica orders-0@3"},
	{"why --json", "broker 3"},
	{"why --json", "leadership"},
	{"why --json", "controller"},
	{"reassign --list --json", ""},
	{"elect preview --json", "--strategy preferred --all"},
	{"elect preview --json", "--strategy unclean --all"},
	{"elect run --dry-run --json", "--strategy preferred --all"},
	{"controller move --dry-run --json", ""},
	{"elect balance --dry-run --json", ""},
	{"elect drain --dry-run --json", "--broker 1"},
	{"check --json", "--if-down 1,2"},
	{"elect restore --dry-run --json", "../../internal/ops/order/testdata/format-1.json"},
	{"topics create --dry-run --json", "--topic new --replica-assignment 1:2"},
	{"topics delete --dry-run --json", "--topic orders"},
	{"topics alter --dry-run --json", "--topic orders --partitions 3 --replica-assignment 1:2:3"},
	{"reassign --dry-run --json", "--topic orders --partition 0 --replicas 2,1"},
	{"migrate check --json", ""},
	{"migrate status --json", ""},
	{"migrate back --dry-run --json", ""},
}

// recordingCommands name their own inputs.
var recordingCommands = []jsonCommand{
	{"replay --json", releasesDir + "2847ee3/lab.journal"},
	{"replay --json", releasesDir + "2847ee3/observe.journal"},
	{"replay --zookeeper-data --json", "../../internal/debug/replay/testdata/kafka-3.9.2/zookeeper"},
	{"history partition --json", "kept-0 " + releasesDir + "2847ee3/lab.journal"},
	{"run --json", releasesDir + "2847ee3/scenario.kstate"},
	{"version --json", ""},
}

func TestPromisedFields(t *testing.T) {
	t.Parallel()
	var facts []string
	for _, command := range treeCommands {
		for _, tree := range []string{"healthy", "offline", "stuck", "damaged"} {
			facts = append(facts, command.facts(t, "--tree", promisedDir+tree+".json")...)
		}
	}
	for _, command := range recordingCommands {
		facts = append(facts, command.facts(t)...)
	}

	metricName := regexp.MustCompile(`(?m)^kstate_\w+`)
	for _, tree := range []string{"healthy", "offline"} {
		metrics := runKstate(t, "check --format prometheus --tree", promisedDir+tree+".json").stdout
		for _, m := range metricName.FindAllString(metrics, -1) {
			facts = append(facts, "check --format prometheus: "+m)
		}
	}

	simulated := runKstate(t, "sim --json --seed 1 --max-steps 50 --traces", t.TempDir())
	simulated.wantExit(exitFound).wantInStdout(`"failures"`).wantInStderr("kstate-sim-1.journal")
	facts = append(facts, jsonFields(t, "sim --json", simulated.stdout)...)

	facts = slices.Concat(facts, journalFields(t), liveClusterFields(t), contextFields(t), migrationFields(t))
	checkPromises(t, "fields.txt", facts)
}

// migrationFields covers the optional fields that need KRaft controllers or config files to appear.
func migrationFields(t *testing.T) []string {
	report := migrate.Report{
		Begun: true, DualWrite: true, Finalized: true,
		Findings: []migrate.Finding{{Setting: "a", Lines: []string{"a=b"}}},
	}
	st := migrate.Status{
		UnsyncedBrokers: []string{"1"}, WaitsFor: []string{"1"}, Since: 1, DeletesInSeconds: new(int64(1)),
		Back:        migrate.Verdict{Safe: new(false), Unknown: true, Note: "a"},
		Controllers: migrate.Controllers{{Flag: new(true), Problem: "a"}},
	}

	var check, status strings.Builder
	if err := errors.Join(report.WriteJSON(&check), st.WriteJSON(&status)); err != nil {
		t.Fatal(err)
	}
	return slices.Concat(
		jsonFields(t, "migrate check --json", check.String()),
		jsonFields(t, "migrate status --json", status.String()),
	)
}

func contextFields(t *testing.T) []string {
	runKstate(t, "context save promised --replace --offline --zookeeper z").wantExit(exitOK)
	list := jsonCommand{"context list --json", ""}
	show := jsonCommand{"context show --json", "promised"}
	return slices.Concat(list.facts(t), show.facts(t))
}

// journalFields covers a journal's header, settings and steps. Its other lines depend on timing.
func journalFields(t *testing.T) []string {
	path := filepath.Join(t.TempDir(), "journal")
	t.Run("record", func(t *testing.T) { // the end of the subtest stops the lab and closes the journal
		labtest.Start(t, lab.Options{Brokers: 3}, func(o *app.LabOptions) { o.Journal.Path = path }).AwaitDefaultTopics()
	})

	lines := regexp.MustCompile(`(?m)^.*"(kstate_journal|engine|step)":.*$`).FindAllString(readGzipFile(t, path), -1)
	lines = slices.DeleteFunc(lines, func(line string) bool { return strings.Contains(line, `"step":"Reply"`) })
	return jsonFields(t, "a journal", strings.Join(lines, "\n"))
}

// liveClusterFields creates a topic, and covers the output of that command, the audit log and kstate watch.
func liveClusterFields(t *testing.T) []string {
	cluster := labtest.Start(t, lab.Options{Brokers: 3})
	cluster.AwaitDefaultTopics()
	addr := cluster.Cluster().Addr()
	log := filepath.Join(t.TempDir(), "audit")
	watcher := clitest.StartRedirected(t, "watch", "--zookeeper", addr)
	watched := func() string { return mustReadFile(t, watcher.Out) }
	wait.For(t, "that watch follows", func() bool { return strings.Contains(watched(), `"following"`) })

	change := runKstate(t, "topics create --topic new --replica-assignment 1:2 --yes --json",
		"--zookeeper", addr, "--audit-log", log)
	wait.For(t, "that watch shows the topic", func() bool { return strings.Contains(watched(), "OnlineReplica") })
	watcher.Stop()

	// Keep only the events that don't depend on timing.
	var events string
	for line := range strings.Lines(watched()) {
		isTopicZnode := strings.Contains(line, `"type":"znode"`) && strings.Contains(line, "/brokers/topics/new")
		if isTopicZnode || strings.Contains(line, `"type":"transition"`) {
			events += line
		}
	}
	return slices.Concat(
		jsonFields(t, "topics create --json", change.stdout),
		jsonFields(t, "the audit log", mustReadFile(t, log)),
		jsonFields(t, "watch", events),
	)
}

// keyedByData matches objects whose keys are data, not fields.
var keyedByData = regexp.MustCompile(`^\.(figures\.(faults|elections|excluded)|engine\.BrokerConfig|of\.Broker\.Features)$`)

// jsonFields returns a fact for each path in JSON or JSON lines. It skips nulls, which have no type.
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

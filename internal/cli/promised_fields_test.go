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

// A jsonCommand is a command line whose output has promised fields.
type jsonCommand struct {
	name string // the command's name in the facts
	line string
}

func (c jsonCommand) facts(t *testing.T, extraArgs ...string) []string {
	return jsonFields(t, c.name, runKstate(t, c.line, extraArgs...).stdout)
}

// treeCommands run on each tree in testdata/promised.
var treeCommands = []jsonCommand{
	{"state --json", "state --json"},
	{"audit --json", "audit --json"},
	{"check --json", "check --json"},
	{"check --json", "check --if-down 2 --json"},
	{"export", "export --out -"},
	{"failover --json", "failover --json"},
	{"failover --json", "failover --steps testdata/promised/steps.json --json"},
	{"topics list --json", "topics list --json"},
	{"topics describe --json", "topics describe --json"},
	{"why --json", "why topic orders --json"},
	{"why --json", "why partition orders-0 --json"},
	{"why --json", "why replica orders-0@3 --json"},
	{"why --json", "why broker 3 --json"},
	{"why --json", "why leadership --json"},
	{"why --json", "why controller --json"},
	{"reassign --list --json", "reassign --list --json"},
	{"elect preview --json", "elect preview --strategy preferred --all --json"},
	{"elect preview --json", "elect preview --strategy unclean --all --json"},
	{"elect run --dry-run --json", "elect run --dry-run --strategy preferred --all --json"},
	{"controller move --dry-run --json", "controller move --dry-run --json"},
	{"elect balance --dry-run --json", "elect balance --dry-run --json"},
	{"elect drain --dry-run --json", "elect drain --dry-run --broker 1 --json"},
	{"check --json", "check --if-down 1,2 --json"},
	{
		"elect restore --dry-run --json",
		"elect restore --dry-run ../../internal/ops/order/testdata/format-1.json --json",
	},
	{"topics create --dry-run --json", "topics create --dry-run --topic new --replica-assignment 1:2 --json"},
	{"topics delete --dry-run --json", "topics delete --dry-run --topic orders --json"},
	{
		"topics alter --dry-run --json",
		"topics alter --dry-run --topic orders --partitions 3 --replica-assignment 1:2:3 --json",
	},
	{"reassign --dry-run --json", "reassign --dry-run --topic orders --partition 0 --replicas 2,1 --json"},
	{"migrate check --json", "migrate check --json"},
	{"migrate status --json", "migrate status --json"},
	{"migrate back --dry-run --json", "migrate back --dry-run --json"},
}

// recordingCommands name their own inputs.
var recordingCommands = []jsonCommand{
	{"replay --json", "replay " + releasesDir + "2847ee3/lab.journal --json"},
	{"replay --json", "replay " + releasesDir + "2847ee3/observe.journal --json"},
	{
		"replay --zookeeper-data --json",
		"replay --zookeeper-data ../../internal/debug/replay/testdata/kafka-3.9.2/zookeeper --json",
	},
	{"history partition --json", "history partition kept-0 " + releasesDir + "2847ee3/lab.journal --json"},
	{"run --json", "run " + releasesDir + "2847ee3/scenario.kstate --json"},
	{"version --json", "version --json"},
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

	facts = slices.Concat(facts, metricNames(t), simulationFields(t), journalFields(t),
		liveClusterFields(t), contextFields(t), migrationFields(t))
	checkPromises(t, "fields.txt", facts)
}

func metricNames(t *testing.T) (facts []string) {
	metricName := regexp.MustCompile(`(?m)^kstate_\w+`)
	for _, tree := range []string{"healthy", "offline"} {
		metrics := runKstate(t, "check --format prometheus --tree", promisedDir+tree+".json").stdout
		for _, name := range metricName.FindAllString(metrics, -1) {
			facts = append(facts, "check --format prometheus: "+name)
		}
	}
	return facts
}

// simulationFields runs a simulation that fails, so that the fields of a failure appear.
func simulationFields(t *testing.T) []string {
	simulated := runKstate(t, "sim --json --seed 1 --max-steps 50 --traces", t.TempDir())
	simulated.wantExit(exitFound).wantInStdout(`"failures"`).wantInStderr("kstate-sim-1.journal")
	return jsonFields(t, "sim --json", simulated.stdout)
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
	list := jsonCommand{"context list --json", "context list --json"}
	show := jsonCommand{"context show --json", "context show promised --json"}
	return slices.Concat(list.facts(t), show.facts(t))
}

// journalFields covers a journal's header, settings and steps. Its other lines depend on timing.
func journalFields(t *testing.T) []string {
	path := filepath.Join(t.TempDir(), "journal")
	t.Run("record", func(t *testing.T) { // the end of the subtest stops the lab and closes the journal
		labtest.Start(t, lab.Options{Brokers: 3}, func(o *app.LabOptions) { o.Journal.Path = path }).AwaitDefaultTopics()
	})

	headerSettingsOrStep := regexp.MustCompile(`"(kstate_journal|engine|step)":`)
	var stableLines string
	for line := range strings.Lines(readGzipFile(t, path)) {
		isReply := strings.Contains(line, `"step":"Reply"`)
		if headerSettingsOrStep.MatchString(line) && !isReply {
			stableLines += line
		}
	}
	return jsonFields(t, "a journal", stableLines)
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

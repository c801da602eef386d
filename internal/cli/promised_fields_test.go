package cli

import (
	"errors"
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

// argumentsOnTrees lists the commands that run on each tree in testdata/promised, by their name in the
// facts. Each runs once with each of its further arguments.
var argumentsOnTrees = map[string][]string{
	"state --json":           {noArguments},
	"audit --json":           {noArguments},
	"check --json":           {noArguments, "--if-down 2", "--if-down 1,2", "--if-down 9"},
	"export":                 {"--out -"},
	"failover --json":        {noArguments, "--steps testdata/promised/steps.json"},
	"topics list --json":     {noArguments},
	"topics describe --json": {noArguments},
	"reassign --list --json": {noArguments},
	"elect preview --json":   {"--strategy preferred --all", "--strategy unclean --all"},
	"migrate check --json":   {noArguments},
	"migrate status --json":  {noArguments},

	"controller move --dry-run --json": {noArguments},
	"elect run --dry-run --json":       {"--strategy preferred --all"},
	"elect balance --dry-run --json":   {noArguments},
	"elect drain --dry-run --json":     {"--broker 1"},
	"elect restore --dry-run --json":   {"../../internal/ops/order/testdata/format-1.json"},
	"topics create --dry-run --json":   {"--topic new --replica-assignment 1:2"},
	"topics delete --dry-run --json":   {"--topic orders"},
	"topics alter --dry-run --json":    {"--topic orders --partitions 3 --replica-assignment 1:2:3"},
	"reassign --dry-run --json":        {"--topic orders --partition 0 --replicas 2,1"},
	"migrate back --dry-run --json":    {noArguments, "--accept-data-loss"},
}

const noArguments = ""

func TestPromisedFields(t *testing.T) {
	t.Parallel()
	facts := slices.Concat(
		treeFields(t),
		whyFields(t),
		recordingFields(t),
		jsonFields(t, "version --json", stdoutOfKstate(t, "version --json")),
		metricNames(t),
		journalFields(t),
		liveClusterFields(t),
		contextFields(t),
		migrationFields(t),
	)
	checkPromises(t, "fields.txt", facts)
}

func stdoutOfKstate(t *testing.T, line string, args ...string) string {
	return runKstate(t, line, args...).stdout
}

// promisedTrees names the tree files in testdata/promised.
var promisedTrees = []string{"healthy", "offline", "stuck", "damaged"}

func treeFields(t *testing.T) (facts []string) {
	for command, variants := range argumentsOnTrees {
		for _, arguments := range variants {
			for _, tree := range promisedTrees {
				args := append(strings.Fields(arguments), "--tree", promisedDir+tree+".json")
				facts = append(facts, jsonFields(t, command, stdoutOfKstate(t, command, args...))...)
			}
		}
	}
	return facts
}

// whyFields covers the subcommands of kstate why, which share one name in the facts.
func whyFields(t *testing.T) (facts []string) {
	subjects := []string{"topic orders", "partition orders-0", "replica orders-0@3", "broker 3", "leadership", "controller"}
	for _, subject := range subjects {
		for _, tree := range promisedTrees {
			output := stdoutOfKstate(t, "why "+subject+" --json", "--tree", promisedDir+tree+".json")
			facts = append(facts, jsonFields(t, "why --json", output)...)
		}
	}
	return facts
}

// recordingFields covers the commands that read journals, scenarios and ZooKeeper's transaction logs.
func recordingFields(t *testing.T) []string {
	const (
		storedRelease  = releasesDir + "2847ee3/" // files that kstate wrote at that commit
		labJournal     = storedRelease + "lab.journal"
		observeJournal = storedRelease + "observe.journal"
		scenario       = storedRelease + "scenario.kstate"
		zooKeeperData  = "../../internal/debug/replay/testdata/kafka-3.9.2/zookeeper"
	)
	return slices.Concat(
		jsonFields(t, "replay --json", stdoutOfKstate(t, "replay --json", labJournal)),
		jsonFields(t, "replay --json", stdoutOfKstate(t, "replay --json", observeJournal)),
		jsonFields(t, "history partition --json", stdoutOfKstate(t, "history partition --json kept-0", labJournal)),
		jsonFields(t, "run --json", stdoutOfKstate(t, "run --json", scenario)),
		jsonFields(t, "replay --zookeeper-data --json", stdoutOfKstate(t, "replay --json --zookeeper-data", zooKeeperData)),
	)
}

func metricNames(t *testing.T) (facts []string) {
	metricName := regexp.MustCompile(`(?m)^kstate_\w+`)
	for _, tree := range []string{"healthy", "offline"} {
		metrics := stdoutOfKstate(t, "check --format prometheus --tree", promisedDir+tree+".json")
		for _, name := range metricName.FindAllString(metrics, -1) {
			facts = append(facts, "check --format prometheus: "+name)
		}
	}
	return facts
}

// migrationFields covers the optional fields that need KRaft controllers or config files to appear. The
// values mean nothing: they only have to be set, so that JSON doesn't omit them.
func migrationFields(t *testing.T) []string {
	steps := migrate.Steps{{
		If: []migrate.Condition{"a"}, Nodes: []int32{1}, Mode: "a", Protocol: "a", Command: []string{"a"},
		Interrupts: 1, Seconds: 1,
	}}
	report := migrate.Report{
		Begun:     true,
		DualWrite: true,
		Finalized: true,
		Findings:  []migrate.Finding{{Setting: "a", Lines: []string{"a=b"}}},
	}
	status := migrate.Status{
		UnsyncedBrokers:  []string{"1"},
		WaitsFor:         []string{"1"},
		Since:            1,
		DeletesInSeconds: new(int64(1)),
		Back:             migrate.Verdict{Safe: new(false), Unknown: true, Note: "a", Steps: steps},
		Next:             steps,
		Controllers:      migrate.Controllers{{Flag: new(true), Problem: "a"}},
	}

	var reportJSON, statusJSON strings.Builder
	if err := errors.Join(report.WriteJSON(&reportJSON), status.WriteJSON(&statusJSON)); err != nil {
		t.Fatal(err)
	}
	return slices.Concat(
		jsonFields(t, "migrate check --json", reportJSON.String()),
		jsonFields(t, "migrate status --json", statusJSON.String()),
	)
}

func contextFields(t *testing.T) []string {
	runKstate(t, "context save promised --replace --offline --zookeeper z").wantExit(exitOK)
	return slices.Concat(
		jsonFields(t, "context list --json", stdoutOfKstate(t, "context list --json")),
		jsonFields(t, "context show --json", stdoutOfKstate(t, "context show --json promised")),
	)
}

// journalFields covers a journal's header, settings and steps. Its other lines depend on timing.
func journalFields(t *testing.T) []string {
	path := filepath.Join(t.TempDir(), "journal")
	cluster := labtest.Start(t, lab.Options{Brokers: 3}, func(o *app.LabOptions) { o.Journal.Path = path })
	cluster.AwaitDefaultTopics()
	if err := cluster.Close(); err != nil { // this completes the journal
		t.Fatal(err)
	}

	return jsonFields(t, "a journal", keepJSONLines(t, readGzipFile(t, path), isStableJournalLine))
}

func isStableJournalLine(line map[string]any) bool {
	_, isHeader := line["kstate_journal"]
	_, isSettings := line["engine"]
	step, isStep := line["step"]
	return isHeader || isSettings || (isStep && step != "Reply")
}

// keepJSONLines returns the lines of text whose decoded objects pass the filter.
func keepJSONLines(t *testing.T, text string, keep func(map[string]any) bool) (kept string) {
	for line := range strings.Lines(text) {
		if keep(decodeJSON[map[string]any](t, line)) {
			kept += line
		}
	}
	return kept
}

// liveClusterFields creates a topic, and covers the output of that command, the audit log and kstate watch.
func liveClusterFields(t *testing.T) []string {
	cluster := labtest.Start(t, lab.Options{Brokers: 3})
	cluster.AwaitDefaultTopics()
	addr := cluster.Cluster().Addr()
	log := filepath.Join(t.TempDir(), "audit")
	watcher := clitest.StartRedirected(t, "watch", "--zookeeper", addr)
	watched := func() string { return mustReadFile(t, watcher.Out) }
	wait.For(t, "kstate watch to follow the controller", func() bool { return strings.Contains(watched(), `"following"`) })

	change := runKstate(t, "topics create --topic new --replica-assignment 1:2 --yes --json",
		"--zookeeper", addr, "--audit-log", log)
	wait.For(t, "kstate watch to show the topic", func() bool { return strings.Contains(watched(), "OnlineReplica") })
	watcher.Stop()

	return slices.Concat(
		jsonFields(t, "topics create --json", change.stdout),
		jsonFields(t, "the audit log", mustReadFile(t, log)),
		jsonFields(t, "watch", keepJSONLines(t, watched(), isStableWatchEvent)),
	)
}

// isStableWatchEvent selects the events whose fields don't depend on timing.
func isStableWatchEvent(event map[string]any) bool {
	path, _ := event["path"].(string)
	isZnodeOfNewTopic := event["type"] == "znode" && strings.HasPrefix(path, "/brokers/topics/new")
	return isZnodeOfNewTopic || event["type"] == "transition"
}

// keyedByData lists the objects whose keys are data, not fields.
var keyedByData = []string{
	".figures.faults",
	".figures.elections",
	".figures.excluded",
	".engine.BrokerConfig",
	".of.Broker.Features",
}

// jsonFields returns a fact for each path in JSON or JSON lines. Each fact starts with label.
func jsonFields(t *testing.T, label, text string) (facts []string) {
	t.Helper()
	for _, value := range clitest.JSONValues[any](t, text) {
		for _, field := range typedPaths("", value) {
			facts = append(facts, label+": "+field)
		}
	}
	return facts
}

// typedPaths returns "PATH TYPE" for a decoded JSON value and everything in it. It skips nulls, which
// have no type.
func typedPaths(path string, value any) (paths []string) {
	switch value := value.(type) {
	case map[string]any:
		if slices.Contains(keyedByData, path) {
			return []string{path + " object"}
		}
		for key, field := range value {
			paths = append(paths, typedPaths(path+"."+key, field)...)
		}
	case []any:
		paths = append(paths, path+" array")
		for _, element := range value {
			paths = append(paths, typedPaths(path+"[]", element)...)
		}
	case float64:
		paths = append(paths, path+" number")
	case string:
		paths = append(paths, path+" string")
	case bool:
		paths = append(paths, path+" bool")
	}
	return paths
}

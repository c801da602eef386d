package cli

import (
	"regexp"
	"strings"
	"testing"
)

// A slip is a command line that somebody types from the habits of Kafka's tools or kubectl. kstate
// runs it if it can mean only one thing, and otherwise names what was probably meant.

func TestObviousSlipRunsLikeItsFullForm(t *testing.T) {
	tree := writeThreeTopicTree(t)
	fullByTyped := map[string]string{
		"why jobs":                        "why topic jobs",
		"why jobs-1":                      "why partition jobs-1",
		"why jobs-0@2":                    "why replica jobs-0@2",
		"why 2":                           "why broker 2",
		"why topic/jobs":                  "why topic jobs",
		"why --json partitions/jobs-1":    "why partition jobs-1 --json",
		"why --broker 2":                  "why broker 2",
		"why --topic jobs --partition 1":  "why partition jobs-1",
		"elect drain 1 --dry-run":         "elect drain --broker 1 --dry-run",
		"elect drain 1,2 --dry-run":       "elect drain --broker 1,2 --dry-run",
		"topics describe jobs,rest":       "topics describe jobs rest",
		"topics list -o json":             "topics list --json",
		"-o json topics list":             "topics list --json",
		"topics list --output=json":       "topics list --json",
		"topics describe jobs -ojson":     "topics describe jobs --json",
		"topics describe nothing -o json": "topics describe nothing --json",
	}
	for typed, full := range fullByTyped {
		t.Run(typed, func(t *testing.T) {
			want := runKstate(t, full+" --tree", tree)
			if want.stdout == "" {
				want.errorf("got no output")
			}

			got := runKstate(t, typed+" --tree", tree)

			if withoutOrderTime(got.stdout) != withoutOrderTime(want.stdout) || got.code != want.code {
				got.errorf("want exit code %d and the output of %s:\n%s", want.code, full, want.stdout)
			}
		})
	}
}

var orderTime = regexp.MustCompile(`-\d{8}-\d{6}\.json`)

// withoutOrderTime removes the time from the name of a saved order, because the clock may tick between two runs.
func withoutOrderTime(output string) string { return orderTime.ReplaceAllString(output, ".json") }

func TestShortFormsAreSpelledOut(t *testing.T) {
	wantByTyped := map[string]string{
		"-z h:1 topics delete a -y":         "topics delete --zookeeper h:1 a --yes",
		"audit -z=h:1":                      "audit --zookeeper=h:1",
		"history orders-0 a.log":            "history partition orders-0 a.log",
		"history --json partition/orders-0": "history partition --json orders-0",

		// These are not short flags, or the command lacks them.
		"topics delete --topic -y": "topics delete --topic -y",
		"topics delete -- -y":      "topics delete -- -y",
		"audit -zookeeper h:1":     "audit -zookeeper h:1",
		"audit -y":                 "audit -y",

		// A change is never guessed.
		"topics delete/orders": "topics delete/orders",
	}
	for typed, want := range wantByTyped {
		if got := strings.Join(normalizeArgs(commands(), strings.Fields(typed)), " "); got != want {
			t.Errorf("%s: got %q, want %q", typed, got, want)
		}
	}
}

// The default command is the lab, which would write to that server.
func TestShortZooKeeperFlagNeedsCommand(t *testing.T) {
	for _, line := range []string{"-z 127.0.0.1:1 -y", "-y -z=127.0.0.1:1"} {
		runKstate(t, line).wantExit(exitUsage).wantInStderr("needs a command")
	}
}

func TestWhyTellsTopicsFromPartitionsAndBrokers(t *testing.T) {
	const tree = "Topic: logs\tPartition: 0\tLeader: 1\tReplicas: 1\tIsr: 1\n" +
		"Topic: logs-0\tPartition: 0\tLeader: 1\tReplicas: 1\tIsr: 1\n" +
		"Topic: logs-2024\tPartition: 0\tLeader: 1\tReplicas: 1\tIsr: 1\n" +
		"Topic: 1\tPartition: 0\tLeader: 1\tReplicas: 1\tIsr: 1\n" +
		"Topic: 7\tPartition: 0\tLeader: 1\tReplicas: 1\tIsr: 1\n"

	runWithStdin(t, tree, "why logs-2024 --json --tree -").wantInStdout(`"kind": "topic"`)
	runWithStdin(t, tree, "why 7 --json --tree -").wantInStdout(`"kind": "topic"`)
	runWithStdin(t, tree, "why logs-2024-0 --json --tree -").wantInStdout(`"kind": "partition"`)

	runWithStdin(t, tree, "why logs-0 --tree -").wantExit(exitUsage).
		wantInStderr("run kstate why topic logs-0 or kstate why partition logs-0")
	runWithStdin(t, tree, "why 1 --tree -").wantExit(exitUsage).wantInStderr("both a topic and a broker")
}

func TestSlipGetsItsHint(t *testing.T) {
	wantByTyped := map[string]string{
		// kubectl's order of words.
		"get topics":                  "mean kstate topics list?",
		"list topics --zookeeper h:1": "mean kstate topics list --zookeeper h:1?",
		"describe topic/orders":       "mean kstate topics describe orders?",
		"describe topic orders":       "mean kstate topics describe orders?",
		"delete topic orders":         "mean kstate topics delete orders?",
		"get contexts":                "mean kstate context list?",
		"get brokers":                 "mean kstate state or",
		"drain broker 3":              "mean kstate elect drain 3?",

		// A subcommand without its group, a synonym or a typo.
		"drain 3":                        "mean kstate elect drain 3?",
		"drian 3":                        "mean kstate elect drain 3?",
		"migrat check":                   "mean kstate migrate check?",
		"topic list":                     "mean kstate topics list?",
		"topics get":                     "mean kstate topics list or kstate topics describe?",
		"topics orders":                  "mean kstate topics describe orders?",
		"controller status":              "mean kstate why controller?",
		"controller --show":              "mean kstate why controller?",
		"healthy":                        "mean kstate check?",
		"state --topic orders":           "or kstate topics describe?",
		"history orders-0 -z h:1":        "a live cluster keeps no history",
		"controller set 2":               "mean kstate controller move?",
		"controller move 2":              "without a broker",
		"history orders --zookeeper h:1": "a live cluster keeps no history",
		"replay --since 1h":              "mean --from?",
		"topics create a 3 2":            "such as --partitions",
		"watch orders":                   "mean kstate why orders?",
		"get pods":                       "mean kstate state?",
		"why topc orders":                "mean kstate why topic orders?",

		// Words that are joined, or flags that tell the subcommand.
		"config get-contexts":             "mean kstate context list?",
		"delete-topic orders":             "mean kstate topics delete orders?",
		"get topic orders":                "mean kstate topics describe orders?",
		"elect --election-type preferred": "preview --election-type preferred or kstate elect run --election-type",
		"migrate --status":                "mean kstate migrate status?",

		// A hint must not turn a slip into another change.
		"topics undelete orders":                "mean kstate topics delete --cancel?",
		"delete broker 3":                       "mean kstate state or kstate why broker 3?",
		"uncordon 3":                            "mean kstate elect restore FILE?",
		"rollout undo reassign":                 "mean kstate reassign --cancel?",
		"undo drain":                            "mean kstate elect restore?",
		"topics alter a --replication-factor 2": "kstate reassign --topic",
		"topics delete a --validate-only":       "mean --dry-run?",
		"reassign --file plan.json":             "--reassignment-json-file",
		"reassign stop":                         "mean --cancel?",
		"topics delete orders --partition 2":    "only a whole topic",

		// A strategy needs --strategy.
		"elect preferred":       "mean kstate elect run --strategy preferred or kstate elect preview --strategy preferred?",
		"elect UNCLEAN --all":   "mean kstate elect run --strategy unclean --all or kstate elect preview --strategy unclean --all?",
		"elect offline":         "mean kstate elect preview --strategy offline?",
		"elect run preferred":   "mean --strategy preferred?",
		"elect preview unclean": "mean --strategy unclean?",
		"elect run --unclean":   "mean --strategy unclean?",

		// Flags.
		"topics describe --under-replicated":        "mean --under-replicated-partitions?",
		"audit --zoo h:1":                           "mean --zookeeper?",
		"audit --zookeeper-connect h:1":             "mean --zookeeper?",
		"topics list --under-replicated-partitions": "mean kstate topics describe --under-replicated-partitions?",
		"state -server h:1":                         "mean --zookeeper?",
		"topics alter a --add-config b=c":           "kafka-configs",
		"state --watch":                             "mean kstate watch?",
		"export --output tree.json":                 "mean --out?",
		"reassign -o plan.json":                     "To write a file, pass --out",

		// An argument that needs a flag.
		"elect run orders-0":           "mean --topic orders --partition 0?",
		"check broker 3":               "mean --if-down 3?",
		"check 3":                      "mean --if-down 3?",
		"audit orders":                 "mean kstate why orders?",
		"export new.json":              "mean --out new.json?",
		"elect drain three":            "one list of broker ids",
		"elect drain --broker 3 0":     "takes no argument",
		"elect drain --rack east 0":    "takes no argument",
		"elect drain --topic a 0":      "takes no argument",
		"elect drain --override a=b 0": "takes no argument",
		"elect drain 2 --yes 1":        "one list of broker ids",
		"why jobs --partition 9":       "--partition is no part of a topic's name",
		"why --topic jobs --broker 9":  "--broker is no part of a topic's name",

		// Jobs for another tool.
		"ls /brokers/ids":                      "press 6 (Inspect). kstate export",
		"context use prod":                     "KSTATE_CONTEXT=prod",
		"consumer-groups --list":               "kafka-consumer-groups.sh",
		"delete records orders":                "kafka-delete-records.sh",
		"topics purge orders":                  "kafka-delete-records.sh",
		"rmr /kafka/admin/reassign_partitions": "--cancel cancels them",
		"restart broker 2":                     "doesn't start or stop brokers",
		"state -A":                             "leave it out",
		"list groups":                          "kafka-consumer-groups.sh",
		"kafka-topics.sh --list":               "kstate topics does that job",
	}
	for typed, want := range wantByTyped {
		t.Run(typed, func(t *testing.T) {
			runKstate(t, typed).wantExit(exitUsage).wantInStderr(want)
		})
	}
}

func TestNameThatIsNoTopicGetsItsHint(t *testing.T) {
	tree := writeThreeTopicTree(t)
	wantByTyped := map[string]string{
		"topics --delete --topic job.* --dry-run": "supports no patterns",
		"topics delete jobs,rest --dry-run":       "supports no patterns or lists",
		"topics describe job*":                    "For a pattern, pass --topic",
		"topics describe jobs-0":                  "run kstate why jobs-0",
		"why broker:2":                            "Did you mean kstate why broker 2?",
		"elect preview --topic job.*":             "supports no patterns",
		"topics describe -w":                      "Did you mean --where?",
		"why controler":                           "Did you mean kstate why controller?",
	}
	for typed, want := range wantByTyped {
		t.Run(typed, func(t *testing.T) {
			runKstate(t, typed+" --tree", tree).wantExit(exitError).wantInStderr(want)
		})
	}
}

func TestHintIsLeftOutWhereItWouldMislead(t *testing.T) {
	runKstate(t, "topics delete orders --execute").wantExit(exitUsage).wantNotInOutput("--yes")
	runKstate(t, "why broker --all").wantExit(exitUsage).wantNotInOutput("leave it out")

	// Without a cluster, nothing says that these topics don't exist.
	runKstate(t, "topics describe logs-2024").wantExit(exitUsage).wantNotInOutput("kstate why")
	runKstate(t, "why broker-logs").wantExit(exitUsage).wantNotInOutput("Did you mean")
}

func TestExistingFileIsNotOfferedAsOutput(t *testing.T) {
	chdirToSampleFiles(t)
	runKstate(t, "reassign plan.json").wantInStderr("Did you mean --reassignment-json-file plan.json?")
}

// No two words may make the search for a hint panic or loop, nor make kstate connect or write.
func TestAnyUnknownCommandIsUsageError(t *testing.T) {
	words := []string{"", "-", "--", "-x", "-o", "a-b", "-a-", "topics-list", "rollout", "undo", "use", "/", "3", "a-0", "broker"}
	for _, prefix := range []string{"nonsense", "topics", "elect", "controller", "migrate", "rollout", "get", "audit"} {
		for _, first := range words {
			for _, second := range words {
				got := runKstate(t, prefix, first, second)
				if got.code != exitUsage {
					got.errorf("got exit code %d, want a usage error", got.code)
				}
			}
		}
	}
}

func TestEverySynonymHasItsCommand(t *testing.T) {
	for name := range synonyms {
		if c, _, _ := commands().Find(strings.Fields(name)); commandName(c) != name {
			t.Errorf("synonyms has %q, which is not a command", name)
		}
	}
}

func TestMissingClusterNamesSavedContexts(t *testing.T) {
	t.Setenv("XDG_CONFIG_HOME", t.TempDir())
	runKstate(t, "audit").wantExit(exitUsage).wantNotInOutput("--context")

	runKstate(t, "context save prod --offline --zookeeper 127.0.0.1:1").wantExit(exitOK)

	for _, line := range []string{"audit", "observe --headless", "elect preview"} {
		runKstate(t, line).wantExit(exitUsage).wantInStderr("--context with a saved name (prod)")
	}
}

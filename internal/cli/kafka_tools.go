package cli

import (
	"cmp"
	"slices"
	"strings"

	"github.com/spf13/pflag"
)

// Some of kstate's commands replace one of Kafka's tools. A command line for such a tool either
// works in kstate too, or gets an error that names the alternative. docs/files.md lists them.

// kafkaFlags maps the names that Kafka's tools use for flags to kstate's names.
var kafkaFlags = map[string]string{
	"election-type":        "strategy",
	"all-topic-partitions": "all",
	"admin.config":         "command-config",
}

// ownFlagName translates Kafka's name for a flag into kstate's. Other names are returned unchanged.
func ownFlagName(_ *pflag.FlagSet, name string) pflag.NormalizedName {
	return pflag.NormalizedName(cmp.Or(kafkaFlags[name], name))
}

// topicActions are flags in kafka-topics, but subcommands in kstate.
var topicActions = []string{"--list", "--describe", "--create", "--alter", "--delete"}

// topicActionToCommand rewrites "topics ... --describe ..." as "topics describe ...", and likewise
// for the other topicActions.
func topicActionToCommand(args []string) []string {
	i := slices.IndexFunc(args, func(arg string) bool { return slices.Contains(topicActions, arg) })
	if i < 0 || args[0] != "topics" {
		return args
	}
	if hasSubcommand := !strings.HasPrefix(args[1], "-"); hasSubcommand {
		return args
	}

	subcommand := strings.TrimPrefix(args[i], "--")
	return slices.Concat([]string{"topics", subcommand}, args[1:i], args[i+1:])
}

// The advice that several entries of flagAlternatives share.
const (
	throttleAdvice     = "kstate sets no throttle. Start the reassignment with kafka-reassign-partitions --execute --throttle, or set the rates with kafka-configs"
	planningAdvice     = "kstate plans only repairs (--replace-broker, --replication-factor), and does not balance data. kafka-reassign-partitions --generate does, and --reassignment-json-file reads what that prints"
	topicConfigAdvice  = "kafka-configs --alter changes the configuration of a topic"
	useZooKeeperAdvice = "topics are read from ZooKeeper; pass --zookeeper, or save the output of kafka-topics --describe and pass it to --tree"
	oneActionAdvice    = "pass one of list, describe, create, alter and delete"
)

// flagAlternatives has advice for flags that users may expect but kstate lacks. It is keyed by the
// first word of the command, and then by the flag.
var flagAlternatives = map[string]map[string]string{
	"lab": { // also applies to a command line without a command
		"--json": "name a command that has it, as in kstate audit --json",
	},
	"audit": {
		"--ignore":  "use kstate check --ignore",
		"--timeout": "pass --zookeeper-timeout, or use kstate check --timeout",
	},
	"topics": {
		"--bootstrap-server": useZooKeeperAdvice,
		"--command-config":   useZooKeeperAdvice,
		"--config":           topicConfigAdvice,
		"--delete-config":    topicConfigAdvice,

		"--list":     oneActionAdvice,
		"--describe": oneActionAdvice,
		"--create":   oneActionAdvice,
		"--alter":    oneActionAdvice,
		"--delete":   oneActionAdvice,

		"--if-exists":          "if there is no such topic, kstate changes nothing and ends with exit code 1. A script can ask first, with kstate topics describe NAME",
		"--if-not-exists":      "if the topic exists, kstate changes nothing and ends with exit code 1. A script can ask first, with kstate topics describe NAME",
		"--disable-rack-aware": "choose the brokers yourself, with --replica-assignment",
		"--force":              "--yes leaves out the confirmation",
		"--topic-id":           "give the name; kstate topics list --json has the id of each topic",

		"--partition-size-limit-per-response": "ZooKeeper needs no such limit; --read-rate slows the reading down",
	},
	"reassign": {
		"--throttle":                        throttleAdvice,
		"--replica-alter-log-dirs-throttle": throttleAdvice,

		"--generate":                 planningAdvice,
		"--topics-to-move-json-file": planningAdvice,
		"--broker-list":              planningAdvice,
		"--disable-rack-aware":       planningAdvice,

		"--preserve-throttles":                 "leave it out: kstate removes no throttle, as kafka-reassign-partitions --verify does",
		"--additional":                         "leave it out: with --bootstrap-server, kstate adds to the running reassignments",
		"--disallow-replication-factor-change": "--dry-run shows the replicas before and after",
		"--bootstrap-controller":               "that is for KRaft, which kstate does not manage: use kafka-reassign-partitions",
	},
}

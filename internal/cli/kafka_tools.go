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
	"election-type":        strategyFlag.Name(),
	"all-topic-partitions": allFlag.Name(),
	"admin.config":         commandConfigFlag.Name(),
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
	planningAdvice      = "kstate plans only repairs (--replace-broker, --replication-factor), and does not balance data. kafka-reassign-partitions --generate does, and --reassignment-json-file reads what that prints"
	topicConfigAdvice   = "kafka-configs --alter changes the configuration of a topic"
	configAdvice        = "kafka-configs shows and changes configurations"
	onePartitionAdvice  = "Kafka can delete only a whole topic. kafka-delete-records empties a partition"
	replicasAdvice      = "kstate reassign --topic NAME changes the replicas. --replication-factor N adds some, and --partition N --replicas IDS sets them"
	scriptingAdvice     = "for a script, pass --json and use jq"
	partitionNameAdvice = "name the partition as an argument, as in kstate history partition orders-0 server.log"
	recordingAdvice     = "a live cluster keeps no history. Pass Kafka's logs, a journal or --zookeeper-data, or follow the cluster with kstate watch"
	oneActionAdvice     = "pass one of list, describe, create, alter and delete"
)

// anyCommand is the key of the flagAlternatives that apply everywhere.
const anyCommand = "*"

// flagAlternatives has advice for flags that users may expect but kstate lacks. It is keyed by the
// command or its group, and then by the flag.
var flagAlternatives = map[string]map[string]string{
	anyCommand: {
		"--add-config":     configAdvice,
		"--entity-type":    configAdvice,
		"--entity-name":    configAdvice,
		"--no-headers":     scriptingAdvice,
		"--sort-by":        scriptingAdvice,
		"--group":          "kafka-consumer-groups shows consumer groups",
		"--from-beginning": "kstate reads no records; kafka-console-consumer does",
	},
	"history": {
		"--topic":     partitionNameAdvice,
		"--partition": partitionNameAdvice,
		"--zookeeper": recordingAdvice,
		"-z":          recordingAdvice,
	},
	"replay": {
		"--zookeeper": recordingAdvice,
		"-z":          recordingAdvice,
	},
	"elect run": {
		"--broker": "--leader elects a broker, and kstate elect drain moves leadership off one",
	},
	"topics describe": {
		"--partition": "pass --where partition=N, or run kstate why TOPIC-N",
	},
	"topics alter": {
		"--replication-factor": replicasAdvice,
		"--replicas":           replicasAdvice,
		"--rf":                 replicasAdvice,
	},
	"topics delete": {
		"--partition":  onePartitionAdvice,
		"--partitions": onePartitionAdvice,
	},
	"lab": { // also applies to a command line without a command
		"--json": "name a command that has it, as in kstate audit --json",
	},
	"audit": {
		"--ignore":  "use kstate check --ignore",
		"--timeout": "pass --zookeeper-timeout, or use kstate check --timeout",
	},
	"topics": {
		"--config":        topicConfigAdvice,
		"--delete-config": topicConfigAdvice,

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
		"--replica-alter-log-dirs-throttle": "kstate moves no replicas between log directories; kafka-reassign-partitions does",

		"--generate":                 planningAdvice,
		"--topics-to-move-json-file": planningAdvice,
		"--broker-list":              planningAdvice,
		"--disable-rack-aware":       planningAdvice,

		"--preserve-throttles":                 "leave it out: --verify removes no throttle, and --cancel only that of its own partitions",
		"--additional":                         "leave it out: with --bootstrap-server, kstate adds to the running reassignments",
		"--disallow-replication-factor-change": "--dry-run shows the replicas before and after",
		"--bootstrap-controller":               "that is for KRaft, which kstate does not manage: use kafka-reassign-partitions",
	},
}

// kafkaTools maps the names of Kafka's scripts, without "kafka-" and ".sh", to the command that replaces
// each. The command is "" if kstate doesn't do that job.
var kafkaTools = map[string]string{
	"topics":                     "kstate topics",
	"leader-election":            "kstate elect run",
	"preferred-replica-election": "kstate elect run",
	"reassign-partitions":        "kstate reassign",

	"acls":             "",
	"configs":          "",
	"console-consumer": "",
	"console-producer": "",
	"consumer-groups":  "",
	"delete-records":   "",
	"get-offsets":      "",
	"log-dirs":         "",
	"metadata-quorum":  "",
	"transactions":     "",
}

// kafkaToolNicknames has what other clients call the jobs of those scripts.
var kafkaToolNicknames = map[string]string{
	"acl":            "acls",
	"config":         "configs",
	"consume":        "console-consumer",
	"produce":        "console-producer",
	"consumer-group": "consumer-groups",
	"group":          "consumer-groups",
	"groups":         "consumer-groups",
	"purge":          "delete-records",
	"truncate":       "delete-records",
	"lag":            "consumer-groups",
	"offsets":        "get-offsets",
}

// adviseForKafkaTool returns what to use in place of a command that names one of Kafka's scripts, or "".
func adviseForKafkaTool(word string) string {
	tool := strings.TrimSuffix(strings.TrimPrefix(word, "kafka-"), ".sh")
	tool = cmp.Or(kafkaToolNicknames[tool], tool)

	replacement, isTool := kafkaTools[tool]
	switch {
	case !isTool:
		return ""
	case replacement == "":
		return "kstate doesn't do that job. Use Kafka's kafka-" + tool + ".sh"
	}
	return replacement + " does that job, with most of the same flags"
}

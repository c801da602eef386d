package main

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/spf13/cobra"

	"kstate/internal/diagnose/leaders"
	"kstate/internal/ops/admin"
	"kstate/internal/ops/toolfile"
	"kstate/model"
)

func electRunCommand() *cobra.Command {
	return withFlags(&cobra.Command{
		Use:   "run",
		Short: "Elect leaders",
		Long: `Only partitions that need it get an election: with preferred, those that another replica leads; with unclean, those without a live leader. unclean needs --bootstrap-server. The other strategies cannot be started from outside; kstate says what to do instead.

--leader puts that broker first among the replicas, and then elects it. If it is not in sync, that is an unclean election, which Kafka holds only for a partition without a leader; --strategy preferred rules it out.` + batchDetail + changeDetail,
		Example: `  kstate elect run --strategy preferred --all --zookeeper zk1:2181/kafka
  kstate elect run --leader 2 --topic orders --partition 0 --zookeeper zk1:2181/kafka`,
		RunE: running(electRun),
	},
		word("strategy", "STRATEGY", strategyWords(), "how to elect"),
		completed(number("leader", "BROKER", 0, unbounded, "elect the replica on this broker"), brokerNames),
		toggle("all", "all partitions"),
		topicFlag("the partitions of this topic"),
		repeated(number("partition", "N", 0, unbounded, "only this partition of the topic")),
		electionFileFlag(), paceFlags(), requestFlags(), changeFlags())
}

// electionFile is kafka-leader-election's name of the flag.
const electionFile = "path-to-json-file"

func electionFileFlag() flags {
	return file(electionFile, "FILE", "the partitions in this file, which is in the format of kafka-leader-election (-: standard input)")
}

// batchDetail is a part of the help for commands that elect or reorder.
const batchDetail = `

Many partitions go in batches. Before each, kstate leaves out what has changed since the plan, and stops if the cluster has got worse. Ctrl-C ends it after the batch under way; the same command goes on from there.`

// paceFlags are the flags of those commands.
func paceFlags() flags {
	return slices.Concat(
		number("batch-size", "N", 1, unbounded, fmt.Sprintf("partitions in a batch (default %d, or %d if replicas are reordered); fewer if ZooKeeper's limit of 1 MB demands it", leaders.ElectionBatch, leaders.ReorderBatch)),
		newFlag("pause", fmt.Sprintf("between two batches: milliseconds, or with a unit such as 2s (default %d)", leaders.DefaultPause.Milliseconds()),
			value{kind: "MS", complete: cobra.NoFileCompletions, check: func(text string) error {
				_, err := parsePause(text)
				return err
			}}))
}

func parsePause(text string) (time.Duration, error) {
	pause, err := time.ParseDuration(text)
	if err != nil {
		pause, err = time.ParseDuration(text + "ms")
	}
	if err != nil || pause < 0 {
		return 0, fmt.Errorf("%s: must be milliseconds from 0 up, or a time such as 2s", text)
	}
	return pause, nil
}

func paceOf(inv *invocation) leaders.Pace {
	pace := leaders.Pace{BatchSize: inv.number("batch-size", 0), Pause: leaders.DefaultPause}
	if inv.has("pause") {
		pace.Pause, _ = parsePause(inv.text("pause")) // the flag has already checked its value
	}
	return pace
}

func strategyWords() (words []string) {
	for _, s := range model.Strategies {
		words = append(words, s.String())
	}
	return words
}

func electRun(inv *invocation) error {
	strategy, err := electionFlags(inv)
	if err != nil {
		return err
	}
	var partitions []int32
	for _, text := range inv.given["partition"] {
		n, _ := strconv.Atoi(text) // the flag has already checked its value
		partitions = append(partitions, int32(n))
	}
	if inv.has("leader") {
		if strategy != model.PreferredStrategy && strategy != model.OfflineUncleanStrategy {
			return inv.misuse("--leader goes with --strategy preferred or unclean, or with none")
		}
		return moveLeaders(inv, model.MoveLeaders{Goal: model.NamedLeader, Partitions: partitions,
			Leader: int32(inv.number("leader", 0)), Unclean: strategy == model.OfflineUncleanStrategy})
	}
	if why := admin.NoWayFromOutside(strategy, inv.has("bootstrap-server")); why != "" {
		return errors.New(why)
	}
	if inv.has(electionFile) {
		return electListed(inv, strategy)
	}
	return changing(inv, func(a *admin.Administrator) (*admin.Operation, error) {
		return a.Elect(strategy, inv.text("topic"), partitions)
	})
}

func electListed(inv *invocation, strategy model.Strategy) error {
	if inv.text(electionFile) == "-" && !inv.has("yes") && !inv.has("dry-run") {
		return inv.misuse("--%s -: you cannot confirm while the file comes from standard input: give --yes or --dry-run", electionFile)
	}
	list, err := readFile(inv, electionFile, toolfile.ReadElection)
	if err != nil {
		return err
	}
	return changing(inv, func(a *admin.Administrator) (*admin.Operation, error) { return a.ElectListed(strategy, list) })
}

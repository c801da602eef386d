package cli

import (
	"errors"
	"fmt"
	"slices"
	"strconv"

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
		Long: `A preferred election covers only partitions that are not led by their preferred replica. An unclean election covers only partitions without a live leader and requires --bootstrap-server. The other strategies cannot be triggered externally, so kstate tells you what to do instead.

--leader moves the given broker to the front of the replica list and then elects it. If the broker is not in sync, electing it requires an unclean election, which Kafka allows only for a partition without a leader. Pass --strategy preferred to prevent an unclean election.` + batchDetail + changeDetail,
		Annotations: changeExits.annotations(),
		Example: `  kstate elect run --strategy preferred --all --zookeeper zk1:2181/kafka
  kstate elect run --leader 2 --topic orders --partition 0 --zookeeper zk1:2181/kafka`,
		RunE: handler(runElection),
	},
		choiceFlag("strategy", "STRATEGY", strategyNames(), "preferred or unclean (default preferred, except with --leader)"),
		withCompletion(intFlag("leader", "BROKER", 0, unbounded, "elect the replica on this broker"), completeBrokers),
		boolFlag("all", "all partitions"),
		topicFlag("only this topic's partitions"),
		partitionsFlag(),
		electionFileFlag(), paceFlags(), requestFlags(), changeFlags())
}

// electionFileFlagName is kafka-leader-election's name of the flag.
const electionFileFlagName = "path-to-json-file"

func electionFileFlag() flags {
	return fileFlag(electionFileFlagName, "FILE", "read the partitions from this file, in kafka-leader-election format (-: standard input)")
}

// batchDetail is a part of the help for commands that elect or reorder.
const batchDetail = `

Large changes run in batches. If the command is interrupted, run it again to continue.`

// paceFlags are the flags of those commands.
func paceFlags() flags {
	return slices.Concat(
		intFlag("batch-size", "N", 1, unbounded, fmt.Sprintf("partitions per batch (default %d, or %d when reordering replicas), reduced as needed to fit ZooKeeper's 1 MB limit", leaders.ElectionBatch, leaders.ReorderBatch)),
		durationFlag("pause", inMilliseconds, 0, maxTimeout, fmt.Sprintf("pause between batches (default %s)", leaders.DefaultPause)))
}

func paceOf(inv *invocation) leaders.Pace {
	return leaders.Pace{BatchSize: inv.number("batch-size", 0), Pause: inv.duration("pause", leaders.DefaultPause)}
}

func partitionsFlag() flags {
	return commaSeparated(intFlag("partition", "N", 0, unbounded, "only these partitions of the topic"))
}

// partitionsOf reads --partition. Each is listed once.
func partitionsOf(inv *invocation) (partitions []int32) {
	for _, text := range inv.flagValues["partition"] {
		n, _ := strconv.Atoi(text) // the flag has already checked its value
		partitions = append(partitions, int32(n))
	}
	slices.Sort(partitions)
	return slices.Compact(partitions)
}

func strategyNames() (words []string) {
	for _, s := range model.Strategies {
		words = append(words, s.String())
	}
	return words
}

func runElection(inv *invocation) error {
	strategy, err := electionStrategy(inv)
	if err != nil {
		return err
	}
	partitions := partitionsOf(inv)
	if inv.has("leader") {
		if strategy != model.PreferredStrategy && strategy != model.OfflineUncleanStrategy {
			return inv.usageErrorf("--leader can only be combined with --strategy preferred or unclean")
		}
		return moveLeaders(inv, model.MoveLeaders{Goal: model.NamedLeader, Partitions: partitions,
			Leader: int32(inv.number("leader", 0)), Unclean: strategy == model.OfflineUncleanStrategy})
	}
	if why := admin.NoWayFromOutside(strategy, inv.has("bootstrap-server")); why != "" {
		return errors.New(why)
	}
	if inv.has(electionFileFlagName) {
		return electListed(inv, strategy)
	}
	return runOperation(inv, func(a *admin.Administrator) (*admin.Operation, error) {
		return a.Elect(strategy, inv.text("topic"), partitions)
	})
}

func electListed(inv *invocation, strategy model.Strategy) error {
	if inv.text(electionFileFlagName) == "-" && !inv.has("yes") && !inv.has("dry-run") {
		return inv.usageErrorf("--%s -: you cannot confirm while the file comes from standard input; pass --yes or --dry-run", electionFileFlagName)
	}
	list, err := readFile(inv, electionFileFlagName, toolfile.ReadElection)
	if err != nil {
		return err
	}
	return runOperation(inv, func(a *admin.Administrator) (*admin.Operation, error) { return a.ElectListed(strategy, list) })
}

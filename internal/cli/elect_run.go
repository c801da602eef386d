package cli

import (
	"errors"
	"fmt"

	"github.com/spf13/cobra"

	"kstate/internal/diagnose/leaders"
	"kstate/internal/ops/admin"
	"kstate/internal/ops/toolfile"
	"kstate/model"
	"kstate/model/command"
)

var leaderFlag = intFlag("leader", "BROKER", 0, unbounded, "elect the replica on this broker").
	withCompletion(completeBrokers)

func electRunCommand() *cobra.Command {
	return withFlags(&cobra.Command{
		Use:   "run",
		Short: "Elect leaders",
		Long: `A preferred election covers only partitions that are not led by their preferred replica. An unclean election covers only partitions without a live leader. It elects the live replica with the most records, if the brokers can be queried. The other strategies cannot be triggered externally, so kstate tells you what to do instead.

--leader moves the given broker to the front of the replica list and then elects it. A broker that is not in sync also needs --strategy unclean, because electing it can lose records. Kafka allows that only for a partition without a leader.

If an election reorders replicas, kstate first saves their order to a file for kstate elect restore.` + batchingHelp + planAndConfirmHelp,
		Annotations: changeExits.annotations(),
		Example: `  kstate elect run --strategy preferred --all --zookeeper zk1:2181/kafka
  kstate elect run --leader 2 --topic orders --partition 0 --zookeeper zk1:2181/kafka`,
		RunE: handler(runElection),
	},
		strategyFlag, leaderFlag,
		allFlag.withUsage("all partitions"),
		topicFlag.withUsage("only this topic's partitions"),
		partitionListFlag, electionFileFlag, paceFlags, controllerRequestFlags, changeFlags)
}

func runElection(inv *invocation) error {
	strategy, err := electionStrategy(inv)
	if err != nil {
		return err
	}
	if inv.has(leaderFlag) {
		return electNamedLeader(inv, strategy)
	}

	if why := admin.WhyElectionUnavailable(strategy); why != "" {
		return errors.New(why)
	}
	if inv.has(electionFileFlag) {
		return electListed(inv, strategy)
	}

	partitions := partitionsOf(inv)
	return runOperation(inv, func(a *admin.Administrator) (*admin.Operation, error) {
		return a.Elect(strategy, inv.get(topicFlag), partitions)
	})
}

// electNamedLeader makes the broker in --leader the leader of the selected partitions.
func electNamedLeader(inv *invocation, strategy model.Strategy) error {
	if strategy != model.PreferredStrategy && strategy != model.OfflineUncleanStrategy {
		return inv.usageErrorf("--leader can only be combined with --strategy preferred or unclean")
	}
	return moveLeaders(inv, command.MoveLeaders{
		Goal:       command.NamedLeader,
		Partitions: partitionsOf(inv),
		Leader:     int32(inv.get(leaderFlag)),
		Unclean:    strategy == model.OfflineUncleanStrategy,
	})
}

// electListed holds elections for the partitions in a file for kafka-leader-election.
func electListed(inv *invocation, strategy model.Strategy) error {
	if inv.get(electionFileFlag) == "-" && !inv.hasAny(yesFlag, dryRunFlag) {
		return inv.usageErrorf(
			"--%s -: you cannot confirm while the file comes from standard input; pass --yes or --dry-run",
			electionFileFlag.Name())
	}
	partitions, err := parseFileInFlag(inv, electionFileFlag, toolfile.ReadElection)
	if err != nil {
		return err
	}

	return runOperation(inv, func(a *admin.Administrator) (*admin.Operation, error) {
		return a.ElectListed(strategy, partitions)
	})
}

// batchingHelp is a paragraph in the help of the commands that elect leaders or reorder replicas.
const batchingHelp = `

Large changes run in batches. If the command is interrupted, run it again to continue.`

var (
	batchSizeFlag = intFlag("batch-size", "N", 1, unbounded,
		fmt.Sprintf("partitions per batch (default %d, or %d when reordering replicas), reduced as needed to fit ZooKeeper's 1 MB limit",
			leaders.ElectionBatch, leaders.ReorderBatch))

	pauseFlag = durationFlag("pause", inMilliseconds, 0, maxTimeout, "pause between batches (default {default})").
			withDefault(leaders.DefaultPause)
)

// paceFlags control the batches of the commands that have batchingHelp.
var paceFlags = flags{batchSizeFlag, pauseFlag}

func paceOf(inv *invocation) leaders.Pace {
	return leaders.Pace{
		BatchSize: inv.get(batchSizeFlag), // 0 selects the default for the kind of change
		Pause:     inv.get(pauseFlag),
	}
}

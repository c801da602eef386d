package cli

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"kstate/engine"
	"kstate/internal/cluster/source"
	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/whatif"
	"kstate/internal/util/text"
	"kstate/model"
)

var previewLimitFlag = limitFlag.withDefault(noLimit).withTerminalDefault(10).
	withUsage("show at most N entries per list (default: {terminal default} on a terminal, otherwise all; 0: all)")

func electPreviewCommand() *cobra.Command {
	return withFlags(&cobra.Command{
		Use:   "preview",
		Short: "Show who would be elected and why",
		Long: `The election runs on an in-memory copy; the cluster is not changed. The preview shows each broker's leader count before and after the election and lists the candidates for each leader change. It also explains why the other partitions keep their leaders.

For an offline partition, the preview shows the outcome of the controller's next election and whether records will be lost. If the brokers can be queried, the preview includes log end offsets, the minimum data loss from an unclean election, and warnings about unsuitable leaders.`,
		Annotations: exitCodeHelp{
			exitOK:      "every partition would get a new leader or needs no election",
			exitFound:   "an election is blocked or not advised, or a pending one would lose records",
			exitUnknown: "kstate could not connect or was denied access to a znode that the controller needs",
		}.annotations(),
		Example: `  kstate elect preview --zookeeper zk1:2181/kafka
  kstate elect preview --strategy unclean --topic orders --zookeeper zk1:2181/kafka`,
		RunE: queryHandler(runElectPreview),
	},
		sourceFlags,
		strategyFlag.withUsage("one of "+strings.Join(strategyNames(), ", ")+" (default {default})"),
		allFlag.withUsage("all partitions (the default)"),
		topicFlag.withUsage("only this topic's partitions"),
		partitionListFlag, electionFileFlag, jsonFlags, previewLimitFlag)
}

// previewReport is the --json output of kstate elect preview.
type previewReport struct {
	Assumed      []string                    `json:"assumed,omitempty"`
	BrokersAsked bool                        `json:"brokers_asked"`
	Elections    map[string]*whatif.Election `json:"elections"`
	NotKnown     []string                    `json:"not_known,omitempty"`
	Strategy     string                      `json:"strategy"`
}

func runElectPreview(inv *invocation) error {
	if !inv.hasAny(topicFlag, electionFileFlag) {
		inv.enable(allFlag)
	}
	strategy, err := electionStrategy(inv)
	if err != nil {
		return err
	}
	named, err := namedPartitions(inv)
	if err != nil {
		return err
	}

	snap, err := snapshotOf(inv, source.ControllerZnodes)
	if err != nil {
		return err
	}
	cluster := state.Decode(inv.ctx, snap)

	var elections []whatif.Election
	if cluster.Pasted() {
		elections, err = previewInPaste(inv, cluster, strategy, named)
	} else {
		elections, err = previewOnCopy(inv, snap, cluster, strategy, named)
	}
	if err != nil {
		return err
	}
	whatif.AddPendingElections(elections, cluster)
	whatif.AddBrokerDetails(elections, cluster, strategy)
	risky := whatif.RiskyAssumptions(elections, snap, cluster)

	if inv.has(jsonFlag) {
		report := previewReport{
			BrokersAsked: snap.Brokers.Asked(),
			Elections:    whatif.ByName(elections),
			NotKnown:     previewUnknowns(cluster),
			Strategy:     strategy.String(),
		}
		for _, r := range risky {
			report.Assumed = append(report.Assumed, r.Assumption.String())
		}
		err = writeJSON(inv.console.out, report)
	} else {
		err = newPreviewPrinter(inv, elections, cluster).write(strategy, risky)
	}
	if err != nil {
		return err
	}

	if slices.ContainsFunc(elections, isBlockedOrNotAdvised) {
		return &exitCodeError{code: exitFound}
	}
	return nil
}

// isBlockedOrNotAdvised reports whether an election needs the operator's attention. One that isn't needed
// doesn't, unless that is because the controller's own pending election will lose records.
func isBlockedOrNotAdvised(e whatif.Election) bool {
	isBlocked := e.Error != nil && *e.Error != model.ErrElectionNotNeeded.String()
	pendingLosesRecords := e.Pending != nil && e.Pending.Unclean
	return isBlocked || pendingLosesRecords || e.IsNotAdvised()
}

// previewOnCopy starts a controller on an in-memory copy of the cluster and lets it hold the
// elections. named is the result of namedPartitions.
func previewOnCopy(
	inv *invocation, snap *state.Snapshot, cluster *state.Cluster, strategy model.Strategy, named []model.TopicPartition,
) ([]whatif.Election, error) {
	// The copy needs only the topics in question.
	topic := inv.get(topicFlag)
	filter := whatif.Everything
	if named != nil || topic != "" {
		topics := map[string]bool{topic: true}
		for _, tp := range named {
			topics[tp.Topic] = true
		}
		filter = whatif.InTopics(topics)
	}

	clusterCopy, takeover, err := whatif.StartFor(inv.ctx, filter, snap, cluster)
	if err != nil {
		return nil, fmt.Errorf("copy of the tree: %w", err)
	}
	defer clusterCopy.Close()
	if !takeover.Starts {
		const problem = "no controller can start on this tree, so there is no election"
		if takeover.Error == "" { // it never became the controller, so nothing failed
			return nil, errors.New(problem + " (see kstate why controller)")
		}
		return nil, fmt.Errorf("%s: %s %s", problem, takeover.ErrorClass, takeover.Error)
	}

	partitions := named
	if partitions == nil {
		partitions = clusterCopy.Partitions(topic)
	}
	if len(partitions) == 0 && inv.has(topicFlag) {
		return nil, source.Tag(source.ErrNotFound, fmt.Errorf("topic %s does not exist, or has no partitions", topic))
	}
	return clusterCopy.Elect(inv.ctx, strategy, partitions)
}

// previewInPaste works out the elections for a paste, which is the output of a tool such as
// kafka-topics --describe. A paste lacks the znodes that a controller would need.
func previewInPaste(
	inv *invocation, cluster *state.Cluster, strategy model.Strategy, named []model.TopicPartition,
) ([]whatif.Election, error) {
	topic := inv.get(topicFlag)
	partitions := named
	if partitions == nil {
		var scope model.Subject // the whole cluster
		if topic != "" {
			scope = model.Subject{Kind: model.TopicSubject, Topic: topic}
		}
		partitions = engine.PartitionsOf(cluster.View(), scope)
	}

	for _, tp := range partitions {
		if cluster.View().Partition(tp) == nil {
			return nil, source.Unknown(fmt.Errorf("the paste does not show partition %s", tp))
		}
	}
	if len(partitions) == 0 && inv.has(topicFlag) {
		return nil, source.Unknown(fmt.Errorf("the paste shows no partition of topic %s", topic))
	}
	return whatif.ElectInPaste(cluster, strategy, partitions), nil
}

// previewUnknowns describes the facts that the preview would need but doesn't have.
func previewUnknowns(cluster *state.Cluster) []string {
	if cluster.Pasted() {
		return cluster.NotKnown()
	}

	// Configs affect only the elections of offline partitions.
	if cluster.View().PartitionCounts[model.OfflinePartition] == 0 {
		return nil
	}
	needed := state.TopicSettings
	if !cluster.BrokerAnswers().Asked() {
		needed |= state.BrokerSettings
	}

	unreadable := cluster.Coverage().Paths(needed)
	if unreadable == nil {
		return nil
	}
	return []string{"the settings in " + text.FirstOf(unreadable, maxNamesInCaveat, ", ") + ", which cannot be read"}
}

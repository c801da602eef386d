package cli

import (
	"slices"
	"strings"

	"kstate/internal/ops/toolfile"
	"kstate/model"
)

// kstate elect preview and kstate elect run select their strategy and their partitions with the same
// flags. This file declares and reads those flags.

var (
	strategyFlag = newFlag("strategy", "STRATEGY", "preferred or unclean (default {default})", model.ParseStrategy).
			withChoices(strategyNames()...).
			withDefault(model.PreferredStrategy)

	partitionListFlag = commaSeparated(partitionFlag.withUsage("only these partitions of the topic"))

	// electionFileFlag has the same name as in kafka-leader-election.
	electionFileFlag = fileFlag("path-to-json-file", "FILE",
		"read the partitions from this file, in kafka-leader-election format (-: standard input)")
)

// electionStrategy returns the strategy for kstate elect preview or kstate elect run, once it has
// checked the flags that select the partitions.
func electionStrategy(inv *invocation) (model.Strategy, error) {
	if err := checkElectionScope(inv); err != nil {
		return 0, err
	}
	return inv.get(strategyFlag), nil
}

// checkElectionScope checks that the flags name a cluster and select its partitions in one way.
// If both are missing, the error says so at once.
func checkElectionScope(inv *invocation) error {
	var missing []string
	if !inv.hasAny(allFlag, topicFlag, electionFileFlag) {
		missing = append(missing, "which partitions? Pass --all or --topic")
	}

	// checkOneSource has a better message for a command line with only --bootstrap-server.
	if inv.accepts(treeFlag) && countSourceFlags(inv) == 0 && !inv.has(bootstrapServerFlag) {
		missing = append(missing, inv.whichCluster())
	}

	switch {
	case len(missing) > 0:
		return inv.usageErrorf("%s", strings.Join(missing, "; "))
	case inv.has(allFlag) && inv.has(topicFlag):
		return inv.usageErrorf("which partitions? Pass only one of --all and --topic")
	case inv.has(electionFileFlag) && inv.hasAny(allFlag, topicFlag, leaderFlag):
		return inv.usageErrorf("--%s names the partitions; omit --all, --topic and --leader", electionFileFlag.Name())
	case inv.has(partitionListFlag) && !inv.has(topicFlag):
		return inv.usageErrorf("--partition needs --topic")
	}
	return nil
}

// namedPartitions returns the partitions that the flags list individually. It returns nil if the
// flags select a whole topic or the whole cluster.
func namedPartitions(inv *invocation) ([]model.TopicPartition, error) {
	if inv.has(electionFileFlag) {
		return parseFileInFlag(inv, electionFileFlag, toolfile.ReadElection)
	}
	var named []model.TopicPartition
	for _, n := range partitionsOf(inv) {
		named = append(named, model.TP(inv.get(topicFlag), n))
	}
	return named, nil
}

// partitionsOf returns the numbers in --partition, sorted and without duplicates.
func partitionsOf(inv *invocation) (partitions []int32) {
	for _, n := range inv.get(partitionListFlag) {
		partitions = append(partitions, int32(n))
	}
	slices.Sort(partitions)
	return slices.Compact(partitions)
}

func strategyNames() []string {
	var names []string
	for _, strategy := range model.Strategies {
		names = append(names, strategy.String())
	}
	return names
}

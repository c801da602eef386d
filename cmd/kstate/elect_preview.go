package main

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"kstate/internal/cluster/source"
	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/whatif"
	"kstate/model"
)

func electPreviewCommand() *cobra.Command {
	return withFlags(&cobra.Command{
		Use:   "preview",
		Short: "Show who would be elected, and why",
		Long: `kstate copies the tree, lets a controller take over the copy, and runs the election there. The cluster is not touched. You see the outcome, how many partitions each broker leads before and after, the changes with the replicas that could lead, and the other partitions grouped by reason. For a partition without a leader, you see what the next election does by itself, and whether that loses records (in JSON: pending). If the brokers are asked, you also see where each log ends, how many records an unclean election loses at least, and which leader is not advised.

Exit codes: 0 every partition gets a new leader; 2 some do not, need no election, or would get one that can't lead.`,
		Example: `  kstate elect preview --zookeeper zk1:2181/kafka
  kstate elect preview --strategy unclean --topic orders --zookeeper zk1:2181/kafka`,
		RunE: running(electPreview),
	},
		sourceFlags(),
		word("strategy", "STRATEGY", strategyWords(), "how to elect (default preferred)"),
		toggle("all", "all partitions (the default)"),
		topicFlag("the partitions of this topic"),
		number("partition", "N", 0, unbounded, "only this partition of the topic"),
		jsonFlag(),
		number("limit", "N", 0, unbounded, "show at most N entries of a list (default: 10 on a terminal, otherwise all; 0: all)"))
}

// electionFlags reads --strategy, and checks that the flags say which partitions to elect. It
// names everything that is missing at once.
func electionFlags(inv *invocation) (model.Strategy, error) {
	var missing []string
	if !inv.has("strategy") && !inv.has("leader") {
		missing = append(missing, "which strategy? Give --strategy")
	}
	if !inv.has("all") && !inv.has("topic") {
		missing = append(missing, "which partitions? Give --all or --topic")
	}
	if inv.command.Flags().Lookup("tree") != nil && sources(inv) == 0 {
		missing = append(missing, whichCluster)
	}
	switch {
	case len(missing) > 0:
		return 0, inv.misuse("%s", strings.Join(missing, "; "))
	case inv.has("all") && inv.has("topic"):
		return 0, inv.misuse("which partitions? Give only one of --all and --topic")
	case inv.has("partition") && !inv.has("topic"):
		return 0, inv.misuse("--partition needs --topic")
	case !inv.has("strategy"): // the named leader is elected even if it is not in sync
		return model.OfflineUncleanStrategy, nil
	}
	strategy, err := model.ParseStrategy(inv.text("strategy"))
	if err != nil {
		return 0, inv.misuse("--strategy: %v", err)
	}
	return strategy, nil
}

func electPreview(inv *invocation) error {
	if !inv.has("strategy") {
		inv.given["strategy"] = []string{model.PreferredStrategy.String()}
	}
	if !inv.has("topic") {
		inv.given["all"] = []string{"true"}
	}
	strategy, err := electionFlags(inv)
	if err != nil {
		return err
	}
	f, err := snapshotOf(inv, source.ControllerZnodes)
	if err != nil {
		return err
	}
	c, t, err := takeOver(f)
	if err != nil {
		return err
	}
	defer c.Close()
	if !t.Starts {
		return fmt.Errorf("no controller can start on this tree, so there is no election: %s %s", t.ErrorClass, t.Error)
	}
	tps := c.Partitions(inv.text("topic"))
	if inv.has("partition") {
		tps = []model.TopicPartition{model.TP(inv.text("topic"), int32(inv.number("partition", 0)))}
	}
	if len(tps) == 0 && inv.has("topic") {
		return fmt.Errorf("topic %s does not exist, or has no partitions", inv.text("topic"))
	}
	elections, err := c.Elect(strategy, tps)
	if err != nil {
		return err
	}
	now := state.ClusterOf(f)
	whatif.NotePending(elections, now, tps)
	whatif.NoteAnswers(elections, now, strategy, tps)
	if inv.has("json") {
		err = writeJSON(inv.console.out, map[string]any{"strategy": strategy.String(), "elections": elections, "brokers_asked": f.Brokers.Asked()})
	} else {
		err = writePreview(inv, strategy, elections, tps, now)
	}
	if err == nil && slices.ContainsFunc(slices.Collect(maps.Values(elections)), func(e *whatif.Election) bool { return e.Error != nil || e.NotAdvised != "" }) {
		err = &exitCode{code: exitFound}
	}
	return err
}

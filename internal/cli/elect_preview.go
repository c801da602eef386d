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
	"kstate/internal/ops/toolfile"
	"kstate/model"
)

func electPreviewCommand() *cobra.Command {
	return withFlags(&cobra.Command{
		Use:   "preview",
		Short: "Show who would be elected and why",
		Long: `The election runs on an in-memory copy; the cluster is not changed. The preview shows each broker's leader count before and after the election and lists the candidates for each leader change. It also explains why the other partitions keep their leaders.

For an offline partition, the preview shows the outcome of the controller's next election and whether records will be lost. With --ask-brokers, the preview includes log end offsets, the minimum data loss from an unclean election, and warnings about unsuitable leaders.`,
		Annotations: exitCodeHelp{
			exitOK:      "every partition would get a new leader",
			exitFound:   "some partitions would not get a usable leader or do not need an election (for example, the cluster is already balanced)",
			exitUnknown: "kstate could not connect or was denied access to a znode that the controller needs",
		}.annotations(),
		Example: `  kstate elect preview --zookeeper zk1:2181/kafka
  kstate elect preview --strategy unclean --topic orders --zookeeper zk1:2181/kafka`,
		RunE: queryHandler(runElectPreview),
	},
		sourceFlags(),
		choiceFlag("strategy", "STRATEGY", strategyNames(), "one of "+strings.Join(strategyNames(), ", ")+" (default preferred)"),
		boolFlag("all", "all partitions (the default)"),
		topicFlag("only this topic's partitions"),
		partitionsFlag(),
		electionFileFlag(), jsonFlags(),
		intFlag("limit", "N", 0, unbounded, "show at most N entries per list (default: 10 on a terminal, otherwise all; 0: all)"))
}

// electionStrategy reads --strategy, and checks that the flags say which partitions to elect. It
// names everything that is missing at once.
func electionStrategy(inv *invocation) (model.Strategy, error) {
	var missing []string
	if !inv.has("all") && !inv.has("topic") && !inv.has(electionFileFlagName) {
		missing = append(missing, "which partitions? Pass --all or --topic")
	}
	if inv.command.Flags().Lookup("tree") != nil && countSourceFlags(inv) == 0 && !inv.has("bootstrap-server") { // checkOneSource has more to say of that
		missing = append(missing, whichCluster)
	}
	switch {
	case len(missing) > 0:
		return 0, inv.usageErrorf("%s", strings.Join(missing, "; "))
	case inv.has("all") && inv.has("topic"):
		return 0, inv.usageErrorf("which partitions? Pass only one of --all and --topic")
	case inv.has(electionFileFlagName) && (inv.has("all") || inv.has("topic") || inv.has("leader")):
		return 0, inv.usageErrorf("--%s names the partitions; omit --all, --topic and --leader", electionFileFlagName)
	case inv.has("partition") && !inv.has("topic"):
		return 0, inv.usageErrorf("--partition needs --topic")
	case !inv.has("strategy") && !inv.has("leader"):
		return model.PreferredStrategy, nil
	case !inv.has("strategy"): // the named leader is elected even if it is not in sync
		return model.OfflineUncleanStrategy, nil
	}
	strategy, err := model.ParseStrategy(inv.text("strategy"))
	if err != nil {
		return 0, inv.usageErrorf("--strategy: %v", err)
	}
	return strategy, nil
}

func runElectPreview(inv *invocation) error {
	if !inv.has("topic") && !inv.has(electionFileFlagName) {
		inv.flagValues["all"] = []string{"true"}
	}
	strategy, err := electionStrategy(inv)
	if err != nil {
		return err
	}
	tps, err := namedPartitions(inv)
	if err != nil {
		return err
	}
	f, err := snapshotOf(inv, source.ControllerZnodes)
	if err != nil {
		return err
	}
	now := state.Decode(inv.ctx, f)
	elections, err := previewElections(inv, f, now, strategy, tps)
	if err != nil {
		return err
	}
	whatif.AddPendingElections(elections, now)
	whatif.AddBrokerDetails(elections, now, strategy)
	risky := whatif.RiskyAssumptions(elections, f, now)
	if inv.has("json") {
		report := previewReport{Strategy: strategy.String(), Elections: whatif.ByName(elections), BrokersAsked: f.Brokers.Asked(), NotKnown: previewUnknowns(now)}
		for _, p := range risky {
			report.Assumed = append(report.Assumed, p.Assumption.String())
		}
		err = writeJSON(inv.console.out, report)
	} else {
		err = newPreviewPrinter(inv, elections, now).write(strategy, risky)
	}
	if err == nil && slices.ContainsFunc(elections, func(e whatif.Election) bool { return e.Error != nil || e.NotAdvised != "" }) {
		err = &exitCodeError{code: exitFound}
	}
	return err
}

// previewReport is the --json output of kstate elect preview.
type previewReport struct {
	Assumed      []string                    `json:"assumed,omitempty"`
	BrokersAsked bool                        `json:"brokers_asked"`
	Elections    map[string]*whatif.Election `json:"elections"`
	NotKnown     []string                    `json:"not_known,omitempty"`
	Strategy     string                      `json:"strategy"`
}

// previewUnknowns names settings that could not be read only if a partition is offline: they decide no other election.
func previewUnknowns(now *state.Cluster) (lines []string) {
	if now.Pasted() {
		return now.NotKnown()
	}
	if now.View().PartitionCounts[model.OfflinePartition] == 0 {
		return nil
	}
	settings := state.TopicSettings
	if !now.BrokerAnswers().Asked() {
		settings |= state.BrokerSettings
	}
	if paths := now.Coverage().Paths(settings); paths != nil {
		lines = append(lines, "the settings in "+model.FirstOf(paths, terminalLimit, ", ")+", which cannot be read")
	}
	return lines
}

// previewElections holds the elections on a copy, or works them out from a paste. tps are the partitions that are named.
func previewElections(inv *invocation, f *state.Snapshot, now *state.Cluster, s model.Strategy, tps []model.TopicPartition) ([]whatif.Election, error) {
	if now.Pasted() {
		return previewInPaste(inv, now, s, tps)
	}
	topics := map[string]bool{inv.text("topic"): true}
	for _, tp := range tps {
		topics[tp.Topic] = true
	}
	filter := whatif.InTopics(topics)
	if tps == nil && inv.text("topic") == "" {
		filter = whatif.Everything
	}
	c, t, err := whatif.StartFor(inv.ctx, filter, f, now)
	if err != nil {
		return nil, fmt.Errorf("copy of the tree: %w", err)
	}
	defer c.Close()
	if !t.Starts {
		const problem = "no controller can start on this tree, so there is no election"
		if t.Error == "" { // it never became the controller, so nothing failed
			return nil, errors.New(problem + " (see kstate why controller)")
		}
		return nil, fmt.Errorf("%s: %s %s", problem, t.ErrorClass, t.Error)
	}
	if tps == nil {
		tps = c.Partitions(inv.text("topic"))
	}
	if len(tps) == 0 && inv.has("topic") {
		return nil, source.Tag(source.ErrNotFound, fmt.Errorf("topic %s does not exist, or has no partitions", inv.text("topic")))
	}
	return c.Elect(inv.ctx, s, tps)
}

func previewInPaste(inv *invocation, now *state.Cluster, s model.Strategy, tps []model.TopicPartition) ([]whatif.Election, error) {
	switch topic := inv.text("topic"); {
	case tps != nil:
	case topic == "":
		tps = engine.PartitionsOf(now.View(), model.Subject{})
	default:
		tps = engine.PartitionsOf(now.View(), model.Subject{Kind: model.TopicSubject, Topic: topic})
	}
	if i := slices.IndexFunc(tps, func(tp model.TopicPartition) bool { return now.View().Partition(tp) == nil }); i >= 0 {
		return nil, source.Unknown(fmt.Errorf("the paste does not show partition %s", tps[i]))
	}
	if inv.has("topic") && len(tps) == 0 {
		return nil, source.Unknown(fmt.Errorf("the paste shows no partition of topic %s", inv.text("topic")))
	}
	return whatif.ElectInPaste(now, s, tps), nil
}

// namedPartitions are those that the flags name one by one; nil if they mean a whole topic, or all.
func namedPartitions(inv *invocation) ([]model.TopicPartition, error) {
	if inv.has(electionFileFlagName) {
		return readFile(inv, electionFileFlagName, toolfile.ReadElection)
	}
	var named []model.TopicPartition
	for _, n := range partitionsOf(inv) {
		named = append(named, model.TP(inv.text("topic"), n))
	}
	return named, nil
}

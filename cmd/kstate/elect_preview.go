package main

import (
	"fmt"
	"io"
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
		Long: `kstate copies the tree, lets a controller take over the copy, and runs the election there. The cluster is not touched. Below each partition, you see which replicas could lead it, and why the others cannot. For a partition without a leader, you see what the next election does by itself, and whether that loses records (in JSON: pending). If the brokers are asked, you also see where each log ends, how many records an unclean election loses at least, and which leader is not advised.

Exit codes: 0 every partition gets a new leader; 2 some do not, need no election, or would get one that can't lead.`,
		Example: `  kstate elect preview --strategy unclean --topic orders --zookeeper zk1:2181/kafka`,
		RunE:    running(electPreview),
	},
		sourceFlags(),
		word("strategy", "STRATEGY", strategyWords(), "how to elect"),
		toggle("all", "all partitions"),
		topicFlag("the partitions of this topic"),
		number("partition", "N", 0, unbounded, "only this partition of the topic"),
		jsonFlag())
}

// electionFlags reads --strategy, and checks that the flags say which partitions to elect. It
// names everything that is missing at once.
func electionFlags(inv *invocation) (model.Strategy, error) {
	var missing []string
	if !inv.has("strategy") {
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
	}
	strategy, err := model.ParseStrategy(inv.text("strategy"))
	if err != nil {
		return 0, inv.misuse("--strategy: %v", err)
	}
	return strategy, nil
}

func electPreview(inv *invocation) error {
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
		err = writeElections(inv.console.out, elections, f.Brokers.Asked())
	}
	if err == nil && slices.ContainsFunc(slices.Collect(maps.Values(elections)), func(e *whatif.Election) bool { return e.Error != nil || e.NotAdvised != "" }) {
		err = &exitCode{code: exitFound}
	}
	return err
}

func writeElections(w io.Writer, elections map[string]*whatif.Election, asked bool) error {
	elects := false
	for _, name := range slices.Sorted(maps.Keys(elections)) {
		e := elections[name]
		elects = elects || e.Leader != nil
		text, candidates := electionText(e)+e.Prospect.Text(), e.Candidates
		if e.Pending != nil {
			text, candidates = pendingText(e), e.Pending.Candidates
		}
		if _, err := fmt.Fprintf(w, "%s  %s\n", model.Printable(name), model.Printable(text)); err != nil {
			return err
		}
		for _, c := range candidates {
			if _, err := fmt.Fprintf(w, "    %s\n", &c); err != nil {
				return err
			}
		}
	}
	if asked || !elects {
		return nil
	}
	_, err := fmt.Fprintln(w, "ZooKeeper does not show whether the new leaders can lead; "+state.NotAsked+".")
	return err
}

func electionText(e *whatif.Election) string {
	switch {
	case e.Error != nil && *e.Error == model.ErrElectionNotNeeded.String():
		return "needs no election"
	case e.Error != nil && e.Why != "":
		return "no new leader: " + *e.Error + ": " + e.Why
	case e.Error != nil:
		return "no new leader: " + *e.Error
	case e.Unclean:
		return fmt.Sprintf("leader %d, ISR %s (unclean: records that it lacks are lost)", *e.Leader, model.JoinIDs(e.ISR))
	}
	return fmt.Sprintf("leader %d, ISR %s", *e.Leader, model.JoinIDs(e.ISR))
}

// pendingText describes a partition that has no leader now, and gets one without being asked.
func pendingText(e *whatif.Election) string {
	text := fmt.Sprintf("has no leader now. The controller's next election picks broker %d", e.Pending.Leader)
	if e.Pending.LosesRecords {
		text += ", which is not in sync: records that it lacks are LOST"
	}
	text += e.Pending.Prospect.Text()
	if e.Error == nil {
		text += ". After that: " + electionText(e)
	}
	return text
}

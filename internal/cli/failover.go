package cli

import (
	"cmp"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"kstate/internal/cluster/source"
	"kstate/internal/diagnose/whatif"
	"kstate/internal/util/term"
	"kstate/model"
	"kstate/model/finding"
)

var (
	stepsFlag = fileFlag("steps", "FILE", "after the takeover, run the steps in this JSON file")

	failoverLimitFlag = limitFlag.withDefault(defaultListLimit).
				withUsage("show at most N items of each kind (default {default}; 0: all)")
)

func failoverCommand() *cobra.Command {
	return withFlags(&cobra.Command{
		Use:   "failover",
		Short: "Show what a new controller would do if it took over now",
		Long: `kstate runs its own controller against a copy of the ZooKeeper tree. The simulated brokers never respond. The cluster itself is not touched. The output shows whether the controller starts, what state it loads, what it writes and how many requests it sends. If /controller is ephemeral, it is treated as deleted.

A tree file can specify which broker takes over and what settings it uses. With --steps, kstate then performs the steps in the given file and shows the outcome of each.`,
		Annotations: exitCodeHelp{
			exitOK:      "the controller starts",
			exitFound:   "no controller can start on this tree, or it would never become idle",
			exitUnknown: "kstate could not read a znode that the controller needs",
		}.annotations(),
		Example: `  kstate failover --zookeeper zk1:2181/kafka`,
		RunE:    queryHandler(runFailover),
	}, znodeFlags, settingsFlags, stepsFlag, jsonFlags, failoverLimitFlag)
}

func runFailover(inv *invocation) error {
	var steps []finding.Change
	if inv.has(stepsFlag) {
		var err error
		if steps, err = parseFileInFlag(inv, stepsFlag, whatif.ReadSteps); err != nil {
			return err
		}
	}

	snap, err := snapshotOf(inv, source.ControllerZnodes)
	if err != nil {
		return err
	}
	takeover, err := whatif.Failover(inv.ctx, snap, steps)
	if err != nil {
		return err
	}

	if inv.has(jsonFlag) {
		err = writeJSON(inv.console.out, takeover)
	} else {
		err = writeTakeover(inv.console.out, takeover, inv.get(failoverLimitFlag))
	}
	if err == nil && (!takeover.Starts || takeover.NeverIdle) {
		return &exitCodeError{code: exitFound}
	}
	return err
}

// writeTakeover prints the result as text. Unless limit is noLimit, each list is cut off after
// limit entries and says how many it omits.
func writeTakeover(w io.Writer, takeover *whatif.Takeover, limit int) error {
	p := term.NewPrinter(w)
	if !takeover.Starts {
		printFailedStart(p, takeover)
		return p.Flush()
	}

	starts := fmt.Sprintf("a new controller would start with epoch %d", takeover.Epoch)
	if takeover.NeverIdle {
		p.Verdict(term.Bad, term.Bad.Of(starts+", but "+whatif.NeverIdle+". See: kstate audit"))
	} else {
		p.Verdict(term.Good, term.Good.Of(starts))
	}
	for _, assumption := range takeover.Assumed {
		p.Line(term.Warn.Of("assuming " + assumption))
	}
	printPossibleLosses(p, takeover.PossibleLosses, limit)
	printControllerState(p, takeover.Memory, limit)
	p.Line(term.Strong.Of("requests to brokers: "), term.Plain.Sprintf("%d", len(takeover.Requests)))

	for i, step := range takeover.Steps {
		p.Section("after step %d:", i+1)
		if step.NeverIdle {
			p.Verdict(term.Bad, term.Bad.Of(whatif.NeverIdle))
		}
		if step.Active {
			printControllerState(p, step.Memory, limit)
		} else {
			p.Verdict(term.Bad, term.Bad.Of("the controller has resigned"))
		}
	}
	return p.Flush()
}

func printFailedStart(p *term.Printer, takeover *whatif.Takeover) {
	text := "no controller can start on this tree"
	if takeover.CrashLoop != nil && *takeover.CrashLoop {
		text += ": every broker that takes over will fail in the same way"
	}
	p.Verdict(term.Bad, term.Bad.Of(text))

	if takeover.Error != "" {
		p.Line(term.Strong.Of(takeover.ErrorClass+": "), term.Plain.Of(takeover.Error))
	}
}

// printPossibleLosses warns about elections that may lose data. reasons is keyed by partition name.
func printPossibleLosses(p *term.Printer, reasons map[string]string, limit int) {
	partitions := slices.SortedFunc(maps.Keys(reasons), term.NaturalOrder)
	shown := term.First(partitions, limit)
	for _, name := range shown {
		p.Line(term.Warn.Sprintf("WARNING: %s would get a leader, but %s", name, reasons[name]))
	}
	p.More(len(partitions) - len(shown))
}

// printControllerState prints the controller's in-memory state and the znodes that it has written.
func printControllerState(p *term.Printer, memory *whatif.Memory, limit int) {
	brokers := model.IDsOrNone(memory.LiveBrokers)
	if len(memory.ShuttingDown) > 0 {
		brokers += ", shutting down: " + model.JoinIDs(memory.ShuttingDown)
	}
	p.Line(term.Strong.Of("brokers: "), term.Plain.Of(brokers))

	printPartitionStates(p, memory, limit)

	replicasByState := map[string]int{}
	for _, statesByBroker := range memory.Replicas {
		for _, replicaState := range statesByBroker {
			replicasByState[replicaState]++
		}
	}
	p.Line(term.Strong.Of("replicas: "), term.Plain.Of(formatCounts(replicasByState)))

	printNames(p, term.Warn.Of("deletion stuck: "), memory.TopicsIneligible, limit)
	printNames(p, term.Strong.Of("topics to be deleted: "), memory.TopicsToBeDeleted, limit)
	printNames(p, term.Strong.Of("deletion started: "), memory.TopicsDeletionStarted, limit)
	printNames(p, term.Strong.Of("reassigning: "), memory.Reassigning, limit)
	printNames(p, term.Strong.Of("znodes created: "), memory.Znodes.Created, limit)
	printNames(p, term.Strong.Of("znodes deleted: "), memory.Znodes.Deleted, limit)
	printNames(p, term.Strong.Of("znodes changed: "), slices.Collect(maps.Keys(memory.Znodes.Changed)), limit)
}

// printPartitionStates counts the partitions in each state, and lists those that aren't online.
func printPartitionStates(p *term.Printer, memory *whatif.Memory, limit int) {
	queuedTopics := map[string]bool{}
	for _, topic := range memory.TopicsToBeDeleted {
		queuedTopics[topic] = true
	}

	countByState := map[string]int{}
	var notOnline []string
	beingDeleted := map[string]bool{} // by partition name
	for name, partition := range memory.Partitions {
		countByState[partition.State]++
		if partition.State != model.OnlinePartition.String() {
			notOnline = append(notOnline, name)
			tp, _ := model.ParseTopicPartition(name) // an error leaves the topic empty, which isn't queued
			beingDeleted[name] = queuedTopics[tp.Topic]
		}
	}
	p.Line(term.Strong.Of("partitions: "), term.Plain.Of(formatCounts(countByState)))

	// Partitions that are being deleted are expected to be offline, so they come last.
	slices.SortFunc(notOnline, func(a, b string) int {
		return cmp.Or(finding.TrueLast(beingDeleted[a], beingDeleted[b]), term.NaturalOrder(a, b))
	})
	shown := term.First(notOnline, limit)
	table := term.NewTable()
	for _, name := range shown {
		table.Row(term.Plain.Of(name), term.Removed.Of(memory.Partitions[name].State))
	}
	p.Table(table)
	p.More(len(notOnline) - len(shown))
}

// printNames prints a label and the sorted names on one line, unless there are none.
func printNames(p *term.Printer, label term.Span, names []string, limit int) {
	if len(names) == 0 {
		return
	}

	sorted := slices.SortedFunc(slices.Values(names), term.NaturalOrder)
	shown := term.First(sorted, limit)
	p.Line(label, term.Plain.Of(strings.Join(shown, " ")))
	p.More(len(names) - len(shown))
}

// formatCounts returns a text such as "1 OfflinePartition, 5 OnlinePartition", or "none".
func formatCounts(counts map[string]int) string {
	if len(counts) == 0 {
		return "none"
	}

	var parts []string
	for _, name := range slices.Sorted(maps.Keys(counts)) {
		parts = append(parts, fmt.Sprintf("%d %s", counts[name], name))
	}
	return strings.Join(parts, ", ")
}

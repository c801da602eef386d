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
)

func failoverCommand() *cobra.Command {
	return withFlags(&cobra.Command{
		Use:   "failover",
		Short: "Show what a new controller would do if it took over now",
		Long: `kstate runs its own controller against a copy of the ZooKeeper tree. The simulated brokers never respond. The cluster itself is not touched. The output shows whether the controller starts, what state it loads, what it writes and how many requests it sends. If /controller is ephemeral, it is treated as deleted.

A tree file can specify which broker takes over and what settings it uses. With --steps, kstate then performs the steps in the given file and shows the outcome of each.`,
		Annotations: exitCodeHelp{
			exitOK:      "the controller starts",
			exitFound:   "no controller can start on this tree",
			exitUnknown: "kstate could not read a znode that the controller needs",
		}.annotations(),
		Example: `  kstate failover --zookeeper zk1:2181/kafka`,
		RunE:    queryHandler(runFailover),
	},
		znodeFlags(), settingsFlags(),
		fileFlag("steps", "FILE", "after the takeover, run the steps in this JSON file"),
		jsonFlags(),
		intFlag("limit", "N", 0, unbounded, "show at most N items of each kind (default 40; 0: all)"))
}

func runFailover(inv *invocation) error {
	var steps []model.Change
	if inv.has("steps") {
		var err error
		if steps, err = readFile(inv, "steps", whatif.ReadSteps); err != nil {
			return err
		}
	}
	f, err := snapshotOf(inv, source.ControllerZnodes)
	if err != nil {
		return err
	}
	t, err := whatif.Failover(inv.ctx, f, steps)
	if err != nil {
		return err
	}
	if inv.has("json") {
		err = writeJSON(inv.console.out, t)
	} else {
		err = writeTakeover(inv.console.out, t, inv.number("limit", defaultLimit))
	}
	if err == nil && !t.Starts {
		err = &exitCodeError{code: exitFound}
	}
	return err
}

// writeTakeover prints the result as text. Each list has at most limit entries (0 for all),
// and says how many are missing.
func writeTakeover(w io.Writer, t *whatif.Takeover, limit int) error {
	p := term.NewPrinter(w)
	if !t.Starts {
		text := "no controller can start on this tree"
		if t.CrashLoop != nil && *t.CrashLoop {
			text += ": every broker that takes over will fail in the same way"
		}
		if p.Verdict(term.Bad, term.Bad.Of(text)); t.Error != "" {
			p.Line(term.Strong.Of(t.ErrorClass+": "), term.Plain.Of(t.Error))
		}
		return p.Flush()
	}
	p.Verdict(term.Good, term.Good.Sprintf("a new controller would start with epoch %d", t.Epoch))
	for _, assumed := range t.Assumed {
		p.Line(term.Warn.Of("assuming " + assumed))
	}
	printPossibleLosses(p, t.PossibleLosses, limit)
	printMemory(p, t.Memory, limit)
	p.Line(term.Strong.Of("requests to brokers: "), term.Plain.Sprintf("%d", len(t.Requests)))
	for i, s := range t.Steps {
		if p.Section("after step %d:", i+1); s.Active {
			printMemory(p, s.Memory, limit)
		} else {
			p.Verdict(term.Bad, term.Bad.Of("the controller has resigned"))
		}
	}
	return p.Flush()
}

func printPossibleLosses(p *term.Printer, reasons map[string]string, limit int) {
	shown := term.First(slices.SortedFunc(maps.Keys(reasons), term.NaturalOrder), limit)
	for _, name := range shown {
		p.Line(term.Warn.Sprintf("WARNING: %s would get a leader, but %s", name, reasons[name]))
	}
	p.More(len(reasons) - len(shown))
}

func printMemory(p *term.Printer, m *whatif.Memory, limit int) {
	states, replicas := map[string]int{}, map[string]int{}
	var down []string
	queued, deleting := map[string]bool{}, map[string]bool{} // topics, and their partitions
	for _, topic := range m.TopicsToBeDeleted {
		queued[topic] = true
	}
	for name, x := range m.Partitions {
		if states[x.State]++; x.State != model.OnlinePartition.String() {
			tp, _ := model.ParseTopicPartition(name) // an empty topic is in no queue
			down, deleting[name] = append(down, name), queued[tp.Topic]
		}
	}
	for _, byBroker := range m.Replicas {
		for _, s := range byBroker {
			replicas[s]++
		}
	}
	brokers := model.IDsOrNone(m.LiveBrokers)
	if len(m.ShuttingDown) > 0 {
		brokers += ", shutting down: " + model.JoinIDs(m.ShuttingDown)
	}
	p.Line(term.Strong.Of("brokers: "), term.Plain.Of(brokers))
	p.Line(term.Strong.Of("partitions: "), term.Plain.Of(formatCounts(states)))
	slices.SortFunc(down, func(a, b string) int { return cmp.Or(term.TrueLast(deleting[a], deleting[b]), term.NaturalOrder(a, b)) })
	table, shown := term.NewTable(), term.First(down, limit)
	for _, name := range shown {
		table.Row(term.Plain.Of(name), term.Removed.Of(m.Partitions[name].State))
	}
	p.Table(table)
	p.More(len(down) - len(shown))
	p.Line(term.Strong.Of("replicas: "), term.Plain.Of(formatCounts(replicas)))
	for _, set := range []struct {
		name  string
		list  []string
		style term.Style
	}{
		{"deletion stuck", m.TopicsIneligible, term.Warn}, {"topics to be deleted", m.TopicsToBeDeleted, term.Strong},
		{"deletion started", m.TopicsDeletionStarted, term.Strong}, {"reassigning", m.Reassigning, term.Strong},
		{"znodes created", m.Znodes.Created, term.Strong}, {"znodes deleted", m.Znodes.Deleted, term.Strong},
		{"znodes changed", slices.Collect(maps.Keys(m.Znodes.Changed)), term.Strong},
	} {
		if len(set.list) > 0 {
			shown := term.First(slices.SortedFunc(slices.Values(set.list), term.NaturalOrder), limit)
			p.Line(set.style.Of(set.name+": "), term.Plain.Of(strings.Join(shown, " ")))
			p.More(len(set.list) - len(shown))
		}
	}
}

func formatCounts(counts map[string]int) string {
	var out []string
	for _, s := range slices.Sorted(maps.Keys(counts)) {
		out = append(out, fmt.Sprintf("%d %s", counts[s], s))
	}
	if out == nil {
		return "none"
	}
	return strings.Join(out, ", ")
}

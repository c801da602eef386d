package report

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"

	"kstate/internal/cluster/state"
	"kstate/internal/util/term"
	"kstate/model"
	"kstate/model/finding"
	"kstate/model/history"
)

// WriteText writes the state in human-readable form. It prints a summary, any problems, the
// brokers, the counts and the remaining partitions, in that order. Unreadable znodes are only
// counted, because the caller prints them to standard error.
//
// limit caps the number of partitions and queued topics shown. If w is a terminal, it also caps the
// number of brokers. Zero means no limit.
func (st *State) WriteText(w io.Writer, limit int) error {
	p := term.NewPrinter(w)
	st.printSummary(p)
	st.printHeader(p)

	// Problems come first, so that they get their share of the limit.
	partitions := &partitionLists{Printer: p, cluster: st.cluster, limit: limit}
	partitions.print("partitions not online", term.Removed, isUnavailable)
	st.printDeletions(p, limit)
	partitions.print("partitions online but under-replicated", term.Warn, (*model.Partition).IsUnderReplicated)
	partitions.print("partitions whose state ZooKeeper does not show", term.Warn, (*model.Partition).IsUnknown)

	st.printBrokers(p, limit)
	st.printAnswers(p)
	printPartitionCounts(p, st.Counts.Partitions, st.Health)
	printReplicaCounts(p, st.Counts.Replicas)

	title := "partitions online"
	if partitions.shown > 0 {
		title = "other partitions online"
	}
	partitions.print(title, term.Good, isHealthy)
	return p.Flush()
}

// isUnavailable reports whether p is not online, leaving aside partitions in an unknown state.
func isUnavailable(p *model.Partition) bool {
	return p.State != model.OnlinePartition && !p.IsUnknown()
}

// isHealthy reports whether p is online and fully replicated.
func isHealthy(p *model.Partition) bool {
	return p.State == model.OnlinePartition && !p.IsUnderReplicated()
}

// printHeader prints the source of the state, the controller, and what kstate couldn't find out.
func (st *State) printHeader(p *term.Printer) {
	p.Item(term.Faint.Of("source      "), term.Plain.Sprintf("%s (%s)", st.Source, st.Mode))
	p.Item(term.Faint.Of("controller  "), term.Plain.Of(st.controllerText()))
	if st.cluster.Pasted() {
		for _, line := range st.cluster.NotKnown() {
			p.Item(term.Faint.Of("unknown   "), term.Plain.Of(line))
		}
	}

	if n := len(st.Unreadable); n > 0 {
		p.Section("znodes that cannot be read: %d (listed on standard error)", n)
	}
}

// controllerText describes the controller, as in "active: broker 1, epoch 3".
func (st *State) controllerText() string {
	c := st.Controller
	text := string(c.Status)
	if c.ID != nil {
		text += fmt.Sprintf(": broker %d", *c.ID)
	}

	// Pasted output isn't expected to have an epoch.
	if c.Epoch != nil {
		text += fmt.Sprintf(", epoch %d", *c.Epoch)
	} else if !st.cluster.Pasted() {
		text += ", epoch missing"
	}

	if c.Status == model.ControllerUnstable {
		text += ". Controllers keep being elected and resigning; run kstate failover to see why"
	}
	return text
}

// printBrokers prints the table of brokers, starting with those that are not live.
func (st *State) printBrokers(p *term.Printer, limit int) {
	p.Section("brokers: %d", len(st.Brokers))
	if len(st.Brokers) == 0 {
		return
	}

	shown := slices.SortedStableFunc(slices.Values(st.Brokers), func(a, b Broker) int {
		return finding.TrueLast(a.State == history.BrokerLive, b.State == history.BrokerLive)
	})
	if p.OnTerminal() {
		shown = term.First(shown, limit)
	}

	table := term.NewTable("id", "state", "replicas", "leads", "endpoints")
	for _, b := range shown {
		table.Row(
			term.Plain.Sprintf("%d", b.ID),
			st.brokerStateCell(b),
			term.Plain.Sprintf("%d", b.Replicas),
			term.Plain.Sprintf("%d", b.Leads),
			term.Plain.Of(strings.Join(b.Endpoints, ",")),
		)
	}
	p.Table(table)
	p.More(len(st.Brokers) - len(shown))
}

func (st *State) brokerStateCell(b Broker) term.Span {
	switch b.State {
	case history.BrokerLive:
		return term.Good.Of("up")
	case history.BrokerDead:
		return term.Bad.Of(st.cluster.View().Absence(b.ID))
	default:
		return term.Warn.Of(string(b.State))
	}
}

func printPartitionCounts(p *term.Printer, c PartitionCounts, h model.Health) {
	p.Section("partitions: %d", c.Online+c.Offline+c.New+c.NonExistent+c.Unreadable+c.Unknown)
	p.Table(countsTable([]namedCount{
		{"OnlinePartition", c.Online, term.Plain},
		{"OfflinePartition", c.Offline, term.Bad},
		{"NewPartition", c.New, term.Warn},
		{"NonExistentPartition", c.NonExistent, term.Plain},
		{state.UnreadablePartition, c.Unreadable, term.Bad},
		{state.UnknownState, c.Unknown, term.Warn},
		{"under-replicated", h.UnderReplicated, term.Warn},
		{"under min.insync.replicas", h.UnderMinISR, term.Bad},
		{"not led by the preferred replica", h.NotPreferred, term.Plain},
	}))
}

func printReplicaCounts(p *term.Printer, c ReplicaCounts) {
	deleting := c.DeletionStarted + c.DeletionSuccessful + c.DeletionIneligible
	p.Section("replicas: %d", c.New+c.Online+c.Offline+deleting+c.NonExistent+c.Unknown)
	p.Table(countsTable([]namedCount{
		{"NewReplica", c.New, term.Plain},
		{"OnlineReplica", c.Online, term.Plain},
		{"OfflineReplica", c.Offline, term.Warn},
		{"ReplicaDeletionStarted", c.DeletionStarted, term.Plain},
		{"ReplicaDeletionSuccessful", c.DeletionSuccessful, term.Plain},
		{"ReplicaDeletionIneligible", c.DeletionIneligible, term.Warn},
		{"NonExistentReplica", c.NonExistent, term.Plain},
		{state.UnknownState, c.Unknown, term.Warn},
	}))
}

// A namedCount is a number to print, with its label and style.
type namedCount struct {
	name  string
	count int
	style term.Style
}

// countsTable returns a table of the nonzero counts in list.
func countsTable(list []namedCount) *term.Table {
	table := term.NewTable()
	for _, c := range list {
		if c.count > 0 {
			table.Row(term.Plain.Of(c.name), c.style.Sprintf("%d", c.count))
		}
	}
	return table
}

// printDeletions prints the topics queued for deletion, starting with the blocked ones.
func (st *State) printDeletions(p *term.Printer, limit int) {
	queue := slices.SortedFunc(slices.Values(st.Deletion.Topics), func(a, b TopicDeletion) int {
		blockedFirst := finding.TrueLast(a.State != DeletionWaiting, b.State != DeletionWaiting)
		return cmp.Or(blockedFirst, term.NaturalOrder(a.Topic, b.Topic))
	})

	switch {
	case !st.Deletion.Enabled:
		p.Section("topics queued for deletion: %d (delete.topic.enable is false, so the controller ignores the requests)",
			len(queue))
	case len(queue) > 0:
		p.Section("topics queued for deletion: %d", len(queue))
	}

	shown := term.First(queue, limit)
	table := term.NewTable()
	for _, deletion := range shown {
		style := term.Plain
		if deletion.State == DeletionWaiting {
			style = term.Warn
		}
		table.Row(term.Plain.Of(deletion.Topic), style.Of(deletion.State), term.Plain.Of(deletion.waitingFor()))
	}
	p.Table(table)
	p.More(len(queue) - len(shown))
}

// waitingFor describes what the deletion is waiting for, as in "for broker 2". It returns "" if the
// deletion is not blocked.
func (td *TopicDeletion) waitingFor() string {
	if td.State != DeletionWaiting {
		return ""
	}

	var downBrokers []int32
	var obstacles []string
	for _, b := range td.blockers {
		switch b.Kind {
		case state.DisabledDeletion:
			return "the topic will be kept"
		case state.DownBroker:
			downBrokers = append(downBrokers, b.Broker)
		default:
			obstacles = append(obstacles, b.String())
		}
	}

	if downBrokers != nil {
		obstacles = slices.Insert(obstacles, 0, model.NameBrokers(downBrokers))
	}
	return "for " + strings.Join(obstacles, ", ")
}

// LeaderChange formats a partition's leader change as "leader 1 -> 2", or as "leader 2" if the
// leader is unchanged.
func LeaderChange(before, after int32) string {
	if before == after {
		return "leader " + model.LeaderName(after)
	}
	return "leader " + model.LeaderName(before) + " -> " + model.LeaderName(after)
}

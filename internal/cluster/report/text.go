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
)

// WriteText writes the state in human-readable form. It prints a summary, any problems, the
// brokers, the counts and the remaining partitions, in that order. Unreadable znodes are only
// counted, because the caller prints them to standard error.
//
// limit caps the number of partitions and queued topics shown. If w is a terminal, it also caps the
// number of brokers. Zero means no limit.
func (st *State) WriteText(w io.Writer, limit int) error {
	p := term.NewPrinter(w)
	st.summary(p)
	p.Item(term.Faint.Of("source      "), term.Plain.Sprintf("%s (%s)", st.Source, st.Mode))
	p.Item(term.Faint.Of("controller  "), term.Plain.Of(st.Controller.text(st.cluster.Pasted())))
	if st.cluster.Pasted() {
		for _, line := range st.cluster.NotKnown() {
			p.Item(term.Faint.Of("unknown   "), term.Plain.Of(line))
		}
	}
	if n := len(st.Unreadable); n > 0 {
		p.Section("znodes that cannot be read: %d (listed on standard error)", n)
	}
	lists := &partitionLists{Printer: p, cluster: st.cluster, limit: limit}
	lists.list("partitions not online", term.Removed, func(x *model.Partition) bool { return x.State != model.OnlinePartition && !x.IsUnknown() })
	st.deletionText(p, limit)
	lists.list("partitions online but under-replicated", term.Warn, (*model.Partition).IsUnderReplicated)
	lists.list("partitions whose state ZooKeeper does not show", term.Warn, (*model.Partition).IsUnknown)
	st.brokersText(p, limit)
	st.printAnswers(p)
	st.countsText(p)
	title := "partitions online"
	if lists.shown > 0 {
		title = "other partitions online"
	}
	lists.list(title, term.Good, func(x *model.Partition) bool { return x.State == model.OnlinePartition && !x.IsUnderReplicated() })
	return p.Flush()
}

// summary prints a one-line count of the cluster's problems, worst first. If there are none, it
// counts the live brokers and online partitions instead. It is not a full diagnosis, since kstate
// audit checks more.
func (st *State) summary(p *term.Printer) {
	var line []term.Span
	add := func(n int, style term.Style, text string) {
		if n > 0 {
			line = append(line, term.Plain.Of(", "), style.Of(text))
		}
	}
	if s := st.Controller.Status; s != model.ControllerActive && s != model.ControllerKRaft && s != model.ControllerUnknown {
		add(1, term.Bad, "controller "+string(s))
	}
	brokers, waiting, unanswered, failedDirs := map[model.BrokerState]int{}, 0, 0, 0
	for _, b := range st.Brokers {
		if brokers[b.State]++; b.Answer == nil {
			continue
		}
		if b.Answer.Contact != state.Answered {
			unanswered++
		}
		if slices.ContainsFunc(b.Answer.Dirs, func(d LogDir) bool { return d.Failed }) {
			failedDirs++
		}
	}
	for _, td := range st.Deletion.Topics {
		if td.State == DeletionWaiting {
			waiting++
		}
	}
	h, down, unknown := st.Health, brokers[model.BrokerDead], st.Counts.Partitions.Unknown
	add(h.Offline, term.Bad, model.Plural(h.Offline, "partition")+" offline")
	add(h.UnderMinISR, term.Bad, model.Plural(h.UnderMinISR, "partition")+" under min ISR")
	add(failedDirs, term.Bad, model.Plural(failedDirs, "broker")+" with a failed log directory")
	add(h.UnderReplicated, term.Warn, model.Plural(h.UnderReplicated, "partition")+" under-replicated")
	add(down, term.Warn, fmt.Sprintf("%d of %s down", down, model.Plural(len(st.Brokers), "broker")))
	add(unanswered, term.Warn, "no response from "+model.Plural(unanswered, "broker"))
	add(waiting, term.Warn, model.Plural(waiting, "deletion")+" blocked")
	add(unknown, term.Warn, model.Plural(unknown, "partition")+" in an unknown state")
	unreadable := len(slices.DeleteFunc(slices.Clone(st.cluster.ZnodeErrors()), state.ZnodeError.HiddenByKafka))
	add(unreadable, term.Warn, model.Plural(unreadable, "znode")+" unreadable")
	if line == nil && st.cluster.Pasted() {
		p.Verdict(term.Strong, term.Strong.Sprintf("%s online in the paste", model.Plural(st.Counts.Partitions.Online, "partition")))
		return
	}
	if line == nil {
		p.Verdict(term.Strong, term.Strong.Sprintf("%s up, %s online", model.Plural(brokers[model.BrokerLive], "broker"), model.Plural(st.Counts.Partitions.Online, "partition")))
		return
	}
	p.Verdict(line[1].Style, line[1:]...)
}

func (c Controller) text(pasted bool) string {
	var b strings.Builder
	b.WriteString(string(c.Status))
	if c.ID != nil {
		fmt.Fprintf(&b, ": broker %d", *c.ID)
	}
	if c.Epoch != nil {
		fmt.Fprintf(&b, ", epoch %d", *c.Epoch)
	} else if !pasted {
		b.WriteString(", epoch missing")
	}
	if c.Status == model.ControllerUnstable {
		b.WriteString(". Controllers keep being elected and resigning; run kstate failover to see why")
	}
	return b.String()
}

// brokersText prints the table of brokers, starting with those that are not live.
func (st *State) brokersText(p *term.Printer, limit int) {
	p.Section("brokers: %d", len(st.Brokers))
	if len(st.Brokers) == 0 {
		return
	}
	shown := slices.SortedStableFunc(slices.Values(st.Brokers), func(a, b Broker) int { return term.TrueLast(a.State == model.BrokerLive, b.State == model.BrokerLive) })
	if p.OnTerminal() {
		shown = term.First(shown, limit)
	}
	table := term.NewTable("id", "state", "replicas", "leads", "endpoints")
	for _, b := range shown {
		word, style := string(b.State), term.Warn
		switch b.State {
		case model.BrokerLive:
			word, style = "up", term.Good
		case model.BrokerDead:
			word, style = "down", term.Bad
		}
		table.Row(term.Plain.Sprintf("%d", b.ID), style.Of(word), term.Plain.Sprintf("%d", b.Replicas),
			term.Plain.Sprintf("%d", b.Leads), term.Plain.Of(strings.Join(b.Endpoints, ",")))
	}
	p.Table(table)
	p.More(len(st.Brokers) - len(shown))
}

func (st *State) countsText(out *term.Printer) {
	p, r, h := st.Counts.Partitions, st.Counts.Replicas, st.Health
	out.Section("partitions: %d", p.Online+p.Offline+p.New+p.NonExistent+p.Unreadable+p.Unknown)
	out.Table(countsTable([]namedCount{{"OnlinePartition", p.Online, term.Plain}, {"OfflinePartition", p.Offline, term.Bad}, {"NewPartition", p.New, term.Warn},
		{"NonExistentPartition", p.NonExistent, term.Plain}, {state.UnreadablePartition, p.Unreadable, term.Bad}, {state.UnknownState, p.Unknown, term.Warn},
		{"under-replicated", h.UnderReplicated, term.Warn}, {"under min.insync.replicas", h.UnderMinISR, term.Bad}, {"not led by the preferred replica", h.NotPreferred, term.Plain}}))
	out.Section("replicas: %d", r.New+r.Online+r.Offline+r.DeletionStarted+r.DeletionSuccessful+r.DeletionIneligible+r.NonExistent+r.Unknown)
	out.Table(countsTable([]namedCount{{"NewReplica", r.New, term.Plain}, {"OnlineReplica", r.Online, term.Plain}, {"OfflineReplica", r.Offline, term.Warn},
		{"ReplicaDeletionStarted", r.DeletionStarted, term.Plain}, {"ReplicaDeletionSuccessful", r.DeletionSuccessful, term.Plain},
		{"ReplicaDeletionIneligible", r.DeletionIneligible, term.Warn}, {"NonExistentReplica", r.NonExistent, term.Plain}, {state.UnknownState, r.Unknown, term.Warn}}))
}

type namedCount struct {
	name  string
	n     int
	style term.Style
}

// countsTable returns a table of the nonzero counts in list.
func countsTable(list []namedCount) *term.Table {
	table := term.NewTable()
	for _, c := range list {
		if c.n > 0 {
			table.Row(term.Plain.Of(c.name), c.style.Sprintf("%d", c.n))
		}
	}
	return table
}

// deletionText prints the topics queued for deletion, starting with the blocked ones.
func (st *State) deletionText(p *term.Printer, limit int) {
	queue := slices.SortedFunc(slices.Values(st.Deletion.Topics), func(a, b TopicDeletion) int {
		return cmp.Or(term.TrueLast(a.State != DeletionWaiting, b.State != DeletionWaiting), term.NaturalOrder(a.Topic, b.Topic))
	})
	switch {
	case !st.Deletion.Enabled:
		p.Section("topics queued for deletion: %d (delete.topic.enable is false, so the controller ignores the requests)", len(queue))
	case len(queue) > 0:
		p.Section("topics queued for deletion: %d", len(queue))
	}
	table, shown := term.NewTable(), term.First(queue, limit)
	for _, td := range shown {
		style := term.Plain
		if td.State == DeletionWaiting {
			style = term.Warn
		}
		table.Row(term.Plain.Of(td.Topic), style.Of(td.State), term.Plain.Of(td.reason()))
	}
	p.Table(table)
	p.More(len(queue) - len(shown))
}

// reason describes what the deletion is waiting for, or returns "" if it is not blocked.
func (td *TopicDeletion) reason() string {
	if td.State != DeletionWaiting {
		return ""
	}
	var ids []int32
	var waits []string
	for _, b := range td.blockers {
		switch b.Kind {
		case state.DisabledDeletion:
			return "the topic will be kept"
		case state.DownBroker:
			ids = append(ids, b.Broker)
		default:
			waits = append(waits, b.String())
		}
	}
	if ids != nil {
		waits = slices.Insert(waits, 0, state.NameBrokers(ids))
	}
	return "for " + strings.Join(waits, ", ")
}

// LeaderChange formats a partition's leader change as "leader 1 -> 2", or as "leader 2" if the
// leader is unchanged.
func LeaderChange(before, after int32) string {
	if before == after {
		return "leader " + model.LeaderName(after)
	}
	return "leader " + model.LeaderName(before) + " -> " + model.LeaderName(after)
}

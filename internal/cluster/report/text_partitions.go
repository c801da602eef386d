package report

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"kstate/internal/cluster/state"
	"kstate/internal/util/term"
	"kstate/model"
)

// partitionLists prints several lists of partitions with a shared limit on the total number of rows.
type partitionLists struct {
	*term.Printer
	cluster *state.Cluster
	limit   int // 0 for all
	shown   int
	cut     bool // a list has ended with the number that it leaves out
}

// topicOrder compares topics by name in natural order, placing those queued for deletion last.
func (l *partitionLists) topicOrder(a, b *model.Topic) int {
	v := l.cluster.View()
	return cmp.Or(term.TrueLast(v.IsQueued(a.Name), v.IsQueued(b.Name)), term.NaturalOrder(a.Name, b.Name))
}

// A listedPartition is one row in a list of partitions.
type listedPartition struct {
	name model.TopicPartition
	*model.Partition
	why string
}

// list prints the partitions that match the predicate under the given title, or nothing if none
// match. Once one list has been truncated, later calls print nothing, so their partitions appear
// only in the counts.
func (l *partitionLists) list(title string, style term.Style, choose func(*model.Partition) bool) {
	if l.cut {
		return
	}
	topics, total, deleting := l.count(choose)
	if total == 0 {
		return
	}
	var rows []listedPartition
	for _, topic := range term.Least(topics, l.limit, l.topicOrder) {
		for n, p := range topic.Partitions() {
			if choose(p) && (l.limit == 0 || l.shown < l.limit) {
				tp := model.TP(topic.Name, n)
				rows = append(rows, listedPartition{tp, p, whyText(l.cluster.Why(tp))})
				l.shown++
			}
		}
	}
	if deleting > 0 {
		l.Section("%s: %d, including %d in topics marked for deletion", title, total, deleting)
	} else {
		l.Section("%s: %d", title, total)
	}
	if len(rows) > 0 {
		l.Table(l.table(rows, style))
	}
	l.More(total - len(rows))
	l.cut = len(rows) < total
}

// count counts the partitions that match the predicate. It returns their topics, their total number
// and how many of them belong to topics queued for deletion.
func (l *partitionLists) count(choose func(*model.Partition) bool) (topics []*model.Topic, total, deleting int) {
	v := l.cluster.View()
	for topic := range v.Topics() {
		chosen := 0
		for _, p := range topic.Partitions() {
			if choose(p) {
				chosen++
			}
		}
		if chosen == 0 {
			continue
		}
		topics, total = append(topics, topic), total+chosen
		if v.IsQueued(topic.Name) {
			deleting += chosen
		}
	}
	return topics, total, deleting
}

// table formats rows as a table, with a column that says why each partition is not online. On a
// terminal, where that column wouldn't fit, the rows are grouped by reason instead.
func (l *partitionLists) table(rows []listedPartition, style term.Style) *term.Table {
	titles := []string{"partition", "state", "leader", "isr", "replicas"}
	if l.OnTerminal() {
		first := map[string]int{}
		for i, r := range slices.Backward(rows) {
			first[r.why] = i
		}
		slices.SortStableFunc(rows, func(a, b listedPartition) int { return first[a.why] - first[b.why] })
	} else if rows[0].why != "" {
		titles = append(titles, "why")
	}
	table, said := term.NewTable(titles...), ""
	for _, r := range rows {
		leader, isr := "-", "-"
		if r.Leadership != nil {
			leader, isr = strconv.Itoa(int(r.Leader())), "["+model.JoinIDs(r.ISR())+"]"
		}
		cells := term.Plain.Each(r.name.String(), state.PartitionStateName(r.Partition), leader, isr, "["+model.JoinIDs(r.Assignment.Replicas)+"]")
		cells[1].Style = style
		if !l.OnTerminal() {
			cells = append(cells, term.Plain.Of(r.why))
		} else if r.why != said {
			table.Caption(term.Strong.Of(r.why + ":"))
			said = r.why
		}
		table.Row(cells...)
	}
	return table
}

var whyTexts = map[string]string{
	state.NoStateZnode:            "its state znode does not exist",
	state.StateZnodeUnparsable:    "its state znode cannot be read",
	state.AssignmentEmpty:         "it has no replicas",
	state.NoLiveReplica:           "all replicas are down",
	state.LeaderNone:              "it has no leader",
	state.LeaderNotLive:           "its leader is down",
	state.IsrEmpty:                "its ISR is empty",
	state.NoLiveIsrMember:         "all in-sync replicas are down",
	state.LiveIsrNotAssigned:      "its live in-sync replicas are no longer assigned to it",
	state.NewerControllerEpoch:    "a newer controller has written its state",
	state.ElectableNow:            "a leader can be elected now",
	state.UncleanElectionDisabled: "unclean election is disabled",
	state.TopicDeleting:           "the topic is being deleted",
}

// whyText converts the reasons returned by state.Cluster.Why to human-readable text.
func whyText(why []string) string {
	texts := make([]string, len(why))
	for i, word := range why {
		texts[i] = whyTexts[word]
	}
	return strings.Join(texts, "; ")
}

package report

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"kstate/internal/cluster/state"
	"kstate/internal/util/term"
	"kstate/model"
	"kstate/model/finding"
)

// partitionLists prints several lists of partitions with a shared limit on the total number of rows.
type partitionLists struct {
	*term.Printer
	cluster *state.Cluster
	limit   int // the maximum number of rows in all lists together; 0 for no limit

	shown     int  // the number of rows printed so far
	truncated bool // a list didn't fit within the limit
}

// A partitionRow is one row in a list of partitions.
type partitionRow struct {
	name model.TopicPartition
	*model.Partition
	why string // why the partition is not online
}

// print prints the partitions that match the predicate under the given title, or nothing if none
// match. Once one list has been truncated, later calls print nothing, so their partitions appear
// only in the counts.
func (l *partitionLists) print(title string, style term.Style, matches func(*model.Partition) bool) {
	if l.truncated {
		return
	}
	topics, total, deleting := l.count(matches)
	if total == 0 {
		return
	}

	if deleting > 0 {
		l.Section("%s: %d, including %d in topics marked for deletion", title, total, deleting)
	} else {
		l.Section("%s: %d", title, total)
	}

	rows := l.rowsWithinLimit(topics, matches)
	if len(rows) > 0 {
		l.Table(l.table(rows, style))
	}
	l.More(total - len(rows))

	l.shown += len(rows)
	l.truncated = len(rows) < total
}

// count counts the partitions that match the predicate. It returns their topics, their total number
// and how many of them belong to topics queued for deletion.
func (l *partitionLists) count(matches func(*model.Partition) bool) (topics []*model.Topic, total, deleting int) {
	v := l.cluster.View()
	for topic := range v.Topics() {
		matching := 0
		for _, p := range topic.Partitions() {
			if matches(p) {
				matching++
			}
		}
		if matching == 0 {
			continue
		}

		topics = append(topics, topic)
		total += matching
		if v.IsQueued(topic.Name) {
			deleting += matching
		}
	}
	return topics, total, deleting
}

// rowsWithinLimit returns rows for the topics' matching partitions, as many as the limit still
// allows. It overwrites the contents of topics.
func (l *partitionLists) rowsWithinLimit(topics []*model.Topic, matches func(*model.Partition) bool) []partitionRow {
	var rows []partitionRow

	// Each topic has a matching partition, so there is no need to sort more topics than the limit.
	for _, topic := range term.Least(topics, l.limit, l.compareTopics) {
		for n, p := range topic.Partitions() {
			hasRoom := l.limit == 0 || l.shown+len(rows) < l.limit
			if hasRoom && matches(p) {
				tp := model.TP(topic.Name, n)
				rows = append(rows, partitionRow{name: tp, Partition: p, why: whyText(l.cluster, tp)})
			}
		}
	}
	return rows
}

// compareTopics compares topics by name in natural order, placing those queued for deletion last.
func (l *partitionLists) compareTopics(a, b *model.Topic) int {
	v := l.cluster.View()
	return cmp.Or(finding.TrueLast(v.IsQueued(a.Name), v.IsQueued(b.Name)), term.NaturalOrder(a.Name, b.Name))
}

// table formats rows as a table, with a column that says why each partition is not online. On a
// terminal, where that column wouldn't fit, the rows are grouped by reason instead.
func (l *partitionLists) table(rows []partitionRow, stateStyle term.Style) *term.Table {
	titles := []string{"partition", "state", "leader", "isr", "replicas"}
	if l.OnTerminal() {
		return tableGroupedByReason(titles, rows, stateStyle)
	}

	if rows[0].why != "" {
		titles = append(titles, "why")
	}
	table := term.NewTable(titles...)
	for _, row := range rows {
		table.Row(append(row.cells(stateStyle), term.Plain.Of(row.why))...)
	}
	return table
}

// tableGroupedByReason returns a table with a caption above each group of rows that have the same
// reason. It sorts rows into those groups, in the order in which the reasons first appear.
func tableGroupedByReason(titles []string, rows []partitionRow, stateStyle term.Style) *term.Table {
	firstIndex := map[string]int{}
	for i, row := range slices.Backward(rows) {
		firstIndex[row.why] = i
	}
	slices.SortStableFunc(rows, func(a, b partitionRow) int { return firstIndex[a.why] - firstIndex[b.why] })

	table := term.NewTable(titles...)
	currentReason := ""
	for _, row := range rows {
		if row.why != currentReason {
			table.Caption(term.Strong.Of(row.why + ":"))
			currentReason = row.why
		}
		table.Row(row.cells(stateStyle)...)
	}
	return table
}

// cells returns the row's partition, state, leader, ISR and replicas.
func (r partitionRow) cells(stateStyle term.Style) []term.Span {
	leader := "-"
	isr := "-"
	if r.Leadership != nil {
		leader = strconv.Itoa(int(r.Leader()))
		isr = "[" + model.JoinIDs(r.ISR()) + "]"
	}
	return []term.Span{
		term.Plain.Of(r.name.String()),
		stateStyle.Of(state.PartitionStateName(r.Partition)),
		term.Plain.Of(leader),
		term.Plain.Of(isr),
		term.Plain.Of("[" + model.JoinIDs(r.Assignment.Replicas) + "]"),
	}
}

// whyTexts has the wording for each reason code that state.Cluster.Why returns.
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

// whyTextsIfRunning replaces entries of whyTexts for a partition with a replica whose broker runs without being
// registered.
var whyTextsIfRunning = map[string]string{
	state.NoLiveReplica:   "all replicas are offline",
	state.LeaderNotLive:   "its leader is offline",
	state.NoLiveIsrMember: "all in-sync replicas are offline",
}

// whyText says why tp isn't online. It returns "" if it is.
func whyText(s *state.Cluster, tp model.TopicPartition) string {
	why := s.Why(tp)
	anyRuns := slices.ContainsFunc(s.View().Assignment(tp).Replicas, s.View().RunsUnregistered)

	texts := make([]string, len(why))
	for i, code := range why {
		texts[i] = whyTexts[code]
		if anyRuns {
			texts[i] = cmp.Or(whyTextsIfRunning[code], texts[i])
		}
	}
	return strings.Join(texts, "; ")
}

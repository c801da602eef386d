package panes

import (
	"cmp"
	"slices"

	"kstate/model"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/facts"
	"kstate/ui/internal/words"
)

const GridTitle = "By broker"

// drawGridPane shows the first of some partitions, of which there are total, in a pane that has no keys.
// Brokers that are down are never the ones that are left out.
func drawGridPane(a area, f *model.Frame, rows []GridRow, total int, brokers []model.BrokerStatus, numbered bool) {
	names := len(GridTitle) + 3
	for _, p := range rows {
		names = max(names, canvas.Width(p.Name.String()))
	}
	if numbered {
		names = len("partition " + itoa(total))
	}
	g := FitGrid(a.W, names, brokers)
	g.numbered = numbered
	if len(g.Brokers) < len(brokers) {
		g.Brokers = facts.WorstBrokers(f, brokers, len(g.Brokers))
		slices.SortFunc(g.Brokers, func(a, b model.BrokerStatus) int { return cmp.Compare(a.ID, b.ID) })
	}
	a.Title(GridTitle, false, "")
	header := a.Take(1)
	g.DrawHeader(header)
	var rest line
	if len(g.Brokers) < len(brokers) {
		rest = line{{faint, " " + itoa(len(g.Brokers)) + " of " + itoa(len(brokers)) + " brokers "}}
	}
	n := min(len(rows), a.H)
	if n < total && a.H < LeastGrid-1 && rest == nil && g.hasWords { // the count would take half of the rows
		header.Sub(0, 0, len(GridTitle)+frameWidth, 1).Title(itoa(n)+" of "+words.Rounded(total), false, "")
	} else if n < total || rest != nil || (!g.hasWords && a.H > 1) {
		n = max(0, min(n, a.H-1))
	}
	if n == 0 && total > 0 {
		rest = line{{faint, " no room for " + model.Plural(total, "partition") + " "}}
	} else if n < total {
		rest = append(line{{faint, " and " + itoa(total-n) + " more "}}, rest...)
	}
	for y, p := range rows[:n] {
		g.DrawRow(a, y, f, p)
		a.Sub(0, y, a.W, 1).Place(model.PartitionAsSubject(p.Name))
	}
	if !g.hasWords {
		slices.SortStableFunc(g.signs, func(x, y ReplicaSign) int { return int(y.st) - int(x.st) }) // the striking ones first
		rest = append(rest, SignsLegend(g.signs, a.W-canvas.Width(rest.Text()))...)
	}
	a.PutLine(n, rest)
}

// DrawTopicGrid draws the replica grid for topic t, with unhealthy partitions first. It marks the replicas whose
// transition has failed.
func DrawTopicGrid(a area, f *model.Frame, t *model.Topic, failed ...model.Replica) {
	isQueued := f.Cluster().IsQueued(t.Name)
	row := func(n int32) GridRow {
		r := GridRowOf(f, facts.PartitionRow(f, model.TP(t.Name, n), t.Partition(n), isQueued))
		r.failed = failed
		return r
	}
	var blocked, others []model.TopicPartition
	hosts, searched := map[int32]bool{}, 0
	for n, p := range t.Partitions() {
		list := &others
		for _, r := range p.Replicas { // one leaves the assignment a step before it is forgotten
			hosts[r.Broker] = true
		}
		shown := row(n)
		for _, id := range p.Assignment.Replicas {
			hosts[id] = true
			if shown.sign(f, id).st == bad {
				list = &blocked
			}
		}
		if len(*list) < a.H {
			*list = append(*list, model.TP(t.Name, n))
		}
		searched++
		if searched == facts.PartitionsSearched {
			break
		}
	}
	var rows []GridRow
	for _, tp := range firstDistinct(a.H, troubled(f.Attention, t.Name, a.H), blocked, others) {
		if p := t.Partition(tp.Partition); p != nil && p.Assignment != nil {
			rows = append(rows, row(tp.Partition))
		}
	}
	brokers := slices.DeleteFunc(slices.Clone(f.Brokers), func(b model.BrokerStatus) bool { return !hosts[b.ID] && searched == t.PartitionCount() })
	drawGridPane(a, f, rows, t.PartitionCount(), brokers, canvas.Width(t.Name) > words.LeastName)
}

// DrawWorstPartitions draws a replica grid that lists the partitions with the most severe problems
// first. If the cluster has more than MaxDots partitions, it lists unhealthy topics instead,
// because a few rows wouldn't be representative.
func DrawWorstPartitions(a area, f *model.Frame, failed ...model.Replica) {
	if f.Cluster().PartitionCount() > MaxDots {
		drawTroubledTopics(a, f)
		return
	}
	all := facts.PartitionSource{V: f.Cluster(), By: facts.RankPartitions(f)}
	var first []model.TopicPartition
	for tp, ok := all.First(); ok && len(first) < a.H; tp, ok = all.After(tp) {
		first = append(first, tp)
	}
	var rows []GridRow
	for _, tp := range firstDistinct(a.H, troubled(f.Attention, "", a.H), first) {
		if all.Has(tp) {
			row := GridRowOf(f, facts.PartitionRowOf(f, tp))
			row.failed = failed
			rows = append(rows, row)
		}
	}
	drawGridPane(a, f, rows, all.V.PartitionCount(), f.Brokers, false)
}

// troubled are the partitions of the errors, and then of the warnings: up to n of each concern, and only
// those of a topic if one is named.
func troubled(a *model.Attention, topic string, n int) (out []model.TopicPartition) {
	for _, severity := range []model.Severity{model.SeverityError, model.SeverityWarning} {
		for c := range a.All {
			from, _ := slices.BinarySearchFunc(c.Partitions, model.TP(topic, -1), model.TopicPartition.Compare)
			for _, tp := range c.Partitions[from:min(from+n, len(c.Partitions))] {
				if c.Severity == severity && (topic == "" || tp.Topic == topic) {
					out = append(out, tp)
				}
			}
		}
	}
	return out
}

// firstDistinct are the first n of some lists, each once.
func firstDistinct(n int, lists ...[]model.TopicPartition) (out []model.TopicPartition) {
	for _, tp := range slices.Concat(lists...) {
		if len(out) < n && !slices.Contains(out, tp) {
			out = append(out, tp)
		}
	}
	return out
}

// drawTroubledTopics lists the worst topics in a pane that has no keys.
func drawTroubledTopics(a area, f *model.Frame) {
	names := facts.WorstFirst(f).Troubled()
	const noteWidth = len(" 100 under-replicated")
	rows := 1
	if a.W < 2*noteWidth+words.LeastName/2 {
		rows = 2
	}
	info := itoa(len(names))
	if shown := (a.H - 1) / rows; shown < len(names) {
		info = itoa(shown) + " of " + info
	}
	a = a.Title("Problem topics", false, info)
	for _, name := range names[:min(len(names), a.H/rows)] {
		if !f.View.KnowsTopic(name) {
			continue
		}
		t, row := facts.TopicRowOf(f, name), a.Take(rows)
		worst := t.WorstNote()
		room := a.W - 1
		if rows == 1 {
			room -= max(noteWidth, a.W/3)
			row.Put(room+2, 0, TopicStyle(t), worst)
		} else {
			row.Put(3, 1, TopicStyle(t), worst)
		}
		row.Put(1, 0, plain, words.ShortName(f.View, name, room))
		row.Place(words.TopicSubject(name))
	}
}

// LeastGrid is a header and three partitions.
const LeastGrid = 4

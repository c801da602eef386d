package ui

import (
	"cmp"
	"slices"

	"kstate/internal/query"
	"kstate/model"
)

// replicaSign is how a replica is doing, as a symbol and in a word.
type replicaSign struct {
	st           style
	symbol, word string
}

var (
	leaderSign    = replicaSign{good, "●", "leader"}
	inSyncSign    = replicaSign{plain, "○", "in sync"}
	outOfSyncSign = replicaSign{warn, "◌", "out of sync"}
	downSign      = replicaSign{bad, "✗", "down"}
	deletingSign  = replicaSign{warn, "▾", "being deleted"}
	deletedSign   = replicaSign{good, "✓", "deleted"}
	unknownSign   = replicaSign{faint, "?", "not known"}
)

// signsLegend explains the symbols.
func signsLegend() (l line) {
	for _, s := range []replicaSign{leaderSign, inSyncSign, outOfSyncSign, downSign, deletingSign, deletedSign} {
		l = append(l, span{s.st, " " + s.symbol}, span{faint, " " + s.word + " "})
	}
	return l
}

// gridRow is a partition in a grid.
type gridRow struct {
	query.Partition
	unknown bool // how far its replicas are deleted: the znodes don't show that
}

func gridRowOf(f *model.Frame, p query.Partition) gridRow {
	return gridRow{p, p.Deleting && f.Mode.Beside()}
}

func (p gridRow) sign(v *model.View, id int32) replicaSign {
	r, _ := p.Replica(id)
	down := r.OfflineDir || !v.IsLiveOrShuttingDown(id) && !v.KRaft
	switch {
	case !slices.Contains(p.Assignment.Replicas, id):
		return replicaSign{faint, "·", ""}
	case r.State == model.ReplicaDeletionSuccessful || r.State == model.NonExistentReplica && p.Deleting:
		return deletedSign
	case p.IsUnknown() || p.Unreadable != "":
		return unknownSign
	case p.Deleting && (down || r.State == model.ReplicaDeletionIneligible):
		return replicaSign{bad, "✗", "waiting"}
	case down:
		return downSign
	case p.unknown:
		return deletingSign
	case r.State == model.ReplicaDeletionStarted:
		return replicaSign{warn, "▾", "deleting"}
	case p.Deleting && r.State == model.OfflineReplica:
		return replicaSign{warn, "▾", "stopped"}
	case p.Deleting:
		return replicaSign{plain, "▾", "online"}
	case p.Leader() == id:
		return leaderSign
	case slices.Contains(p.ISR(), id):
		return inSyncSign
	case p.IsObserver(id):
		return replicaSign{faint, "◌", "observer"}
	}
	return outOfSyncSign
}

// replicaGrid has a row for each partition and a column for each broker.
type replicaGrid struct {
	brokers     []model.BrokerStatus // those that fit
	names, cell int                  // widths
}

// wordsWidth is that of a cell with a word.
const wordsWidth = len("broker 1001 (down)") + 1

// fitGrid has as many of the brokers as fit beside names of that width, with words if all do.
func fitGrid(w, names int, brokers []model.BrokerStatus) replicaGrid {
	g := replicaGrid{cell: 3}
	for i := range brokers {
		g.cell = max(g.cell, len(itoa(brokers[i].ID))+1)
	}
	g.names = max(min(names, max(w/4, w-g.cell*len(brokers)-1)), len("PARTITION")) + 1
	if g.names+keyGap+wordsWidth*len(brokers) <= w {
		g.names, g.cell = g.names+keyGap, wordsWidth
	}
	g.brokers = brokers[:max(0, min((w-g.names)/g.cell, len(brokers)))]
	return g
}

func (g *replicaGrid) hasWords() bool { return g.cell == wordsWidth }

func (g *replicaGrid) drawHeader(a area) {
	if !g.hasWords() {
		a.fill(g.names, 0, g.cell*len(g.brokers)+1, plain, " ")
	}
	for i := range g.brokers {
		b, x := &g.brokers[i], g.names+g.cell*i
		switch st := brokerStyle(b.State); {
		case !g.hasWords():
			a.putRight(x+g.cell, 0, st, itoa(b.ID))
		case st == bad:
			a.put(x-1, 0, st, " broker "+itoa(b.ID)+" (down) ")
		default:
			a.put(x-1, 0, st, " broker "+itoa(b.ID)+" ")
		}
	}
}

func (g *replicaGrid) drawRow(a area, y int, v *model.View, p gridRow) {
	a.put(1, y, partitionStyle(p.Partition), shortMiddle(p.Name.String(), g.names-1))
	for i := range g.brokers {
		if s, x := p.sign(v, g.brokers[i].ID), g.names+g.cell*i; g.hasWords() {
			a.put(x, y, s.st, s.symbol+" "+s.word)
		} else {
			a.put(x+g.cell-1, y, s.st, s.symbol)
		}
	}
}

// drawGridPane shows the first of some partitions, of which there are total, in a pane that has no keys.
// Brokers that are down are never the ones that are left out.
func drawGridPane(a area, f *model.Frame, title string, rows []gridRow, total int, brokers []model.BrokerStatus) {
	names := len(title) + 3
	for _, p := range rows {
		names = max(names, width(p.Name.String()))
	}
	g := fitGrid(a.w, names, brokers)
	if len(g.brokers) < len(brokers) {
		g.brokers = worstBrokers(f, brokers, len(g.brokers))
		slices.SortFunc(g.brokers, func(a, b model.BrokerStatus) int { return cmp.Compare(a.ID, b.ID) })
	}
	g.drawHeader(a.sub(0, 0, a.w, 1).titled(title))
	a = a.below(1)
	var rest line
	if len(g.brokers) < len(brokers) {
		rest = line{{faint, " " + itoa(len(g.brokers)) + " of " + itoa(len(brokers)) + " brokers "}}
	}
	n := min(len(rows), a.h)
	if n < total || rest != nil {
		n = max(0, min(n, a.h-1))
	}
	if n < total {
		rest = append(line{{faint, " and " + model.Plural(total-n, "more partition") + " "}}, rest...)
	}
	for y, p := range rows[:n] {
		g.drawRow(a, y, clusterOf(f), p)
		a.sub(0, y, a.w, 1).onClick(reveal(model.Subject{Kind: model.PartitionSubject, Topic: p.Name.Topic, Partition: p.Name.Partition}))
	}
	if legend := append(rest, signsLegend()...); !g.hasWords() && width(legend.text()) <= a.w {
		rest = legend
	}
	a.putLine(n, rest, 0)
}

// titled draws the title of a pane, and returns the row for more.
func (a area) titled(title string) area {
	a.title(title, false, "")
	return a
}

// topicGrid shows the replicas of one topic, the partitions in trouble first. It looks through a topic
// only when that has changed.
type topicGrid struct {
	topic   *model.Topic
	live    []int32 // the brokers then
	rows    []gridRow
	brokers map[int32]bool // that have its replicas
}

// draw shows a topic. inferred tells that its states are not just those that the znodes show.
func (g *topicGrid) draw(a area, f *model.Frame, t *model.Topic, inferred bool) {
	v := clusterOf(f)
	if live := v.LiveOrShuttingDown(); t != g.topic || !slices.Equal(live, g.live) {
		*g = topicGrid{topic: t, live: live, brokers: map[int32]bool{}}
		g.find(f, inferred)
	}
	for i := range g.rows {
		g.rows[i] = g.row(f, g.rows[i].Name.Partition, inferred)
	}
	brokers := slices.DeleteFunc(slices.Clone(f.Brokers), func(b model.BrokerStatus) bool { return !g.brokers[b.ID] })
	drawGridPane(a, f, "By broker", g.rows, t.PartitionCount(), brokers)
}

func (g *topicGrid) row(f *model.Frame, n int32, inferred bool) gridRow {
	p := query.Partition{Partition: g.topic.Partition(n), Name: model.TP(g.topic.Name, n), Deleting: inferred || clusterOf(f).IsQueued(g.topic.Name)}
	if inferred {
		return gridRow{Partition: p}
	}
	return gridRowOf(f, p)
}

func (g *topicGrid) find(f *model.Frame, inferred bool) {
	var byTrouble [3][]gridRow
	for n, p := range g.topic.Partitions() {
		row, rank := g.row(f, n, inferred), 2
		for _, id := range p.Assignment.Replicas {
			if g.brokers[id] = true; row.sign(clusterOf(f), id).st == bad {
				rank = 1
			}
		}
		switch partitionStyle(row.Partition) {
		case bad:
			rank = 0
		case warn:
			rank = 1
		}
		if len(byTrouble[rank]) < tallest {
			byTrouble[rank] = append(byTrouble[rank], row)
		}
	}
	g.rows = slices.Concat(byTrouble[:]...)
	g.rows = g.rows[:min(len(g.rows), tallest)]
}

// drawWorstPartitions shows those of the worst findings, and then the first ones.
func drawWorstPartitions(a area, f *model.Frame) {
	all := partitionSource{clusterOf(f)}
	var rows []gridRow
	add := func(tp model.TopicPartition) {
		if all.has(tp) && !slices.ContainsFunc(rows, func(p gridRow) bool { return p.Name == tp }) {
			rows = append(rows, gridRowOf(f, partitionRows.row(f, tp)))
		}
	}
	for _, severity := range []model.Severity{model.SeverityError, model.SeverityWarning} {
		for c := range f.Attention.All {
			for i := 0; i < min(len(c.Partitions), a.h) && len(rows) < a.h && c.Severity == severity; i++ {
				add(c.Partitions[i])
			}
		}
	}
	for tp, ok := all.first(); ok && len(rows) < a.h; tp, ok = all.after(tp) {
		add(tp)
	}
	drawGridPane(a, f, "Worst first", rows, all.v.PartitionCount(), f.Brokers)
}

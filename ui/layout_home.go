package ui

import (
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/graph"
)

// homeLayout is where the panes of Home are. It follows from the size of the screen alone: what happens in the cluster
// changes only their contents. A pane that does not fit has no rows.
type homeLayout struct {
	findings, graphs, partitions area
	leaders, queue, events       area
	drawings                     *graph.Pair // nil if there is room only for the counts
}

// The heights of panes include their titles.
const (
	leastFindings = 3 // the worst cause and its fix
	usualFindings = 7
	mostFindings  = 14
	leastQueue    = 2
	logHeight     = 3 // the least for events
	leastLeaders  = 4

	gutter      = 2   // between two columns of panes
	sideBySide  = 116 // the width from which there are two columns
	graphsWidth = usualWidth + 2
)

func layOutHome(a area) homeLayout {
	if a.W >= sideBySide {
		return layOutColumns(a)
	}
	return layOutStack(a)
}

// layOutColumns has the findings above the graphs, and the short lists on their right.
func layOutColumns(a area) (l homeLayout) {
	left := a.Sub(0, 0, graphsWidth+(a.W-sideBySide)/3, a.H)
	right := a.Sub(left.W+gutter, 0, a.W, a.H)

	l.drawings = homeDrawings(left, 0)
	graphs := graphsHeight(l.drawings)
	findings := left.H - graphs
	if findings > mostFindings+leastGrid {
		findings = mostFindings
	}
	l.findings = left.Take(findings)
	l.graphs = left.Take(graphs)
	l.partitions = left

	l.leaders = right.Take(min(findings, right.H/2))
	l.queue = right.Take(max(leastQueue+1, right.H*2/5))
	l.events = right
	return l
}

// layOutStack has all panes below each other. Those at its end need a taller screen than 24 rows.
func layOutStack(a area) (l homeLayout) {
	l.drawings = homeDrawings(a, leastQueue+logHeight)
	graphs := graphsHeight(l.drawings)
	spare := a.H - graphs - usualFindings - leastQueue

	queue := leastQueue + max(0, spare/6)
	findings := min(mostFindings, usualFindings+spare/3)
	if rest := a.H - graphs - queue - findings; rest < logHeight {
		findings += rest
	}
	l.findings = a.Take(findings)
	l.graphs = a.Take(graphs)
	l.queue = a.Take(queue)
	if a.H >= 2*leastLeaders {
		l.leaders = a.Take(leastLeaders)
	}
	l.events = a
	return l
}

// homeDrawings chooses the graphs for a column that has the findings above them. Boxes must leave some rows below.
func homeDrawings(column area, below int) *graph.Pair {
	switch {
	case column.W < usualWidth:
		return nil
	case column.H >= usualFindings+graphsHeight(graph.Boxed())+below:
		return graph.Boxed()
	case column.H >= leastFindings+graphsHeight(graph.Flat())+leastQueue:
		return graph.Flat()
	}
	return nil
}

// graphsHeight is that of the pane with some drawings. Only the boxes can afford a row for its title.
func graphsHeight(drawings *graph.Pair) int {
	switch drawings {
	case nil:
		return countsHeight
	case graph.Boxed():
		return drawings.Height() + 1
	}
	return drawings.Height()
}

// drawHome shows what needs attention, the graphs, the leaders, the deletion queue, and what just happened.
func (d *dashboard) drawHome(a area) {
	f, l := d.frame, layOutHome(a)

	// What comes and goes takes its rows from the findings, so that no pane moves.
	if f.Past != nil {
		d.drawTimeline(l.findings.TakeLast(1))
	}
	remarks := canvas.CutLines(d.remarks(l.findings.W), l.findings.H-leastFindings)
	l.findings.TakeLast(len(remarks)).PutLines(remarks)
	migration := d.migrationPane(l.findings.W, a.H)
	if migration.height() <= l.findings.H-leastFindings {
		migration.draw(l.findings.TakeLast(migration.height()))
		d.drawHomeGraphs(l.graphs, l.drawings)
	} else {
		migration.draw(l.graphs) // a small screen has room for only one of them, and Step has the graphs too
	}

	d.drawView(l.findings, &d.home)
	d.drawView(l.queue, &d.deletion)
	if l.events.H > 0 {
		d.drawView(l.events, &d.episodes)
	}
	if f.Unaware() || f.View == nil {
		l.leaders.Title(leadersTitle, false, "not known")
		return
	}
	drawBrokerBars(l.leaders, f)
	if l.partitions.H > 0 {
		drawWorstPartitions(l.partitions, f)
	}
}

func (d *dashboard) drawHomeGraphs(a area, drawings *graph.Pair) {
	if drawings != nil {
		if a.H > drawings.Height() {
			a = a.Title("State machines", false, "")
		}
		a = a.Sub((a.W-drawings.Width())/2, 0, a.W, a.H)
	}
	d.drawGraphs(a, drawings)
}

package ui

import (
	"cmp"

	"kstate/model"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/graph"
	"kstate/ui/internal/panes"
)

// A homeLayout holds the positions of the Home tab's panes. It depends only on the screen size, so
// panes don't move when the cluster changes. A pane that doesn't fit has zero height.
type homeLayout struct {
	findings, graphs, partitions  area
	chart, leaders, queue, events area
	drawings                      *graph.Pair // nil if there is room only for the counts
}

// Size limits for the Home tab's panes. The heights include the title row.
const (
	leastFindings = 3 // the worst cause and its fix
	usualFindings = 7
	maxFindings   = 14
	leastQueue    = 2
	logHeight     = 3   // the least for events
	sideBySide    = 116 // the width from which the lists are beside the graphs, and not below them
)

// layOutHome also draws the frames, for which only a wide screen has room.
func layOutHome(a area, withChart bool) (l homeLayout) {
	var lists area
	if a.W >= sideBySide {
		lists = a
		a = lists.TakeLeft(graphsColumn + (a.W-sideBySide)/8*3).Stack()
		lists = lists.Stack()
		if withChart && lists.H >= 3*panes.ChartHeight {
			l.chart = lists.Take(panes.ChartHeight)
		}
	}
	preferred := graph.AllStates.Fitting(a.W, a.H-usualFindings-leastQueue-1)
	l.drawings = cmp.Or(preferred, graph.AllStates.Fitting(a.W, a.H-leastFindings-leastQueue))
	graphs := panes.CountsHeight
	if l.drawings != nil {
		graphs = l.drawings.Height()
	}
	if l.drawings == graph.Boxed() { // only the boxes can afford a row for a title
		graphs++
	}

	findings := a.H - graphs
	if lists.W == 0 {
		findings = max(findings/2, min(findings-leastQueue, usualFindings))
	}
	if findings > maxFindings+panes.LeastGrid {
		findings = maxFindings
	}
	l.findings = a.Take(findings)
	l.graphs = a.Take(graphs)
	if lists.W == 0 {
		lists = a
	} else {
		l.partitions = a
	}

	if lists.H > 3*logHeight {
		l.leaders = lists.Take(min(findings, lists.H/3))
	}
	if lists.H >= leastQueue+logHeight {
		l.events = lists.TakeLast(min(lists.H*7/10, lists.H-leastQueue))
	}
	l.queue = lists
	return l
}

// drawHome gives what comes and goes its rows in the place of the findings, so that no pane moves.
func (d *dashboard) drawHome(a area) {
	l := layOutHome(a, !d.frame.Mode.Replays())
	if l.chart.H > 0 {
		d.drawHealthChart(l.chart)
	}
	if d.frame.Past != nil {
		d.drawTimeline(l.findings.TakeLast(1))
	}
	remarks := canvas.CutLines(d.remarks(l.findings.W), l.findings.H-leastFindings)
	l.findings.TakeLast(len(remarks)).PutLines(remarks)
	if migration := panes.NewMigrationPane(d.frame, l.findings.W, a.H, d.h >= usualHeight); migration.Height() <= l.findings.H-leastFindings {
		migration.Draw(l.findings.TakeLast(migration.Height()))
		d.drawGraphsPane(l.graphs, l.drawings, d.litEventText())
	} else {
		migration.Draw(l.graphs) // a small screen has room for only one of them, and Step has the graphs too
	}
	d.drawView(l.findings, &d.home)
	d.drawView(l.queue, &d.deletion)
	d.drawView(l.events, &d.episodes)
	f := asObserved(d.frame)
	if f.Unaware() || f.View == nil {
		l.leaders.Title(panes.LeadersTitle, false, "unknown")
		return
	}
	panes.DrawBrokerBars(l.leaders, f)
	if l.partitions.H > 0 {
		panes.DrawWorstPartitions(l.partitions, f)
	}
}

// noteHealth goes on with the chart of the original while the screen shows a copy.
func (d *dashboard) noteHealth(before, f *model.Frame) {
	if liveFrame(before).Resets != liveFrame(f).Resets {
		d.chart = panes.HealthChart{}
	}
	d.chart.Note(liveFrame(f).Present())
	if f.Original != nil {
		d.chartOfCopy.Note(f.Present())
	}
}

func (d *dashboard) drawHealthChart(a area) {
	if d.frame.Original != nil {
		d.chartOfCopy.Draw(a, d.frame)
	} else {
		d.chart.Draw(a, d.frame)
	}
}

// drawHomeOfLogs gives the summary all the room that it needs, and the events what is left.
func (d *dashboard) drawHomeOfLogs(a area) {
	wanted := 1 + len(panes.SummaryLines(d.frame.Summary, a.W))
	if a.H-wanted < logHeight {
		d.drawView(a, &d.home)
		return
	}
	d.drawView(a.Take(wanted), &d.home)
	d.drawView(a, &d.episodes)
}

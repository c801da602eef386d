package ui

import (
	"kstate/model"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/graph"
	"kstate/ui/internal/panes"
)

// A homeLayout holds the positions of the Home tab's panes. It depends only on the screen size, so
// panes don't move when the cluster changes. A pane that doesn't fit has zero height.
//
// A wide screen has two columns:
//
//	findings   | chart
//	graphs     | leaders
//	partitions | queue
//	           | events
//
// A narrow screen has no partitions and no chart, and the other lists go below the graphs.
type homeLayout struct {
	findings   area // the cluster's problems
	graphs     area // the state diagrams of partitions and replicas
	partitions area // the partitions in the worst condition

	chart   area // the cluster's health over time
	leaders area // the number of leaders on each broker
	queue   area // the topics that are queued for deletion
	events  area // the controller's recent events

	diagrams *graph.Pair // what to draw in graphs; nil if there is room only for the count of each state
}

// Size limits for the Home tab's panes. The heights include the title row.
const (
	minFindingsHeight   = 3 // enough for the worst cause and its fix
	usualFindingsHeight = 7
	maxFindingsHeight   = 14
	minQueuePaneHeight  = 2
	minListPaneHeight   = 3

	wideScreenWidth = 116 // the screen width from which the lists are beside the graphs instead of below them
)

// layOutHome divides a among the Home tab's panes. On a wide screen, it also draws their borders.
func layOutHome(a area, withChart bool) homeLayout {
	var l homeLayout
	isWide := a.W >= wideScreenWidth

	// On a wide screen, a becomes the left column, which gets three of every eight extra cells.
	var lists area
	if isWide {
		leftWidth := graphsColumnWidth + (a.W-wideScreenWidth)/8*3
		lists = a
		a = lists.TakeLeft(leftWidth).Stack()
		lists = lists.Stack()

		// The chart may take up to a third of the right column.
		if withChart && panes.ChartHeight <= lists.H/3 {
			l.chart = lists.Take(panes.ChartHeight)
		}
	}

	diagrams, graphsHeight := homeDiagrams(a.W, a.H)
	findingsHeight := homeFindingsHeight(a.H-graphsHeight, isWide)
	l.diagrams = diagrams
	l.findings = a.Take(findingsHeight)
	l.graphs = a.Take(graphsHeight)
	if isWide {
		l.partitions = a
	} else {
		lists = a
	}

	// The leaders get up to a third of the lists' rows, and the events 70% of the rest.
	if lists.H > 3*minListPaneHeight {
		l.leaders = lists.Take(min(findingsHeight, lists.H/3))
	}
	if lists.H >= minQueuePaneHeight+minListPaneHeight {
		eventsHeight := min(lists.H*70/100, lists.H-minQueuePaneHeight)
		l.events = lists.TakeLast(eventsHeight)
	}
	l.queue = lists
	return l
}

// homeDiagrams chooses the state diagrams for a column of the given size, and returns the height of
// their pane. They squeeze the findings to their minimum only if no diagrams would fit otherwise.
func homeDiagrams(columnWidth, columnHeight int) (diagrams *graph.Pair, height int) {
	const titleHeight = 1
	room := columnHeight - minQueuePaneHeight
	diagrams = graph.AllStates.Fitting(columnWidth, room-usualFindingsHeight-titleHeight)
	if diagrams == nil {
		diagrams = graph.AllStates.Fitting(columnWidth, room-minFindingsHeight)
	}

	switch diagrams {
	case nil:
		return nil, panes.CountsHeight
	case graph.Boxed(): // only a screen that fits the largest diagrams can spare a row for their title
		return diagrams, diagrams.Height() + titleHeight
	}
	return diagrams, diagrams.Height()
}

// homeFindingsHeight returns the findings' share of the rows that the graphs leave in their column.
func homeFindingsHeight(room int, isWide bool) int {
	height := room
	if !isWide {
		// The lists share this column. They get half, unless that would cramp the findings.
		height = max(room/2, min(room-minQueuePaneHeight, usualFindingsHeight))
	}

	// Apply the maximum only if that frees enough rows for a grid of partitions.
	if height > maxFindingsHeight+panes.MinGridHeight {
		return maxFindingsHeight
	}
	return height
}

// drawHome draws the Home tab.
func (d *dashboard) drawHome(a area) {
	l := layOutHome(a, !d.frame.Mode.Replays())
	if l.chart.H > 0 {
		d.drawHealthChart(l.chart)
	}

	// The timeline, the remarks and a KRaft migration appear only at times. They take their rows from
	// the findings, so that no other pane moves.
	if d.frame.Past != nil {
		d.drawTimeline(l.findings.TakeLast(1))
	}
	remarks := canvas.CutLines(d.remarks(l.findings.W), l.findings.H-minFindingsHeight)
	l.findings.TakeLast(len(remarks)).PutLines(remarks)

	migration := panes.NewMigrationPane(d.frame, l.findings.W, a.H, d.h >= usualHeight)
	if migration.Height() <= l.findings.H-minFindingsHeight {
		migration.Draw(l.findings.TakeLast(migration.Height()))
		d.drawGraphsPane(l.graphs, l.diagrams, d.litEventText())
	} else {
		// There isn't room for both, and the Step tab shows the graphs too.
		migration.Draw(l.graphs)
	}

	d.drawView(l.findings, &d.home)
	d.drawView(l.queue, &d.deletion)
	d.drawView(l.events, &d.episodes)

	// The remaining panes need the cluster's state. On a standby, that comes from the znodes.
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

// recordHealth adds the new frame f to the health charts. While the screen shows a simulated copy of
// the cluster, the copy has its own chart, and the original's keeps recording.
func (d *dashboard) recordHealth(previous, f *model.Frame) {
	wasReset := liveFrame(previous).Resets != liveFrame(f).Resets
	if wasReset {
		d.chart = panes.HealthChart{}
	}

	d.chart.Record(liveFrame(f).Present())
	if f.Original != nil {
		d.chartOfCopy.Record(f.Present())
	}
}

func (d *dashboard) drawHealthChart(a area) {
	if d.frame.Original != nil {
		d.chartOfCopy.Draw(a, d.frame)
	} else {
		d.chart.Draw(a, d.frame)
	}
}

// drawHomeWithLogSummary draws the Home tab for a replay of Kafka's logs. Their summary gets all the
// rows that it needs, and the events get the rest.
func (d *dashboard) drawHomeWithLogSummary(a area) {
	const titleHeight = 1
	summaryHeight := titleHeight + len(panes.SummaryLines(d.frame.Summary, a.W))
	if a.H-summaryHeight < minListPaneHeight {
		d.drawView(a, &d.home)
		return
	}

	d.drawView(a.Take(summaryHeight), &d.home)
	d.drawView(a, &d.episodes)
}

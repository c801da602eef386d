package ui

import (
	"kstate/ui/internal/graph"
	"kstate/ui/internal/panes"
)

// This file lays out the Home tab on a large screen. layout_home.go has a picture.

// Sizes on a large screen. The heights include the title row, and the widths the borders.
const (
	minLargeHomeHeight = 37

	maxListsColumnWidth  = 100 // any further cells go to the findings and the events
	minWidthForTwoCharts = 80  // of the right column, to have the chart and the leaders side by side
	largeLeadersHeight   = 7
)

// How the panes share the rows.
var (
	largeFindingsShare = share{1, 2} // of the rows above and below the graphs
	largeQueueShare    = share{1, 6} // of the right column
)

func layOutLargeHome(a area, withChart bool) homeLayout {
	leftWidth := max(graphsColumnWidth(graph.Wide), a.W-maxListsColumnWidth)
	left := a.TakeLeft(leftWidth).Stack()

	graphs := homeGraphs(graph.Wide, left.H)
	findingsHeight := min(maxFindingsHeight, largeFindingsShare.of(left.H-graphs.height))

	l := homeLayout{diagrams: graphs.diagrams}
	l.findings = left.Take(findingsHeight)
	l.graphs = left.Take(graphs.height)
	l.events = left

	queueHeight := largeQueueShare.of(a.H)
	right := l.placeCharts(a, withChart)
	l.queue = right.Take(queueHeight)
	l.partitions = right
	return l
}

// placeCharts puts the health chart and the leaders at the top of a column, and returns the rest of it.
func (l *homeLayout) placeCharts(column area, withChart bool) area {
	if withChart && column.W >= minWidthForTwoCharts {
		top := column.Take(panes.ChartHeight + columnBorderHeight)
		l.chart = top.TakeLeft(top.W / 2).Stack()
		l.leaders = top.Stack()
		return column.Stack()
	}

	rest := column.Stack()
	if withChart {
		l.chart = rest.Take(panes.ChartHeight)
	}
	l.leaders = rest.Take(largeLeadersHeight)
	return rest
}

package ui

import (
	"kstate/ui/internal/graph"
	"kstate/ui/internal/panes"
)

// This file computes the sizes of the Step view's panes on a large screen, in cells. The view has two
// main columns: one with a header, the state diagrams (graphs) and a grid of replicas, and one about
// the controller's engine. Further lists go beside or below them. layout_step_large.go has a picture.

// Sizes of the columns. The widths include the borders.
const (
	graphsColumnWidth  = usualWidth + 2
	minStepColumnWidth = wideScreenWidth - graphsColumnWidth // for each of the other columns
	columnBorderHeight = 1                                   // the bottom border; a title forms the top one

	threeColumnsWidth      = 160 // the screen width from which the lists have a column
	minHeightForListsBelow = 40  // the column height from which a narrower screen has them at the bottom
	maxCallStackHeight     = 15
)

// How the panes share the rows.
var (
	mainColumnsShare = share{3, 4} // of the view, if the lists are below

	eventQueueShare = share{1, 4} // of the lists' column
	stepListShare   = share{1, 2} // of the lists' column

	callStackShare = share{4, 9} // of the engine column
	writesShare    = share{2, 3} // of the rows below the call stack

	changesShare           = share{1, 6} // of the graphs column
	gridShare              = share{1, 2} // of the rows below the diagrams
	gridAboveElectionShare = share{1, 3} // the same, if an election may need the rest
)

// A listsPlacement says where the Step view has its lists.
type listsPlacement int

const (
	listsOmitted listsPlacement = iota
	listsBeside                 // in a third column
	listsBelow                  // below the main columns, without the leaders per broker
)

// largeStepSizes holds the sizes of the panes. The last pane of each column gets the rows that are left.
type largeStepSizes struct {
	lists                 listsPlacement
	mainWidth, mainHeight int // of the two main columns together

	graphsColumn                     graphsColumnSizes
	callStackHeight, writesHeight    int // in the engine column
	eventQueueHeight, stepListHeight int // in the lists' column, if there is one
}

// graphsColumnSizes holds the heights of the panes in the graphs column.
type graphsColumnSizes struct {
	total  int // without the pane of changes
	header int
	graphs sizedGraphs
	grid   int
}

// fitsLargeStepView reports whether a has room for the two main columns.
func fitsLargeStepView(a area) bool {
	minColumnHeight := minStepHeaderHeight + graph.Flat().Height() + panes.MinGridHeight
	return a.W >= wideScreenWidth && a.H >= minColumnHeight+columnBorderHeight
}

// stepShowsChanges reports whether the Step view is open and large enough to include the Inspect
// tab's pane of changes.
func (d *dashboard) stepShowsChanges() bool {
	const minScreenHeight = 48
	return d.showsSteps() && !d.zoomed && d.w >= threeColumnsWidth && d.h >= minScreenHeight
}

func (d *dashboard) measureLargeStepView(width, height int) largeStepSizes {
	s := largeStepSizes{lists: listsOmitted, mainWidth: width, mainHeight: height - columnBorderHeight}
	switch {
	case width >= threeColumnsWidth:
		s.lists = listsBeside
		s.mainWidth = min(2*graphsColumnWidth, width-minStepColumnWidth-keyGap)
		s.eventQueueHeight = eventQueueShare.of(s.mainHeight)
		s.stepListHeight = stepListShare.of(s.mainHeight)
	case s.mainHeight >= minHeightForListsBelow:
		s.lists = listsBelow
		s.mainHeight = mainColumnsShare.of(s.mainHeight)
	}

	changesHeight := 0
	if d.stepShowsChanges() {
		changesHeight = changesShare.of(s.mainHeight)
	}
	s.graphsColumn = d.measureGraphsColumn(s.mainHeight - changesHeight)

	s.callStackHeight = min(maxCallStackHeight, callStackShare.of(s.mainHeight))
	s.writesHeight = writesShare.of(s.mainHeight - s.callStackHeight)
	return s
}

func (d *dashboard) measureGraphsColumn(height int) graphsColumnSizes {
	need := graphsFor(d.shownRequest())
	header := d.largeStepHeaderHeight(height)
	graphs := graphsAboveGrid(need, height-header)
	belowGraphs := height - header - graphs.height

	grid := gridShare.of(belowGraphs)
	if reservesElectionPane(need) {
		grid = gridAboveElectionShare.of(belowGraphs)
	}
	return graphsColumnSizes{total: height, header: header, graphs: graphs, grid: grid}
}

// graphsAboveGrid chooses diagrams that leave room for the grid in the given height. They also leave room
// for an election, but to do so they shrink no further than their smallest form.
func graphsAboveGrid(need graph.Need, height int) sizedGraphs {
	const innerWidth = graphsColumnWidth - 2 // without the borders
	room := height - panes.MinGridHeight
	if reservesElectionPane(need) {
		roomWithElection := max(room-panes.MinElectionHeight, need.Smallest().Height())
		room = min(room, roomWithElection)
	}

	graphs := fittingGraphs(need, innerWidth, room)
	canSpareTitleRow := height-graphs.height > panes.MinElectionHeight
	if graphs.hasDiagrams() && canSpareTitleRow {
		graphs.height++
	}
	return graphs
}

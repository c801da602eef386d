package ui

import "kstate/ui/internal/panes"

// On a large screen, the Step view has two main columns and some lists:
//
//	graphs column              | engine column    | lists
//	---------------------------+------------------+-------------------
//	header                     | call stack       | event queue
//	state diagrams             | ZooKeeper writes | list of steps
//	grid of replicas           | broker requests  | leaders per broker
//	election, or recent events |                  |
//	the last step's changes    |                  |
//
// This file draws the panes, with the sizes from layout_step_large_sizes.go.

func (d *dashboard) drawLargeStepView(a area, remarks []line) {
	// Measure before the remarks take their rows, so that they don't shift the panes.
	sizes := d.measureLargeStepView(a.W, a.H)
	a.TakeLast(len(remarks)).PutLines(remarks)

	mainColumns := a.Sub(0, 0, sizes.mainWidth, sizes.mainHeight+columnBorderHeight)
	switch sizes.lists {
	case listsBeside:
		d.drawListsColumn(a.Sub(mainColumns.W, 0, a.W, a.H).Stack(), sizes)
	case listsBelow:
		d.drawListsRow(a.Below(mainColumns.H))
	}

	d.drawGraphsColumn(mainColumns.TakeLeft(graphsColumnWidth).Stack(), sizes.graphsColumn)
	d.drawEngineColumn(mainColumns.Stack(), sizes)
}

func (d *dashboard) drawListsColumn(a area, sizes largeStepSizes) {
	panes.DrawEventQueue(a.Take(sizes.eventQueueHeight), d.frame)
	d.drawSteps(a.Take(sizes.stepListHeight))
	panes.DrawElectionLeaders(a, d.frame, d.election())
}

func (d *dashboard) drawListsRow(a area) {
	d.drawSteps(a.TakeLeft(graphsColumnWidth).Stack())
	panes.DrawEventQueue(a.Stack(), d.frame)
}

func (d *dashboard) drawGraphsColumn(column area, sizes graphsColumnSizes) {
	a := column.Take(sizes.total)
	d.drawStepHeader(a.Take(sizes.header))
	d.drawGraphsPane(a.Take(sizes.graphs.height), sizes.graphs.diagrams, "")
	d.drawBelowGraphs(a, sizes.grid)

	if d.stepShowsChanges() {
		d.inspector.SetFrame(d.frame)
		d.inspector.DrawChanges(column, " in Inspect (6)")
	}
}

// drawBelowGraphs draws the grid of replicas, and under it the election or else the recent events.
func (d *dashboard) drawBelowGraphs(a area, gridHeight int) {
	// The grid is the smaller pane. If even it has enough rows for an election, there is room for both.
	if gridHeight < panes.MinElectionHeight {
		d.drawElectionOrGrid(a)
		return
	}

	d.drawStepGrid(a.Take(gridHeight))
	if e := d.election(); e != nil {
		d.drawElection(a, e)
	} else {
		d.drawView(a, &d.episodes)
	}
}

func (d *dashboard) drawEngineColumn(a area, sizes largeStepSizes) {
	hasDetails := cannotOpenStep(d) == ""
	if hasDetails {
		onClick(a, open(newStepDetail))
	}

	step := d.narrator().DisplayedStep()
	panes.DrawStack(a.Take(sizes.callStackHeight), step)
	panes.DrawWrites(a.Take(sizes.writesHeight), step)
	panes.DrawSends(a, d.frame, step)
}

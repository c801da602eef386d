package ui

import (
	"kstate/ui/internal/narration"
	"kstate/ui/internal/panes"
)

// On a large screen, the Step view has two main columns and some lists:
//
//	graphs column              | engine column     | lists
//	---------------------------+-------------------+-------------------
//	header                     | call stack        | the step's reason
//	state diagrams             | ZooKeeper writes  | event queue
//	grid of replicas           | broker requests   | list of steps
//	election, or recent events |                   | leaders per broker
//	the last step's changes    |                   |
//
// If there is no room for a third column, the reason goes above the call stack, and the lists and
// the changes below the graphs column.
//
// This file draws the panes, with the sizes from layout_step_large_sizes.go.

func (d *dashboard) drawLargeStepView(a area, remarks []line) {
	// Measure before the remarks take their rows, so that they don't shift the panes.
	sizes := d.measureLargeStepView(a.W, a.H)
	a.TakeLast(len(remarks)).PutLines(remarks)

	graphsColumn := a.TakeLeft(sizes.graphs.width)
	engineColumn := a.TakeLeft(sizes.engine.width)
	d.drawGraphsColumn(graphsColumn.Take(sizes.graphs.height+columnBorderHeight).Stack(), sizes.graphs)
	d.drawEngineColumn(engineColumn.Take(sizes.engine.height+columnBorderHeight).Stack(), sizes.engine)

	switch sizes.lists {
	case listsBeside:
		d.drawListsColumn(a.Stack(), sizes.engine.height)
	case listsBelow:
		d.drawListsBelowGraphs(graphsColumn)
	}
}

func (d *dashboard) drawListsColumn(a area, height int) {
	d.drawStepReason(a.Take(reasonBesideShare.of(height)))
	panes.DrawEventQueue(a.Take(eventQueueShare.of(height)), d.frame)
	d.drawSteps(a.Take(stepListShare.of(height)))
	panes.DrawElectionLeaders(a, d.frame, d.election())
}

func (d *dashboard) drawListsBelowGraphs(a area) {
	d.drawSteps(a.TakeLeft(stepListInRowShare.of(a.W)).Stack())

	a = a.Stack()
	if d.stepShowsChanges() {
		d.drawStepChanges(a.Take(a.H - eventQueueBelowHeight))
	}
	panes.DrawEventQueue(a, d.frame)
}

func (d *dashboard) drawStepChanges(a area) {
	d.inspector.SetFrame(d.frame)
	d.inspector.DrawChanges(a, " in Inspect (6)")
}

func (d *dashboard) drawGraphsColumn(column area, sizes graphsColumnSizes) {
	a := column.Take(sizes.height - sizes.changes)
	d.drawStepHeader(a.Take(sizes.header))
	d.drawGraphsPane(a.Take(sizes.graphs.height), sizes.graphs.diagrams, "")
	d.drawBelowGraphs(a, sizes.grid)

	if sizes.changes > 0 {
		d.drawStepChanges(column)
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

func (d *dashboard) drawEngineColumn(a area, sizes engineColumnSizes) {
	hasDetails := cannotOpenStep(d) == ""
	if hasDetails {
		onClick(a, open(newStepDetail))
	}

	step := d.narrator().DisplayedStep()
	if sizes.reason > 0 {
		d.drawStepReason(a.Take(sizes.reason))
	}
	panes.DrawStack(a.Take(sizes.callStack), step)
	panes.DrawWrites(a.Take(sizes.writes), d.frame, step)
	panes.DrawSends(a, d.frame, step)
}

// drawStepReason draws the start of the Why view for the displayed step. A click opens the rest.
func (d *dashboard) drawStepReason(a area) {
	narrator := d.narrator()

	// An outdated step will be dropped, so the reasons for it no longer hold.
	var paragraphs []narration.Paragraph
	if d.frame.Pause.Outdated == nil {
		paragraphs = narrator.Why()
	}

	panes.DrawStepReason(a, narrator.DisplayedStep(), paragraphs)
	onClick(a, (*dashboard).explain)
}

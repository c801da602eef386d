package ui

import (
	"kstate/ui/internal/graph"
	"kstate/ui/internal/panes"
)

// On a small screen, the Step view has a single column:
//
//	header
//	state diagrams, perhaps with the leaders per broker beside them
//	grid of replicas, election or list of steps: one or two of these
//	remarks
//	a row that sums up the step's call stack, writes and requests

// smallStepSizes holds the heights of the panes. Those below the diagrams get the rows that are left.
type smallStepSizes struct {
	header  int
	graphs  sizedGraphs
	summary int // 0 if the other panes need the row
}

func (d *dashboard) measureSmallStepView(width, height int) smallStepSizes {
	var s smallStepSizes
	essentialHeight := panes.RequestHeight + panes.CountsHeight + panes.MinElectionHeight
	if height > essentialHeight {
		s.summary = 1
	}
	s.header = d.smallStepHeaderHeight(height - s.summary)

	need := graphsFor(d.shownRequest())
	graphsAndGrid := height - s.summary - s.header
	if reservesElectionPane(need) {
		graphsAndGrid -= panes.MinElectionHeight
	}

	// If no diagrams fit together with the grid, the smallest ones may take the grid's rows.
	s.graphs = fittingGraphs(need, width, graphsAndGrid-panes.MinGridHeight)
	if !s.graphs.hasDiagrams() {
		s.graphs = fittingGraphs(need, width, min(graphsAndGrid, need.Smallest().Height()))
	}
	return s
}

func (d *dashboard) drawSmallStepView(a area, remarks []line) {
	sizes := d.measureSmallStepView(a.W, a.H)

	if sizes.summary > 0 {
		row := a.TakeLast(sizes.summary).Indented()
		row.PutLine(0, panes.StepSummaryLine(d.frame, d.narrator().DisplayedStep(), row.W))
	}
	d.drawStepHeader(a.Take(sizes.header))
	a.TakeLast(len(remarks)).PutLines(remarks)
	d.drawSmallGraphs(a.Take(sizes.graphs.height), sizes.graphs.diagrams)
	d.drawBelowSmallGraphs(a)
}

// drawSmallGraphs draws the diagrams. If they need at most half of the width, the leaders per broker go
// beside them.
func (d *dashboard) drawSmallGraphs(a area, diagrams *graph.Pair) {
	if diagrams != nil && diagrams.Width() <= a.W/2 {
		beside := a.Sub(diagrams.Width()+1, 0, a.W, a.H)
		panes.DrawElectionLeaders(beside, d.frame, d.election())
		a.W = diagrams.Width()
	}
	d.drawGraphs(a, diagrams)
}

// drawBelowSmallGraphs fills the rest of the single column with one or two panes.
func (d *dashboard) drawBelowSmallGraphs(a area) {
	const shortGridHeight = panes.MinGridHeight - 1
	halfHeight := a.H / 2

	e := d.election()
	switch {
	case e != nil && e.Count() > 1 && d.isElecting(e):
		// An election for several partitions needs all the rows.
		d.drawElection(a, e)
	case e != nil && a.H >= panes.MinElectionHeight+shortGridHeight:
		d.drawElection(a.TakeLast(max(panes.MinElectionHeight, halfHeight)), e)
		d.drawStepGrid(a)
	case halfHeight >= panes.MinElectionHeight:
		// The list of steps takes the place of an election.
		d.drawSteps(a.TakeLast(halfHeight))
		d.drawStepGrid(a)
	default:
		d.drawElectionOrGrid(a)
	}
}

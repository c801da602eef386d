package ui

import (
	"kstate/ui/internal/graph"
	"kstate/ui/internal/panes"
)

// On a small screen, the Step view has a single column:
//
//	header
//	state diagrams
//	a row with the leaders per broker, if the job is about leaders
//	grid of replicas, election or list of steps: one or two of these
//	remarks
//	a row that sums up the step's call stack, writes and requests

// smallStepSizes holds the heights of the panes. Those below the diagrams get the rows that are left.
type smallStepSizes struct {
	header  int
	graphs  sizedGraphs
	summary int // 0 if the other panes need the row
}

func (d *dashboard) measureSmallStepView(height int) smallStepSizes {
	var s smallStepSizes
	essentialHeight := panes.JobHeight + panes.CountsHeight + panes.MinElectionHeight
	if height > essentialHeight {
		s.summary = 1
	}
	s.header = d.smallStepHeaderHeight(height - s.summary)

	s.graphs = stepGraphs(d.drawing(), graphsFor(d.shownJob()), height-s.summary-s.header)
	return s
}

func (d *dashboard) drawSmallStepView(a area, remarks []line) {
	sizes := d.measureSmallStepView(a.H)

	if sizes.summary > 0 {
		row := a.TakeLast(sizes.summary).Indented()
		row.PutLine(0, panes.StepSummaryLine(d.frame, d.narrator().DisplayedStep(), row.W))
	}
	d.drawStepHeader(a.Take(sizes.header))
	a.TakeLast(len(remarks)).PutLines(remarks)
	d.drawGraphs(a.Take(sizes.graphs.height), sizes.graphs.diagrams)

	if graphsFor(d.shownJob()) == graph.PartitionsOnly && a.H > panes.MinElectionHeight {
		panes.DrawElectionLeadersRow(a.Take(1), d.frame, d.election())
	}
	d.drawBelowSmallGraphs(a)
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

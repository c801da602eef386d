package ui

import "kstate/ui/internal/graph"

// leastGrid is a header and three partitions.
const leastGrid = 4

// leastList is a title, one partition, and the count of the others.
const leastList = 3

// emptyQueueHeight is its title.
const emptyQueueHeight = 1

// farBelow is the number of rows between the graphs and the sentences from which they no longer read as one.
const farBelow = 10

// drawStepView shows an election or the deletion queue above the graphs, and below them the replicas and the steps in
// sentences. On a tall screen the sentences come first. A wide screen lists the steps on the right.
func (d *dashboard) drawStepView(a area) {
	f := d.frame
	spare := a.h - narrationHeight - leastGrid - graph.Tiny().Height()
	topics, details := max(1, spare/5), 1
	if d.view == &d.deletion {
		topics, details = max(3, a.h/3), deletionDetails
	} else if spare > graph.Large().Height() {
		details = deletionDetails
	}
	queue := d.deletion.height(f, topics, details)
	if e := d.election(); e != nil && d.view == &d.graphs {
		d.drawElection(&a, e, a.h-narrationHeight-countsHeight)
		if queue == emptyQueueHeight || a.h-queue < narrationHeight+countsHeight {
			queue = 0
		}
	}
	if queue == emptyQueueHeight && d.view == &d.graphs && f.At != nil && d.pace.isStill(f) && d.following.Topic() == "" {
		queue = 0 // something else is being stepped
	}
	if queue > 0 {
		d.drawView(a.take(min(queue, a.h-narrationHeight-countsHeight)), &d.deletion)
	}

	room := a.h - narrationHeight
	grid := leastGrid
	if d.following.Topic() == "" {
		grid = 0
	}
	g, graphs := graphsBeside(a.w, room-grid)
	if g == nil {
		g, graphs = graphsBeside(a.w, room)
	}
	tall := room-graphs >= farBelow
	if !tall {
		d.drawNarration(a.takeLast(narrationHeight))
		if room > graphs+grid {
			a.takeLast(1).fill(0, 0, a.w, border, "─")
		}
	}
	beside := g != nil && a.w > g.Width()+narrowSide
	if beside {
		var side area
		a, side = a.split(g.Width() + 1)
		d.drawStepsAndDetails(side)
	}
	d.drawView(a.take(graphs), &d.graphs)
	if tall {
		a.take(1).fill(0, 0, a.w, border, "─")
		d.drawNarration(a.take(narrationHeight))
	}
	d.drawBelowGraphs(a, beside)
}

// drawBelowGraphs shows the followed topic's replicas, and the steps if they are not beside the graphs.
func (d *dashboard) drawBelowGraphs(a area, stepsBeside bool) {
	f := d.frame
	t, inferred := d.following.States(f, d.following.Topic())
	switch {
	case a.h < 2 || f.Unaware():
		return
	case t != nil && !stepsBeside && a.h > t.PartitionCount()+2+logHeight:
		drawTopicGrid(a.take(t.PartitionCount()+2), f, t, inferred)
	case t != nil:
		drawTopicGrid(a, f, t, inferred)
		return
	case stepsBeside && d.following.Topic() != "": // it is gone
		return
	case stepsBeside && a.h < leastList && f.Cluster().PartitionCount() > 1:
		return
	case stepsBeside && d.election() != nil && d.election().Count() > 1:
		d.drawChoiceList(a, d.election())
		return
	case stepsBeside:
		drawWorstPartitions(a, f)
		return
	}
	d.drawSteps(a)
}

// drawStepsAndDetails lists the steps. Below them comes the next one in full, or while there is none the events.
func (d *dashboard) drawStepsAndDetails(a area) {
	if a.h < 2*effectsHeight+logHeight {
		d.drawSteps(a)
		return
	}
	d.drawSteps(a.take(min(a.h*3/5, graph.Large().Height()))) // at most down to the sentences
	f := d.frame
	if f.At == nil || !d.pace.isStill(f) {
		d.drawView(a, &d.episodes)
		return
	}
	d.drawNextStep(a)
}

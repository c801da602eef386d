package ui

import (
	"kstate/ui/internal/graph"
	"kstate/ui/internal/story"
)

// leastGrid is a header and three partitions.
const leastGrid = 4

// farBelow is the number of rows between the graphs and the sentences from which they no longer read as one.
const farBelow = 16

// mostStepRows keeps the panes of the Step view together on a very tall screen. The events get the rest.
const mostStepRows = 48

// graphsFor are the graphs that a request needs; it may be nil.
func graphsFor(r *story.Request) graph.Need {
	if r == nil {
		return graph.AllStates
	}
	switch r.Kind {
	case story.Elects, story.MovesLeaders:
		return graph.PartitionsOnly
	case story.BrokerKilled, story.BrokerFails, story.BrokerShutsDown, story.BrokerStarts, story.ChangesISRs:
		return graph.NoDeletion
	}
	return graph.AllStates
}

// request is the one that heads the Step view; nil if the deletion queue does, or the history shows none.
func (d *dashboard) request() *story.Request {
	if d.showsQueue() {
		return nil
	}
	return d.following.Request(d.frame)
}

// showsQueue tells that the deletion queue heads the Step view.
func (d *dashboard) showsQueue() bool {
	f := d.frame
	if d.view == &d.deletion || d.following.FollowsDeletion(f) {
		return true
	}
	r := d.following.Request(f)
	return (r == nil || r.Kind == story.OtherWork) && d.deletion.count(f) > 0
}

// drawStepView shows a request or the deletion queue above the graphs, and below them the replicas and the steps in
// sentences. A wide screen lists the steps on the right.
//
// The places of the graphs follow from the size of the area and the kind of the request alone, so that they hold still
// from its first step to its last. Whatever comes and goes takes its rows from the panes below them.
func (d *dashboard) drawStepView(a area, remarks []line) {
	eventsBelow := a.H >= mostStepRows+2*logHeight
	if eventsBelow {
		d.drawView(a.TakeLast(a.H-mostStepRows), &d.episodes)
	}
	r := d.request()
	room := a.H - narrationHeight
	head, need, below := requestHeight, graphsFor(r), leastGrid
	if d.showsQueue() {
		head = d.queueHeight(room)
	}
	if need != graph.AllStates {
		below += leastElection
	}
	g, graphs := graphsBeside(need, a.W, room-head-below)
	if g == nil {
		g, graphs = graphsBeside(need, a.W, min(room-head-(below-leastGrid), need.Smallest().Height())) // without the grid
	}
	if d.showsQueue() {
		d.drawView(a.Take(head), &d.deletion)
	} else {
		d.drawRequest(a.Take(head), r)
	}

	tall := room-head-graphs >= farBelow+below
	if !tall {
		d.drawNarration(a.TakeLast(narrationHeight))
	}
	a.TakeLast(len(remarks)).PutLines(remarks)
	if !tall && a.H > graphs+below+1 {
		a.TakeLast(1).Fill(0, 0, a.W, border, "─")
	}
	beside := g != nil && a.W > max(g.Width(), usualWidth)+narrowSide
	if beside {
		var side area
		a, side = a.Split(max(g.Width(), usualWidth) + 1)
		d.drawBesideGraphs(side, need, !eventsBelow)
	}
	middle := a.Take(graphs)
	if g != nil && !beside && middle.W >= 2*g.Width() {
		d.drawLeaderBars(middle.Sub(g.Width()+1, 0, middle.W, middle.H))
		middle.W = g.Width()
	}
	d.drawGraphs(middle, g)
	if tall {
		a.Take(1).Fill(0, 0, a.W, border, "─")
		d.drawNarration(a.Take(narrationHeight))
	}
	d.drawBelowGraphs(a, r, beside)
}

// queueHeight is that of the deletion queue, if it shares room rows with the graphs and the grid.
func (d *dashboard) queueHeight(room int) int {
	const topicAndStages = 3 // with the title
	spare := room - leastGrid - graph.Flat().Height()
	h := topicAndStages + max(0, spare/5-1)
	if d.view == &d.deletion {
		h = d.deletion.height(d.frame, max(3, room/3), deletionDetails)
	} else if spare > graph.Boxed().Height() {
		h += deletionDetails - 1
	}
	return min(h, room-countsHeight)
}

// drawBelowGraphs shows the replicas of the followed topic or of the request, which may be nil, and its election. If
// rows are left, the steps get them, unless they are beside the graphs.
func (d *dashboard) drawBelowGraphs(a area, r *story.Request, stepsBeside bool) {
	f := d.frame
	if f.Unaware() {
		return
	}
	if e := d.election(); e != nil && d.view == &d.graphs {
		h := min(electionHeight(f, e), max(leastElection, a.H-leastGrid))
		switch {
		case a.H-h >= leastGrid-1:
			a.H = min(a.H, h+d.gridHeight(r)) // it stays near the grid
			d.drawElection(a.TakeLast(h), e, r)
		case r == nil || r.Kind == story.Elects || e.Stage(f) < story.Told: // only one of them fits
			d.drawElection(a.TakeLast(a.H), e, r)
		}
	}
	t, inferred := d.following.States(f, d.following.Topic())
	switch {
	case a.H < 2:
	case t != nil && !stepsBeside && a.H > t.PartitionCount()+2+logHeight:
		drawTopicGrid(a.Take(t.PartitionCount()+2), f, t, inferred)
		d.drawSteps(a)
	case t != nil:
		drawTopicGrid(a, f, t, inferred)
	case d.following.Topic() == "" && r != nil && len(r.Partitions) > 0:
		drawRequestGrid(a, f, r, d.election())
	case d.following.Topic() == "" && (stepsBeside || graphsFor(r) != graph.AllStates):
		drawWorstPartitions(a, f)
	case !stepsBeside:
		d.drawSteps(a)
	}
}

// gridHeight is what the replicas below the graphs need, with a row between them and the next pane. r may be nil.
func (d *dashboard) gridHeight(r *story.Request) int {
	rows := d.frame.Cluster().PartitionCount()
	if t, _ := d.following.States(d.frame, d.following.Topic()); t != nil {
		rows = t.PartitionCount()
	} else if r != nil && len(r.Partitions) > 0 {
		rows = len(r.Partitions)
	}
	return rows + listChrome + 1
}

// drawBesideGraphs lists the steps. Below them are the leaders if the request moves those, or else the events.
func (d *dashboard) drawBesideGraphs(a area, need graph.Need, withEvents bool) {
	switch {
	case need != graph.AllStates && !d.frame.Unaware():
		d.drawLeaderBars(a.TakeLast(min(len(d.frame.Brokers)+1, a.H/2)))
	case withEvents && a.H >= 4*logHeight && !d.pace.isStill(d.frame):
		d.drawView(a.TakeLast(a.H*2/5), &d.episodes)
	}
	d.drawSteps(a)
}

package ui

import (
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/facts"
	"kstate/ui/internal/graph"
	"kstate/ui/internal/panes"
	"kstate/ui/internal/story"
)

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

// Column widths for the Step view, including borders.
const (
	graphsColumn = usualWidth + 2
	sideColumn   = sideBySide - graphsColumn // the least of the others
	threeColumns = 160                       // the width of the screen from which the lists have a column
)

// leastHead is the queue's title, a topic and its stages.
const leastHead = 3

// drawStepView shows a request or the deletion queue, the graphs, the replicas, the engine, and the steps in sentences.
// The remarks come and go, so they take their rows from the lowest panes.
func (d *dashboard) drawStepView(a area, remarks []line) {
	sentences := a.TakeLast(narrationHeight)
	if a.W >= sideBySide && a.H > leastHead+graph.Flat().Height()+panes.LeastGrid {
		d.drawStepColumns(a, remarks)
	} else {
		d.drawSmallStepView(a, remarks)
	}
	d.drawNarration(sentences)
}

// drawStepColumns gives each pane a place that follows from the size of the area, and the graphs that are needed.
func (d *dashboard) drawStepColumns(a area, remarks []line) {
	const listsBelowFrom = 40
	h := a.H - 1 // without the lower border
	a.TakeLast(len(remarks)).PutLines(remarks)
	switch {
	case a.W >= threeColumns:
		lists := a
		a = lists.TakeLeft(min(2*graphsColumn, a.W-sideColumn-keyGap))
		lists = lists.Stack()
		panes.DrawEventQueue(lists.Take(h/4), d.frame)
		d.drawSteps(lists.Take(h / 2))
		panes.DrawLeaderBars(lists, d.frame, d.election())
	case h >= listsBelowFrom:
		lists := a
		h = h * 3 / 4
		a = lists.Take(h + 1)
		d.drawSteps(lists.TakeLeft(graphsColumn).Stack())
		panes.DrawEventQueue(lists.Stack(), d.frame)
	}
	left := a.TakeLeft(graphsColumn).Stack()
	if d.stepShowsChanges() {
		above := h - h/6
		d.drawGraphsColumn(left.Take(above), above)
		d.inspector.SetFrame(d.frame)
		d.inspector.DrawChanges(left, " in Inspect (6)")
	} else {
		d.drawGraphsColumn(left, h)
	}

	a = a.Stack()
	if noStep(d) == "" {
		onClick(a, open(newStepDetail))
	}
	step := d.narrator().Step()
	const maxStack = 15
	stack := min(maxStack, h*4/9)
	panes.DrawStack(a.Take(stack), step)
	panes.DrawWrites(a.Take((h-stack)*2/3), step)
	panes.DrawSends(a, d.frame, step)
}

// stepShowsChanges reports whether the Step view is open, and large enough for the pane of changes from Inspect.
func (d *dashboard) stepShowsChanges() bool {
	const leastHeight = 48
	return d.showsSteps() && !d.zoomed && d.w >= threeColumns && d.h >= leastHeight
}

// drawGraphsColumn has h rows if there are no remarks. Its panes hold still for all steps of a request.
func (d *dashboard) drawGraphsColumn(a area, h int) {
	head := leastHead
	if h >= leastHead+deletionDetails+graph.Boxed().Height()+panes.LeastGrid+panes.LeastElection {
		head += deletionDetails - 1
	}
	if d.view == &d.deletion {
		head = max(head, d.queueHeight(h))
	}
	need := graphsFor(d.request())
	room := h - head - panes.LeastGrid
	mayElect := need != graph.AllStates
	if mayElect {
		room = min(room, max(need.Smallest().Height(), h-head-panes.LeastElection-panes.LeastGrid))
	}
	pair, graphs := fittingGraphs(need, a.W, room)
	if pair != nil && h-head-graphs > panes.LeastElection { // for a title
		graphs++
	}
	d.drawStepHead(a.Take(head))
	d.drawGraphsPane(a.Take(graphs), pair, "")
	rest := h - head - graphs
	grid := rest / 2
	least := 2 * panes.LeastElection
	if mayElect {
		grid = rest / 3
		least = 3 * panes.LeastElection
	}
	if rest < least {
		d.drawElectionOrGrid(a)
		return
	}
	d.drawStepGrid(a.Take(grid))
	if e := d.election(); e != nil {
		d.drawElection(a, e, d.request())
	} else {
		d.drawView(a, &d.episodes)
	}
}

// drawSmallStepView has one row for the engine. It draws only the states that the kind of the request needs, so the
// graphs hold still from its first step to its last.
func (d *dashboard) drawSmallStepView(a area, remarks []line) {
	if a.H > panes.RequestHeight+panes.CountsHeight+panes.LeastElection {
		a.TakeLast(1).Sub(1, 0, a.W, 1).PutLine(0, panes.EngineLine(d.frame, d.narrator().Step(), a.W-1))
	}
	head := panes.RequestHeight
	need := graphsFor(d.request())
	election := 0
	if d.showsQueue() {
		head = d.queueHeight(a.H)
	}
	if need != graph.AllStates {
		election = panes.LeastElection
	}
	pair, graphs := fittingGraphs(need, a.W, a.H-head-election-panes.LeastGrid)
	if pair == nil { // without the grid
		pair, graphs = fittingGraphs(need, a.W, min(a.H-head-election, need.Smallest().Height()))
	}
	d.drawStepHead(a.Take(head))
	a.TakeLast(len(remarks)).PutLines(remarks)
	middle := a.Take(graphs)
	if pair != nil && middle.W >= 2*pair.Width() {
		panes.DrawLeaderBars(middle.Sub(pair.Width()+1, 0, middle.W, middle.H), d.frame, d.election())
		middle.W = pair.Width()
	}
	d.drawGraphs(middle, pair)
	switch e := d.election(); {
	case e != nil && e.Count() > 1 && d.isElecting(e):
		d.drawElection(a, e, d.request())
	case e != nil && a.H >= panes.LeastElection+panes.LeastGrid-1:
		d.drawElection(a.TakeLast(max(panes.LeastElection, a.H/2)), e, d.request())
		d.drawStepGrid(a)
	case a.H >= 2*panes.LeastElection:
		d.drawSteps(a.TakeLast(a.H / 2))
		d.drawStepGrid(a)
	default:
		d.drawElectionOrGrid(a)
	}
}

// fittingGraphs returns the largest drawings that fit, and their height; nil if there is room only for the counts.
func fittingGraphs(need graph.Need, w, h int) (*graph.Pair, int) {
	if pair := need.Fitting(w, h); pair != nil {
		return pair, pair.Height()
	}
	return nil, panes.CountsHeight
}

func (d *dashboard) drawStepHead(a area) {
	if d.showsQueue() {
		d.drawView(a, &d.deletion)
	} else {
		panes.DrawRequest(a, d.frame, &d.following, d.request(), d.clock)
	}
}

// queueHeight is that of the deletion queue, if it shares room rows with the graphs and the grid.
func (d *dashboard) queueHeight(room int) int {
	spare := room - panes.LeastGrid - graph.Flat().Height()
	h := leastHead + max(0, spare/5-1)
	if d.view == &d.deletion {
		h = d.deletion.height(d.frame, max(3, room/3), deletionDetails)
	} else if spare > graph.Boxed().Height() {
		h += deletionDetails - 1
	}
	return min(h, room-panes.CountsHeight)
}

// isElecting reports whether the request has not yet turned from an election to other work.
func (d *dashboard) isElecting(e *story.Election) bool {
	r := d.request()
	return r == nil || r.Kind == story.Elects || e.Stage(d.frame) < story.Told
}

// drawElectionOrGrid is for an area that is too low for both.
func (d *dashboard) drawElectionOrGrid(a area) {
	if e := d.election(); e != nil && d.isElecting(e) {
		d.drawElection(a, e, d.request())
	} else {
		d.drawStepGrid(a)
	}
}

// drawStepGrid shows the replicas of the followed topic, or of the request.
func (d *dashboard) drawStepGrid(a area) {
	f := d.frame
	r := d.request()
	topic := d.following.Topic()
	t := f.Cluster().Topic(topic)
	failed := d.narrator().FailedReplicas()
	switch {
	case a.H < listChrome:
	case f.Unaware():
		a.Title(panes.GridTitle, false, "unknown")
	case f.Cluster().KnowsTopic(topic) && facts.ReplicaCount(t) > 0:
		panes.DrawTopicGrid(a, f, t, failed...)
	case topic != "":
		a = a.Title(panes.GridTitle, false, "")
		text := "The topic has no replicas."
		if d.w < sideBySide { // there is no pane for the writes
			text += d.narrator().Step().DeletedZnodes()
		}
		a.PutLines(canvas.CutLines(panes.NoteLines(text, a.W), a.H))
	case r != nil && len(r.Partitions) > 0:
		panes.DrawRequestGrid(a, f, r, d.election(), failed...)
	default:
		panes.DrawWorstPartitions(a, f, failed...)
	}
}

// drawElection lets a click list the election's partitions.
func (d *dashboard) drawElection(a area, e *story.Election, r *story.Request) {
	panes.DrawElection(a, d.frame, e, r)
	if d.listsElection() {
		onClick(a, open(newChoices))
	}
}

package ui

import (
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/facts"
	"kstate/ui/internal/graph"
	"kstate/ui/internal/panes"
	"kstate/ui/internal/story"
)

// This file lays out the Step view, in which the operator follows the controller one step at a time.
// The view is about one request, which is a piece of work such as an election or a broker's failure.
// A large screen looks like this:
//
//	header: the request or the deletion queue | call stack       | event queue
//	graphs: the state diagrams                | ZooKeeper writes | list of steps
//	grid of replicas                          | broker requests  | leaders per broker
//	election, or recent events                |                  |
//	narration: the last and the next step in sentences
//
// Smaller screens leave out panes from the right and from the bottom. Sizes depend on the screen and
// on the kind of request, so that the panes stay in place from its first step to its last.

// graphsFor returns which parts of the state diagrams are needed to follow r, which may be nil.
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

// reservesElectionPane reports whether to keep rows free for an election. That is the case for requests
// about leaders or brokers, which are the ones for which graphsFor leaves out some states.
func reservesElectionPane(need graph.Need) bool { return need != graph.AllStates }

// shownRequest returns the request in the Step view's header. It returns nil if the header shows the
// deletion queue, or if the history has no request.
func (d *dashboard) shownRequest() *story.Request {
	if d.showsDeletionQueue() {
		return nil
	}
	return d.following.Request(d.frame)
}

// showsDeletionQueue reports whether the Step view's header shows the deletion queue instead of a request.
func (d *dashboard) showsDeletionQueue() bool {
	f := d.frame
	if d.view == &d.deletion || d.following.FollowsDeletion(f) {
		return true
	}

	r := d.following.Request(f)
	hasNotableRequest := r != nil && r.Kind != story.OtherWork
	return !hasNotableRequest && d.deletion.count(f) > 0
}

// Widths in the Step view, including borders.
const (
	graphsColumnWidth  = usualWidth + 2                      // the first column
	minStepColumnWidth = wideScreenWidth - graphsColumnWidth // each of the other columns
	threeColumnsWidth  = 160                                 // the screen width from which there is a third column
)

// Heights of the Step view's header.
const (
	minStepHeaderHeight = 3 // the deletion queue's title, one topic and that topic's stages
	// stepHeaderDetailRows is what the header gains if it shows a deletion's other details too.
	stepHeaderDetailRows = maxDeletionDetails - 1
)

// drawStepView draws the Step view. The remarks are messages that appear only at times, so they take
// their rows from the lowest panes.
func (d *dashboard) drawStepView(a area, remarks []line) {
	narration := a.TakeLast(narrationHeight)
	minColumnHeight := minStepHeaderHeight + graph.Flat().Height() + panes.MinGridHeight
	if a.W >= wideScreenWidth && a.H > minColumnHeight {
		d.drawLargeStepView(a, remarks)
	} else {
		d.drawSmallStepView(a, remarks)
	}
	d.drawNarration(narration)
}

// drawLargeStepView draws the Step view in two or three columns.
func (d *dashboard) drawLargeStepView(a area, remarks []line) {
	const (
		bottomBorder           = 1
		minHeightForListsBelow = 40
	)

	// Measure before the remarks take their rows, so that they don't shift the panes.
	height := a.H - bottomBorder
	a.TakeLast(len(remarks)).PutLines(remarks)

	// The lists get a third column on a very wide screen, or the lowest quarter of a tall one.
	switch {
	case a.W >= threeColumnsWidth:
		lists := a
		a = lists.TakeLeft(min(2*graphsColumnWidth, a.W-minStepColumnWidth-keyGap))
		d.drawListsColumn(lists.Stack(), height)
	case height >= minHeightForListsBelow:
		lists := a
		height = height * 3 / 4
		a = lists.Take(height + bottomBorder)
		d.drawSteps(lists.TakeLeft(graphsColumnWidth).Stack())
		panes.DrawEventQueue(lists.Stack(), d.frame)
	}

	// On the largest screens, the lowest sixth of the first column lists what the last step changed.
	firstColumn := a.TakeLeft(graphsColumnWidth).Stack()
	if d.stepShowsChanges() {
		changesHeight := height / 6
		d.drawGraphsColumn(firstColumn.Take(height-changesHeight), height-changesHeight)
		d.inspector.SetFrame(d.frame)
		d.inspector.DrawChanges(firstColumn, " in Inspect (6)")
	} else {
		d.drawGraphsColumn(firstColumn, height)
	}

	d.drawEngineColumn(a.Stack(), height)
}

// stepShowsChanges reports whether the Step view is open and large enough to include the Inspect
// tab's pane of changes.
func (d *dashboard) stepShowsChanges() bool {
	const minScreenHeight = 48
	return d.showsSteps() && !d.zoomed && d.w >= threeColumnsWidth && d.h >= minScreenHeight
}

// drawListsColumn draws the third column. In this and the other columns, height is what a's height
// would be without remarks.
func (d *dashboard) drawListsColumn(a area, height int) {
	queueHeight := height / 4
	stepsHeight := height / 2
	panes.DrawEventQueue(a.Take(queueHeight), d.frame)
	d.drawSteps(a.Take(stepsHeight))
	panes.DrawElectionLeaders(a, d.frame, d.election())
}

// drawEngineColumn draws the second column, with the step's call stack, writes and broker requests.
func (d *dashboard) drawEngineColumn(a area, height int) {
	hasDetails := cannotOpenStep(d) == ""
	if hasDetails {
		onClick(a, open(newStepDetail))
	}

	// The call stack gets just under half of the rows, and the writes two thirds of the rest.
	const maxStackHeight = 15
	stackHeight := min(maxStackHeight, height*4/9)
	writesHeight := (height - stackHeight) * 2 / 3

	step := d.narrator().DisplayedStep()
	panes.DrawStack(a.Take(stackHeight), step)
	panes.DrawWrites(a.Take(writesHeight), step)
	panes.DrawSends(a, d.frame, step)
}

// drawGraphsColumn draws the first column: the header, the graphs and the panes below them.
func (d *dashboard) drawGraphsColumn(a area, height int) {
	headerHeight := d.columnHeaderHeight(height)
	belowHeader := height - headerHeight

	// The graphs leave room for the grid. They also leave room for an election, but to do so they
	// shrink no further than their smallest form.
	need := graphsFor(d.shownRequest())
	mayElect := reservesElectionPane(need)
	room := belowHeader - panes.MinGridHeight
	if mayElect {
		room = min(room, max(need.Smallest().Height(), room-panes.MinElectionHeight))
	}
	diagrams, graphsHeight := fittingGraphs(need, a.W, room)
	if diagrams != nil && belowHeader-graphsHeight > panes.MinElectionHeight {
		graphsHeight++ // there is a row to spare for a title
	}

	d.drawStepHeader(a.Take(headerHeight))
	d.drawGraphsPane(a.Take(graphsHeight), diagrams, "")
	d.drawBelowGraphs(a, belowHeader-graphsHeight, mayElect)
}

// columnHeaderHeight returns the height of the header in a first column of the given height.
func (d *dashboard) columnHeaderHeight(columnHeight int) int {
	height := minStepHeaderHeight

	// Add rows for a deletion's details if the largest graphs, a grid and an election still fit.
	otherPanes := graph.Boxed().Height() + panes.MinGridHeight + panes.MinElectionHeight
	if columnHeight >= minStepHeaderHeight+maxDeletionDetails+otherPanes {
		height += stepHeaderDetailRows
	}

	if d.view == &d.deletion {
		height = max(height, d.deletionQueueHeight(columnHeight))
	}
	return height
}

// drawBelowGraphs draws the grid of replicas, and under it the election or else the recent events.
func (d *dashboard) drawBelowGraphs(a area, height int, mayElect bool) {
	// The grid gets half of the rows, or a third if an election may need the rest.
	gridHeight := height / 2
	if mayElect {
		gridHeight = height / 3
	}
	// Split the rows only if even the smaller pane gets as many as an election needs.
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

// drawSmallStepView draws the Step view in a single column.
func (d *dashboard) drawSmallStepView(a area, remarks []line) {
	// One row sums up the panes of the second column, if the essential panes leave room for it.
	essentialHeight := panes.RequestHeight + panes.CountsHeight + panes.MinElectionHeight
	if a.H > essentialHeight {
		row := a.TakeLast(1).Indented()
		row.PutLine(0, panes.StepSummaryLine(d.frame, d.narrator().DisplayedStep(), row.W))
	}

	need := graphsFor(d.shownRequest())
	headerHeight := panes.RequestHeight
	if d.showsDeletionQueue() {
		headerHeight = d.deletionQueueHeight(a.H)
	}

	// If no graphs fit together with the grid, the smallest ones may take the grid's rows.
	room := a.H - headerHeight
	if reservesElectionPane(need) {
		room -= panes.MinElectionHeight
	}
	diagrams, graphsHeight := fittingGraphs(need, a.W, room-panes.MinGridHeight)
	if diagrams == nil {
		diagrams, graphsHeight = fittingGraphs(need, a.W, min(room, need.Smallest().Height()))
	}

	d.drawStepHeader(a.Take(headerHeight))
	a.TakeLast(len(remarks)).PutLines(remarks)

	// If the graphs need at most half of the width, the leaders per broker go beside them.
	graphsArea := a.Take(graphsHeight)
	if diagrams != nil && diagrams.Width() <= graphsArea.W/2 {
		beside := graphsArea.Sub(diagrams.Width()+1, 0, graphsArea.W, graphsArea.H)
		panes.DrawElectionLeaders(beside, d.frame, d.election())
		graphsArea.W = diagrams.Width()
	}
	d.drawGraphs(graphsArea, diagrams)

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

// fittingGraphs returns the largest state diagrams that fit in the given size, and their height. If
// none fit, it returns nil and the height of the counts that are drawn instead.
func fittingGraphs(need graph.Need, width, height int) (*graph.Pair, int) {
	if diagrams := need.Fitting(width, height); diagrams != nil {
		return diagrams, diagrams.Height()
	}
	return nil, panes.CountsHeight
}

func (d *dashboard) drawStepHeader(a area) {
	if d.showsDeletionQueue() {
		d.drawView(a, &d.deletion)
	} else {
		panes.DrawRequest(a, d.frame, &d.following, d.shownRequest(), d.formatTime)
	}
}

// deletionQueueHeight returns the queue's share of a column that also holds the graphs and the grid.
func (d *dashboard) deletionQueueHeight(columnHeight int) int {
	maxHeight := columnHeight - panes.CountsHeight

	// While the queue has the focus, its topics may fill a third of the column.
	if d.view == &d.deletion {
		const minTopicRows = 3
		topicRows := max(minTopicRows, columnHeight/3)
		return min(d.deletion.height(d.frame, topicRows, maxDeletionDetails), maxHeight)
	}

	// Otherwise it lists one topic for every five spare rows. The minimum already includes one topic.
	const spareRowsPerTopic = 5
	spareRows := columnHeight - panes.MinGridHeight - graph.Flat().Height()
	extraTopics := max(0, spareRows/spareRowsPerTopic-1)
	height := minStepHeaderHeight + extraTopics
	if spareRows > graph.Boxed().Height() {
		height += stepHeaderDetailRows
	}
	return min(height, maxHeight)
}

// isElecting reports whether e is still the main subject of the view. It stops being so when the brokers
// have been told the result and the request, if it is more than an election, turns to other work.
func (d *dashboard) isElecting(e *story.Election) bool {
	r := d.shownRequest()
	return r == nil || r.Kind == story.Elects || e.Stage(d.frame) < story.BrokersNotified
}

// drawElectionOrGrid fills an area that has too few rows for both the election and the grid.
func (d *dashboard) drawElectionOrGrid(a area) {
	if e := d.election(); e != nil && d.isElecting(e) {
		d.drawElection(a, e)
	} else {
		d.drawStepGrid(a)
	}
}

// drawStepGrid draws a grid of the replicas that matter most: those of the topic that the view
// follows, or else those of the request, or else those of the cluster's worst partitions.
func (d *dashboard) drawStepGrid(a area) {
	f := d.frame
	request := d.shownRequest()
	topicName := d.following.Topic()
	topic := f.Cluster().Topic(topicName)
	failed := d.narrator().FailedReplicas()

	switch {
	case a.H < listChrome:
		// There isn't even room for the title and the column headings.
	case f.Unaware():
		a.Title(panes.GridTitle, false, "unknown")
	case f.Cluster().KnowsTopic(topicName) && facts.ReplicaCount(topic) > 0:
		panes.DrawTopicGrid(a, f, topic, failed...)
	case topicName != "":
		a = a.Title(panes.GridTitle, false, "")
		text := "The topic has no replicas."
		if d.w < wideScreenWidth { // a narrow screen has no pane for the writes
			text += d.narrator().DisplayedStep().DeletedZnodesText()
		}
		a.PutLines(canvas.CutLines(panes.NoteLines(text, a.W), a.H))
	case request != nil && len(request.Partitions) > 0:
		panes.DrawRequestGrid(a, f, request, d.election(), failed...)
	default:
		panes.DrawWorstPartitions(a, f, failed...)
	}
}

// drawElection draws an election. If it covers several partitions, a click lists them.
func (d *dashboard) drawElection(a area, e *story.Election) {
	panes.DrawElection(a, d.frame, e, d.shownRequest())
	if d.listsElection() {
		onClick(a, open(newElectionPartitionsMenu))
	}
}

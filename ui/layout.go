package ui

import (
	"fmt"
	"slices"
	"strings"

	"kstate/model"
	"kstate/ui/internal/graph"
	"kstate/ui/internal/inspect"
	"kstate/ui/internal/panes"
)

const (
	minWidth, minHeight = 60, 16
	usualWidth          = 80 // of a terminal that nobody has enlarged
	usualHeight         = 24
	tallest             = 100 // more rows than any screen has
	hintRowFrom         = 40  // the height from which a demo's hint has a row of its own
	viewHeight          = usualHeight - 4

	narrowPane = minWidth // below this width, the entries of a pane take several rows

	// The pane beside the topics grows from narrowSide to wideSide, once the list has wideList columns.
	narrowSide = 43
	wideSide   = 56
	wideList   = 132
)

func (d *dashboard) tooSmall() bool { return d.w < minWidth || d.h < minHeight }

// isLow reports whether the views need every row.
func (d *dashboard) isLow() bool { return d.h <= usualHeight+4 }

// render draws the whole screen.
func (d *dashboard) render() {
	d.canvas.Reset(max(d.w, 0), max(d.h, 0))
	d.front = area{}
	d.noteDrawnStop()
	a := d.canvas.All()
	if d.tooSmall() {
		d.drawTooSmall(a)
		return
	}
	if !d.hasFrame() {
		a.Put(1, 0, faint, "Waiting for data from the cluster. Press q to quit.")
		d.drawNotice(a.Sub(1, a.H-2, a.W, 1))
	} else {
		d.drawFrame(a.Sub(0, 0, a.W, a.H-1))
	}
	d.drawFooter(a.Sub(0, a.H-1, a.W, 1))
	for _, g := range d.dialogs.all() {
		if w, _ := g.size(d); w == wholeScreen || g == d.dialogs.top() { // a box on a box is hard to read
			drawDialog(a, d, g)
		}
	}
}

func (d *dashboard) drawTooSmall(a area) {
	lines := []string{"Terminal too small.", fmt.Sprintf("kstate needs %dx%d,", minWidth, minHeight), fmt.Sprintf("but has %dx%d.", a.W, a.H), "Only q works."}
	if q, ok := d.dialogs.top().(*quitQuestion); ok {
		q.guard.markDrawn()
		lines = []string{"Quit? y or n"}
	}
	for y, s := range lines {
		a.Put(0, y, plain, s)
	}
}

// drawFrame draws the views between the rows that are always there.
func (d *dashboard) drawFrame(a area) {
	d.drawTabs(a.Take(1))
	header := a.Take(1)
	d.drawStatus(header)
	if d.frame.Scenario != nil {
		panes.DrawBanner(&a, d.frame)
	}
	if hint := d.demoHint(); hint != nil && d.hintCoversAddress() {
		row := header.Sub(len(" LAB  "), 0, a.W, 1)
		row.Clear()
		row.PutLine(0, hint)
	} else if hint != nil {
		a.Take(1).PutLine(0, hint)
	}
	status := a.TakeLast(1)
	if !d.narratesSteps() || !d.isLow() { // there, these views need every row
		d.drawStrip(a.Take(1))
	}
	switch {
	case d.frame.Progress != nil: // of half a cluster, every count and state would be wrong
		a.Put(1, 1, faint, "Loading cluster state…")
	case d.showsInspect():
		d.drawInspect(a)
	case d.zoomed:
		d.drawBody(a)
	case d.showsSteps():
		d.drawStepView(d.drawMigration(a), d.heldStepLines(a.W))
	case d.view == &d.home && !panes.ShowsSummary(d.frame):
		d.drawHome(a)
	default:
		d.drawBody(a)
	}
	d.drawRunStatus(status)
}

// hintCoversAddress reports whether a demo's hint saves a row. On their own ZooKeeper, users look at the znodes meanwhile.
func (d *dashboard) hintCoversAddress() bool {
	_, coversHintRow := d.dialogs.top().(*election)
	return d.isLow() || coversHintRow || (d.h < hintRowFrom && !strings.Contains(d.frame.Address, model.LabChrootPrefix))
}

// remarks are the rows that come and go: about the held step, and what the counts of the health strip rest on.
func (d *dashboard) remarks(w int) []line {
	return slices.Concat(d.heldStepLines(w), panes.NoKafkaLines(d.frame, w), panes.AssumptionLines(d.frame, w))
}

// drawBody shows the remarks, the view, and others around it as far as there is room.
func (d *dashboard) drawBody(a area) {
	remarks := d.remarks(a.W)
	a.Take(len(remarks)).PutLines(remarks)
	if d.frame.Past != nil && !d.showsSteps() {
		d.drawTimeline(a.TakeLast(1))
	}
	switch {
	case d.view == &d.why:
		d.describeStep()
		d.drawView(a.Stack(), d.view)
	case d.zoomed && d.view == &d.graphs:
		d.drawZoomedGraphs(a)
	case d.zoomed:
		d.drawView(framed(a), d.view)
	case d.view == &d.home:
		d.drawHomeOfLogs(framed(a))
	case d.view == &d.topics:
		d.drawTopics(a)
	case d.view == &d.partitions:
		a = framed(a)
		d.drawView(a, d.view)
		d.drawDetailsBelow(&a, len(d.partitions.visible)+listChrome+1)
	case d.view == &d.brokers:
		d.drawBrokers(framed(a))
	case d.view == &d.episodes:
		d.drawEvents(framed(a))
	default:
		d.drawView(framed(a), d.view)
	}
}

// hasRoomForFrames reports whether an area that ends at the right edge gets frames, as Home and Step do at that width.
func hasRoomForFrames(a area) bool { return a.X+a.W >= sideBySide && a.H > listChrome }

// framed returns the room for panes that lie above each other. Each takes its rows, and begins with its title.
func framed(a area) area {
	if hasRoomForFrames(a) {
		return a.Stack()
	}
	return a
}

// framedColumns is framed for two columns, of which the left one has the width w.
func framedColumns(a area, w int) (left, right area) {
	if !hasRoomForFrames(a) {
		return a.Split(w)
	}
	left = a.TakeLeft(w)
	return left.Stack(), a.Stack()
}

// drawZoomedGraphs prefers larger graphs to a frame. The last row explains the selected state or edge.
func (d *dashboard) drawZoomedGraphs(a area) {
	meaning := a.TakeLast(1).Indented()
	if d.graphs.hasSelection() {
		meaning.PutLine(0, d.graphs.selected.Meaning())
	}

	const borders = 2
	pair := graph.AllStates.Fitting(a.W, a.H)
	if hasRoomForFrames(a) && pair != nil && pair.Height()+borders <= a.H {
		d.drawGraphsPane(framed(a), pair, "")
	} else {
		d.drawGraphs(a, pair)
	}
}

// drawTopics shows the replicas of the selected topic below a short list, or beside a long one.
func (d *dashboard) drawTopics(a area) {
	var grid area
	switch n := d.frame.Cluster().TopicCount + listChrome + 1; {
	case n+panes.LeastGrid <= a.H:
		grid = framed(a)
		a = grid.Take(n)
	case a.W >= roomy+wideSide:
		side := min(max(a.W-wideList, narrowSide), wideSide)
		a, grid = framedColumns(a, a.W-side-1)
	default:
		a = framed(a)
	}
	d.drawView(a, &d.topics)
	if t, ok := d.topics.current(d.frame); ok && grid.H > 0 && t.View == d.frame.View {
		d.drawDetailsBelow(&grid, max(panes.LeastGrid, t.PartitionCount()+listChrome))
		panes.DrawTopicGrid(grid, d.frame, t.Topic)
	}
}

// drawBrokers shows a migration above the list, and the requests and ZooKeeper's servers below it.
func (d *dashboard) drawBrokers(a area) {
	a = d.drawMigration(a)
	a = panes.DrawEnsemble(a, d.frame.Connection.Ensemble)
	n := len(d.frame.Brokers) + listChrome + 1
	if !d.frame.Mode.Beside() && a.H >= 2*n {
		d.drawDetailsBelow(&a, 2*n)
		d.drawView(a.TakeLast(a.H-n), &d.requests)
	} else {
		d.drawDetailsBelow(&a, n)
	}
	d.drawView(a, &d.brokers)
}

// drawDetailsBelow takes the rows that a list does not need for the details of the selected row, if they are enough.
func (d *dashboard) drawDetailsBelow(a *area, needed int) {
	const leastDetails = 6
	if s := d.chosen(); s.Kind != model.NoSubject && a.H-needed >= leastDetails && !d.frame.Unaware() {
		details := a.TakeLast(a.H - needed)
		inspect.DrawSubject(details, d.frame, s)
		onClick(details, (*dashboard).inspect)
	}
}

// drawEvents shows the entries of the selected event below a list that leaves half of the area blank.
func (d *dashboard) drawEvents(a area) {
	const rowsPerEvent = 2 // most take one or two
	fitsInHalf := a.H/2 > max(effectsHeight, rowsPerEvent*d.frame.History.Episodes.Len())
	if e, ok := d.episodes.current(d.frame); ok && fitsInHalf {
		d.drawEntries(a.TakeLast(a.H/2), e)
	}
	d.drawView(a, &d.episodes)
}

func (d *dashboard) drawView(a area, v view) {
	if a.H == 0 {
		return
	}
	if v == d.view {
		d.front = a
	}
	a.Place(v)
	onClick(a, func(d *dashboard) { d.activate(v) })
	if seen := asObserved(d.frame); v == &d.deletion && seen != d.frame {
		v.draw(a, seen, d.view == v)
	} else if why := d.unknown(v); why != "" {
		d.drawUnknown(a, v, why)
	} else {
		v.draw(a, d.frame, d.view == v)
	}
}

// drawMigration shows a migration above the brokers or the graphs, and returns the rest of the area.
func (d *dashboard) drawMigration(a area) area {
	least, belongs := map[view]int{&d.brokers: logHeight, &d.graphs: graph.Flat().Height() + narrationHeight}[d.view]
	if p := panes.NewMigrationPane(d.frame, a.W, a.H, d.h >= usualHeight); belongs && !d.zoomed && a.H-p.Height() >= least {
		p.Draw(a.Take(p.Height()))
	}
	return a
}

package ui

import "fmt"

const (
	minWidth, minHeight = 60, 16
	chromeRows          = 4 // status, tabs, next step, keys

	minGraphsWidth  = 80
	minGraphsHeight = 24 // with a scenario's goal above them

	tallest   = 100 // more rows than any screen has
	sideWidth = 50  // least width of the pane beside the graphs
	// viewHeight is what a view has at 80x24. A larger screen never gives it less.
	viewHeight      = minGraphsHeight - chromeRows
	attentionHeight = 7 // least height of the findings on Home
	logHeight       = 3 // least height of the log there
)

func (d *dashboard) tooSmall() bool { return d.w < minWidth || d.h < minHeight }

// render draws the whole screen.
func (d *dashboard) render() {
	d.canvas.reset(max(d.w, 0), max(d.h, 0))
	a := d.canvas.all()
	if d.tooSmall() {
		d.drawTooSmall(a)
		return
	}
	if d.frame == nil {
		a.put(1, 0, faint, "Waiting for data from the cluster. Press q to quit.")
	} else {
		d.drawTabs(a.sub(0, 0, a.w, 1))
		d.drawStatus(a.sub(0, 1, a.w, 1))
		body := a.sub(0, 2, a.w, a.h-chromeRows)
		if d.frame.Scenario != nil {
			drawBanner(a.sub(0, 2, a.w, 1), d.frame)
			body = body.below(1)
		}
		if d.view != &d.graphs || body.h != smallGraphs.height() { // or the graphs need every row
			d.drawStrip(body.sub(0, 0, a.w, 1))
			body = body.below(1)
		}
		if d.frame.Past != nil && (d.view != &d.graphs || body.h != smallGraphs.height()) {
			body = body.sub(0, 0, body.w, body.h-1)
			d.drawTimeline(a.sub(0, a.h-3, a.w, 1))
		}
		d.drawBody(body)
		d.drawStepRow(a.sub(0, a.h-2, a.w, 1))
	}
	d.drawFooter(a.sub(0, a.h-1, a.w, 1))
	if g := d.topDialog(); g != nil {
		drawDialog(a, d, g)
	}
}

func (d *dashboard) drawTooSmall(a area) {
	lines := []string{"Terminal too small.", fmt.Sprintf("kstate needs %dx%d,", minWidth, minHeight), fmt.Sprintf("this is %dx%d.", a.w, a.h), "Only q works."}
	if d.quitting() {
		lines = []string{"Quit? y or n"}
	}
	for y, s := range lines {
		a.put(0, y, plain, s)
	}
}

// drawBody shows the view, and others around it as far as there is room.
func (d *dashboard) drawBody(a area) {
	a = d.drawMigration(a)
	g := smallGraphs // the findings beside them need the room more
	if a.w > largeGraphs.width()+minGraphsWidth {
		g = largeGraphs
	}
	top := g.height()
	wide := a.w >= largeGraphs.width()+2+sideWidth && a.h >= top+logHeight
	switch {
	case d.zoomed:
		d.drawView(a, d.view)
	case d.view == &d.graphs:
		d.drawStepping(a, wide)
	case d.view == &d.home && !wide:
		d.drawHome(a)
	case d.view == &d.home:
		d.drawOverview(a, g)
		d.drawHomeLists(a.below(top))
	default:
		d.drawView(a, d.view)
	}
}

// split draws a line behind w columns, and returns both sides.
func (a area) split(w int) (left, right area) {
	for y := range a.h {
		a.put(w, y, border, "│")
	}
	return a.sub(0, 0, w, a.h), a.sub(w+1, 0, a.w-w-1, a.h)
}

// drawOverview shows the graphs, and the findings beside them.
func (d *dashboard) drawOverview(a area, g *graphPair) {
	left, right := a.sub(0, 0, a.w, g.height()).split(g.width())
	d.drawView(left, &d.graphs)
	d.drawView(right, &d.home)
}

// drawHome shows the findings, the graphs and the log one below the other.
func (d *dashboard) drawHome(a area) {
	graphs := 0
	switch {
	case a.w < minGraphsWidth:
	case a.h >= smallGraphs.height()+2*attentionHeight+logHeight:
		graphs = smallGraphs.height()
	case a.h >= tinyGraphs.height()+attentionHeight+logHeight-d.timelineRows():
		graphs = tinyGraphs.height()
	}
	log := max(logHeight, (a.h-graphs)/3)
	d.drawView(a.sub(0, 0, a.w, a.h-graphs-log), &d.home)
	if graphs > 0 {
		d.drawView(a.sub(0, a.h-graphs-log, a.w, graphs), &d.graphs)
	}
	d.drawView(a.below(a.h-log), &d.episodes)
}

// drawHomeLists shows the log, and beside it the replica map, the brokers and any deletions.
func (d *dashboard) drawHomeLists(a area) {
	if a.h < viewHeight {
		d.drawView(a, &d.episodes)
		return
	}
	const nameWidth, brokerWidth = 20, 3
	left, right := a.split(min(max(minWidth, nameWidth+brokerWidth*len(d.frame.Brokers)), a.w/2))
	d.drawView(right, &d.episodes)
	brokers, deletion := min(len(d.frame.Brokers)+2, a.h/3), 0
	if clusterOf(d.frame).TopicsToBeDeleted.Len() > 0 {
		deletion = a.h / 3
		d.drawView(left.below(a.h-deletion), &d.deletion)
	}
	d.drawView(left.sub(0, 0, left.w, a.h-brokers-deletion), &d.replicas)
	d.drawView(left.sub(0, a.h-brokers-deletion, left.w, brokers), &d.brokers)
}

// drawStepping shows the graphs with the records below, and on a wide screen the deletions and the
// requests beside them.
func (d *dashboard) drawStepping(a area, wide bool) {
	if g := graphsFor(a); g != nil && a.h > g.height()+logHeight {
		d.drawView(a.below(g.height()), &d.log)
		a = a.sub(0, 0, a.w, g.height())
	}
	if wide {
		var side area
		a, side = a.split(largeGraphs.width() + 1)
		d.drawView(side.sub(0, 0, side.w, side.h/2), &d.deletion)
		d.drawView(side.below(side.h/2), &d.requests)
	}
	d.drawView(a, &d.graphs)
}

func (d *dashboard) drawView(a area, v view) {
	if a.c.drawing = v; v == d.view {
		a.c.front = a
	}
	a.onRow(false, func() {})
	if why := d.unknown(v); why != "" {
		d.drawUnknown(a, v, why)
	} else {
		v.draw(a, d.frame, d.view == v)
	}
	a.c.drawing = nil
}

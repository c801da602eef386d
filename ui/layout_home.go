package ui

import "kstate/ui/internal/graph"

const (
	attentionHeight = 6 // least height of the findings, if there are that many
	logHeight       = 3 // least height of the events
)

// drawHome shows what needs attention, the graphs, the deletion queue, and what just happened. Partitions
// and brokers get the room that is left.
func (d *dashboard) drawHome(a area) {
	if showsSummary(d.frame) {
		d.drawHomeOfLogs(a)
		return
	}
	if a.w > graph.Large().Width()+wideSide && a.h >= graph.Large().Height()+attentionHeight {
		d.drawWideHome(a)
		return
	}
	queue, wanted, log := d.queueOnHome(a.h/6), d.home.height(d.frame, a.w), logHeight
	rest := a.h - queue - wanted
	if a.h > usualHeight { // there is room for many findings, and the graphs
		rest = max(rest, graph.Tiny().Height())
	} else if d.motion.isActive() && a.h >= 3*graph.NoDeletion.Smallest().Height() { // a burst has the most findings while it lasts
		rest = max(rest, graph.NoDeletion.Smallest().Height())
	}
	if welcomes(d.frame) && rest-log < graph.Small().Height() { // boxes matter more
		log = 0
	}
	need := graph.AllStates
	elects := queue <= 1 && graphsFor(d.following.Request(d.frame)) != graph.AllStates
	if rest < graph.Tiny().Height() || elects && rest-log < graph.Small().Height() { // the tiny ones lack the way back to Online
		need = graph.NoDeletion
	}
	if rest-log < need.Smallest().Height() {
		log = 0
	}
	g, graphs := graphsBeside(need, a.w, rest-log)
	if g == nil && rest >= countsHeight+logHeight {
		log = logHeight
	}
	findings := min(wanted, a.h-queue-graphs-log)
	if welcomes(d.frame) && findings == wanted && a.h-queue-graphs-findings == 1 { // its last row is mostly empty, and the events need two
		findings--
	}
	d.drawView(a.take(findings), &d.home)
	middle := a.take(graphs)
	if g != nil && a.w > max(g.Width(), usualWidth)+narrowSide {
		var side area
		middle, side = middle.split(g.Width() + 1)
		d.drawBrokersAndPartitions(side)
	}
	d.drawGraphs(middle, g)
	d.drawView(a.take(queue), &d.deletion)
	if a.h > 1 {
		d.drawView(a, &d.episodes)
	}
}

// queueOnHome is the height of the deletion queue. On a small screen, an empty one gives way.
func (d *dashboard) queueOnHome(topics int) int {
	h := d.deletion.height(d.frame, max(topics, 1), 0)
	if h == 1 && d.h <= usualHeight {
		return 0
	}
	return h
}

func (d *dashboard) drawWideHome(a area) {
	left, right := a.split(graph.Large().Width() + 1)
	d.drawGraphs(left.take(graph.Large().Height()), graph.Large())
	d.drawView(left.take(d.queueOnHome(left.h/4)), &d.deletion)
	d.drawBrokersAndPartitions(left)
	findings := max(attentionHeight, min(d.home.height(d.frame, right.w), right.h*2/3))
	if welcomes(d.frame) && right.w < welcomeWidth { // each demo takes several rows
		findings = graph.Large().Height()
	}
	d.drawView(right.take(findings), &d.home)
	d.drawView(right, &d.episodes)
}

func (d *dashboard) drawBrokersAndPartitions(a area) {
	f := d.frame
	if f.Unaware() || f.View == nil {
		return
	}
	brokers := 1 + (len(f.Brokers)+barColumns(a.w)-1)/barColumns(a.w)
	if barColumns(a.w) > 1 && len(f.Brokers) <= a.h/4 {
		brokers = 1 + len(f.Brokers)
	}
	if names := len("PARTITION") * 2; a.w >= names+3*len(f.Brokers) {
		brokers = min(brokers, max(a.h/2+1, a.h-f.View.PartitionCount()-2))
	}
	drawBrokerBars(a.take(brokers), f)
	if a.h > logHeight {
		drawWorstPartitions(a, f)
	}
}

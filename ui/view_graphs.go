package ui

import (
	"slices"

	"kstate/internal/query"
	"kstate/model"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/graph"
	"kstate/ui/internal/narration"
	"kstate/ui/internal/panes"
	"kstate/ui/internal/story"
)

// litEvent returns the last event that has moved a partition or replica, with its edges. Home lights those while the
// controller runs. It is nil if there is none, or if the graphs show single steps.
func (d *dashboard) litEvent() (e *model.Episode, moves story.Phase) {
	f := d.frame
	if d.showsSteps() || d.pace.IsStill(f) || f.Past != nil {
		return nil, moves
	}
	return story.LastMoves(f.History.Episodes)
}

// atFullSpeed reports whether the screen shows a running controller that is not in slow motion.
func (d *dashboard) atFullSpeed() bool {
	return !d.pace.IsStill(d.frame) && d.frame.Past == nil && d.frame.Pace == 0
}

// litEventText says whose counts are on the edges.
func (d *dashboard) litEventText() string {
	if e, _ := d.litEvent(); e != nil {
		return "━ " + d.clock(e.At) + " " + narration.EpisodeTitle(e)
	}
	return ""
}

// shownStory is the one that the graphs show; nil if they are not on the screen. Home has the whole cluster.
func (d *dashboard) shownStory() *story.Story {
	switch {
	case d.view == &d.home:
		return &d.following.Cluster
	case d.showsSteps():
		return d.following.Story()
	}
	return nil
}

// drawGraphs draws a pair of graphs, or with nil only the counts. They light the edges of the steps that the rows Last
// and Next name.
func (d *dashboard) drawGraphs(a area, pair *graph.Pair) {
	f, s := d.frame, d.shownStory()
	out := &panes.Scene{Of: s.Topic, View: f.Cluster(), Census: d.following.Census(f, s.Topic)}
	if s.Topic == "" {
		out.Remark = panes.PartitionRemark(f.Cluster())
	}
	still := d.pace.IsStill(f)
	event, moves := d.litEvent()
	switch running := d.motion.current(); {
	case event != nil:
		out.Light(&moves, lastEdge)
	case s.Topic != "" && d.following.FollowsDeletion(f) && d.atFullSpeed():
		out.Light(new(s.AllMoves()), lastEdge)
	case running != nil && !still && !d.narrator().SumsUp:
		out.Light(&running.Phase, lastEdge)
	case still || d.showsSteps() || f.Past != nil:
		out.Light(new(d.narrator().LastPhase(s)), lastEdge)
	}
	if still || f.Past != nil {
		out.Light(new(d.narrator().Retries(s.Topic)), lastEdge)
	}
	switch {
	case still && s.Topic == "":
		out.Light(&d.narrator().NextStep().Moves, nextEdge)
	case still:
		out.Light(&d.narrator().NextStep().TopicMoves, nextEdge)
	case f.Pace > 0:
		out.Light(new(d.narrator().NextPhaseOf(s)), nextEdge)
	}
	d.motion.apply(out)
	d.graphs.scene, d.graphs.pair = out, pair
	d.drawView(a, &d.graphs)
}

// moveInGraphs moves the cursor among the states and edges that are in use. Zoomed graphs offer all of them instead.
func (d *dashboard) moveInGraphs(m canvas.Movement) {
	// Which edges are lit is decided while drawing, and keys can arrive faster than the screen is drawn.
	d.render()

	if g := &d.graphs; g.scene != nil {
		g.selected = g.scene.MovedInUse(g.selected, m, g.pair)
	}
}

// drawGraphsPane centres the graphs, below a title if the area has a row for it.
func (d *dashboard) drawGraphsPane(a area, pair *graph.Pair, info string) {
	if pair != nil && a.H > pair.Height() {
		a = a.Title("State machines", false, info)
	}
	if pair != nil {
		a = a.Sub((a.W-pair.Width())/2, 0, a.W, a.H)
	}
	d.drawGraphs(a, pair)
}

// listMembers lists what is in a state now, or the transitions that have taken an edge: those of one topic, or of all.
func (d *dashboard) listMembers(x panes.GraphItem, topic string) {
	name, wanted := x.From.String(), func(t string) bool { return topic == "" || t == topic }
	if !x.IsState() {
		name = x.From.Noun() + "s " + graph.EdgeText(graph.Edge(x))
	}
	if topic != "" {
		name += " in " + topic
	}
	switch {
	case !x.IsState():
		d.goTo(&d.records, d.records.narrow(scopeOf(name, func(r recordRow) bool {
			t, _ := graph.TransitionOf(r.Step)
			return t.Edge == graph.Edge(x) && !t.Refused && wanted(t.Subject.Topic)
		})))
	case x.From.Replica == model.NoReplicaState:
		d.goTo(&d.partitions, d.partitions.narrow(scopeOf(name, func(p query.Partition) bool { return p.State == x.From.Partition && wanted(p.Name.Topic) })))
	default:
		d.goTo(&d.replicas, d.replicas.narrow(scopeOf("with "+name, func(p query.Partition) bool {
			return wanted(p.Name.Topic) && slices.ContainsFunc(p.Replicas, func(r model.ReplicaStatus) bool { return r.State == x.From.Replica })
		})))
	}
}

// scopeOf is a scope that a row itself decides.
func scopeOf[R any](name string, in func(R) bool) *scope[R] {
	return &scope[R]{name, func(*model.Frame) func(R) bool { return in }}
}

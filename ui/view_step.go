package ui

import (
	"cmp"
	"slices"

	"kstate/model"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/graph"
	"kstate/ui/internal/narration"
	"kstate/ui/internal/panes"
	"kstate/ui/internal/story"
	"kstate/ui/internal/words"
)

// graphs is the view that shows the partition and replica state diagrams. It is the part of the
// Step tab that has keyboard focus. The surrounding panes are laid out in layout_step.go.
type graphs struct {
	*story.Following
	selected panes.GraphItem

	// What to draw, see dashboard.drawGraphs.
	scene *panes.Scene
	pair  *graph.Pair
}

func (g *graphs) keys() []binding {
	return append(stepKeys(debuggerKey),
		binding{Binding: bind("details", "enter"), does: "show the step in full, or list what is in the selected state or edge", footer: viewing,
			label: graphsEnterLabel, disabled: noStep, run: graphsEnter},
		binding{Binding: bind("states", "down", "j"), does: "select the next state or edge and show what it means", shownAs: "↑↓", footer: changing, run: move(canvas.MoveDown)})
}

func (g *graphs) hasSelection() bool { return g.selected != panes.GraphItem{} }

func graphsEnterLabel(d *dashboard) string {
	if d.graphs.hasSelection() {
		return "list them"
	}
	if d.offersNextDemo() {
		return "next demo"
	}
	return "details"
}

func graphsEnter(d *dashboard) {
	switch {
	case d.graphs.hasSelection():
		d.listMembers(d.graphs.selected, d.following.Topic())
	case d.offersNextDemo():
		d.startDemo(d.demo.demo + 1)
	default:
		open(newStepDetail)(d)
	}
}

// listsElection reports whether the election on the screen has several partitions to choose from.
func (d *dashboard) listsElection() bool {
	e := d.election()
	return e != nil && e.Count() > 1 && d.view == &d.graphs && !d.offersNextDemo()
}

func noStep(d *dashboard) string {
	if d.frame.At == nil && d.narrator().Step().Total == 0 && !d.graphs.hasSelection() && !d.offersNextDemo() && !d.listsElection() {
		return "there is no next step: the controller is idle"
	}
	return ""
}

func (g *graphs) move(_ *model.Frame, m canvas.Movement) { g.selected = g.selected.Moved(m) }

func (g *graphs) chosen(f *model.Frame) model.Subject {
	if e := g.Election(f); e != nil && g.Topic() == "" && f.Cluster().KnowsTopic(e.Selected.Topic) {
		return model.PartitionAsSubject(e.Selected.TopicPartition)
	}
	if !f.Cluster().KnowsTopic(g.Topic()) {
		return model.Subject{}
	}
	return words.TopicSubject(g.Topic())
}

// draw lets the mouse select a state or an edge at the first click, and list its members at the second.
func (g *graphs) draw(a area, f *model.Frame, focused bool) {
	topic := g.scene.Of
	g.scene.Draw(a, g.pair, func(item panes.GraphItem, parts []area) {
		chosen := focused && item == g.selected
		choose := func() {
			g.selected = item
			if topic != g.Topic() {
				g.Follow(f, topic, true)
			}
		}
		for _, part := range parts {
			onRow(part, chosen, choose)
			if chosen {
				part.Select(0)
			}
		}
	})
}

var followTopicKey = binding{Binding: bind("follow", "J"), does: "follow the selected topic in the Step view; in Step, follow the next " +
	"topic in the deletion queue",
	disabled: nothingToFollow, run: (*dashboard).followTopic}

// topicToFollow is the selected one, or the next one in the queue.
func (d *dashboard) topicToFollow() string {
	if topic := d.chosen().Topic; topic != "" && d.view != &d.graphs {
		return topic
	}
	queue := &d.frame.Cluster().TopicsToBeDeleted
	next, _ := queue.After(d.following.Topic())
	first, _ := queue.After("")
	return cmp.Or(next, first)
}

func nothingToFollow(d *dashboard) string {
	if d.topicToFollow() == "" {
		return "select a topic first; press 2 to list them"
	}
	return ""
}

func (d *dashboard) followTopic() {
	d.following.Follow(d.frame, d.topicToFollow(), true)
	d.show(&d.graphs)
}

// followCursor follows the topic that is selected in the queue.
func (d *dashboard) followCursor() {
	if topic := d.deletion.chosen(d.frame).Topic; topic != "" && topic != d.following.Topic() {
		d.following.Follow(d.frame, topic, true)
	}
}

// leavesTopic tells that esc turns from the followed topic to the whole cluster.
func (d *dashboard) leavesTopic() bool {
	return d.view == &d.graphs && d.following.Topic() != "" && !d.graphs.hasSelection() && !d.zoomed
}

// election is the one that the Step view shows, or nil.
func (d *dashboard) election() *story.Election { return d.following.Election(d.frame) }

// newChoices lists the partitions of the election by outcome. The Step view then explains the one that is chosen.
func newChoices(d *dashboard) dialog {
	const noteWidth = len("  leader 1001 → 1002")
	e, names := d.election(), min(menuWidth, d.w-frameWidth)-itemIndent-noteWidth
	m := &menu{name: "Partitions in this election", yes: "explain", looks: true}
	for _, effect := range panes.ListedOutcomes {
		list := slices.Clone(e.Choices[effect])
		if len(list) == 0 {
			continue
		}
		heading := panes.OutcomeText(e, effect, e.Tally[effect])
		if len(list) < e.Tally[effect] {
			heading += "; showing the first " + itoa(len(list)) + "; see the log (v) for the rest"
		}
		m.head(heading)
		slices.SortStableFunc(list, func(a, b story.Choice) int { return model.InternalLast(a.Topic, b.Topic) })
		for _, c := range list {
			m.items = append(m.items, menuItem{text: words.ShortPartition(d.frame.Cluster(), c.TopicPartition, names), note: narration.LeaderChange(c),
				do: outcome{close: d.dialogs.len() + 1, then: func(*dashboard) { e.Selected = c }}})
		}
	}
	return m
}

package ui

import (
	"slices"

	"kstate/model"
)

// view is something that the screen can show: a list, a picture, a log. To add one, write
// its type in a file of its own (view_brokers.go is a good example) and add a row to tabTable.
// Then run go test ./ui -update, which rewrites docs/keys.md and the frames in testdata.
type view interface {
	// draw fills the area. The focused view has the keyboard.
	draw(a area, f *model.Frame, focused bool)
	// move moves the cursor, or scrolls.
	move(f *model.Frame, m movement)
	// chosen is what the cursor is on. Keys such as enter, w and D act on it.
	chosen(f *model.Frame) model.Subject
	// keys are those that work only in this view, or do something else here.
	keys() []binding
}

// tab is a view with its key and its names.
type tab struct {
	key, name string
	short     string // the name on a narrow screen
	does      string // for the help
	view      view
}

// tabTable lists the views in the order of their tabs. A view that other code needs
// to reach is a field of the dashboard; others can be created here.
func tabTable(d *dashboard) []tab {
	return []tab{
		{"1", "Home", "Home", "what needs attention, the graphs, and what just happened", &d.home},
		{"2", "Topics", "Topics", "all topics", &d.topics},
		{"3", "Partitions", "Parts", "all partitions", &d.partitions},
		{"4", "Brokers", "Brokers", "all brokers", &d.brokers},
		{"5", "Deletion", "Delete", "the topics that are being deleted, and what they wait for", &d.deletion},
		{"6", "Requests", "Reqs", "the requests to each broker, and the open request batch", &d.requests},
		{"7", "Log", "Log", "what happened: each cause with its effects", &d.episodes},
		{"8", "Inspector", "Inspect", "what the controller remembers, the znodes, and what the next step writes", &d.inspector},
		{"9", "Map", "Map", "the replica map: each partition on each broker", &d.replicas},
		{"0", "Graphs", "Graphs", "both state graphs, with counts and the next transition", &d.graphs},
	}
}

// tabNames returns the names of the views so that all fit into w columns: in full,
// short, or cut.
func (d *dashboard) tabNames(w int) []string {
	names := make([]string, len(d.tabs))
	over := -1 - w
	for i, t := range d.tabs {
		names[i] = t.name
		over += len(t.key) + len(t.name) + 1
	}
	for most := 7; most > 0; most-- {
		for i, t := range slices.Backward(d.tabs) {
			if short := t.short[:min(most, len(t.short))]; over > 0 {
				over, names[i] = over-len(names[i])+len(short), short
			}
		}
	}
	return names
}

// drawTabs shows the views and their keys.
func (d *dashboard) drawTabs(a area) {
	x, gap := 0, 0
	if a.w > roomy+len(d.tabs) {
		gap = 1
	}
	for i, name := range d.tabNames(a.w) {
		t := &d.tabs[i]
		st := plain
		if t.view == d.tabbed() {
			st = current
		}
		end := a.put(a.put(x, 0, keyName, t.key)+gap, 0, st, name)
		a.sub(x, 0, end-x, 1).onClick(show(t.view))
		x = end + 1 + gap
	}
}

// tabbed is the view of the current tab. The records belong to the log.
func (d *dashboard) tabbed() view {
	if d.view == &d.log {
		return &d.episodes
	}
	return d.view
}

// showNext goes by some tabs to the right, and around at the end.
func (d *dashboard) showNext(by int) {
	for i := range d.tabs {
		if d.tabs[i].view == d.tabbed() {
			d.show(d.tabs[(i+by+len(d.tabs))%len(d.tabs)].view)
			return
		}
	}
}

// chosen is what the cursor of the focused view is on.
func (d *dashboard) chosen() model.Subject { return d.view.chosen(d.frame) }

// row is the chosen subject for keys that change something. Home has none: a finding can be about
// many, and comes under the cursor by itself.
func (d *dashboard) row() model.Subject {
	if d.view == &d.home {
		return model.Subject{}
	}
	return d.chosen()
}

package ui

import (
	"slices"
	"strings"

	"kstate/model"
	"kstate/ui/internal/canvas"
)

// A view is one page of the dashboard, such as a list, a diagram or a log. To add one, define its
// type in its own file (view_brokers.go is a good example) and add a page to tabTable. Then run "go
// test ./ui -update" to regenerate docs/keys.md and the golden files in testdata.
type view interface {
	// draw fills the area. The focused view has the keyboard.
	draw(a area, f *model.Frame, focused bool)
	// move moves the cursor, or scrolls.
	move(f *model.Frame, m canvas.Movement)
	// chosen is what the cursor is on. Keys such as enter, w and D act on it.
	chosen(f *model.Frame) model.Subject
	// keys are those that work only in this view, or do something else here.
	keys() []binding
}

// A tab is one of the dashboard's six top-level sections. Pressing its key again cycles through its pages.
type tab struct {
	key, name string
	does      string // for the help
	pages     []page
}

// A page is one of a tab's named views. Each page can receive keyboard focus.
type page struct {
	name string
	view view
}

// tabTable lists the tabs. A page that other code needs to reach is a field of the dashboard; others can
// be created here.
func tabTable(d *dashboard) []tab {
	return []tab{
		{"1", "Home", "findings, state graphs, the deletion queue and recent events", []page{{"Home", &d.home}}},
		{"2", "Topics", "all topics; press again for partitions, " +
			"then the replica map", []page{{"Topics", &d.topics}, {"Partitions", &d.partitions}, {"Map", &d.replicas}}},
		{"3", "Brokers", "all brokers; " +
			"press again for the requests kstate's controller sends them", []page{{"Brokers", &d.brokers}, {"Requests", &d.requests}}},
		{"4", "Step", "state graphs, the deletion queue and steps; " +
			"press again to pick a topic from the queue", []page{{"Step", &d.graphs}, {"Queue", &d.deletion}}},
		{"5", "Log", "events and their effects; press again for all log entries", []page{{"Events", &d.episodes}, {"Entries", &d.records}}},
		{"6", "Inspect", "a tree of the controller's memory and the znodes, with the last step's changes", []page{{"Inspect", &d.inspector}}},
	}
}

// pages are those of all tabs, and the explanation, which opens over any of them.
func (d *dashboard) pages() (all []page) {
	for _, t := range d.tabs {
		all = append(all, t.pages...)
	}
	return append(all, page{"Why", &d.why})
}

// index is the place of a view among the pages, or -1.
func (t *tab) index(v view) int {
	return slices.IndexFunc(t.pages, func(p page) bool { return p.view == v })
}

// following are the pages after the open one, and around. Nobody sees the requests of Kafka's own controller.
func (t *tab) following(d *dashboard) []page {
	at := t.index(d.view)
	return slices.DeleteFunc(slices.Concat(t.pages[at+1:], t.pages[:max(at, 0)]), func(p page) bool {
		return p.view == &d.requests && d.frame.Mode.Beside()
	})
}

// open shows the first page, or the next one if the tab is open already.
func (t *tab) open(d *dashboard) {
	d.show(append(t.following(d), t.pages[0])[0].view)
}

// currentTab is the index of the open tab, or of the one under the explanation.
func (d *dashboard) currentTab() int {
	v := d.view
	if v == &d.why {
		v = d.backStack.lastViewExcept(v)
	}
	return max(0, slices.IndexFunc(d.tabs, func(t tab) bool { return t.index(v) >= 0 }))
}

// showNext goes by some tabs to the right, and around at the end.
func (d *dashboard) showNext(by int) {
	d.show(d.tabs[(d.currentTab()+by+len(d.tabs))%len(d.tabs)].pages[0].view)
}

// drawTabs draws the first row: the name, the tabs, and the pages of the open one.
func (d *dashboard) drawTabs(a area) {
	gap, open := 1, d.currentTab()
	if a.W >= roomy {
		gap = 2
	}
	x := 1
	if a.W >= usualWidth { // on a narrower screen, the tabs need the room
		x = a.Put(x, 0, heading, "kstate") + 2
	}
	for i := range d.tabs {
		t, from := &d.tabs[i], x
		if i == open {
			x = a.Put(x, 0, current, "["+t.key+" "+t.name+"]")
		} else {
			x = a.Put(a.Put(x, 0, keyName, t.key), 0, plain, " "+t.name)
		}
		onClick(a.Sub(from, 0, x-from, 1), t.open)
		x += gap
	}
	d.drawPages(a.Sub(x, 0, a.W-x, 1), &d.tabs[open])
}

// drawPages says where the key of the open tab leads next.
func (d *dashboard) drawPages(a area, t *tab) {
	others := t.following(d)
	if len(others) == 0 || t.index(d.view) < 0 || d.showsSteps() {
		return
	}
	names := make([]string, len(others))
	for i, p := range others {
		names[i] = p.name
	}
	before := "press "
	const after = " for "
	if len(before+t.key+after+strings.Join(names, ", ")) > a.W { // then only the next page
		others = others[:1]
		names = names[:1]
		before = ""
	}
	x := a.W - len(before+t.key+after+strings.Join(names, ", "))
	if x < 0 {
		return
	}
	x = a.Put(x, 0, faint, before)
	x = a.Put(x, 0, keyName, t.key)
	x = a.Put(x, 0, faint, after)
	for i, p := range others {
		end := a.Put(x, 0, plain, names[i])
		onClick(a.Sub(x, 0, end-x, 1), show(p.view))
		x = a.Put(end, 0, faint, ", ")
	}
}

// chosen is what the cursor of the focused view is on.
func (d *dashboard) chosen() model.Subject { return d.view.chosen(d.frame) }

// row is the chosen subject for keys that change something. Home and the graphs have none: a finding, or
// the topic that is followed, comes under the cursor by itself. Nor has a row that has vanished in Inspect.
func (d *dashboard) row() model.Subject {
	hasVanished := d.showsInspect() && !d.inspector.CursorExists()
	if d.view == &d.home || d.view == &d.graphs || hasVanished {
		return model.Subject{}
	}
	return d.chosen()
}

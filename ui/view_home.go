package ui

import (
	"cmp"
	"slices"

	"kstate/internal/query"
	"kstate/model"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/facts"
	"kstate/ui/internal/panes"
	"kstate/ui/internal/words"
)

// home is the view that lists the problems that need attention. The cursor tracks the most severe
// one until the operator moves it.
type home struct {
	filteredList[string, *model.Concern]
	worst   string        // the key of the worst finding so far
	demo    demo          // the selected one, while the lab offers them
	summary canvas.Scroll // of Kafka's logs
}

var concernRows = &rowKind[string, *model.Concern]{
	noun: "finding",
	fields: query.Fields[*model.Concern]{
		{Name: "text", About: "the finding's text and the names of everything affected", Texts: concernTexts},
		{Name: "kind", About: "as in kstate audit --json", Text: func(c *model.Concern) string { return c.Kind }},
		{Name: "severity", About: "error, warning or info", Text: func(c *model.Concern) string { return string(c.Severity) }},
	},
	source: func(f *model.Frame) rowSource[string] {
		var keys []string
		place := map[string]int{} // 0 for one that is gone, so that the cursor returns to the worst
		for c := range f.Attention.All {
			if place[c.Key] == 0 {
				keys = append(keys, c.Key)
				place[c.Key] = len(keys)
			}
		}
		return sliceSource[string]{keys, func(a, b string) int { return place[a] - place[b] }}
	},
	row: func(f *model.Frame, key string) *model.Concern { return f.Attention.Find(key) },
	bad: func(c *model.Concern) bool { return c.Severity != model.SeverityInfo },
}

// concernTexts has every name, because the text has only the first few.
func concernTexts(c *model.Concern) []string {
	texts := slices.Concat([]string{c.Text}, c.Topics, c.Others)
	for _, tp := range c.Partitions {
		texts = append(texts, tp.String())
	}
	return texts
}

func (h *home) cells(f *model.Frame) []string {
	if c, ok := h.current(f); ok && !panes.ShowsSummary(f) {
		return []string{c.Text}
	}
	return nil
}

func (h *home) keys() []binding {
	return append(stepKeys(),
		binding{Binding: bind("open", "enter"), does: "open the finding's affected items, explanation or blocked deletion; in a new lab, start the selected demo", footer: viewing,
			label: homeEnterLabel, disabled: nothingOnHome, run: homeEnter},
		binding{Binding: bind("choose", "down", "j"), does: "move down one row", shownAs: "↑↓", footer: viewing,
			idle: func(d *dashboard) bool { return !welcomes(d.frame) }, run: move(canvas.MoveDown)})
}

func homeEnterLabel(d *dashboard) string {
	if d.welcoming() {
		return "start"
	}
	if isBlockedDeletion(d.frame, d.home.concern(d.frame)) {
		return "step through"
	}
	return "open"
}

func nothingOnHome(d *dashboard) string {
	if d.welcoming() {
		return ""
	}
	return noRow(d)
}

func homeEnter(d *dashboard) {
	if d.welcoming() {
		d.startDemo(d.home.demo)
	} else {
		openConcern(d)
	}
}

func (h *home) move(f *model.Frame, m canvas.Movement) {
	switch {
	case panes.ShowsSummary(f):
		h.summary.Move(m)
	case !welcomes(f):
		h.filteredList.move(f, m)
	case m == canvas.MoveDown:
		h.demo = min(h.demo+1, moreExercises)
	case m == canvas.MoveUp:
		h.demo = max(h.demo-1, 0)
	case m == canvas.MoveHome || m == canvas.MovePageUp:
		h.demo = 0
	default:
		h.demo = moreExercises
	}
}

// concern is the selected one, or nil.
func (h *home) concern(f *model.Frame) *model.Concern {
	if panes.ShowsSummary(f) {
		return nil
	}
	h.followWorst(f)
	c, _ := h.current(f)
	return c
}

// followWorst puts the cursor back on the worst finding when that changes, or when the selected one is gone. Otherwise
// f would offer the fix of a lesser finding that was chosen long ago.
func (h *home) followWorst(f *model.Frame) {
	worst := ""
	if hasConcerns(f) {
		worst = f.Attention.Concerns[0].Key
	}
	if worst != h.worst || f.Attention.Find(h.cursor) == nil {
		h.moved = false
	}
	h.worst = worst
	h.set = h.set && h.moved
}

func (h *home) chosen(f *model.Frame) model.Subject {
	if c := h.concern(f); c != nil {
		return c.About
	}
	return model.Subject{}
}

func openConcern(d *dashboard) {
	c := d.home.concern(d.frame)
	name := c.Label
	switch {
	case isBlockedDeletion(d.frame, c):
		d.followTopic()
	case len(c.Partitions) > 1:
		if cause := facts.CauseOf(d.frame.Attention, c); cause != c {
			name += ", caused by " + words.SubjectName(cause.About)
		}
		d.listConcerned(name, func(x *model.Concern) bool { return x.Key == c.Key })
	case len(c.Topics) > 1:
		d.goTo(&d.topics, d.topics.narrow(&scope[facts.TopicRow]{name, func(f *model.Frame) func(facts.TopicRow) bool {
			now := cmp.Or(f.Attention.Find(c.Key), &model.Concern{})
			return func(t facts.TopicRow) bool { _, ok := slices.BinarySearch(now.Topics, t.Name); return ok }
		}}))
	default:
		d.explainSubject(c.About)
	}
}

// listConcerned lists the partitions of some concerns.
func (d *dashboard) listConcerned(name string, wanted func(*model.Concern) bool) {
	d.goTo(&d.partitions, d.partitions.narrow(&scope[query.Partition]{name, func(f *model.Frame) func(query.Partition) bool {
		list := slices.DeleteFunc(slices.Collect(f.Attention.All), func(c *model.Concern) bool { return !wanted(c) })
		return func(p query.Partition) bool {
			return slices.ContainsFunc(list, func(c *model.Concern) bool { return c.Has(p.Name) })
		}
	}}))
}

func (h *home) draw(a area, f *model.Frame, focused bool) {
	switch {
	case panes.ShowsSummary(f):
		h.drawSummary(a, f, focused)
	case welcomes(f):
		h.drawWelcome(a, f, focused)
	default:
		h.drawFindings(a, f, focused)
	}
}

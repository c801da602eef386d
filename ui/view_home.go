package ui

import (
	"slices"

	"kstate/internal/query"
	"kstate/model"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/facts"
	"kstate/ui/internal/panes"
	"kstate/ui/internal/words"
)

// homeView is the view that lists the problems that need attention. Each row is a model.Concern, which
// the screen calls a finding. The cursor tracks the most severe one until the operator moves it.
//
// In two cases, something else takes the place of the list:
//   - A replay of Kafka's log files may show a summary of those logs (see panes.ShowsSummary).
//   - A new lab, which is kstate's simulated cluster, shows a menu of demos (see offersWelcomeMenu).
type homeView struct {
	filteredList[string, *model.Concern]
	worstKey string // the key of the worst finding, as last seen by followWorst

	selectedDemo  demo // the selected row of the demo menu
	summaryScroll canvas.Scroll
}

var concernRows = &rowKind[string, *model.Concern]{
	noun: "finding",
	fields: query.Fields[*model.Concern]{
		{
			Name:  "text",
			About: "the finding's text and the names of everything affected",
			Texts: concernSearchTexts,
		},
		{
			Name:  "kind",
			About: "as in kstate audit --json",
			Text:  func(c *model.Concern) string { return c.Kind },
		},
		{
			Name:  "severity",
			About: "error, warning or info",
			Text:  func(c *model.Concern) string { return string(c.Severity) },
		},
	},
	source:     concernKeySource,
	row:        func(f *model.Frame, key string) *model.Concern { return f.Attention.Find(key) },
	hasProblem: func(c *model.Concern) bool { return c.Severity != model.SeverityInfo },
}

// concernKeySource lists the keys of f's findings, worst first, with each cause followed by its effects.
func concernKeySource(f *model.Frame) rowSource[string] {
	// Positions start at 1. A finding that has gone thus sorts first, and the cursor moves from it to the worst one.
	var keys []string
	position := map[string]int{}
	for c := range f.Attention.All {
		if position[c.Key] == 0 {
			keys = append(keys, c.Key)
			position[c.Key] = len(keys)
		}
	}
	return sliceSource[string]{keys, func(a, b string) int { return position[a] - position[b] }}
}

// concernSearchTexts returns the texts that a filter searches. They include the name of everything affected, because
// the finding's own text has only the first few names.
func concernSearchTexts(c *model.Concern) []string {
	texts := slices.Concat([]string{c.Text}, c.Topics, c.Others)
	for _, tp := range c.Partitions {
		texts = append(texts, tp.String())
	}
	return texts
}

// cells returns the text of the selected finding, or nil if there is none.
func (h *homeView) cells(f *model.Frame) []string {
	if c, ok := h.current(f); ok && !panes.ShowsSummary(f) {
		return []string{c.Text}
	}
	return nil
}

func (h *homeView) keys() []binding {
	enter := binding{
		Binding:     bind("open", "enter"),
		description: "open the finding's affected items, explanation or blocked deletion; in a new lab, start the selected demo",
		footer:      footerViewing,
		label:       homeEnterLabel,
		disabled:    cannotEnterOnHome,
		run:         homeEnter,
	}

	// The arrows work as in any list. This binding adds them to the footer while the demo menu is shown.
	choose := binding{
		Binding:        bind("choose", "down", "j"),
		description:    "move down one row",
		shownAs:        "↑↓",
		footer:         footerViewing,
		hideFromFooter: func(d *dashboard) bool { return !offersWelcomeMenu(d.frame) },
		run:            move(canvas.MoveDown),
	}
	return append(stepKeys(), enter, choose)
}

func homeEnterLabel(d *dashboard) string {
	if d.showsWelcomeMenu() {
		return "start"
	}
	if isAboutBlockedDeletion(d.frame, d.home.selectedConcern(d.frame)) {
		return "step through"
	}
	return "open"
}

// cannotEnterOnHome returns why enter is disabled, or "" if it works.
func cannotEnterOnHome(d *dashboard) string {
	if d.showsWelcomeMenu() {
		return ""
	}
	return noRowSelected(d)
}

func homeEnter(d *dashboard) {
	if d.showsWelcomeMenu() {
		d.startDemo(d.home.selectedDemo)
	} else {
		d.openSelectedConcern()
	}
}

func (h *homeView) move(f *model.Frame, m canvas.Movement) {
	switch {
	case panes.ShowsSummary(f):
		h.summaryScroll.Move(m)
	case offersWelcomeMenu(f):
		h.moveInDemoMenu(m)
	default:
		h.filteredList.move(f, m)
	}
}

func (h *homeView) moveInDemoMenu(m canvas.Movement) {
	const first, last = demo(0), demoCount - 1
	switch m {
	case canvas.MoveDown:
		h.selectedDemo = min(h.selectedDemo+1, last)
	case canvas.MoveUp:
		h.selectedDemo = max(h.selectedDemo-1, first)
	case canvas.MoveHome, canvas.MovePageUp:
		h.selectedDemo = first
	default:
		h.selectedDemo = last
	}
}

// selectedConcern brings the cursor up to date with f, and returns the selected finding or nil.
func (h *homeView) selectedConcern(f *model.Frame) *model.Concern {
	if panes.ShowsSummary(f) {
		return nil
	}

	h.followWorst(f)
	c, _ := h.current(f)
	return c
}

// followWorst puts the cursor back on the worst finding when that changes, or when the selected one is gone. Otherwise
// the fix key would offer the fix for a lesser finding that was selected long ago.
func (h *homeView) followWorst(f *model.Frame) {
	worstKey := ""
	if hasConcerns(f) {
		worstKey = f.Attention.Concerns[0].Key
	}
	hasNewWorst := worstKey != h.worstKey
	h.worstKey = worstKey

	if hasNewWorst || f.Attention.Find(h.cursor) == nil {
		h.unpin()
	}
	h.followFirstRow()
}

func (h *homeView) chosen(f *model.Frame) model.Subject {
	if c := h.selectedConcern(f); c != nil {
		return c.About
	}
	return model.Subject{}
}

// openSelectedConcern opens the view that says most about the selected finding.
func (d *dashboard) openSelectedConcern() {
	c := d.home.selectedConcern(d.frame)
	switch {
	case isAboutBlockedDeletion(d.frame, c):
		d.followTopic()
	case len(c.Partitions) > 1:
		d.listAffectedPartitions(c)
	case len(c.Topics) > 1:
		d.listAffectedTopics(c)
	default:
		d.explainSubject(c.About)
	}
}

// listAffectedPartitions lists a finding's partitions. The list stays current, because it looks the finding up again
// in each frame.
func (d *dashboard) listAffectedPartitions(c *model.Concern) {
	title := c.Label
	if cause := facts.CauseOf(d.frame.Attention, c); cause != c {
		title += ", caused by " + words.SubjectName(cause.About)
	}

	filterFor := func(f *model.Frame) func(query.Partition) bool {
		hasOtherKey := func(other *model.Concern) bool { return other.Key != c.Key }
		latest := slices.DeleteFunc(slices.Collect(f.Attention.All), hasOtherKey)
		return func(p query.Partition) bool {
			return slices.ContainsFunc(latest, func(c *model.Concern) bool { return c.Has(p.Name) })
		}
	}
	d.goTo(&d.partitions, d.partitions.narrow(&scope[query.Partition]{title, filterFor}))
}

// listAffectedTopics is like listAffectedPartitions, but for a finding about topics.
func (d *dashboard) listAffectedTopics(c *model.Concern) {
	filterFor := func(f *model.Frame) func(facts.TopicRow) bool {
		var topics []string // sorted
		if latest := f.Attention.Find(c.Key); latest != nil {
			topics = latest.Topics
		}
		return func(t facts.TopicRow) bool {
			_, found := slices.BinarySearch(topics, t.Name)
			return found
		}
	}
	d.goTo(&d.topics, d.topics.narrow(&scope[facts.TopicRow]{c.Label, filterFor}))
}

func (h *homeView) draw(a area, f *model.Frame, focused bool) {
	switch {
	case panes.ShowsSummary(f):
		h.drawSummary(a, f, focused)
	case offersWelcomeMenu(f):
		h.drawWelcome(a, f, focused)
	default:
		h.drawFindings(a, f, focused)
	}
}

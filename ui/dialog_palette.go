package ui

import (
	"slices"
	"strings"

	"charm.land/bubbles/v2/key"

	tea "charm.land/bubbletea/v2"
	"github.com/sahilm/fuzzy"

	"kstate/model"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/facts"
	"kstate/ui/internal/narration"
	"kstate/ui/internal/words"
)

// palette is the command palette, a menu of all commands that is filtered as the operator types.
type palette struct {
	menu
	typed  input
	all    []menuItem
	barred []menuItem  // commands that do nothing now; a search finds them, with the reason
	view   *model.View // its topics are offered, too
}

const (
	paletteRows   = 19
	paletteTopics = 500 // that are ranked for one text
)

func newPalette(d *dashboard) dialog {
	p := &palette{menu: menu{name: "Commands", yes: "run", empty: "no matches", terse: true}, typed: newInput(""), view: d.frame.Cluster()}
	add := func(text, note, barred string, run action) {
		item := menuItem{text: text, note: note, do: outcome{close: 1, then: run}}
		if barred == "" {
			p.all = append(p.all, item)
			return
		}
		item.note, item.noteStyle = note+" (unavailable: "+barred+")", warn
		p.barred = append(p.barred, item)
	}
	listed := map[*binding]bool{}
	addKey := func(b *binding) {
		if !listed[b] && b.group != moveGroup && b.Keys()[0] != ":" {
			add(b.Help().Desc, canvas.Pad(d.canvas.KeyNames(shownKey(b.Keys()[0])), helpKey)+b.does, b.why(d), b.try)
		}
		listed[b] = true
	}
	for _, h := range slices.Concat(changeHelp.keys, lookHelp.keys, stepHelp.keys, anywhereHelp.keys) {
		for _, b := range h.bindings(d) {
			addKey(b)
		}
	}
	for i, m := range methods {
		does := m.means
		if m.goal == 0 {
			does = "strategy " + itoa(i+1) + ". " + does
		}
		addKey(&binding{Binding: bind(m.command, "V"), does: does, disabled: cannotKnow, run: func(d *dashboard) {
			scope := model.Scope{}
			if m.goal == model.NamedLeader {
				scope = scopesOf(d.row())[0]
			}
			d.applyOutcome(outcome{open: electionOf(d, i, scope)})
		}})
	}
	for x := demo(0); x < moreExercises && noScenarios(d) == ""; x++ {
		item := demoItem(d.frame, x)
		item.text, item.note = "demo "+itoa(int(x)+1), canvas.Pad("x", helpKey)+narration.LowerFirst(item.text)
		p.all = append(p.all, item)
	}
	for _, c := range d.healthCounts() {
		add(c.text, canvas.Pad("", helpKey)+"list these "+itoa(c.n), "", c.open)
	}
	for i := range d.keys {
		addKey(&d.keys[i])
	}
	noKey := canvas.Pad("", helpKey)
	for _, s := range namedSteps {
		name := sizeName(s.grain)
		add("next "+name, noKey+"step to the next "+s.means, cannotStepForward(d), func(d *dashboard) { d.stepForward(s.grain) })
		add("last "+name, noKey+"go back to the last "+name, "", func(d *dashboard) { d.stepBack(s.grain) })
	}
	for _, b := range d.frame.Brokers {
		p.all = append(p.all, subjectItem(words.BrokerSubject(b.ID)))
	}
	for i, page := range breakPages {
		if i == brokersPage {
			page.make = brokerCommands
		}
		if page.disabled(d) == "" && i != faultsPage { // a fault makes no sense without its heading
			p.all = append(p.all, slices.DeleteFunc(page.make(d).items, func(x menuItem) bool { return x.heading })...)
		}
	}
	p.narrow()
	return p
}

func subjectItem(s model.Subject) menuItem {
	return menuItem{text: words.SubjectName(s), do: outcome{close: 1, then: reveal(s)}}
}

// narrow keeps what matches the text, the best first.
func (p *palette) narrow() {
	text := strings.TrimSpace(p.typed.value())
	topics, more := p.topics(strings.ToLower(strings.TrimPrefix(text, "topic ")))
	items := slices.Clone(p.all)
	if s := subjectNamed(p.view, text); s.Kind != model.NoSubject && !slices.Contains(topics, text) {
		items = append(items, subjectItem(s))
	}
	for _, name := range topics {
		items = append(items, subjectItem(words.TopicSubject(name)))
	}
	p.items, p.at, p.top = items, 0, 0
	if text != "" {
		p.items = ranked(append(items, p.barred...), text)
	}
	if more > 0 {
		p.head("and " + model.Plural(more, "more topic") + "; type more of the name")
	}
}

// ranked are the items that match a text: by their whole name, by its beginning, by a part of it, by all words
// in name or description, and last by scattered letters.
func ranked(items []menuItem, text string) []menuItem {
	text = strings.ToLower(text)
	var ranks [4][]menuItem
	var rest []menuItem
	var names []string
	for _, x := range items {
		name := strings.ToLower(canvas.Clean(x.text))
		all := name + " " + strings.ToLower(x.note)
		lacks := func(word string) bool { return !strings.Contains(all, word) }
		fits := []bool{name == text || name == "topic "+text, strings.HasPrefix(name, text), strings.Contains(name, text), !slices.ContainsFunc(strings.Fields(text), lacks)}
		if i := slices.Index(fits, true); i >= 0 {
			ranks[i] = append(ranks[i], x)
		} else {
			rest, names = append(rest, x), append(names, name)
		}
	}
	found := slices.Concat(ranks[:]...)
	for _, m := range fuzzy.Find(text, names) {
		found = append(found, rest[m.Index])
	}
	return found
}

// topics are those that can match, because ranking 100,000 would take too long for a key. Those that
// contain the text in one piece come first.
func (p *palette) topics(text string) (names []string, more int) {
	var scattered []string
	for t := range (facts.TopicSource{V: p.view}).All {
		name, rest := strings.ToLower(t.Name), text
		for i := 0; i < len(name) && rest != ""; i++ {
			if name[i] == rest[0] {
				rest = rest[1:]
			}
		}
		if rest == "" && strings.Contains(name, text) {
			names = append(names, t.Name)
		} else if rest == "" {
			scattered = append(scattered, t.Name)
		}
	}
	names = append(names, scattered...)
	return names[:min(len(names), paletteTopics)], len(names) - paletteTopics
}

func (p *palette) size(*dashboard) (w, h int) { return detailWidth, paletteRows }

func (p *palette) draw(a area, d *dashboard) {
	x := a.Put(0, 0, keyName, ": ")
	p.typed.draw(a.Sub(x, 0, a.W-x, 1), true)
	const noteRows = 2 // for the description of the selected command, which its row may have cut
	p.menu.draw(a.Sub(0, 1, a.W, a.H-1-noteRows), d)
	if len(p.items) > 0 {
		x := &p.items[p.at]
		a.Below(a.H-noteRows).PutText(x.noteStyle, strings.TrimSpace(x.note))
	}
}

func (p *palette) press(d *dashboard, k tea.KeyPressMsg) outcome {
	switch k.String() {
	case "esc", "enter", "up", "down", "pgup", "pgdown", "tab", "shift+tab":
		return p.menu.press(d, k)
	}
	p.typed.press(k)
	p.narrow()
	return outcome{}
}

func (p *palette) paste(text string) {
	p.typed.insert(text)
	p.narrow()
}

// keys name enter, because y is a letter here.
func (p *palette) keys(d *dashboard) []key.Help {
	keys := p.menu.keys(d)
	if len(p.items) > 0 {
		keys[0].Key = "enter"
	}
	return keys
}

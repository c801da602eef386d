package ui

import (
	"slices"
	"strings"

	tea "charm.land/bubbletea/v2"
	"github.com/sahilm/fuzzy"

	"kstate/model"
)

// palette is a menu of everything, which typing narrows down.
type palette struct {
	menu
	typed input
	all   []menuItem
	view  *model.View // its topics are offered, too
}

const (
	paletteRows   = 16
	paletteTopics = 500 // that are ranked for one text
)

func newPalette(d *dashboard) dialog {
	p := &palette{menu: menu{name: "Go or do", yes: "does it", empty: "nothing matches"}, typed: newInput(""), view: clusterOf(d.frame)}
	add := func(text, note string, run func(*dashboard) tea.Cmd) {
		p.all = append(p.all, menuItem{text: text, note: note, do: outcome{close: 1, then: run}})
	}
	for _, c := range d.healthCounts() {
		add(c.text, "list "+itoa(c.n), c.open)
	}
	for _, b := range d.keys {
		if b.group != moveGroup && b.why(d) == "" && b.Keys()[0] != ":" {
			add(b.Help().Desc, pad(shownKey(b.Keys()[0]), 2)+" "+b.does, b.try)
		}
	}
	for _, b := range d.frame.Brokers {
		p.all = append(p.all, subjectItem(model.Subject{Kind: model.BrokerSubject, Broker: b.ID}))
	}
	if labOnly(d) == "" {
		for _, g := range []dialog{newFailure(d), newSettings(d)} {
			p.all = append(p.all, slices.DeleteFunc(g.(*menu).items, func(x menuItem) bool { return x.heading })...)
		}
	}
	p.narrow()
	return p
}

func subjectItem(s model.Subject) menuItem {
	return menuItem{text: subjectName(s), do: outcome{close: 1, then: func(d *dashboard) tea.Cmd { return d.reveal(s) }}}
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
		items = append(items, subjectItem(model.Subject{Kind: model.TopicSubject, Topic: name}))
	}
	p.items, p.at, p.top = items, 0, 0
	if text != "" {
		names := make([]string, len(items))
		for i := range items {
			names[i] = clean(items[i].text)
		}
		var whole, scattered []menuItem
		for _, m := range fuzzy.Find(text, names) {
			if strings.Contains(m.Str, text) {
				whole = append(whole, items[m.Index])
			} else {
				scattered = append(scattered, items[m.Index])
			}
		}
		p.items = append(whole, scattered...)
	}
	if more > 0 {
		p.head("and " + model.Plural(more, "more topic") + "; type more of the name")
	}
}

// topics are those that can match, because ranking 100,000 would take too long for a key. Those that
// contain the text in one piece come first.
func (p *palette) topics(text string) (names []string, more int) {
	var scattered []string
	for t := range p.view.Topics() {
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

func (p *palette) size(*dashboard) (w, h int) { return helpWidth, paletteRows }

func (p *palette) draw(a area, d *dashboard) {
	x := a.put(0, 0, keyName, ": ")
	p.typed.draw(a.sub(x, 0, a.w-x, 1), true)
	p.menu.draw(a.below(1), d)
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

// newSort lists the columns of the view.
func newSort(d *dashboard) dialog {
	v := d.view.(searchable)
	m := &menu{name: "Sort by", yes: "sorts; the same column again reverses"}
	for i, title := range v.titles() {
		m.items = append(m.items, menuItem{text: title, do: outcome{close: 1, then: func(*dashboard) tea.Cmd { v.sortBy(i); return nil }}})
	}
	return m
}

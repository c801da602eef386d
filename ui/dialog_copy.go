package ui

import (
	"slices"
	"strings"

	tea "charm.land/bubbletea/v2"

	"kstate/model"
	"kstate/ui/internal/canvas"
)

// newCopy lists what can be copied here, the most likely first.
func newCopy(d *dashboard) dialog {
	f, m := d.frame, &menu{name: "Copy", yes: "copy", terse: true}
	add := func(what, text string) {
		if first, _, _ := strings.Cut(text, "\n"); text != "" {
			m.items = append(m.items, menuItem{text: what, note: canvas.CutRight(first, d.w), do: outcome{close: 1, then: copyText(text)}})
		}
	}
	d.render()
	var commands []string
	if e := d.why.explanation(f); e != nil && d.view == &d.why {
		var lines []string
		for _, l := range d.why.withFlags(e, f).Lines(0) {
			lines = append(lines, canvas.Clean(l.Text))
		}
		add("explanation", strings.Join(lines, "\n"))
		commands = d.why.pane.Commands()
	}
	for _, command := range commands {
		add("command", command)
	}
	add("name", canvas.Clean(d.chosen().Name()))
	if d.showsInspect() {
		for _, c := range d.inspector.Copyables() {
			add(c.Name, c.Text)
		}
	}
	if v, ok := d.view.(searchable); ok {
		cells := v.cells(f)
		add("row", canvas.Clean(strings.TrimSpace(strings.Join(cells, "  "))))
		for i, title := range v.titles() {
			if i > 0 && i < len(cells) {
				add(title, canvas.Clean(cells[i]))
			}
		}
	}
	if c := d.fixable(); c != nil {
		for i := range c.Fix {
			if command := canvas.Clean(d.commandLine(&c.Fix[i].Remedy)); !slices.Contains(commands, command) {
				add("command", command)
			}
		}
	}
	if f.At != nil {
		add("next step", canvas.Clean(f.At.String()))
	}
	add("screen", d.canvas.Text())
	return m
}

// copyText uses OSC 52, which also works over ssh. The terminal does not say whether it has worked.
func copyText(text string) action {
	return func(d *dashboard) {
		d.notify(model.Info, "sent to the clipboard; if that didn't work, press m and select the text")
		d.terminal.request(tea.SetClipboard(text))
	}
}

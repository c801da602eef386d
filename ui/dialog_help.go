package ui

import (
	"slices"
	"strings"

	"kstate/ui/internal/canvas"
	"kstate/ui/internal/dump"

	"charm.land/bubbles/v2/key"
	tea "charm.land/bubbletea/v2"
)

const (
	helpWidth  = 84
	helpKey    = 7  // cells for a key
	helpColumn = 38 // cells for a key and what it does
)

// A helpGroup is a titled group of keys in the help dialog. The groups contain only the most
// important keys, which also come first in the command palette. For a complete list of keys, see
// the palette or docs/keys.md.
type helpGroup struct {
	name string
	keys []helpEntry
}

type helpEntry struct{ keys, does string }

var (
	lookHelp = helpGroup{"Look", []helpEntry{
		{"1-6", "switch view or page"},
		{"enter", "open the selected row"},
		{"w", "explain what is wrong"},
		{"f", "fix it"},
		{"!", "list problem partitions"},
		{"/", "filter the list"},
		{"esc", "go back"},
	}}
	anywhereHelp = helpGroup{"Anywhere", []helpEntry{
		{":", "search all commands"},
		{"x", "demos and scenarios"},
		{"L", "try things on a copy"},
		{"q", "quit"},
	}}
	stepHelp = helpGroup{"Step", []helpEntry{
		{"space", "pause or continue (also c)"},
		{"→ l", "step forward (also s in Step)"},
		{"← h", "step back (Inspect: s and b)"},
		{"Q", "abandon the paused request"},
		{"u", "change step size"},
		{"*", "set a breakpoint"},
	}}
	changeHelp = helpGroup{"Change", []helpEntry{
		{"V", "elect or balance leaders"},
		{"C D", "create or delete a topic"},
		{"R", "reassign a partition"},
		{"K S d", "kill, start, shut down a broker"},
		{"Z", "break or repair something"},
	}}
)

// bindings are those that the entry names, as far as the view has them.
func (h helpEntry) bindings(d *dashboard) (out []*binding) {
	for i := range d.keys {
		if b := &d.keys[i]; slices.Contains(strings.Fields(h.keys), b.Keys()[0]) {
			out = append(out, b)
		}
	}
	return out
}

// lacking tells that the mode has no such key. One that only looks may just wait for a selection.
func (h helpEntry) lacking(d *dashboard) bool {
	return slices.ContainsFunc(h.bindings(d), func(b *binding) bool { return b.group != lookGroup && b.why(d) != "" })
}

// help is the help dialog. It has pages for the most important keys, the current view's filters and
// the symbols.
type help struct{ tabbed }

func newHelp(d *dashboard) dialog {
	h := &help{tabbed{name: "Help"}}
	add := func(name string, indent int, lines []line) {
		h.add(name, &pages{indent: indent, width: 2 * helpColumn, lines: lines})
	}
	if d.showsInspect() { // it gives many keys another meaning
		var lines []line
		for _, b := range d.view.keys() {
			lines = append(lines, line{{keyName, canvas.Pad(d.canvas.KeyNames(b.Help().Key), helpKey)}, {plain, b.does}})
		}
		add("Inspect", helpKey, lines)
	}
	add("Keys", helpKey, keyLines(d))
	if v, ok := d.view.(searchable); ok {
		lines := []line{{{faint, "Press / and type: word  field:value  field<3  field~regex  not  or  ( )"}}, nil}
		for _, f := range v.fieldHelp() {
			lines = append(lines, line{{keyName, canvas.Pad(f[0], dump.FactWidth)}, {plain, f[1]}})
		}
		add("Filters", dump.FactWidth, lines)
	}
	add("Symbols", dump.FactWidth, symbolLines())
	return h
}

// keyLines has the groups in two columns, if they fit. Keys that this mode lacks are faint.
func keyLines(d *dashboard) []line {
	var sides [2][]line
	for i, groups := range [][]helpGroup{{lookHelp, anywhereHelp}, {stepHelp, changeHelp}} {
		for _, g := range groups {
			sides[i] = append(sides[i], line{{heading, g.name}})
			for _, k := range g.keys {
				l := line{{keyName, canvas.Pad(d.canvas.KeyNames(k.keys), helpKey)}, {plain, k.does}}
				if k.lacking(d) {
					l = line{{faint, l.Text()}}
				}
				sides[i] = append(sides[i], l)
			}
			sides[i] = append(sides[i], nil)
		}
	}
	lines := sides[0]
	for y, right := range sides[1] {
		if d.w >= 2*helpColumn+frameWidth && y < len(sides[0]) {
			lines[y] = append(append(lines[y], span{plain, canvas.Pad("", helpColumn-canvas.Width(lines[y].Text()))}), right...)
		} else {
			lines = append(lines, right)
		}
	}
	return append(lines, line{{plain, "The command palette ("}, {keyName, ":"}, {plain, ") lists all other commands and their keys."}})
}

func symbolLines() (lines []line) {
	explain := func(st style, sign, means string) {
		lines = append(lines, line{{st, canvas.Pad(sign, dump.FactWidth)}, {plain, means}})
	}
	explain(plain, "✗ ! ·", "error, warning, note")
	explain(plain, ">5m00s", "at least this long (it began before kstate was watching)")
	explain(lastEdge, "━━►", "the last step, with its transition count")
	explain(nextEdge, "══►", "the next step")
	explain(plain, "● ○ ◌ ✗ ·", "leader, in sync, out of sync, down, no replica")
	explain(plain, "► ◇ ◆", "next leader, former leader, former leader (down)")
	explain(plain, "▾ …", "replica pending deletion; truncated text")
	explain(plain, "┌ │ └", "in log entries: an event's start, steps and end")
	explain(plain, "» · ~", "an input, a step outside any event, an inferred value")
	explain(plain, "* + - ≠", "in Inspect: changed, added, removed, differs from ZooKeeper")
	return lines
}

func (h *help) press(d *dashboard, k tea.KeyPressMsg) outcome {
	if k.String() == ":" && d.hasFrame() {
		return outcome{close: 1, open: newPalette(d)}
	}
	return h.tabbed.press(d, k)
}

func (h *help) keys(*dashboard) []key.Help {
	return []key.Help{pageKey, {Key: "↑ ↓", Desc: "scroll"}, closeKey}
}

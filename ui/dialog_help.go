package ui

import "strings"

const (
	helpWidth  = 84
	helpKey    = 8  // cells for a key
	helpColumn = 38 // cells for a key and what it does
)

// brief is the beginning of what a key does, which has to fit into a column of the help.
func (b *binding) brief() string {
	return b.does[:strings.IndexAny(b.does+";", ",;:")]
}

// newHelp lists the keys that work here in two columns, then the filters and the symbols.
func newHelp(d *dashboard) dialog {
	entry := func(key, does string) line { return line{{keyName, pad(key, helpKey)}, {plain, does}} }
	keys := []line{entry("1-5 tab", "go to a view"), entry("↑↓ g G", "move; first and last row"), entry("shift", "with a key that steps: back")}
	for _, group := range []string{lookGroup, runGroup, pastGroup, clusterGroup, screenGroup} {
		for i := range d.keys {
			b := &d.keys[i]
			if b.group == group && b.footer != steppingBack && (b.why(d) == "" || b.footer == stepping && cannotHold(d) == "") {
				keys = append(keys, entry(shownKey(b.Keys()[0]), b.brief()))
			}
		}
	}
	h := &pages{name: "Keys; the palette (:) says more about each", indent: helpKey, width: 2 * helpColumn, lines: keys}
	if half := (len(keys) + 1) / 2; d.w >= h.width+frameWidth {
		h.lines = keys[:half:half]
		for i, right := range keys[half:] {
			h.lines[i] = append(append(keys[i], span{plain, pad("", helpColumn-width(keys[i].text()))}), right...)
		}
	}
	explain := func(st style, sign, means string) {
		h.lines = append(h.lines, line{{st, pad(sign, factWidth)}, {plain, means}})
	}
	if v, ok := d.view.(searchable); ok {
		h.lines = append(h.lines, nil, line{{heading, "Filters"}, {faint, "  word  field:value  field<3  field~regex  not  or  ( )"}})
		for _, f := range v.fieldHelp() {
			explain(keyName, f[0], f[1])
		}
	}
	h.lines = append(h.lines, nil, line{{heading, "Symbols"}})
	explain(plain, "✗ ! ·", "an error, a warning, worth knowing")
	explain(plain, ">5m00s", "for at least that long; it began before kstate looked")
	explain(lastEdge, "━━►", "the last transition")
	explain(nextEdge, "══►", "the next transition")
	explain(plain, "┌ │ └", "in the records: an event begins, takes a step, ends")
	explain(plain, "» · ~", "an input, a step outside of events, something inferred")
	explain(plain, "= ≠", "in the inspector: the znode says the same, or not")
	return h
}

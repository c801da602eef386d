package ui

import (
	"cmp"
	"slices"

	"kstate/ui/internal/canvas"

	"charm.land/bubbles/v2/key"
)

// drawFooter draws the last row: the filter being typed, or the keys. A dialog has its own, and covers the
// status row, so then messages come here.
func (d *dashboard) drawFooter(a area) {
	switch {
	case d.prompt != nil:
		d.drawPrompt(a)
	case d.dialogs.len() == 0:
		d.drawKeys(a.Sub(1, 0, a.W-1, 1))
	case liveFrame(d.frame).Urgent != "" || d.notices.current().text == "":
		a.PutLine(0, d.pauseWarnings())
	default:
		d.drawNotice(a)
	}
}

// drawPrompt shows the filter being typed, and what is wrong with it or which fields there are.
func (d *dashboard) drawPrompt(a area) {
	x, w := a.Put(0, 0, keyName, "/"), min(max(canvas.Width(d.prompt.value())+1, 20), a.W*2/3)
	d.prompt.draw(a.Sub(x, 0, w, 1), true)
	hint := span{faint, "variable, topic, partition or path; enter applies, esc clears"}
	if list, ok := d.view.(searchable); ok {
		hint.Text = "enter applies, esc clears; fields:"
		for _, f := range list.fieldHelp()[1:] {
			hint.Text += " " + f[0]
		}
	}
	if _, invalid := d.filter(); invalid != nil {
		hint = span{warn, invalid.Error()}
	}
	a.Put(x+w+1, 0, hint.Style, hint.Text)
}

// A rank determines the group in which a key binding appears in the footer.
type rank uint8

const (
	unseen   rank = iota // only in the palette
	stepping             // steps, pauses or continues
	viewing              // shows more of what this view shows
	changing             // changes what this view shows
	often                // anything else, if there is room
	always               // on the right, always there
	rankEnd
)

// rank is unseen if the key is of no use now.
func (b *binding) rank(d *dashboard) rank {
	switch {
	case b.why(d) != "", b.idle != nil && b.idle(d):
		return unseen
	case b.helps != nil && b.helps(d):
		return viewing
	case b.near == d.view:
		return changing
	}
	return b.footer
}

// ranked returns the keys that are of use now, by rank.
func (d *dashboard) ranked() *[rankEnd][]key.Help {
	var keys [rankEnd][]key.Help
	for i := range d.keys {
		switch b, r := &d.keys[i], d.keys[i].rank(d); {
		case r == unseen:
		case b.shownAs != "": // such keys lead their group
			keys[r] = slices.Insert(keys[r], 0, b.shown(d))
		default:
			keys[r] = append(keys[r], b.shown(d))
		}
	}
	return &keys
}

// drawKeys shows the keys that matter in this view, group by group, as many as fit.
func (d *dashboard) drawKeys(a area) {
	keys := d.ranked()
	isStepping := d.showsSteps() || (d.showsInspect() && d.pace.Held)
	if !isStepping && d.frame.Past == nil { // elsewhere, what the view offers matters more
		keys[stepping], keys[viewing] = keys[viewing], keys[stepping]
	}
	room, x := a.W-keysWidth(keys[always]), 0
	for _, group := range keys[stepping:always] {
		for i, h := range group {
			if x+helpWidthOf(h)+keyGap > room {
				continue
			}
			if i == 0 && x > 0 && a.W >= roomy && x+helpWidthOf(h)+2*keyGap < room {
				x = a.Put(x, 0, border, "│") + keyGap
			}
			x = drawKey(a, x, h)
		}
	}
	x = room
	for _, h := range keys[always] {
		x = drawKey(a, x, h)
	}
}

// shown is the binding in the footer: its first key, and what it does now.
func (b *binding) shown(d *dashboard) key.Help {
	return key.Help{Key: d.canvas.KeyNames(cmp.Or(b.shownAs, shownKey(b.Keys()[0]))), Desc: b.word(d)}
}

func helpWidthOf(h key.Help) int { return canvas.Width(h.Key) + 1 + canvas.Width(h.Desc) }

// keysWidth is the width of several keys in a row.
func keysWidth(keys []key.Help) int {
	w := 0
	for i, h := range keys {
		if i > 0 {
			w += keyGap
		}
		w += helpWidthOf(h)
	}
	return w
}

// keysLegend has the keys for the lower border of a dialog.
func keysLegend(keys []key.Help) (legend line) {
	for _, k := range keys {
		legend = append(legend, span{plain, " "}, span{keyName, k.Key}, span{plain, " " + k.Desc + " "})
	}
	return legend
}

func drawKey(a area, x int, h key.Help) int {
	x = a.Put(x, 0, keyName, h.Key)
	return a.Put(x, 0, plain, " "+h.Desc) + keyGap
}

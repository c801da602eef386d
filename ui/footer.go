package ui

import (
	"slices"

	"charm.land/bubbles/v2/key"
)

// drawFooter draws the last row: the filter being typed, a notice, or the keys.
func (d *dashboard) drawFooter(a area) {
	switch {
	case d.prompt != nil:
		d.drawPrompt(a)
	case d.notice.text != "":
		d.drawNotice(a)
	case len(d.dialogs) == 0:
		d.drawKeys(a)
	}
}

// drawPrompt shows the filter being typed, and what is wrong with it or which fields there are.
func (d *dashboard) drawPrompt(a area) {
	x, w := a.put(0, 0, keyName, "/"), min(max(width(d.prompt.value())+1, 20), a.w*2/3)
	d.prompt.draw(a.sub(x, 0, w, 1), true)
	hint := span{faint, "enter keeps, esc clears; fields:"}
	for _, f := range d.view.(searchable).fieldHelp()[1:] {
		hint.text += " " + f[0]
	}
	if _, invalid := d.filter(); invalid != nil {
		hint = span{warn, invalid.Error()}
	}
	a.put(x+w+1, 0, hint.st, hint.text)
}

const keyGap = 2 // columns between two keys

// rank is a binding's place in the footer.
type rank uint8

const (
	unseen       rank = iota // only in the help
	viewing                  // shows more of what this view shows; comes first
	holding                  // pauses or continues the controller
	stepping                 // steps the controller; one entry for all if space is short
	steppingBack             // the same backwards; one entry
	changing                 // changes what this view shows
	often                    // anything else, if there is room
	seldom                   // after that
	always                   // on the right, always there
	rankEnd
)

// rank is unseen if the key is of no use now.
func (b *binding) rank(d *dashboard) rank {
	switch {
	case b.why(d) != "", b.idle != nil && b.idle(d):
		return unseen
	case b.near != d.view:
		return b.footer
	case b.group == lookGroup:
		return viewing
	}
	return changing
}

// ranked returns the keys that are of use now, by rank.
func (d *dashboard) ranked() *[rankEnd][]key.Help {
	var keys [rankEnd][]key.Help
	for i := range d.keys {
		if r := d.keys[i].rank(d); r != unseen {
			keys[r] = append(keys[r], d.keys[i].shown(d))
		}
	}
	return &keys
}

// drawKeys shows the keys that matter in this view, as many as fit.
func (d *dashboard) drawKeys(a area) {
	keys := d.ranked()
	if d.frame != nil && d.frame.Past != nil { // how to move and how to leave matters more than what the view offers
		keys[holding] = slices.Concat([]key.Help{{Key: "[ ]", Desc: "stops"}, {Key: "T t", Desc: "back, on"}}, keys[holding])
		keys[stepping], keys[steppingBack] = nil, nil
	}
	room := a.w - keysWidth(keys[always])
	x := 0
	for _, h := range inFooter(keys, room) {
		if x+helpWidthOf(h)+keyGap <= room {
			x = drawKey(a, x, h)
		}
	}
	x = room
	for _, h := range keys[always] {
		x = drawKey(a, x, h)
	}
}

// roomForMore is what the keys after the steps need.
const roomForMore = 48

// inFooter returns the keys in the order of the footer. If they are too wide, the
// steps become one entry, and then the viewing keys are cut.
func inFooter(keys *[rankEnd][]key.Help, room int) []key.Help {
	var back []key.Help
	if keys[steppingBack] != nil {
		back = append(back, oneOf(keys[steppingBack], "back"))
	}
	all := slices.Concat(keys[viewing], keys[holding], keys[stepping])
	if keysWidth(all)+roomForMore > room {
		run := keys[holding]
		if len(keys[stepping]) > 0 {
			run = append(run, oneOf(slices.DeleteFunc(keys[stepping], func(h key.Help) bool { return h.Key == "b" && room < roomy }), "step"))
		}
		all = slices.Concat(fitting(keys[viewing], room-keysWidth(run)-keyGap), run)
	}
	return slices.Concat(all, back, keys[changing], keys[often], keys[seldom])
}

// fitting returns the first keys, as many as fit.
func fitting(keys []key.Help, room int) []key.Help {
	n := len(keys)
	for n > 0 && keysWidth(keys[:n])+keyGap > room {
		n--
	}
	return keys[:n]
}

// oneOf makes one entry of several keys.
func oneOf(keys []key.Help, name string) key.Help {
	h := key.Help{Desc: name}
	for i, k := range keys {
		if i > 0 {
			h.Key += " "
		}
		h.Key += k.Key
	}
	return h
}

// shown is the binding in the footer: its first key, and what it does now.
func (b *binding) shown(d *dashboard) key.Help {
	return key.Help{Key: shownKey(b.Keys()[0]), Desc: b.word(d)}
}

func helpWidthOf(h key.Help) int { return width(h.Key) + 1 + width(h.Desc) }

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

func drawKey(a area, x int, h key.Help) int {
	x = a.put(x, 0, keyName, h.Key)
	return a.put(x, 0, plain, " "+h.Desc) + keyGap
}

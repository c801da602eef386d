package ui

import (
	"slices"
	"strings"

	"kstate/model"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/compare"
)

var compareKey = binding{Binding: bind("compare", "="), does: "compare the copy with the original cluster", footer: stepping, run: open(newComparison),
	disabled: func(d *dashboard) string {
		if d.frame.Original == nil {
			return "this is not a copy; press L to make one"
		}
		return ""
	}}

// comparedPerMilli slows the comparison of a large cluster down: 200,000 partitions once in two seconds.
const comparedPerMilli = 100

// A comparison is the dialog that shows how a simulated copy differs from its original cluster. It
// updates as either one changes.
type comparison struct {
	pages
	of  compared // when the lines were made
	due int64    // the earliest time to make them again
}

// A compared is the cache key for the comparison dialog. It changes whenever the dialog's contents
// might need to be recomputed.
type compared struct {
	records   [2]int
	attention [2]*model.Attention
	room      int
}

func newComparison(*dashboard) dialog { return &comparison{pages: pages{name: "Original and copy"}} }

func (c *comparison) size(d *dashboard) (int, int) {
	a, b := d.frame.Original, d.frame
	if a == nil { // the copy has just been left, which closes the dialog
		return c.pages.size(d)
	}
	now := compared{[2]int{a.History.End(), b.History.End()}, [2]*model.Attention{a.Attention, b.Attention}, d.w - frameWidth - 1}
	if now != c.of && (b.Present().Now >= c.due || now.room != c.of.room) {
		c.lay(compare.Frames(a, b), compare.Row{"", "the original, " + d.clock(a.Now), "this copy, " + d.clock(b.Now)}, now.room)
		c.of, c.due = now, b.Present().Now+int64(b.Cluster().PartitionCount()/comparedPerMilli)
	}
	return c.pages.size(d)
}

// lay makes the lines: a table that is at most room columns wide, and the caveats.
func (c *comparison) lay(x *compare.Differences, head compare.Row, room int) {
	const gap, narrowest = 2, 13
	widths := [3]int{narrowest, narrowest, narrowest}
	for _, row := range slices.Concat(x.Rows[:]...) {
		for i, cell := range row {
			widths[i] = max(widths[i], canvas.Width(cell))
		}
	}
	spare := func() int { return room - widths[0] - widths[1] - widths[2] - 2*gap }
	for spare() < 0 {
		widths[slices.Index(widths[:], slices.Max(widths[:]))]--
	}
	for i, cell := range head { // it is broken rather than a name
		widths[i] += min(spare(), max(0, canvas.Width(cell)-widths[i]))
	}
	c.width = room - spare() + 1
	c.lines, c.rows = nil, nil
	put := func(row compare.Row, styles ...style) { // a cell that is too long is broken within its column
		top, x := len(c.lines), 0
		for i, cell := range row {
			for y, part := range canvas.WrapText(styles[i], cell, widths[i], 0) {
				if top+y == len(c.lines) {
					c.lines = append(c.lines, nil)
				}
				l := &c.lines[top+y]
				*l = append(append(*l, span{plain, strings.Repeat(" ", x-canvas.Width(l.Text()))}), part...)
			}
			x += widths[i] + gap
		}
	}
	say := func(st style, text string) { c.lines = append(c.lines, canvas.WrapText(st, text, c.width-1, 0)...) }
	put(head, heading, heading, heading)
	for rank, rows := range x.Rows {
		for _, row := range rows {
			put(row, strong, plain, warn)
		}
		if more := x.Counts[rank] - len(rows); more > 0 {
			say(faint, "and "+itoa(more)+" more like these")
		}
	}
	if x.Known && x.Counts == [compare.Ranks]int{} {
		say(good, "Brokers, topics, leaders and ISRs are the same.")
	}
	for _, text := range x.Caveats {
		say(faint, text)
	}
}

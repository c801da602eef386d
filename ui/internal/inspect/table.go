package inspect

import (
	"slices"
	"strings"

	"kstate/internal/statetree"
	"kstate/ui/internal/canvas"
)

// A table holds the column positions for showing the controller's in-memory values next to those
// stored in ZooKeeper.
type table struct {
	memory int
	stored int // is the width if there is no such column
	width  int
}

func valueLines(values []statetree.Value, w int) (lines []line) {
	const (
		leastForBoth   = 50 // a narrower table shows only those of ZooKeeper's values that differ
		widestColumn   = 40
		leastForValues = 10
	)
	t := table{memory: len("controller epoch *"), stored: w, width: w}
	for _, v := range values {
		t.memory = max(t.memory, min(len(v.Label()+" *"), w-leastForValues))
	}
	switch {
	case !slices.ContainsFunc(values, func(v statetree.Value) bool { return v.Stored.Applies() }):
	case w < leastForBoth:
		lines = canvas.WrapText(faint, "memory (= means ZooKeeper agrees)", w, 0)
	default:
		t.stored = t.memory + min(widestColumn, (w-t.memory)/5*3+canvas.Gap, w-t.memory-len("ZooKeeper"))
		lines = []line{{{faint, canvas.Pad(blanks(t.memory)+"memory", t.stored) + "ZooKeeper"}}}
	}
	for _, v := range values {
		lines = append(lines, t.withStored(t.memoryLines(v), v)...)
	}
	return lines
}

func blanks(n int) string { return strings.Repeat(" ", max(0, n)) }

// memoryLines wraps a value within its column. Only a word that is wider than that leaves it.
func (t table) memoryLines(v statetree.Value) []line {
	label := canvas.ShortMiddle(v.Label(), t.memory-len(" *"))
	l := line{{faint, canvas.Pad(label, t.memory-len("*"))}}
	p := v.Phrase()
	p.Label = ""
	if v.Former.Applies() {
		l = append(l, marks[statetree.Modified])
	} else {
		l = append(l, marks[statetree.Unchanged])
		if t.memory+len(v.Now.String()) <= t.width { // there is room for the whole name of a state
			p.Text = v.Now.String()
		}
	}
	value := phraseLine(p, plain)
	longestWord := 0
	for word := range strings.FieldsSeq(value.Text()) {
		longestWord = max(longestWord, canvas.Width(word))
	}
	end := t.width
	if t.stored < t.width {
		end = min(t.width, max(t.stored-canvas.Width(" ≠ "), t.memory+longestWord))
	}
	return canvas.Wrap(append(l, value...), end, max(canvas.Gap, min(t.memory, end-longestWord)))
}

// withStored puts ZooKeeper's value beside that of the memory, or below it if it differs and does not fit.
func (t table) withStored(lines []line, v statetree.Value) []line {
	stored := span{faint, v.Stored.String()}
	mark := span{plain, "  "}
	if v.Differs() {
		mark = span{warn, "≠ "}
		stored.Style = warn
	}
	gap := t.stored - canvas.Width(lines[0].Text()+mark.Text)
	switch {
	case !v.Stored.Applies():
	case gap >= 0 && t.stored+canvas.Width(stored.Text) <= t.width:
		lines[0] = append(lines[0], span{plain, blanks(gap)}, mark, stored)
	case v.Stored == v.Now && v.Now.IsKnown():
		if gap := min(t.stored, t.width-1) - canvas.Width(lines[0].Text()); gap > 0 {
			lines[0] = append(lines[0], span{faint, blanks(gap) + "="})
		}
	case v.Differs():
		text := "≠ ZooKeeper: " + stored.Text
		indent := max(canvas.Gap, min(t.memory, t.width-canvas.Width(text)))
		lines = append(lines, canvas.WrapText(warn, blanks(indent)+text, t.width, indent)...)
	}
	return lines
}

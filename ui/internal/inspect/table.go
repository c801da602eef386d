package inspect

import (
	"slices"
	"strings"

	"kstate/internal/statetree"
	"kstate/ui/internal/canvas"
)

// A table holds the column positions for showing the controller's in-memory values next to those
// stored in ZooKeeper. In the table, "*" marks a value that the last step changed, and "≠" marks one
// that differs from ZooKeeper's:
//
//	                  memory       ZooKeeper
//	leader           *1 → 2        2
//	ISR               2          ≠ 2,3
//	                  ^memoryX     ^storedX
type table struct {
	memoryX int
	storedX int // equal to width if there is no ZooKeeper column
	width   int
}

func (t table) hasStoredColumn() bool { return t.storedX < t.width }

// valueLines formats a row's values as a table that is w columns wide.
func valueLines(values []statetree.Value, w int) []line {
	t := fitTable(values, w)

	var lines []line
	if slices.ContainsFunc(values, isStored) {
		lines = t.header()
	}
	for _, v := range values {
		lines = append(lines, t.addStoredValue(t.memoryValueLines(v), v)...)
	}
	return lines
}

// isStored reports whether v is the kind of value that ZooKeeper stores too.
func isStored(v statetree.Value) bool { return v.Stored.Applies() }

// fitTable positions the columns for the given values in a width of w.
func fitTable(values []statetree.Value, w int) table {
	const (
		minLabelColumn       = len("controller epoch *")
		minValueWidth        = 10 // long labels must leave this much room
		minWidthForStored    = 50 // a narrower table shows only those of ZooKeeper's values that differ
		maxMemoryColumnWidth = 40
	)

	// The label column grows to fit the longest label and a change marker.
	labelColumn := minLabelColumn
	for _, v := range values {
		labelColumn = max(labelColumn, min(len(v.Label()+" *"), w-minValueWidth))
	}
	if w < minWidthForStored || !slices.ContainsFunc(values, isStored) {
		return table{memoryX: labelColumn, storedX: w, width: w}
	}

	// The in-memory values get about three fifths of the rest, since they also show changes.
	rest := w - labelColumn
	share := rest/5*3 + canvas.Gap
	memoryColumn := min(share, maxMemoryColumnWidth, rest-len("ZooKeeper"))
	return table{memoryX: labelColumn, storedX: labelColumn + memoryColumn, width: w}
}

// header returns the lines that tell the in-memory values from ZooKeeper's.
func (t table) header() []line {
	if !t.hasStoredColumn() {
		return canvas.WrapText(faint, "memory (= means ZooKeeper agrees)", t.width, 0)
	}
	return []line{{{faint, canvas.Pad(spaces(t.memoryX)+"memory", t.storedX) + "ZooKeeper"}}}
}

// spaces returns n spaces, or "" if n is negative.
func spaces(n int) string { return strings.Repeat(" ", max(0, n)) }

// memoryValueLines formats a value's label, change marker and in-memory value. The value wraps
// within its column. Only a word that is wider than the column extends beyond it.
func (t table) memoryValueLines(v statetree.Value) []line {
	label := canvas.ShortMiddle(v.Label(), t.memoryX-len(" *"))
	l := line{{faint, canvas.Pad(label, t.memoryX-len("*"))}}

	phrase := v.Phrase()
	phrase.Label = "" // it has its own column
	hasChanged := v.Former.Applies()
	if hasChanged {
		l = append(l, changeMarkers[statetree.Modified])
	} else {
		l = append(l, changeMarkers[statetree.Unchanged])
		// The phrase abbreviates the names of states. Use the full text if there is room.
		if full := v.Now.String(); t.memoryX+len(full) <= t.width {
			phrase.Text = full
		}
	}
	value := phraseLine(phrase, plain)

	wordWidth := longestWordWidth(value.Text())
	end := t.memoryEnd(wordWidth)
	return canvas.Wrap(append(l, value...), end, t.indentToFit(wordWidth, end))
}

func longestWordWidth(text string) int {
	longest := 0
	for word := range strings.FieldsSeq(text) {
		longest = max(longest, canvas.Width(word))
	}
	return longest
}

// memoryEnd returns the column at which an in-memory value wraps. That is just before ZooKeeper's
// column, or further right if a word of the given width would otherwise be split.
func (t table) memoryEnd(wordWidth int) int {
	if !t.hasStoredColumn() {
		return t.width
	}
	usualEnd := t.storedX - canvas.Width(" ≠ ")
	return min(t.width, max(usualEnd, t.memoryX+wordWidth))
}

// indentToFit returns the indentation that aligns text with the in-memory values, or a smaller one
// if text of the given width would otherwise pass column end.
func (t table) indentToFit(textWidth, end int) int {
	return max(canvas.Gap, min(t.memoryX, end-textWidth))
}

// addStoredValue adds ZooKeeper's value, if it should have one, to the result of memoryValueLines.
func (t table) addStoredValue(lines []line, v statetree.Value) []line {
	if !isStored(v) {
		return lines
	}

	marker := span{plain, "  "}
	stored := span{faint, v.Stored.String()}
	if v.Differs() {
		marker = span{warn, "≠ "}
		stored.Style = warn
	}

	padding := t.storedX - canvas.Width(lines[0].Text()+marker.Text)
	fitsInColumn := padding >= 0 && t.storedX+canvas.Width(stored.Text) <= t.width
	switch {
	case fitsInColumn:
		lines[0] = append(lines[0], span{plain, spaces(padding)}, marker, stored)
	case v.Stored == v.Now && v.Now.IsKnown():
		// The values agree, so "=" can stand in for ZooKeeper's, if there is room even for that.
		signX := min(t.storedX, t.width-1)
		if gap := signX - canvas.Width(lines[0].Text()); gap > 0 {
			lines[0] = append(lines[0], span{faint, spaces(gap) + "="})
		}
	case v.Differs():
		// A difference must be visible, so it gets a line of its own.
		text := "≠ ZooKeeper: " + stored.Text
		indent := t.indentToFit(canvas.Width(text), t.width)
		lines = append(lines, canvas.WrapText(warn, spaces(indent)+text, t.width, indent)...)
	}
	return lines
}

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
	const (
		minValueWidth        = 10 // long labels must leave this much room
		minWidthForStored    = 50 // a narrower table shows only those of ZooKeeper's values that differ
		maxMemoryColumnWidth = 40
	)

	// The label column grows to fit the longest label and a change marker.
	t := table{memoryX: len("controller epoch *"), storedX: w, width: w}
	for _, v := range values {
		t.memoryX = max(t.memoryX, min(len(v.Label()+" *"), w-minValueWidth))
	}

	// The table needs a header only if ZooKeeper stores some of the values.
	var lines []line
	if slices.ContainsFunc(values, func(v statetree.Value) bool { return v.Stored.Applies() }) {
		if w < minWidthForStored {
			lines = canvas.WrapText(faint, "memory (= means ZooKeeper agrees)", w, 0)
		} else {
			// The in-memory values get about three fifths of the room, since they also show changes.
			room := w - t.memoryX
			t.storedX = t.memoryX + min(room/5*3+canvas.Gap, maxMemoryColumnWidth, room-len("ZooKeeper"))
			lines = []line{{{faint, canvas.Pad(spaces(t.memoryX)+"memory", t.storedX) + "ZooKeeper"}}}
		}
	}

	for _, v := range values {
		lines = append(lines, t.addStoredValue(t.memoryValueLines(v), v)...)
	}
	return lines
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

	// Widen the column, or indent less, to avoid splitting the longest word.
	longestWord := 0
	for word := range strings.FieldsSeq(value.Text()) {
		longestWord = max(longestWord, canvas.Width(word))
	}
	wrapWidth := t.width
	if t.hasStoredColumn() {
		columnEnd := t.storedX - canvas.Width(" ≠ ")
		wrapWidth = min(t.width, max(columnEnd, t.memoryX+longestWord))
	}
	indent := max(canvas.Gap, min(t.memoryX, wrapWidth-longestWord))
	return canvas.Wrap(append(l, value...), wrapWidth, indent)
}

// addStoredValue adds ZooKeeper's value, if it should have one, to the result of memoryValueLines.
func (t table) addStoredValue(lines []line, v statetree.Value) []line {
	if !v.Stored.Applies() {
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
		indent := max(canvas.Gap, min(t.memoryX, t.width-canvas.Width(text)))
		lines = append(lines, canvas.WrapText(warn, spaces(indent)+text, t.width, indent)...)
	}
	return lines
}

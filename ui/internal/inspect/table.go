package inspect

import (
	"slices"
	"strings"

	"kstate/internal/statetree"
	"kstate/ui/internal/canvas"
)

const (
	leastValueColumn = len("controller epoch *")
	widestValue      = len("NonExistentPartition ")
)

// valueLines is a table of what the controller has, and what ZooKeeper has.
func valueLines(values []statetree.Value, w int) (lines []line) {
	valueColumn := leastValueColumn
	for _, v := range values {
		if needed := len(v.Label() + " *"); needed <= w/2 {
			valueColumn = max(valueColumn, needed)
		}
	}
	storedColumn := min(valueColumn+widestValue+len(" "), w-len("ZooKeeper"))
	header := strings.Repeat(" ", valueColumn) + "memory"
	if slices.ContainsFunc(values, func(v statetree.Value) bool { return v.Stored.String() != "" }) && len(header) < storedColumn {
		lines = []line{{{faint, canvas.Pad(header, storedColumn) + "ZooKeeper"}}}
	}
	for _, v := range values {
		for _, l := range valueRows(v, valueColumn, storedColumn, w) {
			lines = append(lines, canvas.Wrap(l, w, 2)...)
		}
	}
	return lines
}

// valueRows puts a former or differing value below if it does not fit beside. An equal one is then left out.
func valueRows(v statetree.Value, valueColumn, storedColumn, w int) []line {
	name := span{faint, canvas.Pad(v.Label(), valueColumn-len("*"))}
	first := line{name, {plain, " " + v.Now.String()}}
	var rest []line
	beside := func(column int, s span) bool {
		gap := column - canvas.Width(first.Text())
		fits := gap > 0 && column+canvas.Width(s.Text) <= w
		if fits {
			first = append(first, span{plain, strings.Repeat(" ", gap)}, s)
		}
		return fits
	}
	below := func(s span) {
		column := max(2, min(valueColumn, w-canvas.Width(s.Text)))
		rest = append(rest, line{{plain, strings.Repeat(" ", column)}, s})
	}
	if v.Former.String() != "" {
		first = line{name, {changed, "*" + v.Now.String()}}
		former := span{faint, "(was " + v.Former.String() + ")"}
		if !beside(canvas.Width(first.Text())+1, former) {
			below(former)
		}
	}
	switch {
	case v.Stored.String() == "":
	case !v.Differs():
		column := max(storedColumn, canvas.Width(first.Text())+canvas.Gap)
		if !beside(column, span{faint, v.Stored.String()}) {
			beside(column, span{faint, "same"})
		}
	case v.IsState(): // no znode has one
		below(span{warn, "≠ znodes imply " + v.Stored.String()})
	case !beside(storedColumn-len("  "), span{warn, "≠ " + v.Stored.String()}):
		below(span{warn, "≠ znodes: " + v.Stored.String()})
	}
	return append([]line{first}, rest...)
}

package term

import (
	"strings"

	"github.com/charmbracelet/x/ansi"
)

// A Table holds rows of cells to be printed in aligned columns by [Printer.Table].
type Table struct {
	rows     [][]Span
	captions map[int]Span // by the index of the row below the caption
	widths   []int        // of the widest cell in each column
}

// NewTable returns a table with the given column titles. If there are none, the table has no header row.
func NewTable(titles ...string) *Table {
	t := &Table{captions: map[int]Span{}}
	if len(titles) > 0 {
		t.Row(Faint.Each(titles...)...)
	}
	return t
}

// Row appends a row with the given cells.
func (t *Table) Row(cells ...Span) {
	cells = escaped(cells)
	for i, c := range cells {
		if i == len(t.widths) {
			t.widths = append(t.widths, 0)
		}
		t.widths[i] = max(t.widths[i], ansi.StringWidth(c.Text))
	}
	t.rows = append(t.rows, cells)
}

// Caption adds a line of text above the next row, spanning all columns.
func (t *Table) Caption(text Span) { t.captions[len(t.rows)] = text }

// gutter is printed before each column.
const gutter = "  "

// Table prints t with an indent. If the table is wider than the terminal, the last column wraps within its
// own space. If there isn't enough room for that, the columns that don't fit move to a second line.
func (p *Printer) Table(t *Table) {
	for i, row := range t.rows {
		if caption, ok := t.captions[i]; ok {
			p.Line(Plain.Of(gutter), caption)
		}
		p.printRow(row, t.widths)
	}
}

// printRow prints one row, padding each cell to the width of its column. The row may have fewer
// cells than the table has columns.
func (p *Printer) printRow(cells []Span, widths []int) {
	const continuationIndent = 2 * len(gutter)
	var line []Span
	lineWidth := 0

	for i, cell := range cells {
		isLastColumn := i == len(widths)-1
		needed := widths[i]
		if isLastColumn {
			needed = min(needed, minWrapWidth) // the last column can wrap
		}

		// If this column doesn't fit, continue the row on a new line.
		if i > 0 && !p.fits(lineWidth+len(gutter)+needed) {
			if widthOf(cells[i:]) == 0 {
				break // the new line would be blank
			}
			p.wrap(nil, line, continuationIndent)
			line = []Span{Plain.Of(gutter)}
			lineWidth = len(gutter)
		}

		line = append(line, Plain.Of(gutter))
		lineWidth += len(gutter)
		if isLastColumn {
			p.wrap(line, cells[i:], lineWidth)
			return
		}

		padding := strings.Repeat(" ", widths[i]-ansi.StringWidth(cell.Text))
		line = append(line, cell, Plain.Of(padding))
		lineWidth += widths[i]
	}
	p.wrap(nil, line, continuationIndent)
}

// fits reports whether a line of the given width can be printed without wrapping.
func (p *Printer) fits(width int) bool { return !p.wraps() || width <= p.terminal.Width }

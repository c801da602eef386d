package term

import (
	"strings"

	"github.com/charmbracelet/x/ansi"
)

// A Table holds rows of cells to be printed in aligned columns by [Printer.Table].
type Table struct {
	rows     [][]Span
	captions map[int]Span // by the row below
	widths   []int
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

// gutter stands before each column.
const gutter = "  "

// Table prints t with an indent. If the table is wider than the terminal, the last column wraps within its
// own space. If there isn't enough room for that, the columns that don't fit move to a second line.
func (p *Printer) Table(t *Table) {
	for i, row := range t.rows {
		if caption, ok := t.captions[i]; ok {
			p.Line(Plain.Of(gutter), caption)
		}
		p.row(row, t.widths)
	}
}

func (p *Printer) row(cells []Span, widths []int) {
	var line []Span
	used := 0
	for i, cell := range cells {
		needs, last := widths[i], i == len(widths)-1
		if last {
			needs = min(needs, leastRoom)
		}
		if i > 0 && !p.holds(used+len(gutter)+needs) {
			if widthOf(cells[i:]) == 0 {
				break
			}
			p.wrap(nil, line, 2*len(gutter))
			line, used = []Span{Plain.Of(gutter)}, len(gutter)
		}
		if line, used = append(line, Plain.Of(gutter)), used+len(gutter); last {
			p.wrap(line, cells[i:], used)
			return
		}
		line, used = append(line, cell, Plain.Of(strings.Repeat(" ", widths[i]-ansi.StringWidth(cell.Text)))), used+widths[i]
	}
	p.wrap(nil, line, 2*len(gutter))
}

// holds tells whether a row of so many columns needs no wrapping.
func (p *Printer) holds(columns int) bool {
	return p.terminal == nil || p.terminal.Width == 0 || columns <= p.terminal.Width
}

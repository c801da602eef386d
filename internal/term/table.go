package term

import (
	"strings"

	"github.com/charmbracelet/x/ansi"
)

// Table is rows in columns, below a row of titles. Printer.Table prints it.
type Table struct {
	rows   [][]Span
	widths []int
}

// NewTable begins a table. Without titles it has no such row.
func NewTable(titles ...string) *Table {
	t := &Table{}
	if len(titles) > 0 {
		t.Row(Faint.Each(titles...)...)
	}
	return t
}

// Row adds a row.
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

// gutter stands before each column.
const gutter = "  "

// Table prints a table, indented. If it is wider than the terminal, the last column is wrapped in its
// place. If there is no room for that, the columns that don't fit go to a second row.
func (p *Printer) Table(t *Table) {
	for _, row := range t.rows {
		var line []Span
		used := 0
		for i, cell := range row {
			needs, last := t.widths[i], i == len(t.widths)-1
			if last {
				needs = min(needs, leastRoom)
			}
			if i > 0 && !p.holds(used+len(gutter)+needs) {
				p.wrap(nil, line, 2*len(gutter))
				if widthOf(row[i:]) == 0 {
					line = nil
					break
				}
				line, used = []Span{Plain.Of(gutter)}, len(gutter)
			}
			line, used = append(line, Plain.Of(gutter)), used+len(gutter)
			if last {
				p.wrap(line, row[i:], used)
				line = nil
				break
			}
			line = append(line, cell, Plain.Of(strings.Repeat(" ", t.widths[i]-ansi.StringWidth(cell.Text))))
			used += t.widths[i]
		}
		if line != nil {
			p.wrap(nil, line, 2*len(gutter))
		}
	}
}

// holds tells whether a row of so many columns needs no wrapping.
func (p *Printer) holds(columns int) bool {
	return p.terminal == nil || p.terminal.Width == 0 || columns <= p.terminal.Width
}

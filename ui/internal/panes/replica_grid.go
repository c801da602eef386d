package panes

import (
	"slices"

	"kstate/internal/util/text"
	"kstate/model/frame"
	"kstate/model/history"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/words"
)

// A ReplicaGrid draws replica statuses in a table with a row for each partition and a column for
// each broker. It has a wide form with labels and a narrow form without:
//
//	          broker 1       broker 2 (down)                  1  2
//	orders-0  ● leader       ✗ down                 orders-0  ●  ✗
//	orders-1  ◌ out of sync  ✗ down                 orders-1  ◌  ✗
type ReplicaGrid struct {
	Brokers   []history.BrokerStatus // the brokers that fit
	NameWidth int                    // the width of the first column, including its margin
	CellWidth int                    // the width of each broker's column

	isWide     bool
	rowLabels  rowLabeling
	drawnSigns []ReplicaSign // the distinct signs that DrawRow has drawn, for a legend
}

// A rowLabeling says how a grid's first column identifies a partition.
type rowLabeling uint8

const (
	labelByName   rowLabeling = iota // as "orders-0"
	labelByNumber                    // as "partition 0", to avoid repeating one topic's long name
)

// FitGrid lays out a grid that is w columns wide and has as many brokers as fit. nameWidth is the
// preferred width for partition names. Each cell shows a symbol, and also a label if there is room
// for one in every broker's column.
func FitGrid(w, nameWidth int, brokers []history.BrokerStatus) ReplicaGrid {
	const maxWideCell = len("broker 1001 (down)") + 1

	// Long names get what narrow cells leave over, but at least a quarter of the grid.
	narrowCell := narrowCellWidth(brokers)
	maxNameWidth := max(w/4, w-canvas.Margin-narrowCell*len(brokers))
	nameColumn := canvas.Margin + max(min(nameWidth, maxNameWidth), len("PARTITION"))

	// The wide form needs room for the longest header in each broker's column.
	minWideCell := len("broker (down)") + narrowCell
	wideNameColumn := nameColumn + columnGap
	roomPerBroker := (w - wideNameColumn) / max(len(brokers), 1)

	g := ReplicaGrid{NameWidth: nameColumn, CellWidth: narrowCell}
	if roomPerBroker >= minWideCell {
		g = ReplicaGrid{NameWidth: wideNameColumn, CellWidth: min(roomPerBroker, maxWideCell), isWide: true}
	}

	fitting := max(0, (w-g.NameWidth)/g.CellWidth)
	g.Brokers = brokers[:min(fitting, len(brokers))]
	return g
}

// narrowCellWidth returns the width of a column in the narrow form, which holds a broker's ID and a space.
func narrowCellWidth(brokers []history.BrokerStatus) int {
	const minWidth = 3

	width := minWidth
	for i := range brokers {
		width = max(width, len(text.Itoa(brokers[i].ID))+1)
	}
	return width
}

// columnStart returns the x coordinate of the column for g.Brokers[i].
func (g *ReplicaGrid) columnStart(i int) int { return g.NameWidth + g.CellWidth*i }

// DrawHeader draws the brokers' column headers in the area's first row, which may hold a title bar.
func (g *ReplicaGrid) DrawHeader(a area) {
	// Narrow columns are too close together for a title bar's line to show between them.
	if !g.isWide {
		a.Fill(g.NameWidth, 0, g.CellWidth*len(g.Brokers)+1, plain, " ")
	}

	for i := range g.Brokers {
		broker := &g.Brokers[i]
		x := g.columnStart(i)
		st := BrokerStateStyle(broker.State)
		switch {
		case !g.isWide:
			a.PutRight(x+g.CellWidth, 0, st, text.Itoa(broker.ID))
		case st == bad:
			a.Put(x-1, 0, st, " broker "+text.Itoa(broker.ID)+" (down) ")
		default:
			a.Put(x-1, 0, st, " broker "+text.Itoa(broker.ID)+" ")
		}
	}
}

// DrawRow draws one partition in row y, and remembers the signs that it used.
func (g *ReplicaGrid) DrawRow(a area, y int, f *frame.Frame, row GridRow, names words.Names) {
	name := "partition " + text.Itoa(row.Name.Partition)
	if g.rowLabels == labelByName {
		name = names.Partition(row.Name, g.NameWidth-canvas.Margin)
	}
	a.Put(canvas.Margin, y, PartitionStyle(row.Partition), name)

	for i := range g.Brokers {
		sign := row.sign(f, g.Brokers[i].ID)
		x := g.columnStart(i)
		switch {
		case !g.isWide:
			a.Put(x+g.CellWidth-1, y, sign.style, sign.symbol) // right-aligned, like the broker's ID
		case sign == absentSign:
			a.Put(x, y, sign.style, sign.symbol)
		default:
			a.Put(x, y, sign.style, sign.symbol+" "+sign.label)
		}

		if !slices.Contains(g.drawnSigns, sign) {
			g.drawnSigns = append(g.drawnSigns, sign)
		}
	}
}

package panes

import (
	"cmp"
	"slices"

	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/frame"
	"kstate/model/history"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/facts"
	"kstate/ui/internal/words"
)

const (
	// GridTitle is the title of a grid pane.
	GridTitle = "By broker"

	gridTitleWidth = len(GridTitle) + frameWidth

	// MinGridHeight is the height that a grid pane should get at least: a header and three partitions.
	MinGridHeight = 4
)

// A gridPane shows a replica grid, with a row for each partition and a column for each broker. It
// can't be scrolled, so a footer counts what doesn't fit. The footer also explains bare symbols:
//
//	─ By broker ─  1  2  3 ─────────────────────────
//	 orders-1      ◌  ✗  ◌
//	 clicks-0      ●  ✗  ○
//	 and 3 more  ✗ down  ◌ out of sync  ● leader
type gridPane struct {
	rows    []GridRow // the first partitions, most important first
	total   int       // the number of partitions, including those that have no row
	brokers []history.BrokerStatus
	labels  rowLabeling
}

// A notePlace says where a gridPane makes room to count omissions and explain symbols.
type notePlace uint8

const (
	noteNowhere  notePlace = iota
	noteInFooter           // in place of the last partition, if the pane is full
	noteInTitle            // as "2 of 3", in place of GridTitle
)

// draw draws the header, as many of the rows as fit, and the footer.
func (p *gridPane) draw(a area, f *frame.Frame) {
	header := a.Sub(0, 0, a.W, titleRows)
	body := a.Below(titleRows)
	grid := p.fitGrid(f, a.W)
	note := p.placeNote(&grid, body.H)

	room := body.H
	if note == noteInFooter {
		room = max(0, body.H-1)
	}
	shown := min(len(p.rows), room)

	header.Title(GridTitle, false, "")
	grid.DrawHeader(header)
	if note == noteInTitle {
		title := header.Sub(0, 0, gridTitleWidth, 1)
		title.Title(text.Itoa(shown)+" of "+words.RoundedCount(p.total), false, "")
	}

	names := words.AmongRows(f.Cluster(), p.rows[:shown], func(row GridRow) string { return row.Name.Topic })
	for y, row := range p.rows[:shown] {
		grid.DrawRow(body, y, f, row, names)
		body.Sub(0, y, body.W, 1).AddTarget(model.PartitionAsSubject(row.Name))
	}
	body.PutLine(shown, p.footer(&grid, shown, body.W))
}

// fitGrid lays out the columns in a width of w. If only some brokers fit, it prefers the unhealthy ones.
func (p *gridPane) fitGrid(f *frame.Frame, w int) ReplicaGrid {
	grid := FitGrid(w, p.preferredNameWidth(), p.brokers)
	grid.rowLabels = p.labels

	if len(grid.Brokers) < len(p.brokers) {
		grid.Brokers = facts.WorstBrokers(f, p.brokers, len(grid.Brokers))
		slices.SortFunc(grid.Brokers, func(a, b history.BrokerStatus) int { return cmp.Compare(a.ID, b.ID) })
	}
	return grid
}

// preferredNameWidth returns the width that the grid's first column needs for its title and row labels.
func (p *gridPane) preferredNameWidth() int {
	if p.labels == labelByNumber {
		return len("partition " + text.Itoa(p.total))
	}

	width := gridTitleWidth - canvas.Margin
	for _, row := range p.rows {
		width = max(width, canvas.Width(row.Name.String()))
	}
	return width
}

// placeNote decides where the note goes, given the number of rows below the header.
func (p *gridPane) placeNote(grid *ReplicaGrid, bodyRows int) notePlace {
	omitsBrokers := len(grid.Brokers) < len(p.brokers)
	omitsPartitions := min(len(p.rows), bodyRows) < p.total
	needsLegend := !grid.isWide && bodyRows > 1
	isShort := titleRows+bodyRows < MinGridHeight

	switch {
	case omitsBrokers || needsLegend:
		return noteInFooter
	case omitsPartitions && isShort && grid.isWide:
		// A footer would take half of the rows.
		return noteInTitle
	case omitsPartitions:
		return noteInFooter
	}
	return noteNowhere
}

// footer counts the omissions of a grid that has been drawn with the given number of rows. For the
// narrow form, it adds as much of a legend as fits in w columns.
func (p *gridPane) footer(grid *ReplicaGrid, shown, w int) line {
	omissions := omissionsLine(shown, p.total, len(grid.Brokers), len(p.brokers))
	if grid.isWide {
		return omissions
	}

	slices.SortStableFunc(grid.drawnSigns, mostStrikingFirst)
	legend := SignsLegend(grid.drawnSigns, w-canvas.Width(omissions.Text()))
	return append(omissions, legend...)
}

// omissionsLine says how many partitions and brokers a grid leaves out. It returns nil if the grid is complete.
func omissionsLine(shownPartitions, partitions, shownBrokers, brokers int) line {
	if shownPartitions == 0 && partitions > 0 {
		return line{{faint, " no room for " + text.Plural(partitions, "partition") + " "}}
	}

	var row line
	if shownPartitions < partitions {
		row = append(row, span{faint, " and " + text.Itoa(partitions-shownPartitions) + " more "})
	}
	if shownBrokers < brokers {
		row = append(row, span{faint, " " + text.Itoa(shownBrokers) + " of " + text.Itoa(brokers) + " brokers "})
	}
	return row
}

// mostStrikingFirst orders the signs of a legend. It relies on the order of canvas's styles, in
// which bad comes after warn, good and plain.
func mostStrikingFirst(a, b ReplicaSign) int { return cmp.Compare(b.style, a.style) }

package finding

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"kstate/model"
)

// This file formats the two tables that Explanation.Lines can include: a partition's replicas, and
// the balance of leaders across the brokers.

// UnknownCell is the text of a table cell whose value is unknown.
const UnknownCell = "unknown"

// addReplicaTable adds a table that shows whether each of a partition's replicas can be elected.
func (w *explanationWriter) addReplicaTable(replicas []ReplicaVerdict) {
	if len(replicas) == 0 {
		return
	}

	header := []string{"broker", "up", "stopping", "log dir", "in sync", "can lead", "if unclean", "state", ""}
	rows := []LineParts{{Cells: header}}
	for i := range w.shownCount(len(replicas)) {
		rows = append(rows, replicas[i].tableRow())
	}
	w.addTable(rows)
	w.addOmittedCount(len(replicas))
}

func (r *ReplicaVerdict) tableRow() LineParts {
	stopping := UnknownCell
	if r.ShuttingDown != nil {
		stopping = model.YesNo(*r.ShuttingDown)
	}

	logDir := "ok"
	switch {
	case r.OfflineDir == nil:
		logDir = UnknownCell
	case *r.OfflineDir:
		logDir = "failed"
	}

	return LineParts{
		Down: !r.Live,
		Cells: []string{
			strconv.Itoa(int(r.Broker)),
			model.YesNo(r.Live),
			stopping,
			logDir,
			model.YesNo(r.InISR),
			model.YesNo(r.Clean),
			model.YesNo(r.Unclean),
			r.State,
			r.rolesCell(),
		},
	}
}

// rolesCell returns the text of the table's last column, such as "leader, being removed".
func (r *ReplicaVerdict) rolesCell() string {
	var roles []string
	switch {
	case r.Leader && r.Live:
		roles = append(roles, "leader")
	case r.Leader:
		roles = append(roles, "last leader")
	}
	if r.Adding {
		roles = append(roles, "being added")
	}
	if r.Removing {
		roles = append(roles, "being removed")
	}
	if r.Observer {
		roles = append(roles, "observer")
	}
	return strings.Join(roles, ", ")
}

// addBalanceTable adds a table of each broker's leader imbalance, and of what the controller's
// automatic balancer will do about it.
func (w *explanationWriter) addBalanceTable(brokers []BrokerBalance, balancingOff bool) {
	if len(brokers) == 0 {
		return
	}

	// If some rows don't fit, put the most imbalanced brokers first so that they are shown.
	shown := w.shownCount(len(brokers))
	if shown < len(brokers) {
		brokers = slices.Clone(brokers)
		slices.SortStableFunc(brokers, func(a, b BrokerBalance) int { return cmp.Compare(b.Percent, a.Percent) })
	}

	header := []string{"broker", "up", "leads", "preferred for", "led by others", "imbalance", "balancer"}
	rows := []LineParts{{Cells: header}}
	for i := range shown {
		rows = append(rows, brokers[i].tableRow(balancingOff))
	}
	w.addTable(rows)
	w.addOmittedCount(len(brokers))
}

func (b *BrokerBalance) tableRow(balancingOff bool) LineParts {
	up := model.YesNo(b.Live)
	if b.Unknown {
		up = UnknownCell
	}

	balancer := "does nothing"
	switch {
	case balancingOff:
		balancer = "is off"
	case b.Acts:
		balancer = "elects " + strconv.Itoa(len(b.Elects)) + " of " + strconv.Itoa(b.Elsewhere)
	}

	return LineParts{
		Down: !b.Live && !b.Unknown,
		Cells: []string{
			strconv.Itoa(int(b.Broker)),
			up,
			strconv.Itoa(b.Leads),
			strconv.Itoa(b.Preferring),
			strconv.Itoa(b.Elsewhere),
			strconv.FormatFloat(b.Percent, 'f', 1, 64) + "%",
			balancer,
		},
	}
}

// addTable adds rows as a table with aligned columns. The first row is the header.
func (w *explanationWriter) addTable(rows []LineParts) {
	widths := make([]int, len(rows[0].Cells))
	for _, row := range rows {
		for column, cell := range row.Cells {
			widths[column] = max(widths[column], utf8.RuneCountInString(cell))
		}
	}

	w.addBlankLine()
	for i := range rows {
		kind := TableLine
		if i == 0 {
			kind = HeadingLine
		}
		w.lines = append(w.lines, ExplanationLine{
			Kind:   kind,
			Text:   alignTableCells(rows[i].Cells, widths),
			Indent: textIndent,
			Parts:  &rows[i],
		})
	}
}

// alignTableCells returns the text of one row. Each cell follows two spaces and is padded to the
// width of its column, except at the end of the row.
func alignTableCells(cells []string, widths []int) string {
	var row strings.Builder
	for column, cell := range cells {
		padding := strings.Repeat(" ", widths[column]-utf8.RuneCountInString(cell))
		row.WriteString("  " + cell + padding)
	}
	return strings.TrimRight(row.String(), " ")
}

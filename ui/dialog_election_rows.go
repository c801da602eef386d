package ui

import (
	"fmt"

	"kstate/model"
	"kstate/ui/internal/canvas"
)

// This file draws the rows of the open group in the election dialog's pane of partitions:
//
//	► orders-0     1 → 2     ISR 2,1
//	  orders-3     1 → 2     ISR 2,1    not advised: broker 2 is flapping
//	  ↓ 4 more

// The layout of a group's rows. Each has a name, the change of leader, a detail and a warning.
const (
	groupRowIndent = "   " // leaves room for the cursor

	leaderChangeWidth   = 11                    // as in "1001 → 1002"
	partitionCountWidth = len("100 partitions") // replaces the change of leader in the row of a topic
)

// drawGroupRows lists a group's partitions or topics. The last line counts those that follow, if any.
func (e *leaderElectionDialog) drawGroupRows(a area, f *model.Frame, group *forecastGroup) {
	height := max(1, a.H-1)
	if group.rowCount() == a.H && group.unlisted == 0 {
		height = a.H // the rows fit exactly, so nothing needs to be counted
	}

	indexes := e.rows.rows(group.rows, height)
	var rows []forecastRow
	for _, index := range indexes {
		rows = append(rows, group.row(f, index))
	}
	nameWidth, detailsWidth := fitGroupColumns(f.Cluster(), rows, group.byTopic, a.W)

	for y := range rows {
		row := &rows[y]
		var detail, warning string
		if detailsWidth > 0 {
			detail = "  " + canvas.Pad(row.detail, detailsWidth)
		}
		if row.warning != "" {
			warning = "  " + row.warning
		}
		a.PutLine(y, line{
			{plain, groupRowIndent + canvas.Pad(row.name(f.Cluster(), nameWidth), nameWidth+keyGap)},
			{strong, row.changeText()},
			{faint, detail},
			{bad, warning},
		})

		if indexes[y] == e.rows.cursor {
			a.Put(1, y, plain, "►")
			a.Select(y)
		}
		onRow(a.Sub(0, y, a.W, 1), false, func() { e.rows.choose(indexes[y]) })
	}

	rowsBelow := group.rowCount() - e.rows.top - len(rows)
	if text := e.moreRowsText(rowsBelow, group.unlisted); text != "" {
		a.Put(len(groupRowIndent), len(rows), faint, text)
	}
}

// fitGroupColumns returns the widths of the names and the details of rows. If both don't fit,
// detailsWidth is 0. The pane of reasons still shows the details then.
func fitGroupColumns(v *model.View, rows []forecastRow, byTopic bool, width int) (nameWidth, detailsWidth int) {
	for i := range rows {
		nameWidth = max(nameWidth, canvas.Width(rows[i].name(v, width)))
		detailsWidth = max(detailsWidth, canvas.Width(rows[i].detail))
	}

	changeWidth := leaderChangeWidth
	if byTopic {
		changeWidth = partitionCountWidth
	}
	available := width - len(groupRowIndent) - keyGap - changeWidth

	nameWidth = min(nameWidth, available)
	if nameWidth+keyGap+detailsWidth > available {
		detailsWidth = 0
	}
	return nameWidth, detailsWidth
}

// changeText returns the row's change of leader, or its number of partitions if it is a topic.
func (r *forecastRow) changeText() string {
	switch {
	case r.isTopic():
		return canvas.Pad(model.Plural(r.partitions, "partition"), partitionCountWidth)
	case r.oldLeader != r.newLeader:
		return fmt.Sprintf("%4s → %-4s", model.LeaderName(r.oldLeader), model.LeaderName(r.newLeader))
	case r.newLeader == model.NoLeader:
		return "  no leader"
	default:
		return fmt.Sprintf("%4s stays ", model.LeaderName(r.oldLeader))
	}
}

// moreRowsText returns the line below a group's rows, or "". It counts the rows that scrolling would
// reveal or, at the end of the list, the partitions that the preview has left out.
func (e *leaderElectionDialog) moreRowsText(rowsBelow, unlisted int) string {
	switch {
	case rowsBelow > 0 && e.listsBrokers(): // there, ↓ moves in the list of brokers
		return itoa(rowsBelow) + " more; j to scroll"
	case rowsBelow > 0:
		return "↓ " + itoa(rowsBelow) + " more"
	case rowsBelow == 0 && unlisted > 0 && e.whatIf:
		return itoa(unlisted) + " more not shown"
	case rowsBelow == 0 && unlisted > 0:
		return itoa(unlisted) + " more not shown; / to filter"
	}
	return ""
}

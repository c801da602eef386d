package panes

import (
	"slices"

	"kstate/model"
	"kstate/model/frame"
	"kstate/ui/internal/facts"
	"kstate/ui/internal/story"
)

// DrawJobGrid draws the replica grid for the job's partitions, marking their old and new leaders. If
// e is not nil and the rows fill the pane, the grid makes room for e.Selected, the partition shown in
// the election pane.
func DrawJobGrid(a area, f *frame.Frame, job *story.Job, e *story.Election, failed ...model.Replica) {
	var rows []GridRow
	for _, partition := range job.Partitions {
		if row, ok := existingRow(f, partition.TopicPartition); ok && len(rows) < a.H {
			row.change = partition.Leaders(f)
			row.failed = failed
			rows = append(rows, row)
		}
	}

	total := max(job.Count, len(rows))
	if e != nil {
		// The grid uses one row for its header, and may need another to count the omitted partitions.
		const headerAndFooterRows = 2
		ensureVisible(f, rows, a.H-headerAndFooterRows, e.Selected.TopicPartition)

		// Until the election is written, the job has counted only its first partitions.
		total = max(total, e.Count())
	}
	pane := gridPane{rows: rows, total: total, brokers: f.Brokers, labels: labelByName}
	pane.draw(a, f)
}

// ensureVisible moves the partition's row into the last visible position, unless it already comes
// earlier. It does nothing if the rows don't reach that position.
func ensureVisible(f *frame.Frame, rows []GridRow, visible int, partition model.TopicPartition) {
	if visible <= 0 || visible > len(rows) {
		return
	}

	last := visible - 1
	i := slices.IndexFunc(rows, func(row GridRow) bool { return row.Name == partition })
	switch {
	case i > last:
		rows[last], rows[i] = rows[i], rows[last]
	case i < 0:
		if row, ok := existingRow(f, partition); ok {
			rows[last] = row
		}
	}
}

// existingRow returns the grid row for a partition, or false if f has no assignment for it.
func existingRow(f *frame.Frame, tp model.TopicPartition) (GridRow, bool) {
	if p := f.Cluster().Partition(tp); p == nil || p.Assignment == nil {
		return GridRow{}, false
	}
	return GridRowOf(f, facts.PartitionRowOf(f, tp)), true
}

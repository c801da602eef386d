package panes

// Jobs, elections and deletions show their progress as a row of stages, in which each stage is
// done, active or pending:
//
//	✓ partitions offline ─ ● electing leaders ─ ○ replicas offline

// A stageLabel holds the two names of a stage.
type stageLabel struct {
	active string // while the stage is in progress, such as "electing leaders"
	done   string // before and after that, such as "leaders elected"
}

// stageLine formats the stage with the given index, when the stage with the index current is in progress.
func stageLine(label stageLabel, index, current int) line {
	switch {
	case index < current:
		return doneStage(label.done)
	case index == current:
		return activeStage(label.active)
	}
	return pendingStage(label.done)
}

func doneStage(text string) line    { return line{{good, "✓ "}, {plain, text}} }
func activeStage(text string) line  { return line{{warn, "● "}, {strong, text}} }
func pendingStage(text string) line { return line{{faint, "○ " + text}} }

// joinStages puts stages into one row. The row's first span is its indentation.
func joinStages(stages ...line) line {
	row := line{{plain, "   "}}
	for i, stage := range stages {
		if i > 0 {
			row = append(row, span{border, " ─ "})
		}
		row = append(row, stage...)
	}
	return row
}

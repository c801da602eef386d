package rules

import (
	"fmt"
	"slices"

	"kstate/model/finding"
)

// maxCommands is the number of similar commands, such as one per partition, that a remedy lists as
// separate steps.
const maxCommands = 8

// series combines plans that do the same thing for different subjects. If there are more than
// maxCommands, it collapses them into a single step described by format and args.
func series(parts []Plan, format string, args ...any) Plan {
	if len(parts) <= maxCommands {
		return sequence(parts...)
	}
	return sequence(parts...).asOneStep(fmt.Sprintf(format, args...))
}

// asOneStep collapses the plan into a single step with the given description, to keep it readable.
// Machine-readable output and untruncated text still list every command.
func (p Plan) asOneStep(words string) Plan {
	summary := action{
		kind:              p.Kind(),
		verb:              finding.ActionOther,
		words:             words,
		dashboardCommands: p.dashboardCommands(),
		series:            p.actions,
	}
	if p.CanSimulate() {
		summary.changes = p.Changes()
	}

	p.actions = []action{summary}
	return p
}

// hasSeries reports whether any of the plan's steps was produced by asOneStep.
func (p Plan) hasSeries() bool {
	return slices.ContainsFunc(p.actions, func(a action) bool { return a.series != nil })
}

// withBatchedChanges returns a copy of p whose simulation applies the given batched changes instead of one
// change per partition. Batching is faster because the simulation scans every partition after each
// change. If p wasn't collapsed into a single step by asOneStep, withBatchedChanges returns it unchanged.
func (p Plan) withBatchedChanges(changes ...finding.Change) Plan {
	if len(p.actions) == 1 && p.hasSeries() {
		summary := p.actions[0] // a copy, because other plans may share p.actions
		summary.changes = changes
		p.actions = []action{summary}
	}
	return p
}

package rules

import (
	"fmt"
	"slices"

	"kstate/model/finding"
)

// A plan may repeat one command for hundreds of partitions or topics. To keep it readable, such a
// series of commands is shown as one step, such as "create znodes for 50 partitions in orders".
// Machine-readable output and untruncated text still list every command.

// maxSeparateCommands is the length of the longest series whose commands are shown as separate steps.
const maxSeparateCommands = 8

// series returns a plan that carries out the given plans in order. If there are more than
// maxSeparateCommands, it collapses them into one step, which format and args describe.
func series(parts []Plan, format string, args ...any) Plan {
	plan := sequence(parts...)
	if len(parts) <= maxSeparateCommands {
		return plan
	}
	return plan.asOneStep(fmt.Sprintf(format, args...))
}

// asOneStep returns a copy of p whose actions are collapsed into one, with the given description.
func (p Plan) asOneStep(description string) Plan {
	summary := action{
		kind:              p.Kind(),
		verb:              finding.ActionOther,
		description:       description,
		dashboardCommands: p.dashboardCommands(),
		substeps:          p.actions,
	}
	if p.CanSimulate() {
		summary.changes = p.Changes()
	}

	p.actions = []action{summary}
	return p
}

// hasSeries reports whether any of the plan's steps was produced by asOneStep.
func (p Plan) hasSeries() bool {
	return slices.ContainsFunc(p.actions, func(a action) bool { return a.substeps != nil })
}

// withBatchedChanges returns a copy of p that is simulated by the given changes. They should do in
// a few batches what p does one partition at a time, which is faster because the simulation scans
// every partition after each change. Unless asOneStep has collapsed p, it is returned unchanged.
func (p Plan) withBatchedChanges(changes ...finding.Change) Plan {
	isCollapsed := len(p.actions) == 1 && p.hasSeries()
	if !isCollapsed {
		return p
	}

	summary := p.actions[0] // a copy, because other plans may share p.actions
	summary.changes = changes
	p.actions = []action{summary}
	return p
}

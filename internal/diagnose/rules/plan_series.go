package rules

import (
	"fmt"
	"slices"

	"kstate/model"
)

// maxCommands is how many commands of one sort a remedy lists as steps of their own.
const maxCommands = 8

// series combines plans that do the same thing for different subjects. If there are more than
// maxCommands, it collapses them into a single step described by format and args.
func series(parts []Plan, format string, args ...any) Plan {
	if len(parts) <= maxCommands {
		return then(parts...)
	}
	return then(parts...).asOneStep(fmt.Sprintf(format, args...))
}

// asOneStep collapses the plan into a single step with the given description, to keep it readable.
// Machine-readable output and untruncated text still list every command.
func (p Plan) asOneStep(words string) Plan {
	a := action{kind: p.Kind(), verb: model.ActionOther, words: words, screen: p.screenCommands(), series: p.actions}
	if p.Triable() {
		a.changes = p.Changes()
	}
	p.actions = []action{a}
	return p
}

func (p Plan) hasSeries() bool {
	return slices.ContainsFunc(p.actions, func(a action) bool { return a.series != nil })
}

// triedAtOnce returns a copy of p whose simulation applies the given batched changes instead of one
// change per partition. Batching is faster because the simulation scans every partition after each
// change. If p wasn't collapsed into a single step by asOneStep, triedAtOnce returns it unchanged.
func (p Plan) triedAtOnce(changes ...model.Change) Plan {
	if len(p.actions) == 1 && p.hasSeries() {
		a := p.actions[0]
		a.changes = changes
		p.actions = []action{a}
	}
	return p
}

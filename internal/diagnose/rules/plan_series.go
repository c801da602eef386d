package rules

import (
	"fmt"
	"slices"

	"kstate/model"
)

// maxCommands is how many commands of one sort a remedy lists as steps of their own.
const maxCommands = 8

// series does the same for several subjects. If they are many, it is one step with these words.
func series(parts []Plan, format string, args ...any) Plan {
	if len(parts) <= maxCommands {
		return then(parts...)
	}
	return then(parts...).asOneStep(fmt.Sprintf(format, args...))
}

// asOneStep shortens a plan for people. Programs still get each command, and so does a text without a limit.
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

// triedAtOnce gives a series of requests for different partitions the changes that stand for them all. A copy looks
// at all its partitions after each change.
func (p Plan) triedAtOnce(changes ...model.Change) Plan {
	if len(p.actions) == 1 && p.hasSeries() {
		a := p.actions[0]
		a.changes = changes
		p.actions = []action{a}
	}
	return p
}

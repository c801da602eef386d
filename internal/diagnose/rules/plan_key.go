package rules

import (
	"fmt"
	"slices"
	"strings"

	"kstate/model/finding"
)

// Two plans or remedies are the same if their keys are equal. A key is based on commands and broker
// IDs where possible, so that rewording a step doesn't change which remedy is shown. It has one line
// for the condition and one for each action:
//
//	"if the disk has failed"
//	stop [2] ""
//	other "replace its disk"

// keySeparator ends each line of a key. The texts in a key are quoted, so they can't contain it.
const keySeparator = "\n"

// Key returns a key that identifies the plan by its condition and actions. It omits preparatory
// actions, which the other actions imply.
func (p Plan) Key() finding.RemedyKey {
	var key strings.Builder

	// A trailing condition goes on its action's line, which leaves the first line empty.
	if !p.endsInCondition() {
		fmt.Fprintf(&key, "%q", p.condition)
	}
	key.WriteString(keySeparator)

	for i := range p.actions {
		a := &p.actions[i]
		if a.preparatory {
			continue
		}
		key.WriteString(a.key())
		if p.endsInCondition() {
			fmt.Fprintf(&key, " %q", p.trailingCondition)
		}
		key.WriteString(keySeparator)
	}
	return finding.RemedyKey(key.String())
}

// key returns a string that identifies the action within a plan's key. It uses the action's command
// or brokers if possible. Otherwise it falls back to the description, as for steps that the
// operator must perform or complete manually.
func (a *action) key() string {
	switch {
	case a.verb == finding.ActionRun && a.command.program != noProgram && !a.command.hasBlank():
		return fmt.Sprintf("%s %q %q", a.verb, a.command.args, a.addition)
	case a.brokers != nil && slices.Contains(selfContainedVerbs, a.verb):
		return fmt.Sprintf("%s %v %q", a.verb, a.brokers, a.addition)
	}
	return fmt.Sprintf("%s %q", a.verb, a.words)
}

// selfContainedVerbs are the kinds of actions that are fully identified by their brokers.
var selfContainedVerbs = []finding.ActionKind{
	finding.ActionStart, finding.ActionStartEmpty, finding.ActionStop, finding.ActionRestart, finding.ActionWait,
}

// extendsRemedy reports whether the first remedy extends the second. Both must have the same condition,
// and the first must begin with all of the second's actions.
func extendsRemedy(r, other *finding.Remedy) bool {
	return r.Key != "" && other.Key != "" && strings.HasPrefix(string(r.Key), string(other.Key))
}

// hasActionsOf reports whether the first remedy contains the second's entire sequence of actions.
// It ignores their conditions.
func hasActionsOf(r, other *finding.Remedy) bool {
	_, actions, _ := strings.Cut(string(other.Key), keySeparator)
	return strings.Contains(string(r.Key), keySeparator+actions)
}

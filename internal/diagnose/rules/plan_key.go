package rules

import (
	"fmt"
	"slices"
	"strings"

	"kstate/model"
)

// This file says when two plans or remedies are the same. Their keys decide that, so that rewording one changes
// no advice.

// keySeparator ends each part of a key. The parts quote their texts, so they can't contain it.
const keySeparator = "\n"

// Key returns a key that identifies the plan by its condition and actions. It omits preparatory
// actions, which the other actions imply.
func (p Plan) Key() model.RemedyKey {
	var key strings.Builder
	if !p.endsInCondition() {
		fmt.Fprintf(&key, "%q", p.condition)
	}
	key.WriteString(keySeparator)
	for i := range p.actions {
		if a := &p.actions[i]; !a.preparatory {
			key.WriteString(a.key())
			if p.endsInCondition() {
				fmt.Fprintf(&key, " %q", p.trailing)
			}
			key.WriteString(keySeparator)
		}
	}
	return model.RemedyKey(key.String())
}

// key returns a string that identifies the action within a plan's key. It uses the action's command
// or brokers if possible. Otherwise it falls back to the description, as for steps that the
// operator must perform or complete manually.
func (a *action) key() string {
	switch {
	case a.verb == model.ActionRun && a.command.program != noProgram && !a.command.hasBlank():
		return fmt.Sprintf("%s %q %q", a.verb, a.command.args, a.addition)
	case a.brokers != nil && slices.Contains(selfContainedVerbs, a.verb):
		return fmt.Sprintf("%s %v %q", a.verb, a.brokers, a.addition)
	}
	return fmt.Sprintf("%s %q", a.verb, a.words)
}

// selfContainedVerbs say all about an action, together with its brokers.
var selfContainedVerbs = []model.ActionKind{model.ActionStart, model.ActionStartEmpty, model.ActionStop, model.ActionRestart, model.ActionWait}

// continues reports whether the first remedy extends the second. Both must have the same condition,
// and the first must begin with all of the second's actions.
func continues(r, other *model.Remedy) bool {
	return r.Key != "" && other.Key != "" && strings.HasPrefix(string(r.Key), string(other.Key))
}

// hasActionsOf reports whether the first remedy contains the second's entire sequence of actions.
// It ignores their conditions.
func hasActionsOf(r, other *model.Remedy) bool {
	_, actions, _ := strings.Cut(string(other.Key), keySeparator)
	return strings.Contains(string(r.Key), keySeparator+actions)
}

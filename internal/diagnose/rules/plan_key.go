package rules

import (
	"fmt"
	"strings"

	"kstate/model/finding"
)

// Two plans or remedies are the same if their keys are equal. A key is based on commands and broker
// IDs where possible, so that rewording a step doesn't change which remedy is shown. It has one line
// for the condition and one for each action, so sequences of actions can be compared as substrings:
//
//	"if the disk has failed"
//	stop [2] ""
//	other "replace its disk"
//
// If a plan's sentence puts the condition last, so does its key, whose first line is then empty:
//
//	start [2] "" "if it still has its data"

// keySeparator ends each line of a key. The texts in a key are quoted, so they can't contain it.
const keySeparator = "\n"

// Key identifies the plan by its condition and actions. It omits preparatory actions, such as
// printing a znode before an edit, because the other actions imply them.
func (p Plan) Key() finding.RemedyKey {
	var key strings.Builder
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

// key returns the action's line in the key of a plan. If a command or a list of brokers identifies
// the action, the line has only the part of the description that they don't imply (a.qualifier).
// Otherwise, as for a step that the operator must perform or complete by hand, it has all of it.
func (a *action) key() string {
	switch {
	case a.isIdentifiedByCommand():
		return fmt.Sprintf("%s %q %q", a.verb, a.command.args, a.qualifier)
	case a.isIdentifiedByBrokers():
		return fmt.Sprintf("%s %v %q", a.verb, a.brokers, a.qualifier)
	default:
		return fmt.Sprintf("%s %q", a.verb, a.description)
	}
}

// isIdentifiedByCommand reports whether the action runs a command that has no placeholder to fill in.
func (a *action) isIdentifiedByCommand() bool {
	return a.verb == finding.ActionRun && a.command.program != noProgram && !a.command.hasBlank()
}

// isIdentifiedByBrokers reports whether the action's verb and brokers say what to do, as in "stop broker 2".
func (a *action) isIdentifiedByBrokers() bool {
	switch a.verb {
	case finding.ActionStart, finding.ActionStartEmpty, finding.ActionStop, finding.ActionRestart, finding.ActionWait:
		return a.brokers != nil
	}
	return false
}

// extendsRemedy reports whether r has the same condition as base and begins with all of its actions.
// It returns false if either is a text-only remedy, which has no key.
func extendsRemedy(r, base *finding.Remedy) bool {
	return r.Key != "" && base.Key != "" && strings.HasPrefix(string(r.Key), string(base.Key))
}

// hasActionsOf reports whether r contains all the actions of part, in one unbroken sequence. It
// ignores the first line of each key, which is the condition.
func hasActionsOf(r, part *finding.Remedy) bool {
	_, actions, _ := strings.Cut(string(part.Key), keySeparator)
	return strings.Contains(string(r.Key), keySeparator+actions)
}

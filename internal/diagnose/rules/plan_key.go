package rules

import (
	"fmt"
	"strings"

	"kstate/model/finding"
)

// Two plans or remedies are the same if their keys are equal. A key is based on commands and broker
// IDs where possible, so that rewording a step doesn't change which remedy is shown. It is a string, so that it
// can index a map. Its first line has the condition, and each further line has one action:
//
//	"if the disk has failed"
//	stop [2] ""
//	other "replace its disk"
//
// A plan of one action may be worded with its condition last. The condition then counts as part of that action,
// and the first line is empty:
//
//	start [2] "" "if it still has its data"

// keySeparator ends each line of a key. The texts in a key are quoted, so they can't contain it.
const keySeparator = "\n"

// Key identifies the plan by its condition and actions. It omits preparatory actions, such as
// printing a znode before an edit, because the other actions imply them.
func (p Plan) Key() finding.RemedyKey {
	var key strings.Builder
	actionSuffix := ""
	if p.endsInCondition() {
		actionSuffix = fmt.Sprintf(" %q", p.trailingCondition)
	} else {
		fmt.Fprintf(&key, "%q", p.condition)
	}
	key.WriteString(keySeparator)

	for i := range p.actions {
		if a := &p.actions[i]; !a.preparatory {
			key.WriteString(a.key())
			key.WriteString(actionSuffix)
			key.WriteString(keySeparator)
		}
	}
	return finding.RemedyKey(key.String())
}

// splitRemedyKey returns the first line of a key, and the lines of its actions, each with its keySeparator.
func splitRemedyKey(key finding.RemedyKey) (condition, actionLines string) {
	condition, actionLines, _ = strings.Cut(string(key), keySeparator)
	return condition, actionLines
}

// key returns the action's line in the key of a plan. It prefers the command or the brokers to the description.
// The qualifier, such as " if it is still running", tells apart actions that agree in those.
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
	return a.verb == finding.ActionRun && a.command.program != noProgram && !a.command.hasPlaceholder()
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
	if r.Key == "" || base.Key == "" {
		return false
	}
	condition, actions := splitRemedyKey(r.Key)
	baseCondition, baseActions := splitRemedyKey(base.Key)
	return condition == baseCondition && strings.HasPrefix(actions, baseActions)
}

// hasActionsOf reports whether r contains all the actions of part, in one unbroken sequence. It ignores
// the first lines of their keys. part must not be a text-only remedy.
func hasActionsOf(r, part *finding.Remedy) bool {
	_, partActions := splitRemedyKey(part.Key)

	// The leading separator makes the match start at the beginning of a line.
	return strings.Contains(string(r.Key), keySeparator+partActions)
}

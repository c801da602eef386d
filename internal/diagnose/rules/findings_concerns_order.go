package rules

import (
	"cmp"
	"slices"

	"kstate/model/finding"
)

// This file orders the dashboard's "Needs attention" list, in which each line is a finding.Concern.

// mostUrgentConcernFirst orders concerns by severity and then by priority. Among those of ordinary priority,
// the concern with more findings comes first.
func mostUrgentConcernFirst(a, b finding.Concern) int {
	priorityA := concernPriorityOf(a.Kind)
	priorityB := concernPriorityOf(b.Kind)

	order := cmp.Or(mostSevereFirst(a.Severity, b.Severity), cmp.Compare(priorityA, priorityB))
	if order == 0 && priorityA == ordinaryConcern {
		return cmp.Compare(countConcernFindings(&b), countConcernFindings(&a))
	}
	return order
}

// A concernPriority orders concerns of equal severity. The lowest value comes first.
type concernPriority int

const (
	expiringConcern concernPriority = iota // the operator has only seconds to react
	urgentConcern
	ordinaryConcern
)

func concernPriorityOf(kind Kind) concernPriority {
	switch {
	case kind == CopySkipped:
		return expiringConcern
	case slices.Contains(urgentConcernKinds, kind):
		return urgentConcern
	}
	return ordinaryConcern
}

// urgentConcernKinds lists the kinds of concerns that come before ordinary ones of the same severity. They
// are controller problems, since nothing recovers without a controller, and faults injected in kstate's lab.
var urgentConcernKinds = append([]Kind{
	ControllerCannotStart,
	ControllerRival,
	ControllerReplaced,
	ControllerPaused,
	KRaftController,
	ControllerNotReacting,
	StateFromNewerEpoch,
	StateEpochAbove,
	LabFailure,
}, ControllerOutOfAction...)

// countConcernFindings returns the number of c's findings, including those of its equally severe effects.
func countConcernFindings(c *finding.Concern) int {
	n := c.Count
	for i := range c.Effects {
		if c.Effects[i].Severity == c.Severity {
			n += c.Effects[i].Count
		}
	}
	return n
}

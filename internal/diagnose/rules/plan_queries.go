package rules

import (
	"slices"

	"kstate/model"
	"kstate/model/finding"
)

// This file answers questions about what a Plan does.

// CanSimulate reports whether the entire plan can be tested on a simulated cluster.
func (p Plan) CanSimulate() bool {
	hasChanges := false
	for i := range p.actions {
		a := &p.actions[i]
		if a.changes != nil {
			hasChanges = true
		} else if !a.isReadOnly() {
			return false
		}
	}
	return hasChanges && !p.skipsSimulation
}

// Changes returns the changes that the plan makes to a simulated cluster.
func (p Plan) Changes() (list []finding.Change) {
	for i := range p.actions {
		list = append(list, p.actions[i].changes...)
	}
	return list
}

// Has reports whether the plan contains an action of any of the given kinds.
func (p Plan) Has(kinds ...finding.RemedyKind) bool {
	return slices.ContainsFunc(p.actions, func(a action) bool { return slices.Contains(kinds, a.kind) })
}

// edits reports whether the plan edits the znode at path, directly or within a series.
func (p Plan) edits(path string) bool {
	return slices.ContainsFunc(p.actions, func(a action) bool {
		editsDirectly := a.kind == EditZnode && a.path == path
		return editsDirectly || Plan{actions: a.series}.edits(path)
	})
}

// Brokers returns the brokers affected by the plan, considering only actions of the given kinds.
func (p Plan) Brokers(verbs ...finding.ActionKind) (ids []int32) {
	for i := range p.actions {
		if slices.Contains(verbs, p.actions[i].verb) {
			ids = append(ids, p.actions[i].brokers...)
		}
	}
	return ids
}

// StartsBrokers reports whether the plan starts or restarts a broker.
func (p Plan) StartsBrokers() bool {
	return slices.ContainsFunc(p.actions, func(a action) bool { return a.startsBrokers() })
}

// Loses returns the partitions whose records the plan deliberately risks losing.
func (p Plan) Loses() []model.TopicPartition { return p.loses }

// Kind returns the combined kind of the plan's actions, ignoring those that only inspect the
// cluster. See InOrder.
func (p Plan) Kind() finding.RemedyKind {
	var kinds []finding.RemedyKind
	for i := range p.actions {
		if a := &p.actions[i]; !a.isReadOnly() {
			kinds = append(kinds, a.kind)
		}
	}
	return InOrder(kinds...)
}

package rules

import (
	"slices"

	"kstate/model"
	"kstate/model/finding"
)

// This file answers questions about what a Plan does. Each of a plan's actions is classified twice:
// its kind says what it achieves, such as CancelMove, and its verb says what the operator does, such
// as running a command or stopping a broker.

// CanSimulate reports whether the plan can be tested on a simulated cluster. It must change
// something, and each action must either have simulated changes or only inspect the cluster.
func (p Plan) CanSimulate() bool {
	if p.skipsSimulation {
		return false
	}

	hasChanges := false
	for i := range p.actions {
		a := &p.actions[i]
		if a.isReadOnly() {
			continue
		}
		if a.changes == nil {
			return false
		}
		hasChanges = true
	}
	return hasChanges
}

// Changes returns the changes that the plan makes to a simulated cluster.
func (p Plan) Changes() (list []finding.Change) {
	for i := range p.actions {
		list = append(list, p.actions[i].changes...)
	}
	return list
}

// Kind returns the combined kind of the plan's actions, ignoring those that only inspect the
// cluster. See JoinRemedyKinds.
func (p Plan) Kind() finding.RemedyKind {
	var kinds []finding.RemedyKind
	for i := range p.actions {
		if a := &p.actions[i]; !a.isReadOnly() {
			kinds = append(kinds, a.kind)
		}
	}
	return JoinRemedyKinds(kinds...)
}

// Has reports whether the plan contains an action of any of the given kinds.
func (p Plan) Has(kinds ...finding.RemedyKind) bool {
	return slices.ContainsFunc(p.actions, func(a action) bool { return slices.Contains(kinds, a.kind) })
}

// endsWithInspection reports whether the plan's last action only inspects the cluster.
func (p Plan) endsWithInspection() bool { return p.actions[len(p.actions)-1].isReadOnly() }

// editsZnode reports whether the plan edits the znode at path.
func (p Plan) editsZnode(path string) bool { return anyActionEdits(p.actions, path) }

// anyActionEdits reports whether one of the actions edits the znode at path. An action may be the
// summary of a series of others, which are searched too.
func anyActionEdits(actions []action, path string) bool {
	return slices.ContainsFunc(actions, func(a action) bool {
		editsDirectly := a.kind == EditZnode && a.path == path
		return editsDirectly || anyActionEdits(a.substeps, path)
	})
}

// Brokers returns the brokers of the actions that have one of the given verbs. It may repeat an ID.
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
func (p Plan) Loses() []model.TopicPartition { return p.mayLoseRecords }

// hasConditionOnBroker reports whether one of p's conditions is about the given broker.
func (p Plan) hasConditionOnBroker(id int32) bool {
	return slices.ContainsFunc(p.conditionFacts, func(c finding.Condition) bool {
		return c.Broker != nil && *c.Broker == id
	})
}

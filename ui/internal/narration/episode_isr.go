package narration

import (
	"cmp"
	"slices"

	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/history"
	"kstate/model/znode"
)

// This file makes the log's title for an episode that changed ISRs, such as "broker 3 rejoined 26 ISRs".

// isrChangeTitle names the brokers that joined or left ISRs in e.
func isrChangeTitle(e *history.Episode) string {
	if completesReassignment(e) {
		return cmp.Or(isrChangesText(isrChangesWithoutRemovedReplicas(e)), "new replicas caught up")
	}

	title := cmp.Or(isrChangesText(e.ISRChanges), "leaders reported their ISRs")

	// An unrelated znode may have changed at the same time. That change has no event of its own, so name it here.
	if e.Input != nil && !changesOnlyISRZnodes(e.Input) {
		return inputTitle(e) + "; " + title
	}
	return title
}

// isrChangesWithoutRemovedReplicas returns e's ISR changes, except those in which a reassignment's old replicas
// leave. OutcomesOf counts all of those replicas, whereas an observer sees only some of their writes individually.
func isrChangesWithoutRemovedReplicas(e *history.Episode) []model.ISRChange {
	removed := replicasMovedTo(e, model.ReplicaDeletionStarted)
	return slices.DeleteFunc(slices.Clone(e.ISRChanges), func(change model.ISRChange) bool {
		return change.Left && slices.Contains(removed.Brokers, change.Broker)
	})
}

// completesReassignment reports whether the ISR change in e completes a reassignment, which is the only case in
// which an ISR change causes replica transitions.
func completesReassignment(e *history.Episode) bool {
	transitions, _ := sumEffects(e, func(*model.MoveReplica) bool { return true })
	return transitions.Count > 0
}

// changesOnlyISRZnodes reports whether input is a znode change that an ISR change fully explains.
func changesOnlyISRZnodes(input model.Input) bool {
	switch input := input.(type) {
	case *model.ZnodeSeen:
		return isISRZnode(input.Path)
	case *history.Written:
		return !slices.ContainsFunc(input.Paths, func(path string) bool { return !isISRZnode(path) })
	}
	return false
}

// isISRZnode reports whether path is a partition's state znode or an ISR change notification.
func isISRZnode(path string) bool {
	kind := znode.ParsePath(path).Kind
	return kind == znode.PartitionStateKind || kind == znode.IsrChangeKind
}

// isrChangesText lists the first few changes, as in "broker 3 joined 26 ISRs, broker 2 left 1 ISR". It returns ""
// if there are none.
func isrChangesText(changes []model.ISRChange) string {
	const maxListed = 4

	var clauses []string
	for _, change := range changes {
		verb := " rejoined "
		if change.Left {
			verb = " left "
		} else if change.Adding {
			verb = " joined "
		}
		clauses = append(clauses, "broker "+text.Itoa(change.Broker)+verb+text.Plural(change.Count, "ISR"))
	}
	return text.FirstOf(clauses, maxListed, ", ")
}

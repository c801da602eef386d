package rules

import (
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model/finding"
)

// This file puts an explanation's lists, such as its causes and unknowns, into their final form.

// finishLists completes and sorts the explanation's lists. The verdict must have been set. If any required
// data couldn't be read, missing describes it; otherwise it is nil.
func (e *explanationBuilder) finishLists(missing *state.MissingFacts) {
	e.NotKnown = append(e.NotKnown, e.coverage.NotRead(factsNeededFor(e.Subject.Kind))...)
	if e.Undecided && missing != nil && missing.Reason == state.PermissionDenied {
		e.addNoPermissionCause(missing.Path)
	}

	sortBlockingFirst(e.Causes)

	// For a topic, e.BlockedBy lists what its deletion is waiting for, so it stays empty if there is no deletion.
	if e.State != deletionNotRequested {
		e.collectBlockedBy()
	}
	e.replaceNilSlices()
}

// addNoPermissionCause adds a cause that advises logging in to ZooKeeper, unless there already is one.
func (e *explanationBuilder) addNoPermissionCause(path string) {
	if e.listsCauseOfKind(NoPermission) {
		return
	}
	e.Causes = append(e.Causes, finding.Cause{
		Kind:     string(NoPermission),
		Text:     "kstate has no permission to read " + path,
		Evidence: []finding.Evidence{e.znodeEvidence(path)},
		Remedies: advise(logInAdvice),
	})
}

// listsCauseOfKind reports whether a cause of the given kind has been added.
func (e *explanationBuilder) listsCauseOfKind(kind Kind) bool {
	return slices.ContainsFunc(e.Causes, func(c finding.Cause) bool { return Kind(c.Kind) == kind })
}

// sortBlockingFirst moves the blocking causes to the front, and otherwise keeps the order. A cause is
// blocking if it is enough by itself to make the subject unavailable or stuck.
func sortBlockingFirst(causes []finding.Cause) {
	rank := func(c finding.Cause) int {
		if c.Blocking {
			return 0
		}
		return 1
	}
	slices.SortStableFunc(causes, func(a, b finding.Cause) int { return rank(a) - rank(b) })
}

// collectBlockedBy adds to e.BlockedBy everything that a blocking cause is waiting for, such as "broker:2".
func (e *explanationBuilder) collectBlockedBy() {
	for _, cause := range e.Causes {
		if !cause.Blocking {
			continue
		}
		for _, blocker := range cause.BlockedBy {
			if !slices.Contains(e.BlockedBy, blocker) {
				e.BlockedBy = append(e.BlockedBy, blocker)
			}
		}
	}
}

// replaceNilSlices makes the explanation's empty lists appear in JSON as [] rather than null.
func (e *explanationBuilder) replaceNilSlices() {
	for i := range e.Causes {
		cause := &e.Causes[i]
		cause.BlockedBy = emptyIfNil(cause.BlockedBy)
		cause.Evidence = emptyIfNil(cause.Evidence)
	}

	e.Problems = emptyIfNil(e.Problems)
	e.Why = emptyIfNil(e.Why)
	e.IneligibleReasons = emptyIfNil(e.IneligibleReasons)
	e.BlockedBy = emptyIfNil(e.BlockedBy)
	e.Causes = emptyIfNil(e.Causes)
	e.Facts = emptyIfNil(e.Facts)
	e.Replicas = emptyIfNil(e.Replicas)
	e.Balance = emptyIfNil(e.Balance)
	e.NotKnown = emptyIfNil(e.NotKnown)
}

func emptyIfNil[T any](list []T) []T {
	if list == nil {
		return []T{}
	}
	return list
}

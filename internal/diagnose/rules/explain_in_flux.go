package rules

import (
	"kstate/model"
	"kstate/model/finding"
	"kstate/model/znode"
)

// explainInFlux explains a topic or partition that is still being created or that kept changing while
// kstate read it. It returns noSuchSubject if neither applies. It also returns noSuchSubject if the
// subject has an error-level finding.
func (e *explanationBuilder) explainInFlux() opening {
	s := e.Subject
	hasError := len(e.Problems) > 0 && e.Problems[0].Severity == finding.SeverityError
	if s.Topic == "" || hasError {
		return noSuchSubject
	}

	unstable := e.znodes.UnstablePaths().Only(func(ref znode.Ref) bool {
		if ref.Topic != s.Topic {
			return false
		}
		return s.Kind == model.TopicSubject || ref.Kind == znode.TopicKind || ref.Partition == s.Partition
	})
	if unstable != nil && !unstable.Members() {
		e.State = notKnown
		return undecided("%s; try again", unstable)
	}

	uninitialized := First(e.Problems, PartitionNotInitialized)
	if uninitialized == nil || !uninitialized.InProgress {
		return noSuchSubject
	}

	// These sentences say it all, so their empty link keeps the first cause from being appended.
	if s.Kind == model.TopicSubject {
		e.State = NotDeleting
		return well("%s has new partitions that are about to get leaders", s.Topic).linkedBy("")
	}
	e.State = model.NewPartition.String()
	e.Availability = unavailable
	e.Leadership = noLeader
	return well("%s is new and about to get a leader", s.Name()).linkedBy("")
}

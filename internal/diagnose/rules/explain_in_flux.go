package rules

import (
	"kstate/model"
	"kstate/model/znode"
)

// This file explains a topic or partition whose state is about to change, so that "kstate why" doesn't
// report a passing state as a problem. Each function returns the opening sentence of the answer, or
// noOpening if its case doesn't apply.

// explainTransientState explains a topic or partition that kept changing while kstate read it, or that is still
// being created. Neither case applies if a finding about the subject is an error.
func (e *explanationBuilder) explainTransientState() opening {
	if e.Subject.Topic == "" || e.worstFindingIsError() {
		return noOpening
	}

	// A change among the brokers or of the controller isn't specific to the subject.
	unstable := e.znodes.UnstablePaths().Only(e.isZnodeOfSubject)
	membershipChanged := unstable.Members()
	if unstable != nil && !membershipChanged {
		// For example: "orders kept changing while the cluster was being read; try again".
		e.State = notKnown
		return undecidedOpening("%s; try again", unstable)
	}

	return e.explainBeingCreated()
}

// isZnodeOfSubject reports whether a topic's or partition's znode describes the subject.
func (e *explanationBuilder) isZnodeOfSubject(ref znode.Ref) bool {
	subject := e.Subject
	if ref.Topic != subject.Topic {
		return false
	}
	return subject.Kind == model.TopicSubject || ref.Kind == znode.TopicKind || ref.Partition == subject.Partition
}

// explainBeingCreated explains a subject with new partitions that the controller is about to initialize.
// That is normal, so the subject counts as healthy, and the sentence needs no cause appended.
func (e *explanationBuilder) explainBeingCreated() opening {
	uninitialized := First(e.Problems, PartitionNotInitialized)
	if uninitialized == nil || !uninitialized.InProgress {
		return noOpening
	}

	if e.Subject.Kind == model.TopicSubject {
		e.State = deletionNotRequested // a topic's state is that of its deletion
		return healthyOpening("%s has new partitions that are about to get leaders", e.Subject.Topic).linkedBy(noLink)
	}

	e.State = model.NewPartition.String()
	e.Availability = partitionUnavailable
	e.Leadership = ledByNobody
	return healthyOpening("%s is new and about to get a leader", e.Subject.Name()).linkedBy(noLink)
}

package rules

import (
	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/znode"
)

// This file explains a topic or partition whose state is about to change, so that "kstate why" doesn't
// report a passing state as a problem.

// explainTransientState explains a topic or partition that kept changing while kstate read it, or that is still
// being created. It returns the answer's opening sentence, or noOpening if neither is the case.
func (e *explanationBuilder) explainTransientState() opening {
	if e.Subject.Topic == "" || e.worstFindingIsError() {
		return noOpening // an error must be explained, even if it may pass
	}

	if paths := e.unstablePathsOfSubject(); len(paths) > 0 {
		// The paths print as a clause, such as "orders kept changing while the cluster was being read".
		e.State = notKnown
		return undecidedOpening("%s; try again", paths)
	}
	if f := First(e.Problems, PartitionNotInitialized); f != nil && f.InProgress {
		return e.explainBeingCreated()
	}
	return noOpening
}

// unstablePathsOfSubject returns the subject's znodes that kept changing while kstate read them. It returns nil
// if the brokers or the controller kept changing too, because then the changes aren't specific to the subject.
func (e *explanationBuilder) unstablePathsOfSubject() state.UnstablePaths {
	unstable := e.znodes.UnstablePaths()
	if unstable.Members() {
		return nil
	}
	return unstable.Only(e.isZnodeOfSubject)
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
	if e.Subject.Kind == model.TopicSubject {
		e.State = deletionNotRequested // for a topic, State describes only its deletion
		return healthyOpening("%s has new partitions that are about to get leaders", e.Subject.Topic).standingAlone()
	}

	e.State = model.NewPartition.String()
	e.Availability = partitionUnavailable
	e.Leadership = ledByNobody
	return healthyOpening("%s is new and about to get a leader", e.Subject.Name()).standingAlone()
}

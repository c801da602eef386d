package rules

import (
	"fmt"

	"kstate/model"
	"kstate/model/finding"
)

// This file gives the cause that "kstate why" shows for a partition with an unfinished reassignment.

// explainReassignment is the Rule.Explain hook for findings about a reassignment. It replaces the cause with
// one that depends only on the reassignment's stage, so that all those findings share the same cause.
func (e *explanationBuilder) explainReassignment(tp model.TopicPartition, p *model.Partition, cause *finding.Cause) {
	*cause = e.reassignmentStageCause(tp, p)
	cause.Evidence = append([]finding.Evidence{e.assignmentEvidence(tp, p), e.stateEvidence(tp)}, cause.Evidence...)
}

// reassignmentStageCause returns the cause that says what tp's reassignment is waiting for.
func (e *explanationBuilder) reassignmentStageCause(tp model.TopicPartition, p *model.Partition) finding.Cause {
	targets := model.NameBrokers(p.Assignment.Target())
	status := e.reassignmentStatusOf(tp, p)

	switch status.stage {
	case emptyTarget:
		return finding.Cause{Kind: string(ReassignmentInProgress), Text: "it is being removed from all its brokers"}

	case withoutLeader:
		return finding.Cause{
			Kind: string(ReassignmentInProgress),
			Text: fmt.Sprintf("its reassignment to %s is waiting for the partition to get a leader", targets),
		}

	case targetsOffline:
		blockedBy, evidence := e.offlineEvidence(tp, status.offline)
		offline := model.NameBrokers(status.offline)
		return finding.Cause{
			Kind:      string(ReassignmentTargetMissing),
			Text:      fmt.Sprintf("its reassignment to %s is blocked by %s", targets, offline),
			BlockedBy: blockedBy,
			Evidence:  evidence,
		}

	case targetsLagging:
		if len(status.blocked) > 0 {
			return e.blockedTargetCause(tp, p, status.blocked[0])
		}
		return e.targetsCatchingUpCause(tp, p, status.lagging)

	default: // targetsInSync
		return finding.Cause{
			Kind: string(ReassignmentCompleteInISR),
			Text: fmt.Sprintf("the controller has not noticed that its reassignment to %s is done", targets),
		}
	}
}

// blockedTargetCause returns the cause for a reassignment whose replica on broker id won't catch up by itself.
func (e *explanationBuilder) blockedTargetCause(tp model.TopicPartition, p *model.Partition, id int32) finding.Cause {
	cause := finding.Cause{
		Kind: string(ReassignmentInProgress),
		Text: fmt.Sprintf("its reassignment to %s is blocked, because %s",
			model.NameBrokers(p.Assignment.Target()), e.whyFollowerIsBlocked(tp, p, id)),
	}
	e.addLagEvidence(&cause, id, []model.TopicPartition{tp})
	return cause
}

// targetsCatchingUpCause returns the cause for a reassignment that only needs time. Its longest form is:
//
//	its reassignment to brokers 2 and 4 is waiting for broker 4 to catch up
//	(1.5 MB of 6.0 MB copied, about 40 s left), and replication is throttled
func (e *explanationBuilder) targetsCatchingUpCause(
	tp model.TopicPartition, p *model.Partition, lagging []int32,
) finding.Cause {
	waiting := fmt.Sprintf("its reassignment to %s is waiting for %s to catch up",
		model.NameBrokers(p.Assignment.Target()), model.NameBrokers(lagging))
	if progress := e.ReplicationProgress(tp, lagging); progress != nil {
		waiting += fmt.Sprintf(" (%s)", progress)
	}

	throttles := e.throttleEvidence(tp, p)
	if throttles == nil {
		return finding.Cause{Kind: string(ReassignmentInProgress), Text: waiting}
	}
	return finding.Cause{
		Kind:     string(ReassignmentThrottled),
		Text:     waiting + ", and replication is throttled",
		Evidence: throttles,
	}
}

package rules

import (
	"fmt"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/finding"
)

// This file builds the causes that "kstate why topic" lists for a topic that is being deleted, other than
// those that are known to block the deletion: brokers that may be delaying it, reassignments that it
// ignores, and hints from ZooKeeper about its progress.

// slowBrokerCauses returns a cause for each live broker that may be delaying the topic's deletion,
// judging by the brokers' responses.
func (e *explanationBuilder) slowBrokerCauses(name string) (causes []finding.Cause) {
	for _, id := range e.znodes.DeletionWaitsFor(name) {
		causes = append(causes, e.slowBrokerCause(id))
	}
	return causes
}

// slowBrokerCause returns the most specific reason why a live broker may not be deleting its replicas.
func (e *explanationBuilder) slowBrokerCause(id int32) finding.Cause {
	faultCause, hasFault := e.brokerFaultCause(id)
	switch {
	case e.answerOf(id).HasFailedDir():
		return finding.Cause{
			Kind: OfflineLogDir,
			Text: fmt.Sprintf(
				"a log directory on broker %d has failed, which will block the deletion if it holds a replica", id),
			BlockedBy: []string{failedLogDirCauseID(id)},
			Evidence:  []finding.Evidence{e.logDirEvidence(id)},
		}
	case hasFault:
		return faultCause
	}

	// Whatever makes the broker unfit to lead may also keep it from deleting replicas.
	return finding.Cause{
		Kind:     WaitsForBroker,
		Text:     e.fitnessToLead(id).Why,
		Evidence: []finding.Evidence{e.brokerEvidence(id)},
		Remedies: e.hints(referToBroker(id)),
	}
}

// ignoredReassignmentCauses returns a non-blocking cause for each of the topic's reassignments,
// noting that the reassignment isn't delaying the topic's deletion. It returns nil if any of the
// given blockers is a reassignment.
func (e *explanationBuilder) ignoredReassignmentCauses(name string, blockers []blocker) (causes []finding.Cause) {
	if slices.ContainsFunc(blockers, func(b blocker) bool { return b.kind == blockedByReassignment }) {
		return nil
	}

	for n, p := range e.view.Topic(name).Partitions() {
		if !p.Reassigning {
			continue
		}

		// Describe the reassignment in the same words as one that does block the deletion.
		cause := e.blockingReassignmentCause(model.TP(name, n))
		cause.Blocking = false
		cause.BlockedBy = nil
		cause.Evidence = append(cause.Evidence, memoryEvidence("the deletion is not waiting for the reassignment"))
		causes = append(causes, cause)
	}
	return causes
}

// missingStateCauses returns a cause if a topic that is marked for deletion is missing state znodes,
// which were either already deleted or never created.
func (e *explanationBuilder) missingStateCauses(name string) []finding.Cause {
	var partitions []int32
	for n, p := range e.view.Topic(name).Partitions() {
		if p.Leadership == nil && p.Unreadable == "" {
			partitions = append(partitions, n)
		}
	}
	if len(partitions) == 0 {
		return nil
	}

	return []finding.Cause{{
		Kind: state.NoStateZnode,
		Text: text.Pluralf(len(partitions),
			"the state znode was already deleted or never created for partition %s",
			"the state znode was already deleted or never created for partitions %s",
			text.FirstOf(partitions, maxItemsShown, ",")),
		Evidence: []finding.Evidence{e.stateEvidence(model.TP(name, partitions[0]))},
	}}
}

// logDirNotificationCauses returns a cause for each log directory failure notification that the
// controller hasn't read yet. It considers only brokers that host the named topic.
func (e *explanationBuilder) logDirNotificationCauses(name string) []finding.Cause {
	hosts := map[int32]bool{}
	for _, p := range e.view.Topic(name).Partitions() {
		for _, id := range p.Assignment.Replicas {
			hosts[id] = true
		}
	}

	var causes []finding.Cause
	for _, notification := range e.dirFailures() {
		id := notification.broker
		if !hosts[id] {
			continue
		}
		description := fmt.Sprintf(
			"broker %d reported a failed log directory, which may hold one of the topic's replicas", id)
		znode := e.citeZnodeAs(notification.path, fmt.Sprintf("an unread notification from broker %d", id))
		causes = append(causes, finding.Cause{
			Kind:     string(LogDirFailureNotified),
			Text:     description,
			Evidence: []finding.Evidence{znode},
		})
	}
	return causes
}

package rules

import (
	"fmt"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// This file lists the work that is waiting for a broker, as part of that broker's explanation. In a
// model.Cause, Subject is the sentence to show, Holds marks a blocking cause and Resumes is the advice.

// addWaitingWorkCauses adds a cause for each kind of work that depends on the broker: topic
// deletions, offline partitions, acks=all writes, reassignments and replication.
func (e *explainer) addWaitingWorkCauses(id int32, w *brokerWorkload) {
	registered := e.view.Broker(id) != nil
	blockedBy := []string{downBrokerRoot(id)}

	// A broker that is down or has a failed directory gets its remedies from its finding instead.
	var restartAdvice, waitAdvice []model.Advice
	if registered && e.view.OnOfflineDirs(id) == 0 {
		restartAdvice = e.hints(e.restart(id).withTextAppended(" if it is hung or failed to delete the logs"))
		waitAdvice = e.hints(waitFor(id))
	}

	if topics := w.blockedDeletions; len(topics) > 0 {
		cause := model.Cause{
			What:      WaitsForBroker,
			Subject:   deletionWaits(topics),
			Holds:     true,
			BlockedBy: blockedBy,
			Resumes:   restartAdvice,
		}
		for _, topic := range topics[:min(len(topics), maxItemsShown)] {
			cause.Evidence = append(cause.Evidence, e.markerEvidence(topic))
		}
		e.Causes = append(e.Causes, cause)
	}

	if n := len(w.offline); n > 0 {
		cause := model.Cause{
			What: string(OfflinePartition),
			Subject: fmt.Sprintf("%s that it could lead %s offline: %s",
				model.Plural(n, "partition"), isOrAre(n), Examples(w.offline)),
			Holds:     true,
			BlockedBy: blockedBy,
			Evidence:  e.stateEvidenceOfFirstFew(w.offline),
		}
		if registered {
			cause.Resumes = seePartition(w.offline[0])
		}
		e.Causes = append(e.Causes, cause)
	}

	if rejecting := e.withTooFewInSync(w.lagging); len(rejecting) > 0 && !registered {
		e.Causes = append(e.Causes, model.Cause{
			What:      string(UnderMinISR),
			Subject:   "acks=all writes are being rejected without it: " + NamePartitions(rejecting),
			BlockedBy: blockedBy,
			Evidence:  e.stateEvidenceOfFirstFew(rejecting[:1]),
		})
	}

	if n := len(w.moves); n > 0 {
		e.Causes = append(e.Causes, model.Cause{
			What:     string(ReassignmentInProgress),
			Subject:  fmt.Sprintf("it is the target of %s: %s", model.Plural(n, "running reassignment"), Examples(w.moves)),
			Holds:    !registered,
			Evidence: e.stateEvidenceOfFirstFew(w.moves),
			Resumes:  waitAdvice,
		})
	}

	if n := len(w.lagging); n > 0 && registered && w.inSync > 0 {
		cause := model.Cause{
			What:     string(UnderReplicated),
			Subject:  fmt.Sprintf("it is out of sync for %s: %s", model.Plural(n, "partition"), Examples(w.lagging)),
			Evidence: e.stateEvidenceOfFirstFew(w.lagging),
		}
		e.addLagEvidence(&cause, id, w.lagging)
		e.Causes = append(e.Causes, cause)
	}
}

// withTooFewInSync returns the partitions in list that are below min.insync.replicas.
func (e *explainer) withTooFewInSync(list []model.TopicPartition) []model.TopicPartition {
	return slices.DeleteFunc(slices.Clone(list), func(tp model.TopicPartition) bool {
		return e.writeObstacle(tp, e.view.Partition(tp)) != state.TooFewInSync
	})
}

// addSilenceCauses adds a cause if the broker isn't responding to the controller. The cause also
// names any topic deletions that are waiting for the broker.
func (e *explainer) addSilenceCauses(id int32) {
	for i := range e.channels {
		if ch := &e.channels[i]; ch.Broker == id && ch.Silent(e.now) > 0 {
			cause := e.silentBrokerCause(ch)
			if topics := e.topicsDeletingOn(id); len(topics) > 0 {
				cause.Subject += "; " + deletionWaits(topics)
			}
			e.Causes = append(e.Causes, cause)
		}
	}
}

// topicsDeletingOn returns the topics for which the broker has been told to delete replicas but hasn't
// yet confirmed doing so.
func (e *explainer) topicsDeletingOn(id int32) []string {
	var topics []string
	for t := range e.view.Topics() {
		for _, p := range t.Partitions() {
			if r, ok := p.Replica(id); ok && r.State == model.ReplicaDeletionStarted {
				topics = append(topics, t.Name)
				break
			}
		}
	}
	return topics
}

func deletionWaits(topics []string) string {
	return "the deletion of " + model.FirstOf(topics, maxItemsShown, ", ") + " is waiting for it"
}

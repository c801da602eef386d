package rules

import (
	"fmt"
	"slices"
	"strings"

	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/finding"
)

// This file reports what the controller's in-memory state shows about the progress of a topic deletion.

// addDeletionMemoryFacts adds facts about a topic's deletion from the controller's in-memory state: the
// deletion sets that contain the topic, the states of its replicas and whether the deletion can start.
func (e *explanationBuilder) addDeletionMemoryFacts(topic string) {
	queued := e.view.TopicsToBeDeleted.Has(topic)
	e.Facts = append(e.Facts,
		deletionSetEvidence(topic, model.ToBeDeleted, queued),
		deletionSetEvidence(topic, model.DeletionStarted, e.view.TopicsWithDeletionStarted.Has(topic)),
		deletionSetEvidence(topic, model.IneligibleForDeletion, e.view.TopicsIneligibleForDeletion.Has(topic)),
	)

	t := e.view.Topic(topic)
	if t == nil {
		return
	}
	e.addReplicaCountsFact(t)
	if queued {
		e.addEligibilityFacts(t)
	}
}

// deletionSetEvidence returns a fact such as "orders is in topicsToBeDeleted".
func deletionSetEvidence(topic string, set model.DeletionSet, isMember bool) finding.Evidence {
	if isMember {
		return memoryEvidence("%s is in %s", topic, set)
	}
	return memoryEvidence("%s is not in %s", topic, set)
}

// addReplicaCountsFact adds a fact such as "replicas: 4 OnlineReplica, 2 OfflineReplica", if t has replicas.
func (e *explanationBuilder) addReplicaCountsFact(t *model.Topic) {
	var counts []string
	for _, replicaState := range model.ReplicaStates {
		if n := t.ReplicaCounts[replicaState]; n > 0 {
			counts = append(counts, fmt.Sprintf("%d %s", n, replicaState))
		}
	}
	if len(counts) > 0 {
		e.Facts = append(e.Facts, memoryEvidence("replicas: %s", strings.Join(counts, ", ")))
	}
}

// addEligibilityFacts adds facts about whether the controller can start deleting t, which must be queued for
// deletion. They show which of the three preconditions are met and how many replica deletions will be retried.
// Kafka: TopicDeletionManager.isTopicEligibleForDeletion, resumeDeletions.
func (e *explanationBuilder) addEligibilityFacts(t *model.Topic) {
	started := countAssignedReplicasIn(t, model.ReplicaDeletionStarted)
	markedIneligible := e.view.TopicsIneligibleForDeletion.Has(t.Name)
	e.Facts = append(e.Facts, memoryEvidence("the deletion starts when all three are true: ✓ queued; "+
		"%s no replica in ReplicaDeletionStarted (now %d); %s not in topicsIneligibleForDeletion",
		tickOrCross(started == 0), started, tickOrCross(!markedIneligible)))

	toRetry := countAssignedReplicasIn(t, model.ReplicaDeletionIneligible)
	if toRetry == 0 {
		return
	}
	format := "%s in ReplicaDeletionIneligible, back to OfflineReplica on the next attempt"
	if started > 0 {
		format = "%s in ReplicaDeletionIneligible, back to OfflineReplica when no replica is in ReplicaDeletionStarted"
	}
	e.Facts = append(e.Facts, memoryEvidence(format, text.Plural(toRetry, "replica")))
}

// countAssignedReplicasIn returns the number of t's replicas in the given state. It ignores any states that
// the controller keeps for replicas outside the assignment.
func countAssignedReplicasIn(t *model.Topic, replicaState model.ReplicaState) int {
	n := 0
	for _, p := range t.Partitions() {
		for _, r := range p.Replicas {
			if r.State == replicaState && slices.Contains(p.Assignment.Replicas, r.Broker) {
				n++
			}
		}
	}
	return n
}

func tickOrCross(met bool) string {
	if met {
		return "✓"
	}
	return "✗"
}

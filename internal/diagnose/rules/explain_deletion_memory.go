package rules

import (
	"fmt"
	"slices"
	"strings"

	"kstate/internal/util/text"
	"kstate/model"
)

// This file reports what the controller's in-memory state shows about the progress of a topic deletion.

// addDeletionMemoryFacts adds facts about a topic's deletion from the controller's in-memory state,
// namely the deletion sets that contain the topic and the states of its replicas.
func (e *explanationBuilder) addDeletionMemoryFacts(topic string) {
	addMembership := func(set model.DeletionSet, isMember bool) {
		relation := "is not in"
		if isMember {
			relation = "is in"
		}
		e.Facts = append(e.Facts, memoryEvidence("%s %s %s", topic, relation, set))
	}
	addMembership(model.ToBeDeleted, e.view.TopicsToBeDeleted.Has(topic))
	addMembership(model.DeletionStarted, e.view.TopicsWithDeletionStarted.Has(topic))
	addMembership(model.IneligibleForDeletion, e.view.TopicsIneligibleForDeletion.Has(topic))

	t := e.view.Topic(topic)
	if t == nil {
		return
	}

	var counts []string
	for _, replicaState := range model.ReplicaStates {
		if n := t.ReplicaCounts[replicaState]; n > 0 {
			counts = append(counts, fmt.Sprintf("%d %s", n, replicaState))
		}
	}
	if len(counts) > 0 {
		e.Facts = append(e.Facts, memoryEvidence("replicas: %s", strings.Join(counts, ", ")))
	}
	e.addEligibilityFacts(topic)
}

// addEligibilityFacts adds facts about whether the controller can start deleting a topic. They show
// which of the three preconditions are met and how many replica deletions will be retried.
// Kafka: TopicDeletionManager.isTopicEligibleForDeletion, resumeDeletions.
func (e *explanationBuilder) addEligibilityFacts(topic string) {
	if !e.view.TopicsToBeDeleted.Has(topic) {
		return
	}

	var started, ineligible int
	for _, p := range e.view.Topic(topic).Partitions() {
		for _, r := range p.Replicas {
			if !slices.Contains(p.Assignment.Replicas, r.Broker) {
				continue
			}
			switch r.State {
			case model.ReplicaDeletionStarted:
				started++
			case model.ReplicaDeletionIneligible:
				ineligible++
			}
		}
	}

	checkMark := map[bool]string{true: "✓", false: "✗"}
	markedIneligible := e.view.TopicsIneligibleForDeletion.Has(topic)
	e.Facts = append(e.Facts, memoryEvidence("the deletion starts when all three are true: %s queued; "+
		"%s no replica in ReplicaDeletionStarted (now %d); %s not in topicsIneligibleForDeletion",
		checkMark[true], checkMark[started == 0], started, checkMark[!markedIneligible]))

	if ineligible > 0 {
		when := "on the next attempt"
		if started > 0 {
			when = "when no replica is in ReplicaDeletionStarted"
		}
		e.Facts = append(e.Facts, memoryEvidence("%s in ReplicaDeletionIneligible, back to OfflineReplica %s",
			text.Plural(ineligible, "replica"), when))
	}
}

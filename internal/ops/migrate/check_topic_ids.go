package migrate

import (
	"cmp"
	"fmt"
	"slices"

	"kstate/internal/diagnose/rules"
	"kstate/model"
)

// KRaft identifies a topic by its ID. This file checks that each topic in ZooKeeper has an ID, that
// the brokers use the same one, and that no other topic has it.

// checkSameTopicID reports a topic whose ID in ZooKeeper isn't the one that the brokers use.
func (c *checker) checkSameTopicID(t *model.Topic, idOnBrokers model.Uuid) {
	if c.deleting[t.Name] || t.ID.IsZero() || idOnBrokers.IsZero() {
		return
	}
	if idOnBrokers != t.ID {
		why := fmt.Sprintf("%s on the brokers, %s in ZooKeeper", idOnBrokers.String(), t.ID.String())
		c.add("topic-id-differs", t.Name).because(why)
	}
}

// checkMissingTopicIDs reports every topic without an ID, even in a cluster that never had IDs.
func (c *checker) checkMissingTopicIDs(idsOnBrokers map[string]model.Uuid) {
	names, _ := c.audit.TopicsWithoutID()
	for _, name := range names {
		f := c.add("topic-without-id", name).atStage(c.firstReadStage(name, beforeTakeover))
		if id := idsOnBrokers[name]; !id.IsZero() {
			f.because("the brokers use " + id.String())
		}
	}
}

// checkDuplicateTopicIDs reports the topics that share an ID, sorted by name.
func (c *checker) checkDuplicateTopicIDs() {
	var duplicates []Finding
	for _, shared := range c.audit.FindingsOf(rules.TopicIDDuplicate) {
		topics, failsAt := c.conflictingTopics(shared.Topics)
		if len(topics) < 2 {
			continue
		}
		for _, t := range topics {
			f := c.newFinding("duplicate-topic-id", t.Name)
			f.stage = failsAt
			duplicates = append(duplicates, f)
		}
	}

	slices.SortFunc(duplicates, func(a, b Finding) int { return cmp.Compare(a.Subject, b.Subject) })
	c.findings = append(c.findings, duplicates...)
}

// conflictingTopics takes the names of topics that share an ID. It returns those that matter to a
// migration, and the stage at which the migration fails because of them.
//
// KRaft keeps only one of the topics, and the others are lost (topicLost). If a lost topic has
// partitions that the survivor lacks, Kafka fails to remove them from ZooKeeper, and the migration
// gets stuck before that (writingBackRest).
func (c *checker) conflictingTopics(names []string) (conflicting []*model.Topic, failsAt stage) {
	var copied, beingDeleted []*model.Topic
	for _, name := range names {
		t := c.view.Topic(name)
		if c.deleting[name] {
			beingDeleted = append(beingDeleted, t)
		} else {
			copied = append(copied, t)
		}
	}
	if len(copied) == 0 {
		return nil, harmless
	}

	// kstate doesn't predict the survivor, so any difference between the copied topics counts.
	failsAt = topicLost
	first := copied[0]
	for _, t := range copied[1:] {
		if !slices.Equal(partitionNumbers(t), partitionNumbers(first)) {
			failsAt = writingBackRest
		}
	}

	// A topic that is being deleted can't survive, and matters only if it has extra partitions.
	conflicting = copied
	isExtra := func(partition int32) bool { return first.Partition(partition) == nil }
	for _, t := range beingDeleted {
		if slices.ContainsFunc(partitionNumbers(t), isExtra) {
			conflicting = append(conflicting, t)
			failsAt = writingBackRest
		}
	}
	return conflicting, failsAt
}

func partitionNumbers(t *model.Topic) []int32 {
	var numbers []int32
	for n := range t.Partitions() {
		numbers = append(numbers, n)
	}
	return numbers
}

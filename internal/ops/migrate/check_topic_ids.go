package migrate

import (
	"fmt"
	"maps"
	"slices"

	"kstate/internal/diagnose/rules"
	"kstate/model"
)

// KRaft identifies a topic by its ID. This file checks that each topic in ZooKeeper has an ID, that
// the brokers use the same one, and that no other topic has it.
//
// A finding's stage is the point of the migration at which it does harm (see outcome.go).

// checkSameTopicID reports a topic whose ID in ZooKeeper isn't the one that the brokers use.
func (c *checker) checkSameTopicID(t *model.Topic, idOnBrokers model.Uuid) {
	if c.isMarkedForDeletion(t.Name) || t.ID.IsZero() || idOnBrokers.IsZero() {
		return
	}
	if idOnBrokers != t.ID {
		why := fmt.Sprintf("%s on the brokers, %s in ZooKeeper", idOnBrokers.String(), t.ID.String())
		c.add("topic-id-differs", t.Name).because(why)
	}
}

// checkMissingTopicIDs reports every topic without an ID.
func (c *checker) checkMissingTopicIDs(idsOnBrokers map[string]model.Uuid) {
	names, _ := c.audit.TopicsWithoutID() // KRaft needs IDs, whether or not other topics have one
	for _, name := range names {
		f := c.add("topic-without-id", name).atStage(c.stageThatReadsTopicZnode(name))
		if id := idsOnBrokers[name]; !id.IsZero() {
			f.because("the brokers use " + id.String())
		}
	}
}

// checkDuplicateTopicIDs reports the topics that share an ID, sorted by name.
func (c *checker) checkDuplicateTopicIDs() {
	stageByTopic := map[string]stage{}
	for _, shared := range c.audit.FindingsOfKinds(rules.TopicIDDuplicate) {
		topics := c.conflictingTopics(shared.Topics)
		if len(topics) < 2 {
			continue
		}
		failsAt := stageOfIDConflict(topics)
		for _, t := range topics {
			stageByTopic[t.Name] = failsAt
		}
	}

	for _, name := range slices.Sorted(maps.Keys(stageByTopic)) {
		c.add("duplicate-topic-id", name).atStage(stageByTopic[name])
	}
}

// conflictingTopics takes the names of topics that share an ID, of which KRaft keeps only one. It returns
// those that the migration copies, and any that is being deleted but has partitions that the survivor lacks.
func (c *checker) conflictingTopics(names []string) []*model.Topic {
	var copied, beingDeleted []*model.Topic
	for _, name := range names {
		t := c.view.Topic(name)
		if c.isMarkedForDeletion(name) {
			beingDeleted = append(beingDeleted, t)
		} else {
			copied = append(copied, t)
		}
	}
	if len(copied) == 0 {
		return nil
	}

	presumedSurvivor := copied[0] // kstate doesn't predict which one it is
	var leavingPartitions []*model.Topic
	for _, t := range beingDeleted {
		if hasPartitionsBeyond(t, presumedSurvivor) {
			leavingPartitions = append(leavingPartitions, t)
		}
	}
	return slices.Concat(copied, leavingPartitions)
}

// stageOfIDConflict returns the stage at which a migration fails because topics share an ID. If their
// partitions differ, Kafka may fail to remove the surplus ones from ZooKeeper, and gets stuck while it
// writes the metadata back. Otherwise it goes on, and all but one of the topics are lost.
func stageOfIDConflict(topics []*model.Topic) stage {
	partitions := partitionNumbers(topics[0])
	for _, t := range topics[1:] {
		if !slices.Equal(partitionNumbers(t), partitions) {
			return writingBackRest
		}
	}
	return topicLost
}

// hasPartitionsBeyond reports whether t has a partition that other lacks.
func hasPartitionsBeyond(t, other *model.Topic) bool {
	for n := range t.Partitions() {
		if other.Partition(n) == nil {
			return true
		}
	}
	return false
}

func partitionNumbers(t *model.Topic) []int32 {
	var numbers []int32
	for n := range t.Partitions() {
		numbers = append(numbers, n)
	}
	return numbers
}

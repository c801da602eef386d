package migrate

import (
	"cmp"
	"maps"
	"slices"
	"strconv"

	"kstate/internal/diagnose/rules"
	"kstate/model"
	"kstate/model/znode"
)

// checkTopics checks the topics and their partitions. idsOnBrokers holds the topic IDs that the
// brokers use, and may be nil.
func (c *checker) checkTopics(idsOnBrokers map[string]model.Uuid) {
	audited := auditedPartitions{
		reassigning: c.auditSubjects(rules.ReassignmentInProgress, rules.ReassignmentTargetMissing, rules.ReassignmentCompleteInISR),
		unparsable:  c.auditSubjects(rules.StateZnodeUnparsable),
		noReplicas:  c.auditSubjects(rules.AssignmentEmpty),
	}
	neededBrokers := map[int32]bool{} // the brokers with replicas of topics that will be copied

	for t := range c.view.Topics() {
		if t.Unreadable != "" {
			continue
		}
		willBeCopied := !c.deleting[t.Name]

		if id := idsOnBrokers[t.Name]; willBeCopied && !id.IsZero() && !t.ID.IsZero() && id != t.ID {
			c.add("topic-id-differs", t.Name).because(id.String() + " on the brokers, " + t.ID.String() + " in ZooKeeper")
		}

		for n, p := range t.Partitions() {
			tp := model.TP(t.Name, n)
			c.checkPartitionState(tp, p, audited)
			if !willBeCopied {
				continue
			}
			for _, id := range p.Assignment.Replicas {
				neededBrokers[id] = true
			}
			if audited.reassigning[tp.String()] {
				c.add("reassignment-in-flight", tp.String())
			}
		}
	}
	maps.Copy(c.takenIDs, neededBrokers)

	c.checkDeletions()
	c.checkMissingBrokers(neededBrokers)
	c.checkMissingTopicIDs(idsOnBrokers)
	c.checkDuplicateTopicIDs()
}

// checkDeletions checks the requests to delete topics. It doesn't matter what blocks a deletion at
// present, because the migration drops the topic anyway.
func (c *checker) checkDeletions() {
	disabled := c.auditSubjects(rules.DeletionDisabled)
	pending := c.auditSubjects(rules.DeletionBlocked, rules.DeletionNotBlocked)
	for t := range c.cluster.Topics() {
		if t.Deleting && c.audit.MarkerHasChildren(t.Name) {
			c.add("delete-marker-not-removable", znode.DeleteTopicPath(t.Name))
		}
		switch {
		case disabled[t.Name]:
			c.add("deletion-disabled", t.Name)
		case pending[t.Name]:
			c.add("pending-deletion", t.Name)
		}
	}
}

// checkMissingBrokers reports the unregistered brokers for which the new controllers would wait.
func (c *checker) checkMissingBrokers(needed map[int32]bool) {
	if c.isHidden(znode.BrokerIDsPath) {
		return
	}
	for _, id := range c.audit.Unregistered() {
		if needed[id] {
			c.add("broker-not-registered", strconv.Itoa(int(id)))
		}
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
	for _, found := range c.audit.FindingsOf(rules.TopicIDDuplicate) {
		topics, at := c.conflictingTopics(found.Topics)
		if len(topics) < 2 {
			continue
		}
		for _, t := range topics {
			f := c.newFinding("duplicate-topic-id", t.Name)
			f.stage = at
			duplicates = append(duplicates, f)
		}
	}

	slices.SortFunc(duplicates, func(a, b Finding) int { return cmp.Compare(a.Subject, b.Subject) })
	c.findings = append(c.findings, duplicates...)
}

// conflictingTopics takes the names of topics that share an ID. It returns those that matter to a
// migration, and the stage at which their conflict takes effect.
//
// KRaft keeps one of the topics, so the others are lost. If one of those has partitions that the
// survivor lacks, Kafka fails to remove them, and the migration gets stuck while it writes back.
// This happens even if that topic is being deleted. kstate doesn't predict the survivor, so any
// difference between the partitions of the topics that aren't being deleted counts.
func (c *checker) conflictingTopics(names []string) ([]*model.Topic, stage) {
	var conflicting, beingDeleted []*model.Topic
	for _, name := range names {
		if t := c.view.Topic(name); c.deleting[name] {
			beingDeleted = append(beingDeleted, t)
		} else {
			conflicting = append(conflicting, t)
		}
	}
	if len(conflicting) == 0 {
		return nil, harmless
	}

	first := conflicting[0]
	at := topicLost
	for _, t := range conflicting[1:] {
		if !slices.Equal(partitionNumbers(t), partitionNumbers(first)) {
			at = writingBackRest
		}
	}

	missingInFirst := func(n int32) bool { return first.Partition(n) == nil }
	for _, t := range beingDeleted {
		if slices.ContainsFunc(partitionNumbers(t), missingInFirst) {
			conflicting = append(conflicting, t)
			at = writingBackRest
		}
	}
	return conflicting, at
}

func partitionNumbers(t *model.Topic) []int32 {
	var out []int32
	for n := range t.Partitions() {
		out = append(out, n)
	}
	return out
}

// auditedPartitions holds sets of partitions that the audit rules have found, by names such as orders-0.
type auditedPartitions struct {
	reassigning map[string]bool
	unparsable  map[string]bool // Kafka can't read the state
	noReplicas  map[string]bool // Kafka can't initialize the state
}

// checkPartitionState reports a partition that has no valid state znode. Kafka treats data that
// isn't JSON like a missing state, and makes one up from the replicas.
func (c *checker) checkPartitionState(tp model.TopicPartition, p *model.Partition, audited auditedPartitions) {
	path := znode.TopicPartitionStatePath(tp)
	if p.Leadership != nil || c.isHidden(path) {
		return
	}

	name := tp.String()
	readAt := c.firstReadStage(tp.Topic, copyingTopics)
	znodeErr, _ := c.cluster.ZnodeError(path)
	switch {
	case audited.unparsable[name] && !znodeErr.NotJSON:
		c.add("state-znode-unreadable", name).atStage(readAt)
	case audited.noReplicas[name]:
		c.add("assignment-empty", name).atStage(readAt)
	case c.deleting[tp.Topic]:
		// The topic is dropped, so a made-up state does no harm.
	case audited.unparsable[name]:
		c.add("partition-state-invented", name)
	default:
		c.add("partition-without-state", name)
	}
}

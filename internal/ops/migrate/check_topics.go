package migrate

import (
	"kstate/internal/diagnose/rules"
	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/znode"
)

// This file checks the topics and their partitions. A migration copies every topic to KRaft, except
// those that are marked for deletion, which it drops.
//
// The rules of "kstate audit" (c.audit) detect most of the problems. The checks here select those
// that matter to a migration, and say at which of its stages they take effect.

// checkTopics runs all checks of topics. idsOnBrokers holds the topic IDs that the brokers use, by
// topic name. It is nil if the brokers weren't queried.
func (c *checker) checkTopics(idsOnBrokers map[string]model.Uuid) {
	audited := c.auditPartitions()
	for t := range c.view.Topics() {
		if t.Unreadable == "" {
			c.checkSameTopicID(t, idsOnBrokers[t.Name])
			c.checkPartitions(t, audited)
		}
	}
	c.checkDeletions()
	c.checkMissingBrokers(c.brokersOfCopiedTopics())
	c.checkMissingTopicIDs(idsOnBrokers)
	c.checkDuplicateTopicIDs()
}

// auditedPartitions holds the sets of partitions for which the audit has findings. The keys are
// names such as orders-0.
type auditedPartitions struct {
	reassigning map[string]bool
	unparsable  map[string]bool // Kafka can't read the state znode
	noReplicas  map[string]bool // Kafka can't initialize the state
}

func (c *checker) auditPartitions() auditedPartitions {
	return auditedPartitions{
		reassigning: c.auditSubjects(
			rules.ReassignmentInProgress, rules.ReassignmentTargetMissing, rules.ReassignmentCompleteInISR),
		unparsable: c.auditSubjects(rules.StateZnodeUnparsable),
		noReplicas: c.auditSubjects(rules.AssignmentEmpty),
	}
}

// isMarkedForDeletion reports whether a topic has a marker in /admin/delete_topics.
func (c *checker) isMarkedForDeletion(topic string) bool { return c.view.IsQueued(topic) }

// stageThatReadsTopicZnode returns the stage at which a migration first reads a topic's own znode. A
// topic that is marked for deletion isn't copied, but it is read when the others are written back.
func (c *checker) stageThatReadsTopicZnode(topic string) stage {
	if c.isMarkedForDeletion(topic) {
		return writingBackTopics
	}
	return beforeTakeover
}

// stageThatReadsPartitions is like stageThatReadsTopicZnode, but for the states of the topic's partitions.
func (c *checker) stageThatReadsPartitions(topic string) stage {
	if c.isMarkedForDeletion(topic) {
		return writingBackTopics
	}
	return copyingTopics
}

// checkPartitions reports those of t's partitions that have no valid state, or are being reassigned.
func (c *checker) checkPartitions(t *model.Topic, audited auditedPartitions) {
	willBeCopied := !c.isMarkedForDeletion(t.Name)
	for n, p := range t.Partitions() {
		tp := model.TP(t.Name, n)
		if p.Leadership == nil {
			c.checkPartitionWithoutState(tp, audited)
		}
		if willBeCopied && audited.reassigning[tp.String()] {
			c.add("reassignment-in-flight", tp.String())
		}
	}
}

// checkPartitionWithoutState reports what becomes of a partition that has no valid state znode. If
// the znode is missing or isn't JSON, Kafka makes up a state from the replicas. It fails on JSON that
// isn't a state, or if there are no replicas.
func (c *checker) checkPartitionWithoutState(tp model.TopicPartition, audited auditedPartitions) {
	path := znode.TopicPartitionStatePath(tp)
	if c.readFailed(path) {
		return // kstate can't read the znode, which may well be valid
	}

	name := tp.String()
	znodeErr, _ := c.cluster.ZnodeError(path)
	failsAt := c.stageThatReadsPartitions(tp.Topic)
	switch {
	case audited.unparsable[name] && !znodeErr.NotJSON:
		c.add("state-znode-unreadable", name).atStage(failsAt)
	case audited.noReplicas[name]:
		c.add("assignment-empty", name).atStage(failsAt)
	case c.isMarkedForDeletion(tp.Topic):
		// The topic is dropped, so a made-up state does no harm.
	case audited.unparsable[name]:
		c.add("partition-state-invented", name)
	default:
		c.add("partition-without-state", name)
	}
}

// checkDeletions checks the markers in /admin/delete_topics. It doesn't matter what blocks a deletion
// at present, because the migration drops the topic anyway.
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

// brokersOfCopiedTopics returns the set of brokers with replicas of the topics that will be copied.
func (c *checker) brokersOfCopiedTopics() map[int32]bool {
	brokers := map[int32]bool{}
	for t := range c.view.Topics() {
		if t.Unreadable != "" || c.isMarkedForDeletion(t.Name) {
			continue
		}
		for _, p := range t.Partitions() {
			for _, id := range p.Assignment.Replicas {
				brokers[id] = true
			}
		}
	}
	return brokers
}

// checkMissingBrokers reports the needed brokers that aren't registered. The KRaft controllers would
// wait for them.
func (c *checker) checkMissingBrokers(needed map[int32]bool) {
	if c.readFailed(znode.BrokerIDsPath) {
		return // kstate can't list the registrations
	}
	for _, id := range c.audit.Unregistered() {
		if needed[id] {
			c.add("broker-not-registered", text.Itoa(id))
		}
	}
}

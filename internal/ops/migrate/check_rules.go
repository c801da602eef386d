package migrate

import (
	"cmp"
	"slices"
	"strconv"

	"kstate/internal/diagnose/rules"
	"kstate/model/finding"
	"kstate/model/znode"
)

// This file takes the problems that "kstate audit" finds in any cluster, and reports what they mean
// for a migration. That depends on the stage at which the migration reads the faulty znode. It first
// copies the topics to KRaft and then the rest, and afterwards writes both back to ZooKeeper.

// addAuditFindings adds a finding for each of audit's findings that matters to a migration.
func (c *checker) addAuditFindings() {
	c.addUnreadZnodes()
	c.addAuditedBrokers()
	c.addAuditedTopics()
	c.addLostAdminRequests()

	// This needs c.orphans, which addAuditedTopics has filled.
	for _, f := range c.audit.FindingsOf(rules.ConfigUnparsable) {
		c.addUnparsableConfig(f.Path, f.Topic)
	}
}

// addUnreadZnodes reports the znodes that kstate couldn't read, sorted by path.
func (c *checker) addUnreadZnodes() {
	unread := c.audit.FindingsOf(rules.NoPermission, rules.ReadFailed)
	slices.SortFunc(unread, func(a, b finding.Finding) int { return cmp.Compare(a.Path, b.Path) })
	for _, f := range unread {
		c.add("no-permission", f.Path)
	}
}

func (c *checker) addAuditedBrokers() {
	for _, f := range c.audit.FindingsOf(rules.BrokerIDNotInteger) {
		c.add("broker-id-not-a-number", f.Path)
	}
	for _, f := range c.audit.FindingsOf(rules.BrokerZnodePersistent) {
		c.add("broker-registration-persistent", strconv.Itoa(int(*f.Broker)))
	}
}

// addAuditedTopics reports faulty topics. It records in c.orphans the topics of which only a config
// is left.
func (c *checker) addAuditedTopics() {
	for _, f := range c.audit.FindingsOf(rules.TopicZnodeUnparsable) {
		c.add("topic-znode-unreadable", f.Topic).atStage(c.firstReadStage(f.Topic, beforeTakeover))
	}
	for _, f := range c.audit.FindingsOf(rules.DuplicateReplica) {
		if !c.deleting[f.About().Topic] { // a topic that is marked for deletion isn't copied
			c.addOnce("duplicate-replica", f.Partition)
		}
	}
	for _, f := range c.audit.FindingsOf(rules.OrphanTopicConfig) {
		c.orphans[f.Topic] = true
		c.add("orphan-topic-config", f.Topic)
	}
}

// addLostAdminRequests reports the elections and reassignments that are requested below /admin,
// where a KRaft controller doesn't look for them.
func (c *checker) addLostAdminRequests() {
	requests := c.audit.FindingsOf(
		rules.ElectionPending, rules.ElectionUnparsable,
		rules.ReassignmentZnodePresent, rules.ReassignmentUnparsable,
	)
	for _, f := range requests {
		c.add("admin-request-lost", f.Path)
	}
}

// addUnparsableConfig reports a config that can't be parsed, if the migration would fail on it. The
// topic is empty for a broker's config.
func (c *checker) addUnparsableConfig(path, topic string) {
	parseErr, _ := c.cluster.ZnodeError(path)
	if parseErr.Ignored {
		return // Kafka treats this config as empty
	}

	readAt, isRead := c.configReadStage(topic)
	if isRead {
		c.add("config-value-not-a-string", path).atStage(readAt).because(parseErr.Short())
	}
}

// configReadStage returns the stage at which the migration reads a topic's config, or a broker's if
// topic is empty. It returns false if the config isn't read at all.
func (c *checker) configReadStage(topic string) (at stage, isRead bool) {
	if topic == "" {
		return copyingRest, true
	}

	topicIsCopied := c.cluster.Lookup(znode.TopicPath(topic)).Exists && !c.view.IsQueued(topic)
	switch {
	case topicIsCopied:
		return copyingRest, true
	case c.orphans[topic]:
		return writingBackRest, true
	}
	return harmless, false // the topic is being deleted, and its config is gone before anybody reads it
}

// firstReadStage returns the stage at which one of a topic's znodes is first read. That is
// usualStage unless the topic is marked for deletion. Such a topic isn't copied, but it is read when
// the others are written back.
func (c *checker) firstReadStage(topic string, usualStage stage) stage {
	if c.deleting[topic] {
		return writingBackTopics
	}
	return usualStage
}

// auditSubjects returns the set of topics and partitions for which audit has a finding of one of
// the given kinds.
func (c *checker) auditSubjects(kinds ...rules.Kind) map[string]bool {
	subjects := map[string]bool{}
	for _, f := range c.audit.FindingsOf(kinds...) {
		subjects[cmp.Or(f.Partition, f.Topic)] = true
	}
	return subjects
}

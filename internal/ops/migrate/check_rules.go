package migrate

import (
	"cmp"
	"slices"
	"strconv"

	"kstate/internal/diagnose/rules"
	"kstate/model/finding"
	"kstate/model/znode"
)

// This file takes the problems that "kstate audit" finds in any cluster, and reports those that matter
// to a migration. c.add takes the new finding's kind, which supplies its texts, and its subject.
//
// The harm depends on the stage at which the migration reads the faulty znode. It copies the topics to
// KRaft and then all other metadata (copyingRest), and writes them back to ZooKeeper in the same order
// (writingBackRest).

// addAuditFindings adds a finding for each of audit's findings that matters to a migration.
func (c *checker) addAuditFindings() {
	c.addUnreadZnodes()
	c.addAuditedBrokers()
	c.addAuditedTopics()
	c.addLostAdminRequests()
	c.addUnparsableConfigs()
}

// auditSubjects returns the set of topics and partitions for which audit has a finding of one of
// the given kinds.
func (c *checker) auditSubjects(kinds ...rules.Kind) map[string]bool {
	subjects := map[string]bool{}
	for _, f := range c.audit.FindingsOfKinds(kinds...) {
		subjects[cmp.Or(f.Partition, f.Topic)] = true
	}
	return subjects
}

// addUnreadZnodes reports the znodes that kstate couldn't read, sorted by path.
func (c *checker) addUnreadZnodes() {
	unread := c.audit.FindingsOfKinds(rules.NoPermission, rules.ReadFailed)
	slices.SortFunc(unread, func(a, b finding.Finding) int { return cmp.Compare(a.Path, b.Path) })
	for _, f := range unread {
		c.add("no-permission", f.Path)
	}
}

func (c *checker) addAuditedBrokers() {
	for _, f := range c.audit.FindingsOfKinds(rules.BrokerIDNotInteger) {
		c.add("broker-id-not-a-number", f.Path)
	}
	for _, f := range c.audit.FindingsOfKinds(rules.BrokerZnodePersistent) {
		c.add("broker-registration-persistent", strconv.Itoa(int(*f.Broker)))
	}
}

func (c *checker) addAuditedTopics() {
	for _, f := range c.audit.FindingsOfKinds(rules.TopicZnodeUnparsable) {
		c.add("topic-znode-unreadable", f.Topic).atStage(c.stageThatReadsTopicZnode(f.Topic))
	}
	for _, f := range c.audit.FindingsOfKinds(rules.DuplicateReplica) {
		topicOfPartition := f.About().Topic
		if !c.isMarkedForDeletion(topicOfPartition) { // such a topic isn't copied
			c.addOnce("duplicate-replica", f.Partition)
		}
	}
	for _, f := range c.audit.FindingsOfKinds(rules.OrphanTopicConfig) {
		c.add("orphan-topic-config", f.Topic)
	}
}

// addLostAdminRequests reports the elections and reassignments that are requested below /admin,
// where a KRaft controller doesn't look for them.
func (c *checker) addLostAdminRequests() {
	requests := c.audit.FindingsOfKinds(
		rules.ElectionPending, rules.ElectionUnparsable,
		rules.ReassignmentZnodePresent, rules.ReassignmentUnparsable,
	)
	for _, f := range requests {
		c.add("admin-request-lost", f.Path)
	}
}

// addUnparsableConfigs reports the configs of brokers and topics that the migration would fail to parse.
// It omits those of topics that are being deleted, which are gone before anybody reads them.
func (c *checker) addUnparsableConfigs() {
	const kind = "config-value-not-a-string" // named after the usual fault, but it covers all

	hasOnlyConfig := c.auditSubjects(rules.OrphanTopicConfig)
	for _, f := range c.audit.FindingsOfKinds(rules.ConfigUnparsable) {
		parseErr, _ := c.cluster.ZnodeError(f.Path)
		if parseErr.Ignored {
			continue // Kafka treats this config as empty
		}

		isBrokerConfig := f.Topic == ""
		switch {
		case isBrokerConfig || c.migrationCopiesTopic(f.Topic):
			c.add(kind, f.Path).atStage(copyingRest).because(parseErr.Short())
		case hasOnlyConfig[f.Topic]:
			c.add(kind, f.Path).atStage(writingBackRest).because(parseErr.Short())
		}
	}
}

func (c *checker) migrationCopiesTopic(topic string) bool {
	return c.cluster.Lookup(znode.TopicPath(topic)).Exists && !c.isMarkedForDeletion(topic)
}

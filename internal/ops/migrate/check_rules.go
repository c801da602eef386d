package migrate

import (
	"cmp"
	"slices"
	"strconv"

	"kstate/internal/diagnose/rules"
	"kstate/model/finding"
	"kstate/model/znode"
)

// addAuditFindings reports the problems that kstate audit finds too, in terms of what they mean
// for a migration.
func (c *checker) addAuditFindings() {
	unread := c.audit.FindingsOf(rules.NoPermission, rules.ReadFailed)
	slices.SortFunc(unread, func(a, b finding.Finding) int { return cmp.Compare(a.Path, b.Path) })
	for _, f := range unread {
		c.add("no-permission", f.Path)
	}

	// Brokers.
	for _, f := range c.audit.FindingsOf(rules.BrokerIDNotInteger) {
		c.add("broker-id-not-a-number", f.Path)
	}
	for _, f := range c.audit.FindingsOf(rules.BrokerZnodePersistent) {
		c.add("broker-registration-persistent", strconv.Itoa(int(*f.Broker)))
	}

	// Topics.
	for _, f := range c.audit.FindingsOf(rules.TopicZnodeUnparsable) {
		c.add("topic-znode-unreadable", f.Topic).atStage(c.firstReadStage(f.Topic, beforeTakeover))
	}
	for _, f := range c.audit.FindingsOf(rules.DuplicateReplica) {
		if !c.deleting[f.About().Topic] {
			c.addOnce("duplicate-replica", f.Partition)
		}
	}
	for _, f := range c.audit.FindingsOf(rules.OrphanTopicConfig) {
		c.orphans[f.Topic] = true
		c.add("orphan-topic-config", f.Topic)
	}

	adminRequests := c.audit.FindingsOf(rules.ElectionPending, rules.ElectionUnparsable,
		rules.ReassignmentZnodePresent, rules.ReassignmentUnparsable)
	for _, f := range adminRequests {
		c.add("admin-request-lost", f.Path)
	}

	// This needs c.orphans, which was filled above.
	for _, f := range c.audit.FindingsOf(rules.ConfigUnparsable) {
		c.addUnparsableConfig(&f)
	}
}

// addUnparsableConfig reports a topic or broker config that can't be parsed, if the migration would
// read it.
func (c *checker) addUnparsableConfig(f *finding.Finding) {
	bad, _ := c.cluster.ZnodeError(f.Path)
	if at := c.configReadStage(f.Topic); at != harmless && !bad.Ignored {
		c.add("config-value-not-a-string", f.Path).atStage(at).because(bad.Short())
	}
}

// configReadStage returns the stage at which Kafka reads a topic's config, or a broker's if topic is
// empty. The config of a topic that is being deleted is gone before anybody reads it.
func (c *checker) configReadStage(topic string) stage {
	switch {
	case topic == "":
		return copyingRest
	case c.cluster.Lookup(znode.TopicPath(topic)).Exists && !c.view.IsQueued(topic):
		return copyingRest
	case c.orphans[topic]:
		return writingBackRest
	}
	return harmless
}

// firstReadStage returns the stage at which one of a topic's znodes is first read. That is the usual
// stage unless the topic is marked for deletion. Such a topic isn't copied, but it is read when the
// others are written back.
func (c *checker) firstReadStage(topic string, usually stage) stage {
	if c.deleting[topic] {
		return writingBackTopics
	}
	return usually
}

// auditSubjects returns the set of topics and partitions for which one of the given audit rules has
// a finding.
func (c *checker) auditSubjects(kinds ...rules.Kind) map[string]bool {
	found := map[string]bool{}
	for _, f := range c.audit.FindingsOf(kinds...) {
		found[cmp.Or(f.Partition, f.Topic)] = true
	}
	return found
}

package migrate

import (
	"cmp"
	"slices"
	"strconv"

	"kstate/internal/diagnose/rules"
	"kstate/model"
)

// sharedRules turns what kstate audit also finds into what it means for a migration.
func (c *checker) sharedRules() {
	unread := c.audit.FindingsOf(rules.NoPermission, rules.ReadFailed)
	slices.SortFunc(unread, func(a, b model.Finding) int { return cmp.Compare(a.Path, b.Path) })
	for _, f := range unread {
		c.add("no-permission", f.Path)
	}
	for _, f := range c.audit.FindingsOf(rules.BrokerIDNotInteger) {
		c.add("broker-id-not-a-number", f.Path)
	}
	for _, f := range c.audit.FindingsOf(rules.BrokerZnodePersistent) {
		c.add("broker-registration-persistent", strconv.Itoa(int(*f.Broker)))
	}
	for _, f := range c.audit.FindingsOf(rules.TopicZnodeUnparsable) {
		c.add("topic-znode-unreadable", f.Topic).at(c.firstRead(f.Topic, preparation))
	}
	for _, f := range c.audit.FindingsOf(rules.DuplicateReplica) {
		if !c.deleting[f.About().Topic] {
			c.once("duplicate-replica", f.Partition)
		}
	}
	for _, f := range c.audit.FindingsOf(rules.OrphanTopicConfig) {
		c.orphans[f.Topic] = true
		c.add("orphan-topic-config", f.Topic)
	}
}

// firstRead is the stage at which something of a topic is read for the first time. Topics that are
// marked for deletion are not copied, but read when the rest is written back.
func (c *checker) firstRead(topic string, usually stage) stage {
	if c.deleting[topic] {
		return backTopics
	}
	return usually
}

// subjects are the topics and partitions in which a rule finds something.
func (c *checker) subjects(kind rules.Kind) map[string]bool {
	found := map[string]bool{}
	for _, f := range c.audit.FindingsOf(kind) {
		found[cmp.Or(f.Partition, f.Topic)] = true
	}
	return found
}

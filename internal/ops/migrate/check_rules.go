package migrate

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"

	"kstate/internal/cluster/state"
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
	for _, f := range c.audit.FindingsOf(rules.ElectionPending, rules.ElectionUnparsable, rules.ReassignmentZnodePresent, rules.ReassignmentUnparsable) {
		c.add("admin-request-lost", f.Path)
	}
	for _, f := range c.audit.FindingsOf(rules.ConfigUnparsable) {
		c.unparsableSettings(&f)
	}
}

// unparsableSettings judges the settings of a topic or a broker that can't be read.
func (c *checker) unparsableSettings(f *model.Finding) {
	bad, _ := c.s.ZnodeError(f.Path)
	if at := c.settingsRead(f.Topic); at != harmless && !bad.Ignored {
		c.add("config-value-not-a-string", f.Path).at(at).because(bad.Short())
	}
}

// settingsRead is the stage at which Kafka reads the settings of a topic, or of a broker if topic is
// empty. Those of a topic that is being deleted are gone before anybody reads them.
func (c *checker) settingsRead(topic string) stage {
	switch {
	case topic == "", c.s.Lookup(model.TopicPath(topic)).Exists && !c.v.IsQueued(topic):
		return copyRest
	case c.orphans[topic]:
		return backRest
	}
	return harmless
}

// controllerZnodes checks /controller and /controller_epoch. Audit names only the worst fault of
// these two, and a migration needs all, so this asks what its rules ask.
func (c *checker) controllerZnodes() {
	byKRaft := false
	if bad, ok := c.undecodable(model.ControllerPath); ok {
		c.add("controller-znode-unreadable", bad.Path).because(bad.Short())
	} else if reg, ok := c.s.KRaftController(); ok {
		c.add("kraft-controller-epoch-too-high", model.ControllerPath).because(fmt.Sprintf("id %d, epoch %d", reg.Broker, reg.KRaftEpoch))
		c.taken[reg.Broker], byKRaft = true, true
	}
	switch _, unparsable := c.undecodable(model.ControllerEpochPath); {
	case c.hidden(model.ControllerEpochPath):
	case unparsable || c.audit.EpochMissing():
		c.add("controller-epoch-missing", model.ControllerEpochPath)
	case !byKRaft && rules.EpochAboveController(c.s):
		c.add("state-epoch-above-controller-epoch", model.ControllerEpochPath).because(fmt.Sprintf("it is %d, and they have epoch %d", c.v.Epoch, rules.HighestEpoch(c.v)))
	}
}

// undecodable is the error about a znode that could be read, but not understood.
func (c *checker) undecodable(path string) (state.ZnodeError, bool) {
	bad, ok := c.s.ZnodeError(path)
	return bad, ok && !bad.Refused
}

// firstRead is the stage at which something of a topic is read for the first time. Topics that are
// marked for deletion are not copied, but read when the rest is written back.
func (c *checker) firstRead(topic string, usually stage) stage {
	if c.deleting[topic] {
		return backTopics
	}
	return usually
}

// subjects are the topics and partitions in which one of these rules finds something.
func (c *checker) subjects(kinds ...rules.Kind) map[string]bool {
	found := map[string]bool{}
	for _, f := range c.audit.FindingsOf(kinds...) {
		found[cmp.Or(f.Partition, f.Topic)] = true
	}
	return found
}

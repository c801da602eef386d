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

// addAuditFindings turns what kstate audit also finds into what it means for a migration.
func (c *checker) addAuditFindings() {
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
	for _, f := range c.audit.FindingsOf(rules.ElectionPending, rules.ElectionUnparsable, rules.ReassignmentZnodePresent, rules.ReassignmentUnparsable) {
		c.add("admin-request-lost", f.Path)
	}
	for _, f := range c.audit.FindingsOf(rules.ConfigUnparsable) {
		c.addUnparsableConfig(&f)
	}
}

// addUnparsableConfig judges the settings of a topic or a broker that can't be read.
func (c *checker) addUnparsableConfig(f *model.Finding) {
	bad, _ := c.cluster.ZnodeError(f.Path)
	if at := c.configReadStage(f.Topic); at != harmless && !bad.Ignored {
		c.add("config-value-not-a-string", f.Path).atStage(at).because(bad.Short())
	}
}

// configReadStage is the stage at which Kafka reads the settings of a topic, or of a broker if topic is
// empty. Those of a topic that is being deleted are gone before anybody reads them.
func (c *checker) configReadStage(topic string) stage {
	switch {
	case topic == "", c.cluster.Lookup(model.TopicPath(topic)).Exists && !c.view.IsQueued(topic):
		return copyingRest
	case c.orphans[topic]:
		return writingBackRest
	}
	return harmless
}

// checkControllerZnodes checks /controller and /controller_epoch. Audit names only the worst fault of
// these two, and a migration needs all, so this asks what its rules ask.
func (c *checker) checkControllerZnodes() {
	byKRaft := false
	if bad, ok := c.undecodable(model.ControllerPath); ok {
		c.add("controller-znode-unreadable", bad.Path).because(bad.Short())
	} else if reg, ok := c.cluster.KRaftController(); ok {
		c.add("kraft-controller-epoch-too-high", model.ControllerPath).because(fmt.Sprintf("id %d, epoch %d", reg.Broker, reg.KRaftEpoch))
		c.takenIDs[reg.Broker], byKRaft = true, true
	}
	switch _, unparsable := c.undecodable(model.ControllerEpochPath); {
	case c.isHidden(model.ControllerEpochPath):
	case unparsable || c.audit.EpochMissing():
		c.add("controller-epoch-missing", model.ControllerEpochPath)
	case !byKRaft && rules.EpochAboveController(c.cluster):
		c.add("state-epoch-above-controller-epoch", model.ControllerEpochPath).because(fmt.Sprintf("it is %d, and they have epoch %d", c.view.Epoch, rules.HighestEpoch(c.view)))
	}
}

// undecodable is the error about a znode that could be read, but not understood.
func (c *checker) undecodable(path string) (state.ZnodeError, bool) {
	bad, ok := c.cluster.ZnodeError(path)
	return bad, ok && !bad.Refused
}

// firstReadStage is the stage at which something of a topic is read for the first time. Topics that are
// marked for deletion are not copied, but read when the rest is written back.
func (c *checker) firstReadStage(topic string, usually stage) stage {
	if c.deleting[topic] {
		return writingBackTopics
	}
	return usually
}

// auditSubjects are the topics and partitions in which one of these rules finds something.
func (c *checker) auditSubjects(kinds ...rules.Kind) map[string]bool {
	found := map[string]bool{}
	for _, f := range c.audit.FindingsOf(kinds...) {
		found[cmp.Or(f.Partition, f.Topic)] = true
	}
	return found
}

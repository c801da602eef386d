package migrate

import (
	"cmp"
	"slices"
	"strconv"

	"kstate/internal/diagnose/rules"
	"kstate/model"
)

// checkTopics checks the topics and their partitions. known are the ids that the brokers use.
func (c *checker) checkTopics(known map[string]model.Uuid) {
	used := map[int32]bool{} // brokers with replicas that count
	moving := c.auditSubjects(rules.ReassignmentInProgress, rules.ReassignmentTargetMissing, rules.ReassignmentCompleteInISR)
	faults := stateFaults{unparsable: c.auditSubjects(rules.StateZnodeUnparsable), noReplicas: c.auditSubjects(rules.AssignmentEmpty)}
	for t := range c.view.Topics() {
		if t.Unreadable != "" {
			continue
		}
		if id := known[t.Name]; !c.deleting[t.Name] && !id.IsZero() && !t.ID.IsZero() && id != t.ID {
			c.add("topic-id-differs", t.Name).because(id.String() + " on the brokers, " + t.ID.String() + " in ZooKeeper")
		}
		c.checkPartitions(t, faults, moving, used)
	}
	for id := range used {
		c.takenIDs[id] = true
	}
	c.checkDeletions()
	c.checkMissingBrokers(used)
	c.checkMissingTopicIDs(known)
	c.checkDuplicateTopicIDs()
}

// checkDeletions checks the requests to delete topics. What blocks one now does not matter: the migration
// leaves the topic behind.
func (c *checker) checkDeletions() {
	disabled, pending := c.auditSubjects(rules.DeletionDisabled), c.auditSubjects(rules.DeletionBlocked, rules.DeletionNotBlocked)
	for t := range c.cluster.Topics() {
		if t.Deleting && c.audit.MarkerHasChildren(t.Name) {
			c.add("delete-marker-not-removable", model.DeleteTopicPath(t.Name))
		}
		switch {
		case disabled[t.Name]:
			c.add("deletion-disabled", t.Name)
		case pending[t.Name]:
			c.add("pending-deletion", t.Name)
		}
	}
}

// checkMissingBrokers finds the brokers that the new controllers would wait for.
func (c *checker) checkMissingBrokers(used map[int32]bool) {
	if c.isHidden(model.BrokerIDsPath) {
		return
	}
	for _, id := range c.audit.Unregistered() {
		if used[id] {
			c.add("broker-not-registered", strconv.Itoa(int(id)))
		}
	}
}

// checkMissingTopicIDs reports every topic without an id, also in a cluster that never had any.
func (c *checker) checkMissingTopicIDs(known map[string]model.Uuid) {
	names, _ := c.audit.TopicsWithoutID()
	for _, name := range names {
		f := c.add("topic-without-id", name).atStage(c.firstReadStage(name, beforeTakeover))
		if id := known[name]; !id.IsZero() {
			f.because("the brokers use " + id.String())
		}
	}
}

// sharing holds the topics that share a topic ID, split by whether they are being deleted.
type sharing struct{ kept, deleted []*model.Topic }

func (s *sharing) add(t *model.Topic, deleting bool) {
	if deleting {
		s.deleted = append(s.deleted, t)
	} else {
		s.kept = append(s.kept, t)
	}
}

// checkDuplicateTopicIDs judges topics that share an id. KRaft keeps one of them. Then Kafka fails to remove
// the partitions that only another one has, even if that one is to be deleted.
func (c *checker) checkDuplicateTopicIDs() {
	var twins []Finding
	for _, found := range c.audit.FindingsOf(rules.TopicIDDuplicate) {
		var s sharing
		for _, name := range found.Topics {
			s.add(c.view.Topic(name), c.deleting[name])
		}
		if len(s.kept) == 0 {
			continue
		}
		first, at := s.kept[0], topicLost
		for _, t := range s.kept[1:] {
			if !slices.Equal(partitionNumbers(t), partitionNumbers(first)) {
				at = writingBackRest
			}
		}
		same := s.kept
		for _, t := range s.deleted {
			if slices.ContainsFunc(partitionNumbers(t), func(n int32) bool { return first.Partition(n) == nil }) {
				same, at = append(same, t), writingBackRest
			}
		}
		if len(same) < 2 {
			continue
		}
		for _, t := range same {
			f := c.newFinding("duplicate-topic-id", t.Name)
			twins = append(twins, *f.atStage(at))
		}
	}
	slices.SortFunc(twins, func(a, b Finding) int { return cmp.Compare(a.Subject, b.Subject) })
	c.findings = append(c.findings, twins...)
}

func partitionNumbers(t *model.Topic) []int32 {
	var out []int32
	for n := range t.Partitions() {
		out = append(out, n)
	}
	return out
}

// stateFaults holds the partitions whose state Kafka can't read or can't initialize, as found by
// the audit rules.
type stateFaults struct{ unparsable, noReplicas map[string]bool }

// checkPartitions checks the partitions of a topic. used collects the brokers that they are on.
func (c *checker) checkPartitions(t *model.Topic, faults stateFaults, moving map[string]bool, used map[int32]bool) {
	for n, p := range t.Partitions() {
		tp := model.TP(t.Name, n)
		c.checkPartitionState(tp, p, faults)
		if c.deleting[t.Name] {
			continue
		}
		for _, id := range p.Assignment.Replicas {
			used[id] = true
		}
		if moving[tp.String()] {
			c.add("reassignment-in-flight", tp.String())
		}
	}
}

// checkPartitionState checks a partition's state znode. Kafka takes text that is no JSON for no state, and
// makes one up from the replicas.
func (c *checker) checkPartitionState(tp model.TopicPartition, p *model.Partition, faults stateFaults) {
	path := model.TopicPartitionStatePath(tp)
	if p.Leadership != nil || c.isHidden(path) {
		return
	}
	read, broken := c.firstReadStage(tp.Topic, copyingTopics), faults.unparsable[tp.String()]
	trouble, _ := c.cluster.ZnodeError(path)
	switch {
	case broken && !trouble.NotJSON:
		c.add("state-znode-unreadable", tp.String()).atStage(read)
	case faults.noReplicas[tp.String()]:
		c.add("assignment-empty", tp.String()).atStage(read)
	case c.deleting[tp.Topic]:
	case broken:
		c.add("partition-state-invented", tp.String())
	default:
		c.add("partition-without-state", tp.String())
	}
}

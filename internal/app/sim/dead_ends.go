package sim

import (
	"time"

	"kstate/engine"
	"kstate/internal/zk/server"
	"kstate/model"
)

// A dead end is a state from which Kafka's own controller doesn't recover by itself. The engine
// behaves like Kafka, so a problem that a dead end explains is counted, but isn't a failure. These
// are the names of the known dead ends. docs/dev/sim.md describes each of them.
const (
	znodesDeletedOutside        = "znodes of the topic were deleted from outside"
	controllerZnodeUnwatched    = "the role was given up before anybody watched it"
	reassignedBeforeFirstLeader = "a reassignment of a partition that was never led"
	staleMetadata               = "a broker missed that the topic's metadata went"
	isrChangeRejected           = "a leader waits for the next LeaderAndIsr"
	batchOutlivedTerm           = "leftovers of a batch outlive the term (KAFKA-12315)"
	reassignedDuringDeletion    = "a deletion meets a reassignment"
	noControllerCanStart        = "no controller can start: a reassignment of a partition that was never led"
	replicaOfEarlierTopic       = "a broker holds on to an earlier topic of that name"
	reassignmentDroppedISR      = "a reassignment dropped the last member of the ISR"
	reassignmentDroppedLeader   = "a reassignment dropped the leader, which is not replaced"
	staleIneligibleMark         = "an ineligible mark outlived the topic that it was for"
	isrOfEarlierTopic           = "a leader of an earlier topic wrote its ISR into the new topic's state"
	isrResponseLost             = "the answer to an ISR change was lost, which a reassignment waited for"
	reassignmentOfEarlierTopic  = "a reassignment of an earlier topic of that name acts on this one"
	createResponseLost          = "the answer to a creation was lost"
)

// anyTopic is the key in controller.deadEnds for a dead end that may affect every topic.
const anyTopic = "*"

// deadEndEvidence holds the signs of dead ends that are collected while the simulation runs. Those
// that end with a controller's process are in processChecks instead.
type deadEndEvidence struct {
	damagedTopics         map[string]bool         // topics of which somebody else has deleted znodes
	topicsWithOldReplicas map[string]bool         // topics of which a broker still has a predecessor with the same name
	missedDeletions       map[missedDeletion]bool // deletions that a broker may have missed
	vacatedZxid           int64                   // the last deletion of /controller
	notifiedZxid          int64                   // the last such deletion that fired a session's watch
}

// A missedDeletion identifies a deleted topic that may stay in a broker's metadata until the broker restarts.
type missedDeletion struct {
	broker      int32
	incarnation int
	topic       string
}

// recordEarlierLeader records that the leader of an earlier topic with the same name has overwritten
// tp's state. That can happen while leaders write to ZooKeeper themselves, because the versions of a
// new znode start at 0 again.
func (m *monitor) recordEarlierLeader(tp model.TopicPartition) {
	m.topicsWithOldReplicas[tp.Topic] = true
	m.s.countDeadEnd(isrOfEarlierTopic)
	for _, c := range m.s.controllers {
		if c.running() {
			c.checker.Overwritten(tp)
		}
	}
}

// onLoggedError recognizes the dead ends that follow from reassigning a partition that never had a
// leader. err may be nil.
func (m *monitor) onLoggedError(c *controller, err error) {
	tp, ok := engine.NeverLed(err)
	if !ok {
		return
	}
	if err == c.eng.TakeoverError() {
		m.s.scheduleRepair(tp.Topic)
	} else {
		c.deadEnds[tp.Topic] = reassignedBeforeFirstLeader
	}
}

// recordMissedDeletions is called for a request that a broker may never apply. If the request
// removes topics from the metadata, the broker may keep them until it restarts.
func (m *monitor) recordMissedDeletions(n *node, request model.ControlRequest) {
	update, ok := request.(*model.UpdateMetadataRequest)
	if !ok || !n.running() {
		return
	}
	for i := range update.Entries {
		if e := &update.Entries[i]; e.Leadership.Leader == model.LeaderDuringDelete {
			m.missedDeletions[missedDeletion{broker: n.id, incarnation: n.incarnation, topic: e.Topic}] = true
		}
	}
}

// recordOldReplicas looks in a LeaderAndIsr response for topics of which the broker still has a
// predecessor with the same name. Either the topic id is different, or the broker's leader epoch is
// higher than the one in the znode.
func (m *monitor) recordOldReplicas(n *node, response *model.ControlResponse) {
	for _, p := range response.Partitions {
		switch {
		case p.Error == model.ErrInconsistentTopicID:
			m.topicsWithOldReplicas[p.Topic] = true
		case p.Error == model.ErrStaleControllerEpoch && response.Error == model.ErrNone:
			replica, hosted := n.hostedReplica(p.TopicPartition)
			stored, _, hasState := m.s.partitionState(p.TopicPartition)
			if hosted && hasState && replica.LeaderEpoch > stored.LeaderEpoch {
				m.topicsWithOldReplicas[p.Topic] = true
			}
		}
	}
}

func (s *Sim) countDeadEnd(deadEnd string) {
	s.tracef("left out: %s", deadEnd)
	s.stats.Excluded[deadEnd]++
}

// deadEndOf returns the dead end that explains a problem with a topic or with the wholeCluster, or
// "" if none does.
func (s *Sim) deadEndOf(topic string, report livenessReport) string {
	// A restart doesn't repair these.
	switch {
	case s.monitor.damagedTopics[topic]:
		return znodesDeletedOutside
	case s.monitor.topicsWithOldReplicas[topic]:
		return replicaOfEarlierTopic
	case report.deadEndByTopic[topic] != "":
		return report.deadEndByTopic[topic]
	}

	// The remaining ones can't explain a problem that has survived a restart.
	if s.phase == restarted {
		return ""
	}
	if s.vacancyUnnoticed() {
		return controllerZnodeUnwatched
	}
	for _, c := range s.controllers {
		if deadEnd := c.deadEndInMemory(topic); deadEnd != "" {
			return deadEnd
		}
	}
	return ""
}

// deadEndInMemory returns the dead end that the controller is in with respect to a topic, or "".
func (c *controller) deadEndInMemory(topic string) string {
	if c.hasStaleBatch {
		return batchOutlivedTerm
	}
	if !c.eng.IsActive() {
		return ""
	}

	markedAt, ineligible := c.ineligibleAt[topic]
	switch {
	case topic != wholeCluster && c.deadEnds[topic] != "":
		return c.deadEnds[topic]
	case c.deadEnds[anyTopic] != "":
		return c.deadEnds[anyTopic]
	case ineligible && markedAt < c.s.operator.topicCzxid(topic): // the mark is older than the topic
		return staleIneligibleMark
	case c.s.leaderAwaitsController(topic):
		return isrChangeRejected
	case deletionMeetsReassignment(c.eng.View(), topic):
		return reassignedDuringDeletion
	}
	return ""
}

// busyDeadEnd returns the dead end that makes leaders send requests forever, or "" if there is none.
func (s *Sim) busyDeadEnd() string {
	switch {
	case len(s.monitor.topicsWithOldReplicas) > 0:
		return replicaOfEarlierTopic
	case s.vacancyUnnoticed():
		return controllerZnodeUnwatched
	}
	return ""
}

// vacancyUnnoticed reports whether /controller is missing, and its deletion fired no watch.
func (s *Sim) vacancyUnnoticed() bool {
	return s.registeredController() == model.NoLeader && s.monitor.vacatedZxid != s.monitor.notifiedZxid
}

// leaderAwaitsController reports whether a leader of the topic still has a pending ISR change. In a
// cluster at rest, that means that the change was rejected and the leader waits for a LeaderAndIsr.
func (s *Sim) leaderAwaitsController(topic string) bool {
	for _, n := range s.nodes {
		if !n.serving() {
			continue
		}
		for _, replica := range n.replicas.Hosted() {
			if replica.Topic == topic && replica.Leader == n.id && replica.Pending != nil {
				return true
			}
		}
	}
	return false
}

// deletionMeetsReassignment reports whether a topic is queued for deletion while a partition is
// being reassigned or has an assigned replica that doesn't exist. The latter happens if a
// reassignment adds a replica during the deletion. Then neither of the two can end.
func deletionMeetsReassignment(v *model.View, topic string) bool {
	if !v.IsQueued(topic) {
		return false
	}
	for number, p := range v.Topic(topic).Partitions() {
		if v.IsBeingReassigned(model.TP(topic, number)) {
			return true
		}
		for _, id := range p.Assignment.Replicas {
			if replica, _ := p.Replica(id); replica.State == model.NonExistentReplica {
				return true
			}
		}
	}
	return false
}

// scheduleRepair is called when no controller can start, because a partition of the topic is being
// reassigned and never had a leader. Somebody has to repair the topic's znode, so the simulation
// does that after a while.
func (s *Sim) scheduleRepair(topic string) {
	if s.repairScheduled {
		return
	}
	s.repairScheduled = true
	s.after(2*time.Second, func() {
		s.repairScheduled = false
		s.repairTopic(topic)
	})
}

// repairTopic removes the reassignments of partitions that have no state from the topic's znode.
func (s *Sim) repairTopic(topic string) {
	assignment, _ := s.assignment(topic)
	changed := false
	for i := range assignment.Partitions {
		p := &assignment.Partitions[i]
		_, _, hasState := s.partitionState(model.TP(topic, p.Partition))
		if !hasState && p.IsBeingReassigned() {
			p.Adding = nil
			p.Removing = nil
			changed = true
		}
	}
	if !changed {
		return
	}

	s.tracef("somebody repairs the znode of %s", topic)
	s.countDeadEnd(noControllerCanStart)
	s.apply(server.Set(model.TopicPath(topic), model.EncodeTopic(assignment), server.AnyVersion))
}

// mayHaveMissedDeletion reports whether a broker may have missed a topic's deletion since it started.
func (m *monitor) mayHaveMissedDeletion(n *node, topic string) bool {
	return m.missedDeletions[missedDeletion{broker: n.id, incarnation: n.incarnation, topic: topic}]
}

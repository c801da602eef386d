package sim

import (
	"time"

	"kstate/engine"
	"kstate/internal/zk/server"
	"kstate/model"
	"kstate/model/znode"
)

// A dead end is a state from which Kafka's own controller doesn't recover. Some can't be recognized
// from the final state alone, so the monitor records their causes while the simulation runs. The
// functions in dead_ends.go use this evidence to explain the problems that remain at the end.

// deadEndEvidence holds the evidence that outlasts a controller's process. The rest is in processChecks.
type deadEndEvidence struct {
	damagedTopics         map[string]bool // somebody other than a controller has deleted znodes of theirs
	topicsWithOldReplicas map[string]bool // a broker still hosts an earlier topic of the same name
	missedDeletions       map[missedDeletion]bool

	// If these two differ, no controller has noticed the last deletion of /controller.
	vacatedZxid  int64 // the last deletion
	notifiedZxid int64 // the last deletion that fired a watch
}

func newDeadEndEvidence() deadEndEvidence {
	return deadEndEvidence{
		damagedTopics:         map[string]bool{},
		topicsWithOldReplicas: map[string]bool{},
		missedDeletions:       map[missedDeletion]bool{},
	}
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
	if preventsTakeover := err == c.eng.TakeoverError(); preventsTakeover {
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

// mayHaveMissedDeletion reports whether a broker may have missed a topic's deletion since it started.
func (m *monitor) mayHaveMissedDeletion(n *node, topic string) bool {
	return m.missedDeletions[missedDeletion{broker: n.id, incarnation: n.incarnation, topic: topic}]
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
	s.apply(server.Set(znode.TopicPath(topic), znode.EncodeTopic(assignment), server.AnyVersion))
}

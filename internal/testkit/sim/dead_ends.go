package sim

import (
	"kstate/engine"
	"kstate/model"
)

// A dead end is a state from which Kafka's own controller doesn't recover by itself. The engine
// behaves like Kafka, so a problem that a dead end explains is counted, but isn't a failure. These
// are the known dead ends, with their names in the statistics. docs/dev/sim.md describes each of them.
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
	return s.registeredController() == engine.NoController && s.monitor.vacatedZxid != s.monitor.notifiedZxid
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

package rules

import (
	"slices"

	"kstate/model"
)

// A brokerWorkload sums up one broker's replicas and what is waiting for the broker, across all topics.
type brokerWorkload struct {
	// The numbers of partitions in which the broker has each role.
	replicaCount    int // it has a replica
	leaderCount     int // it is the leader
	sharedISRCount  int // it is in the ISR together with other brokers
	aloneInISRCount int // it is the only member of the ISR
	observerCount   int // it has an observer, a Confluent replica that deliberately stays out of the ISR

	uncounted unreadableCounts // the topics and partitions that these numbers miss, because znodes can't be read

	// The things that are waiting for the broker.
	blockedDeletions []string               // topics that are being deleted
	reassignments    []model.TopicPartition // reassignments in which it is a target that isn't in sync yet
	offline          []model.TopicPartition // unavailable partitions that it could lead
	lagging          []model.TopicPartition // available partitions on which it is out of sync
}

// workloadOf returns the summary for a broker. It examines every partition in the cluster.
func (c *knownCluster) workloadOf(id int32) brokerWorkload {
	var w brokerWorkload
	for t := range c.view.Topics() {
		w.uncounted.addTopic(c, t)
		beingDeleted := c.view.IsQueued(t.Name)
		hostsTopic := false

		for n, p := range t.Partitions() {
			if p.Leader() == id {
				w.leaderCount++
			}
			if !slices.Contains(p.Assignment.Replicas, id) {
				continue
			}

			hostsTopic = true
			w.replicaCount++
			if w.uncounted.addIfUnreadable(p) {
				continue // its ISR is unknown
			}

			tp := model.TP(t.Name, n)
			w.countRole(p, id)
			w.addIfReassignmentWaits(tp, p, id)
			if !beingDeleted {
				w.addIfOfflineOrLagging(tp, p, id)
			}
		}

		if hostsTopic && beingDeleted && c.deleteEnabled() && c.blocksDeletion(t.Name, id) {
			w.blockedDeletions = append(w.blockedDeletions, t.Name)
		}
	}
	return w
}

// countRole counts broker id's replica of p as alone in the ISR, in sync with others, or an observer.
// An ordinary replica outside the ISR is none of these.
func (w *brokerWorkload) countRole(p *model.Partition, id int32) {
	inISR := slices.Contains(p.ISR(), id)
	switch {
	case inISR && len(p.ISR()) == 1:
		w.aloneInISRCount++
	case inISR:
		w.sharedISRCount++
	case p.IsObserver(id):
		w.observerCount++
	}
}

// addIfReassignmentWaits records tp if its reassignment is waiting for broker id to catch up.
func (w *brokerWorkload) addIfReassignmentWaits(tp model.TopicPartition, p *model.Partition, id int32) {
	if p.Reassigning && !slices.Contains(p.ISR(), id) && slices.Contains(p.Assignment.Target(), id) {
		w.reassignments = append(w.reassignments, tp)
	}
}

// addIfOfflineOrLagging records tp if it is offline and broker id could lead it, or if it is online and
// the broker is out of sync.
func (w *brokerWorkload) addIfOfflineOrLagging(tp model.TopicPartition, p *model.Partition, id int32) {
	inISR := slices.Contains(p.ISR(), id)
	neverHadLeader := p.Leadership == nil && p.Unreadable == ""
	couldLead := inISR || neverHadLeader

	isOnline := p.State == model.OnlinePartition
	switch {
	case !isOnline && couldLead:
		w.offline = append(w.offline, tp)
	case isOnline && !inISR && !p.IsObserver(id):
		w.lagging = append(w.lagging, tp)
	}
}

// blocksDeletion reports whether the topic's pending deletion is waiting for the broker.
func (c *knownCluster) blocksDeletion(topic string, id int32) bool {
	return slices.ContainsFunc(c.deletionBlockers(topic), func(b blocker) bool {
		return b.namesBroker() && b.broker == id
	})
}

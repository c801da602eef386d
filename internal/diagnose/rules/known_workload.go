package rules

import (
	"slices"

	"kstate/model"
)

// This file sums up what one broker does and what is waiting for it.

// brokerWorkload summarizes one broker's replicas and the operations that depend on the broker, across all topics.
type brokerWorkload struct {
	// The numbers of partitions in which the broker has each role.
	hosts      int // it has a replica
	leads      int
	inSync     int // it is in the ISR together with other brokers
	aloneInISR int // it is the only member of the ISR
	observes   int // it has an observer replica

	uncounted unreadableCounts // what these numbers miss because znodes can't be read

	// The things that are waiting for the broker.
	blockedDeletions []string               // topics that are being deleted
	moves            []model.TopicPartition // reassignments in which it is a target that isn't in sync yet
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
				w.leads++
			}
			if !slices.Contains(p.Assignment.Replicas, id) {
				continue
			}

			hostsTopic = true
			w.hosts++
			stateUnknown := w.uncounted.addIfUnreadable(p)
			if !stateUnknown {
				w.addReplica(model.TP(t.Name, n), p, id, beingDeleted)
			}
		}

		if hostsTopic && beingDeleted && c.deleteEnabled() && c.blocksDeletion(t.Name, id) {
			w.blockedDeletions = append(w.blockedDeletions, t.Name)
		}
	}
	return w
}

// addReplica records the role and the health of broker id's replica of p.
func (w *brokerWorkload) addReplica(tp model.TopicPartition, p *model.Partition, id int32, beingDeleted bool) {
	inISR := p.Leadership != nil && slices.Contains(p.Leadership.ISR, id)
	switch {
	case inISR && len(p.Leadership.ISR) == 1:
		w.aloneInISR++
	case inISR:
		w.inSync++
	case p.IsObserver(id):
		w.observes++
	}

	if p.Reassigning && !inISR && slices.Contains(p.Assignment.Target(), id) {
		w.moves = append(w.moves, tp)
	}
	if beingDeleted {
		return
	}

	isOnline := p.State == model.OnlinePartition
	neverHadLeader := p.Leadership == nil && p.Unreadable == ""
	switch {
	case !isOnline && (inISR || neverHadLeader):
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

package whatif

import (
	"iter"
	"maps"
	"slices"

	"kstate/model"
)

// In a Copy, replication takes no time. Whenever the controller is idle, each lagging follower that
// is able to fetch catches up, and its leader asks the controller to add it to the ISR. That may
// give the controller more work, such as finishing a reassignment, so the two alternate.

// runUntilIdle runs the simulation until the controller is idle and no more replicas can catch up.
func (c *Copy) runUntilIdle() {
	caughtUp := map[model.Replica]bool{}
	for {
		c.runController()
		c.updateOmitted()

		queuedRequests := c.catchUp(caughtUp)
		if !queuedRequests {
			return
		}
	}
}

// catchUp simulates lagging replicas catching up, and queues an AlterPartition request from each
// leader to add them to the ISR. It reports whether it queued any requests. It records each replica
// in caughtUp so that none is added twice.
func (c *Copy) catchUp(caughtUp map[model.Replica]bool) bool {
	if !c.engine.IsActive() {
		return false
	}

	expansions := isrExpansions{}
	for follower, p := range c.outOfSync() {
		if caughtUp[follower] {
			continue
		}
		fetched := c.brokers.fetch(follower, p.Leader())
		if !fetched {
			continue
		}
		caughtUp[follower] = true

		if !c.isObserver(follower) {
			expansions.add(follower, p.Leadership)
		}
	}

	for _, leader := range slices.Sorted(maps.Keys(expansions)) {
		c.queueRequest("a leader", &model.AlterPartition{
			Version:     1,
			BrokerID:    leader,
			BrokerEpoch: c.brokerEpoch(leader),
			Partitions:  expansions[leader],
		})
	}
	return len(expansions) > 0
}

// isObserver reports whether r is an observer: a replica that fetches but stays out of the ISR.
func (c *Copy) isObserver(r model.Replica) bool {
	p := c.brokers.original.View().Partition(r.TopicPartition)
	return p != nil && p.IsObserver(r.Broker)
}

// isrExpansions holds the new ISRs that each leader will propose, by the leader's broker ID.
type isrExpansions map[int32][]model.AlterPartitionEntry

// add adds follower to the ISR that its leader will propose. The followers of one partition must be
// added consecutively, so that they share an entry.
func (x isrExpansions) add(follower model.Replica, current *model.LeaderIsrAndControllerEpoch) {
	entries := x[current.Leader]
	if last := len(entries) - 1; last >= 0 && entries[last].TopicPartition == follower.TopicPartition {
		entries[last].ISR = append(entries[last].ISR, follower.Broker)
		return
	}

	x[current.Leader] = append(entries, model.AlterPartitionEntry{
		TopicPartition: follower.TopicPartition,
		ISR:            append(slices.Clone(current.ISR), follower.Broker),
		LeaderEpoch:    current.LeaderEpoch,
		PartitionEpoch: current.PartitionEpoch,
	})
}

// outOfSync returns an iterator over the live replicas that are missing from their ISR, along with
// their partitions. It skips offline partitions and topics queued for deletion.
func (c *Copy) outOfSync() iter.Seq2[model.Replica, *model.Partition] {
	v := c.engine.View()
	return func(yield func(model.Replica, *model.Partition) bool) {
		for t := range v.Topics() {
			if v.IsQueued(t.Name) {
				continue
			}
			for n, p := range t.Partitions() {
				if !isUnderReplicated(p) {
					continue
				}
				for _, id := range p.Assignment.Replicas {
					if !v.IsLive(id) || slices.Contains(p.Leadership.ISR, id) {
						continue
					}
					if !yield(model.Replica{TopicPartition: model.TP(t.Name, n), Broker: id}, p) {
						return
					}
				}
			}
		}
	}
}

// isUnderReplicated reports whether p is online with fewer replicas in its ISR than are assigned.
func isUnderReplicated(p *model.Partition) bool {
	return p.State == model.OnlinePartition &&
		p.Leadership != nil &&
		len(p.Leadership.ISR) < len(p.Assignment.Replicas)
}

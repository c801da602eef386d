package shadow

import (
	"maps"
	"slices"

	"kstate/model"
	"kstate/model/znode"
)

// A restarted engine (the tracker's copy of the controller) rebuilds the state of each topic deletion
// from the znodes. This file finds the deletions for which that would contradict the steps that have
// been reported already, and notes in the history when kstate has lost track of a deletion.

// cannotResume reports whether a restarted engine would end up with the wrong replica states for
// topic's deletion. This happens in two cases:
//   - A replica is still in sync although its deletion was reported as started. It was therefore
//     never taken offline.
//   - A StopReplica response is outstanding while a broker is down. The new engine won't resend the
//     request.
func (tr *tracker) cannotResume(topic string) bool {
	var awaitsResponse, brokerIsDown bool
	for replica, state := range tr.deletions.topics[topic].replicas {
		if deletionHasStarted(state) && tr.isInSync(replica) {
			return true
		}
		if state == model.ReplicaDeletionStarted {
			awaitsResponse = true
		}
		if tr.tree.Find(znode.BrokerIDPath(replica.Broker)) == nil {
			brokerIsDown = true
		}
	}
	return awaitsResponse && brokerIsDown
}

// isInSync reports whether replica is in its partition's ISR. Kafka never removes an ISR's last
// member, so that member counts only if it is the leader. The result is false if a change to the
// state znode is queued.
func (tr *tracker) isInSync(replica model.Replica) bool {
	node := tr.tree.Znode(znode.TopicPartitionStatePath(replica.TopicPartition))
	state, exists, _ := znode.DecodePartitionState(node.Path, node.Data)
	if !exists || tr.changes.has(node.Path) {
		return false
	}
	return state.Leader == replica.Broker || (len(state.ISR) > 1 && slices.Contains(state.ISR, replica.Broker))
}

// reportLostDeletions notes in the history that kstate has lost track of some topic deletions. It
// adds a record for each queued topic for which isAffected returns true. It is called when the real
// controller has taken steps that can't be reconstructed.
func (tr *tracker) reportLostDeletions(isAffected func(topic string) bool) {
	for _, topic := range slices.Sorted(maps.Keys(tr.deletions.topics)) {
		if !tr.deletions.topics[topic].queued || !isAffected(topic) {
			continue
		}
		// If the topic is about to disappear, the rest of its deletion can be filled in.
		if tr.changes.deletesTopic(topic) {
			continue
		}

		record := logRecord(tr.clock.now, model.Info, "kstate has lost track of the deletion of "+topic)
		record.Untraced = topic
		tr.out.addRecords(record)
	}
}

// allTopics is the argument of reportLostDeletions that selects every deletion.
func allTopics(string) bool { return true }

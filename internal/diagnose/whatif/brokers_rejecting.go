package whatif

import "kstate/model"

// A RejectingReplica is a replica whose broker rejects or ignores the controller's requests.
type RejectingReplica struct {
	model.Replica

	// Answer says why:
	//   - ErrStaleControllerEpoch: the broker is at a higher leader epoch.
	//   - ErrInconsistentTopicID: it has the log of another topic.
	//   - ErrRequestTimedOut: it doesn't process requests.
	Answer model.KafkaError
}

// rejectingReplicas returns the live replicas of tp that would reject the next leader change. It
// includes the current leader if that broker has rejected or ignored its own election. v is the
// controller's in-memory state, and p is the partition in v.
func (b *brokers) rejectingReplicas(v *model.View, tp model.TopicPartition, p *model.Partition) []RejectingReplica {
	set := b.replicasOf(tp)
	topicID := v.Topic(tp.Topic).ID
	leaderEpoch := p.Leadership.LeaderEpoch

	var rejecting []RejectingReplica
	for _, id := range p.Assignment.Replicas {
		r := set.findOrAdd(id)
		electedButNotLeading := id == p.Leader() && r.leader != id

		var code model.KafkaError
		switch {
		case electedButNotLeading && b.unresponsive[id]:
			code = model.ErrRequestTimedOut
		case electedButNotLeading:
			code = r.checkLeaderAndIsr(topicID, leaderEpoch)
		default:
			code = r.checkLeaderAndIsr(topicID, leaderEpoch+1)
		}

		if code != model.ErrNone && v.IsLive(id) {
			rejecting = append(rejecting, RejectingReplica{
				Replica: model.Replica{TopicPartition: tp, Broker: id},
				Answer:  code,
			})
		}
	}
	return rejecting
}

package shadow

import (
	"fmt"
	"slices"

	"kstate/model"
)

// A controller deletes replicas with StopReplica requests, and waits for the brokers' answers. Neither shows in
// ZooKeeper. So the tracker answers its engine (its copy of the controller) in the brokers' place, and assumes
// that they succeed.

// deletionOverdueMillis is how long brokers are assumed to have deleted their replicas although the topic is still there.
const deletionOverdueMillis = 15_000

// A stopReplicaRequest is a request from the engine that tells a broker to delete replicas.
type stopReplicaRequest struct {
	broker  int32
	request *model.StopReplicaRequest
	topics  []string // those for which the engine has no answer yet
	sentAt  int64    // ms since 1970
}

// success returns the response that the broker would send after successfully deleting its replicas of topic.
func (r *stopReplicaRequest) success(topic string) *model.Responded {
	answer := &model.Responded{Broker: r.broker, Request: r.request}
	for _, e := range r.request.Entries {
		if e.Topic == topic && e.Delete {
			answer.Response.Partitions = append(answer.Response.Partitions, model.PartitionError{TopicPartition: e.TopicPartition})
		}
	}
	return answer
}

// stopReplicaRequests lists the requests to which the tracker has not yet fully responded, oldest first.
type stopReplicaRequests []stopReplicaRequest

// add appends the request in s to the list if it deletes replicas. The engine doesn't need a
// response to any other request.
func (list *stopReplicaRequests) add(s *model.Send, now int64) {
	request, ok := s.Request.(*model.StopReplicaRequest)
	if !ok || !request.Callback {
		return
	}
	var topics []string
	for _, e := range request.Entries { // the entries of a topic are adjacent
		if e.Delete && (len(topics) == 0 || topics[len(topics)-1] != e.Topic) {
			topics = append(topics, e.Topic)
		}
	}
	if len(topics) > 0 {
		*list = append(*list, stopReplicaRequest{broker: s.Broker, request: request, topics: topics, sentAt: now})
	}
}

// dropBroker discards the requests to a broker that has gone down.
func (list *stopReplicaRequests) dropBroker(id int32) {
	*list = slices.DeleteFunc(*list, func(r stopReplicaRequest) bool { return r.broker == id })
}

// takeAnswer returns a successful StopReplica response for one topic and removes that topic from
// its pending request. It picks the first request and topic for which mayAnswer returns true. It
// returns nil if there is no match.
func (list *stopReplicaRequests) takeAnswer(mayAnswer func(r *stopReplicaRequest, topic string) bool) *model.Responded {
	for i := range *list {
		r := &(*list)[i]
		n := slices.IndexFunc(r.topics, func(topic string) bool { return mayAnswer(r, topic) })
		if n < 0 {
			continue
		}
		answer := r.success(r.topics[n])
		r.topics = slices.Delete(r.topics, n, n+1)
		if len(r.topics) == 0 {
			*list = slices.Delete(*list, i, i+1)
		}
		return answer
	}
	return nil
}

// answerStopReplica sends the engine one simulated StopReplica response and reports whether it had
// one to send. A topic's last response would complete its deletion, so it is withheld until the
// real controller removes the topic's znodes.
func (tr *tracker) answerStopReplica() bool {
	if tr.forSimulation || len(tr.run.stopReplicas) == 0 {
		return false
	}
	view := tr.run.engine.View()
	answer := tr.run.stopReplicas.takeAnswer(func(r *stopReplicaRequest, topic string) bool {
		switch {
		case !view.TopicsWithDeletionStarted.Has(topic): // the replica goes because of a reassignment
			return true
		case tr.changes.removesPartOf(topic):
			return true
		case tr.assumptions.isOverdue(topic):
			return false
		case completesDeletion(view, topic, r.broker):
			tr.doubtIfOverdue(topic, r.sentAt)
			return false
		}
		return true
	})
	if answer != nil {
		tr.sendInput(answer)
	}
	return answer != nil
}

// doubtIfOverdue retracts the simulated StopReplica responses for a topic if its deletion is
// overdue. A deletion is overdue deletionOverdueMillis after the request was sent. By then some broker must
// have failed to respond, but ZooKeeper doesn't show which. The tracker therefore schedules a new
// engine, which will receive none of the responses.
func (tr *tracker) doubtIfOverdue(topic string, sentAt int64) {
	if !tr.clock.reached(sentAt + deletionOverdueMillis) {
		return
	}
	tr.assumptions.markOverdue(topic)
	tr.out.addRecords(model.Record{At: tr.clock.now, Inferred: true,
		Step: &model.Mark{Topic: topic, Set: model.DeletionStarted, On: true, Reason: "it is not known which brokers have responded"}})
	tr.out.notify(tr.clock.now, model.Warn, fmt.Sprintf("nothing is blocking the deletion of %s, but it is not done after %d s; perhaps "+
		"a broker has not deleted its replica", topic, deletionOverdueMillis/1000))
	tr.restarts.plan(tr.clock.now)
}

// completesDeletion reports whether broker is the last one that has yet to delete its replicas of topic.
func completesDeletion(v *model.View, topic string, broker int32) bool {
	for n, p := range v.Topic(topic).Partitions() {
		for _, b := range p.Assignment.Replicas {
			if b != broker && v.ReplicaState(model.Replica{TopicPartition: model.TP(topic, n), Broker: b}) != model.ReplicaDeletionSuccessful {
				return false
			}
		}
	}
	return true
}

// cannotResume reports whether a restarted engine would end up with the wrong replica states for
// topic's deletion. This happens in two cases:
//   - A StopReplica response is outstanding while a broker is down. The new engine won't resend the request.
//   - A replica is still in sync although its deletion was reported as started. It was therefore
//     never taken offline.
func (tr *tracker) cannotResume(topic string) bool {
	var awaitsResponse, lacksBroker bool
	for r, state := range tr.deletions.topics[topic].replicas {
		if deletionHasStarted(state) && tr.isInSync(r) {
			return true
		}
		awaitsResponse = awaitsResponse || state == model.ReplicaDeletionStarted
		lacksBroker = lacksBroker || tr.tree.Find(model.BrokerIDPath(r.Broker)) == nil
	}
	return awaitsResponse && lacksBroker
}

// isInSync reports whether replica r is in its partition's ISR. Kafka never removes an ISR's last
// member, so that member counts only if it is the leader. The result is false if a change to the
// state znode is queued.
func (tr *tracker) isInSync(r model.Replica) bool {
	z := tr.tree.Znode(model.TopicPartitionStatePath(r.TopicPartition))
	state, exists, _ := model.DecodePartitionState(z.Path, z.Data)
	if !exists || tr.changes.oldestOf(z.Path) != nil {
		return false
	}
	return state.Leader == r.Broker || (len(state.ISR) > 1 && slices.Contains(state.ISR, r.Broker))
}

package shadow

import (
	"fmt"
	"slices"

	"kstate/model"
)

// A controller deletes replicas with StopReplica requests and waits for the brokers' responses.
// Neither shows in ZooKeeper. So the tracker responds to its engine (its copy of the controller) in
// the brokers' place, one topic at a time, and assumes that they succeed.
//
// A topic's last response would complete its deletion, so the tracker withholds it until the real
// controller removes the topic's znodes. If that takes too long, the tracker retracts its assumption.

// deletionOverdueMillis is how long brokers are assumed to have deleted their replicas although the
// topic still exists.
const deletionOverdueMillis = 15_000

// A stopReplicaRequest is a request from the engine that tells a broker to delete replicas.
type stopReplicaRequest struct {
	broker  int32
	request *model.StopReplicaRequest
	topics  []string // the topics for which the engine has no response yet
	sentAt  int64    // Unix milliseconds
}

// success returns the response that the broker would send after deleting its replicas of topic.
func (r *stopReplicaRequest) success(topic string) *model.Responded {
	var response model.ControlResponse
	for _, entry := range r.request.Entries {
		if entry.Topic == topic && entry.Delete {
			noError := model.PartitionError{TopicPartition: entry.TopicPartition}
			response.Partitions = append(response.Partitions, noError)
		}
	}
	return &model.Responded{Broker: r.broker, Request: r.request, Response: response}
}

// stopReplicaRequests lists the requests to which the tracker has not yet fully responded, oldest first.
type stopReplicaRequests []stopReplicaRequest

// add appends the request in send to the list if it deletes replicas. The engine doesn't need a
// response to any other request.
func (list *stopReplicaRequests) add(send *model.Send, now int64) {
	request, ok := send.Request.(*model.StopReplicaRequest)
	if !ok || !request.Callback {
		return
	}

	// The entries of a topic are adjacent, so a duplicate can only be the last topic listed.
	var topics []string
	for _, entry := range request.Entries {
		listed := len(topics) > 0 && topics[len(topics)-1] == entry.Topic
		if entry.Delete && !listed {
			topics = append(topics, entry.Topic)
		}
	}

	if len(topics) > 0 {
		*list = append(*list, stopReplicaRequest{broker: send.Broker, request: request, topics: topics, sentAt: now})
	}
}

// dropBroker discards the requests to a broker that has gone down.
func (list *stopReplicaRequests) dropBroker(id int32) {
	*list = slices.DeleteFunc(*list, func(r stopReplicaRequest) bool { return r.broker == id })
}

// dropTopic removes a topic from a request, both given by index, and removes the request if that
// was its last topic.
func (list *stopReplicaRequests) dropTopic(requestIndex, topicIndex int) {
	r := &(*list)[requestIndex]
	r.topics = slices.Delete(r.topics, topicIndex, topicIndex+1)
	if len(r.topics) == 0 {
		*list = slices.Delete(*list, requestIndex, requestIndex+1)
	}
}

// answerStopReplica sends the engine the first simulated StopReplica response that isn't withheld,
// and reports whether it had one to send. In a simulation, the caller's brokers respond instead.
func (tr *tracker) answerStopReplica() bool {
	if tr.forSimulation || len(tr.run.stopReplicas) == 0 {
		return false
	}

	view := tr.run.engine.View()
	for i := range tr.run.stopReplicas {
		request := &tr.run.stopReplicas[i]
		for j, topic := range request.topics {
			if tr.mustWithhold(view, topic, request.broker) {
				tr.retractIfOverdue(topic, request.sentAt)
				continue
			}

			response := request.success(topic)
			tr.run.stopReplicas.dropTopic(i, j)
			tr.sendInput(response)
			return true
		}
	}
	return false
}

// mustWithhold reports whether broker's response for topic has to wait for the real controller.
func (tr *tracker) mustWithhold(view *model.View, topic string, broker int32) bool {
	if !view.TopicsWithDeletionStarted.Has(topic) {
		return false // the replica is being deleted because of a reassignment
	}
	if tr.changes.removesPartOf(topic) {
		return false // the real controller has received all responses
	}
	return tr.assumptions.isOverdue(topic) || completesDeletion(view, topic, broker)
}

// completesDeletion reports whether broker is the last one that has yet to delete its replicas of topic.
func completesDeletion(view *model.View, topic string, broker int32) bool {
	for n, p := range view.Topic(topic).Partitions() {
		for _, other := range p.Assignment.Replicas {
			replica := model.Replica{TopicPartition: model.TP(topic, n), Broker: other}
			if other != broker && view.ReplicaState(replica) != model.ReplicaDeletionSuccessful {
				return false
			}
		}
	}
	return true
}

// retractIfOverdue retracts the simulated StopReplica responses for a topic when its deletion
// becomes overdue, deletionOverdueMillis after the request was sent. By then some broker must have
// failed to respond, but ZooKeeper doesn't show which. The tracker therefore schedules a new
// engine, which will receive none of the responses.
func (tr *tracker) retractIfOverdue(topic string, sentAt int64) {
	alreadyRetracted := tr.assumptions.isOverdue(topic)
	if alreadyRetracted || !tr.clock.reached(sentAt+deletionOverdueMillis) {
		return
	}
	tr.assumptions.markOverdue(topic)

	now := tr.clock.now
	tr.out.addRecords(inferredRecord(now, &model.Mark{
		Topic:  topic,
		Set:    model.DeletionStarted,
		On:     true,
		Reason: "it is not known which brokers have responded",
	}))
	tr.out.notify(now, model.Warn, fmt.Sprintf(
		"nothing is blocking the deletion of %s, but it is not done after %d s; perhaps a broker has not deleted its replica",
		topic, deletionOverdueMillis/1000))

	tr.restarts.plan(now)
}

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
		if tr.tree.Find(model.BrokerIDPath(replica.Broker)) == nil {
			brokerIsDown = true
		}
	}
	return awaitsResponse && brokerIsDown
}

// isInSync reports whether replica is in its partition's ISR. Kafka never removes an ISR's last
// member, so that member counts only if it is the leader. The result is false if a change to the
// state znode is queued.
func (tr *tracker) isInSync(replica model.Replica) bool {
	znode := tr.tree.Znode(model.TopicPartitionStatePath(replica.TopicPartition))
	state, exists, _ := model.DecodePartitionState(znode.Path, znode.Data)
	if !exists || tr.changes.has(znode.Path) {
		return false
	}
	return state.Leader == replica.Broker || (len(state.ISR) > 1 && slices.Contains(state.ISR, replica.Broker))
}

package shadow

import (
	"fmt"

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

// respondToStopReplica sends the engine the first simulated StopReplica response that isn't
// withheld, and reports whether it had one to send. In a simulation, the caller's brokers respond
// instead.
func (tr *tracker) respondToStopReplica() bool {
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

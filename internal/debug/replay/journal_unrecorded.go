package replay

import (
	"fmt"
	"slices"
	"strings"

	"kstate/model"
	"kstate/model/znode"
)

// A controller changes some of its in-memory state without recording a step in its journal. This file
// infers those changes during playback, and makes them in the reconstructed state.

// setInitialStates sets the partition and replica states with which a new controller starts.
// Kafka: PartitionStateMachine.initializePartitionState,
// ReplicaStateMachine.initializeReplicaState.
func (m *controllerMemory) setInitialStates() {
	for topic := range m.Entries() {
		for n, p := range topic.Partitions() {
			tp := model.TP(topic.Name, n)

			switch {
			case p.Leadership == nil:
				m.PutPartitionState(tp, model.NewPartition)
			case m.IsLive(p.Leadership.Leader):
				m.PutPartitionState(tp, model.OnlinePartition)
			default:
				m.PutPartitionState(tp, model.OfflinePartition)
			}

			for _, id := range p.Assignment.Replicas {
				state := model.ReplicaDeletionIneligible
				if m.IsLive(id) {
					state = model.OnlineReplica
				}
				m.PutReplicaState(model.Replica{TopicPartition: tp, Broker: id}, state)
			}
		}
	}
}

// beginEvent applies the unrecorded changes that the controller makes when it processes event e.
//
// A journal keeps only an event's text. The details are in the input that caused the event, which
// waits in m.queuedResponses or m.queuedShutdowns. Events are assumed to be processed in the order of
// their inputs, except that a session expiry clears the controller's event queue.
func (m *controllerMemory) beginEvent(e model.Event) {
	if _, expired := e.(*model.Expire); expired {
		m.resign()
		m.learnController(model.NoBroker)
	}

	switch e.State() {
	case model.StateLeaderAndIsrResponseReceived:
		m.beginLeaderAndIsrResponse(e)
	case model.StateControlledShutdown:
		m.beginControlledShutdown(e)
	}
}

// beginLeaderAndIsrResponse updates which of the responding broker's replicas are on offline log
// directories. The event's text is, for example, "LeaderAndIsrResponseReceived(broker 2)".
func (m *controllerMemory) beginLeaderAndIsrResponse(e model.Event) {
	reply := popThrough(&m.queuedResponses, func(r *model.Responded) bool {
		return strings.HasSuffix(e.String(), fmt.Sprintf(" %d)", r.Broker))
	})
	if reply == nil || reply.Response.Error != model.ErrNone || m.Broker(reply.Broker) == nil {
		return
	}

	for _, p := range reply.Response.Partitions {
		replica := model.Replica{TopicPartition: p.TopicPartition, Broker: reply.Broker}
		switch p.Error {
		case model.ErrKafkaStorageError:
			m.SetOfflineDir(replica, true)
		case model.ErrNone:
			m.SetOfflineDir(replica, false)
		}
	}
}

// beginControlledShutdown marks the requesting broker as shutting down, unless its epoch is stale.
// The event's text is, for example, "ControlledShutdown(2)".
func (m *controllerMemory) beginControlledShutdown(e model.Event) {
	request := popThrough(&m.queuedShutdowns, func(r *model.ControlledShutdown) bool {
		return strings.HasSuffix(e.String(), fmt.Sprintf("(%d)", r.BrokerID))
	})
	if request == nil {
		return
	}

	broker := m.Broker(request.BrokerID)
	if broker == nil {
		return
	}

	const noBrokerEpoch = -1 // Old versions of the request don't have one.
	isStale := request.BrokerEpoch != noBrokerEpoch && request.BrokerEpoch < broker.Epoch
	if !isStale {
		m.SetShuttingDown(broker.ID, true)
	}
}

// popThrough removes and returns the first element in the queue that matches, discarding all earlier
// elements. If there is no match, it returns nil and leaves the queue unchanged.
func popThrough[T any](queue *[]*T, matches func(*T) bool) *T {
	i := slices.IndexFunc(*queue, matches)
	if i < 0 {
		return nil
	}

	found := (*queue)[i]
	*queue = (*queue)[i+1:]
	return found
}

// applyObservedZnode clears the topic deletion state if z shows that a topic is gone or that there is
// a new controller. A controller clears that state itself, but a journal lacks those steps if kstate
// only observed the controller through ZooKeeper.
func (m *controllerMemory) applyObservedZnode(z *model.ZnodeSeen) {
	ref := znode.ParsePath(z.Path)
	switch {
	case ref.Kind == znode.TopicKind && z.Gone && z.Missed:
		// The topic was deleted while kstate was disconnected.
		m.DropTopic(ref.Topic)
	case ref.Kind == znode.ControllerEpochKind:
		m.forgetDeletions()
	}
}

// forgetDeletions rebuilds each topic that is queued for deletion from its assignment and partition
// states alone, as a new controller would.
func (m *controllerMemory) forgetDeletions() {
	old := m.Freeze() // a snapshot, which the changes below don't affect
	for topic := range old.TopicsToBeDeleted.All() {
		m.DropTopic(topic)

		for n, p := range old.Topic(topic).Partitions() {
			tp := model.TP(topic, n)
			m.ensurePartition(tp, p.Assignment.Replicas...)
			m.PutLeadership(tp, p.Leadership)

			// Kafka: PartitionStateMachine.initializePartitionState
			if p.Leadership != nil && p.Leader() == model.NoLeader {
				m.PutPartitionState(tp, model.OfflinePartition)
			}
		}
	}
}

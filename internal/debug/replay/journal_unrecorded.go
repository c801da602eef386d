package replay

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"kstate/model"
	"kstate/model/znode"
)

// A controller changes some of its in-memory state without recording a step, and a journal omits
// some fields of the steps that it does record. This file infers both from the state so far.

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

// beginEvent applies the state changes that the controller makes for event e without recording a
// step. It assumes that events are processed in the order in which their inputs arrived. The
// exception is a session expiry, which clears the queue.
func (m *controllerMemory) beginEvent(e model.Event) {
	if _, expired := e.(*model.Expire); expired {
		m.setActive(false)
		m.setController(model.NoBroker)
	}

	switch e.State() {
	case model.StateLeaderAndIsrResponseReceived:
		m.beginLeaderAndIsrResponse(e)
	case model.StateControlledShutdown:
		m.beginControlledShutdown(e)
	}
}

// beginLeaderAndIsrResponse updates which of the responding broker's replicas are on offline log
// directories. A journal keeps only the event's text, which ends with the broker's ID.
func (m *controllerMemory) beginLeaderAndIsrResponse(e model.Event) {
	r := popThrough(&m.queuedResponses, func(r *model.Responded) bool {
		return strings.HasSuffix(e.String(), fmt.Sprintf(" %d)", r.Broker))
	})
	if r == nil || r.Response.Error != model.ErrNone || m.Broker(r.Broker) == nil {
		return
	}

	for _, p := range r.Response.Partitions {
		offline := p.Error == model.ErrKafkaStorageError
		if offline || p.Error == model.ErrNone {
			m.SetOfflineDir(model.Replica{TopicPartition: p.TopicPartition, Broker: r.Broker}, offline)
		}
	}
}

// beginControlledShutdown marks the requesting broker as shutting down, unless its epoch is stale.
func (m *controllerMemory) beginControlledShutdown(e model.Event) {
	request := popThrough(&m.queuedShutdowns, func(r *model.ControlledShutdown) bool {
		return strings.HasSuffix(e.String(), fmt.Sprintf("(%d)", r.BrokerID))
	})
	if request == nil {
		return
	}

	const noBrokerEpoch = -1 // Old versions of the request don't have one.
	broker := m.Broker(request.BrokerID)
	if broker != nil && (request.BrokerEpoch == noBrokerEpoch || request.BrokerEpoch >= broker.Epoch) {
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

// applyObservedZnode clears the topic deletion state if z shows that the controller has changed or a
// topic is gone. A real controller clears that state itself, but journals recorded in observe mode
// don't include those steps.
func (m *controllerMemory) applyObservedZnode(z *model.ZnodeSeen) {
	ref := znode.ParsePath(z.Path)
	switch {
	case ref.Kind == znode.TopicKind && z.Gone && z.Missed:
		m.DropTopic(ref.Topic)
	case ref.Kind == znode.ControllerEpochKind:
		m.forgetDeletions()
	}
}

// forgetDeletions rebuilds each topic that is queued for deletion from its assignment and partition
// states alone, as a new controller would.
func (m *controllerMemory) forgetDeletions() {
	old := m.Freeze()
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

// fillInStep fills in the step's fields that journals don't store, using the in-memory state.
func (m *controllerMemory) fillInStep(step model.Step) {
	switch s := step.(type) {
	case *model.Begin:
		// A journal has the event's number only with the next step, so guess it for now.
		s.Event.Seq = cmp.Or(s.Event.Seq, m.lastEventSeq+1)
	case *model.End:
		if m.event != nil {
			s.Event.EnqueuedAt = m.event.EnqueuedAt
			s.Event.Cause = m.event.Cause
		}
	case *model.MovePartition:
		if p := m.Partition(s.TopicPartition); p != nil && s.To == model.NewPartition {
			s.Assignment = p.Assignment
		} else if s.To == model.OnlinePartition {
			s.Leadership = m.Leadership(s.TopicPartition)
		}
	case *model.MoveReplica:
		if s.To == model.OfflineReplica {
			s.Leadership = m.Leadership(s.TopicPartition)
		}
	case *model.Mark:
		if s.On && s.Set == model.IneligibleForDeletion {
			s.Why = m.whyIneligible(s)
		}
	}
}

// whyIneligible returns the reason why mark makes a topic ineligible for deletion. It has to infer
// the value because journals store the reason only as text.
func (m *controllerMemory) whyIneligible(mark *model.Mark) model.IneligibleReason {
	isFailover := m.event != nil && m.event.Event.State() == model.StateControllerChange
	switch {
	case strings.Contains(mark.Reason, "reassignment"):
		return model.ReassignmentInProgress
	case mark.Reason == "offline replicas":
		return model.OfflineReplicas
	case !isFailover:
		return model.ReplicaDeletionFailed
	}

	// A new controller marks the topics that have an offline replica or a reassignment.
	isDown := func(id int32) bool { return !m.IsLive(id) }
	for _, p := range m.Topic(mark.Topic).Partitions() {
		if slices.ContainsFunc(p.Assignment.Replicas, isDown) {
			return model.OfflineReplicas
		}
	}
	return model.ReassignmentInProgress
}

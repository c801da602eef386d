package hold

import (
	"slices"

	"kstate/model"
)

// This file records what the controller has told brokers and clients. Withdrawing a request can't take
// those messages back, so the operator must be told about them.

// trackBrokerRequest records which topics and replicas a broker is told to forget, stop or delete in
// the given request.
func (h *Hold) trackBrokerRequest(request model.ControlRequest) {
	switch r := request.(type) {
	case *model.UpdateMetadataRequest:
		h.trackForgottenTopics(r)

	case *model.StopReplicaRequest:
		for _, entry := range r.Entries {
			isTopicDeletion := entry.LeaderEpoch == model.EpochDuringDelete && h.deletions[entry.Topic] != nil
			if isTopicDeletion {
				h.trackStoppedReplica(entry)
			} else if entry.Delete {
				h.work.markReplicaDeleted(entry.TopicPartition)
			}
		}
	}
}

func (w *work) markReplicaDeleted(tp model.TopicPartition) {
	if w.replicaDeleted == nil {
		w.replicaDeleted = map[model.TopicPartition]bool{}
	}
	w.replicaDeleted[tp] = true
}

// Replied updates h if the given reply tells a client that its reassignment or deletion was accepted. The
// reply may come from an event or from an admin request that runs outside the event queue.
func (h *Hold) Replied(reply *model.Reply) {
	h.revision++

	switch r := reply.Response.(type) {
	case *model.AlterPartitionReassignmentsResponse:
		isForLastRequest := h.lastRequest != nil && h.lastRequest.id == reply.RequestID
		isAccepted := func(p model.PartitionError) bool { return p.Error == model.ErrNone }
		if isForLastRequest && slices.ContainsFunc(r.Partitions, isAccepted) {
			h.lastRequest.accepted = true
		}

	case *model.DeleteTopicsResponse:
		for _, t := range r.Topics {
			if d := h.deletions[t.Topic]; d != nil && t.Error == model.ErrNone {
				d.accepted = true
			}
		}
	}
}

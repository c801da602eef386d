package hold

import (
	"slices"

	"kstate/engine"
	"kstate/model"
)

// This file reads what an event asks of the controller, and who has asked for it.

// OperatorRequestBit is set in the ID of every admin request that the operator makes. The IDs of requests from the
// network never get so high.
const OperatorRequestBit = 1 << 63

type requestKind uint8

const (
	electionRequest requestKind = iota + 1
	deletionRequest
	reassignmentRequest
)

// origin is who has made a request.
type origin uint8

const (
	fromController origin = iota // nobody: it is a reaction to the cluster, or work that was found in ZooKeeper
	fromOperator
	fromClient
)

// request is an election, a deletion or a reassignment.
type request struct {
	kind     requestKind
	origin   origin
	event    uint64 // that brings it
	id       uint64 // of the admin request; 0 if there is none
	byZnode  bool
	accepted bool // a client has been told yes

	strategy   model.Strategy         // of an election
	partitions []model.TopicPartition // of an election or a reassignment
	moves      []move                 // of a reassignment, sorted
	topics     []string               // of a deletion
}

// is accepts a nil request.
func (r *request) is(kind requestKind) bool { return r != nil && r.kind == kind }

// concerns reports whether a request, which may be nil, is for one of some partitions.
func (r *request) concerns(partitions []model.TopicPartition) bool {
	if r == nil {
		return false
	}
	listed := make(map[model.TopicPartition]bool, len(partitions))
	for _, tp := range partitions {
		listed[tp] = true
	}
	return slices.ContainsFunc(r.partitions, func(tp model.TopicPartition) bool { return listed[tp] })
}

// requestID returns the ID of the admin request with which an event elects or reassigns, or 0.
func requestID(event model.Event) uint64 {
	switch event := event.(type) {
	case *model.ReplicaLeaderElection:
		return event.RequestID
	case *model.ApiPartitionReassignment:
		return event.RequestID
	}
	return 0
}

// requestOf returns what an event asks for, or nil. A cancellation cannot be abandoned, and does not count.
func (h *Hold) requestOf(q model.QueuedEvent) *request {
	if h.last.is(reassignmentRequest) && h.last.event == q.Seq { // the controller's memory no longer has what it replaces
		return h.last
	}
	var r *request
	switch event := q.Event.(type) {
	case *model.OperatorElection:
		r = &request{kind: electionRequest, origin: fromOperator, strategy: event.Strategy, partitions: event.Partitions}
	case *model.ReplicaLeaderElection:
		r = h.electionOf(event)
	case *model.TopicDeletion:
		if h.isFailingOver() {
			return nil // until this failover has queued them, an earlier controller's deletions look like new ones
		}
		memory := h.engine.View()
		isIgnored := func(topic string) bool { return memory.IsQueued(topic) || !memory.KnowsTopic(topic) }
		unread := slices.DeleteFunc(h.Children(model.DeleteTopicsPath).Names(), isIgnored)
		r = h.deletionRequestOf(unread)
	case *model.ApiPartitionReassignment:
		r = h.withMoves(request{origin: originOfID(event.RequestID), id: event.RequestID}, event.Request.Partitions)
	case *model.ZkPartitionReassignment:
		r = h.reassignmentIn(h.znode(model.ReassignPartitionsPath).Data)
	}
	if r != nil {
		r.event = q.Seq
	}
	return r
}

// electionOf returns nil for the event that follows the removal of the znode.
func (h *Hold) electionOf(event *model.ReplicaLeaderElection) *request {
	r := &request{kind: electionRequest, strategy: model.PreferredStrategy}
	if event.Request == nil {
		z := h.znode(model.PreferredReplicaElectionPath)
		r.partitions, _ = model.DecodePreferredReplicaElection(z.Path, z.Data) // the controller reports an invalid one
		if r.partitions == nil {
			return nil
		}
		r.origin = h.originOfZnode(z.Path)
		r.byZnode = true
		return r
	}
	r.origin = originOfID(event.RequestID)
	r.id = event.RequestID
	if event.Request.Type == model.UncleanElection {
		r.strategy = model.OfflineUncleanStrategy
	}
	r.partitions = event.Request.Partitions
	if r.partitions == nil {
		r.partitions = engine.PartitionsOf(h.engine.View(), model.Subject{})
	}
	return r
}

// deletionRequestOf returns nil if there are no topics.
func (h *Hold) deletionRequestOf(topics []string) *request {
	if len(topics) == 0 {
		return nil
	}
	r := &request{kind: deletionRequest, origin: fromOperator, byZnode: true, topics: topics}
	for _, topic := range topics {
		if h.originOfZnode(model.DeleteTopicPath(topic)) == fromClient {
			r.origin = fromClient
		}
	}
	return r
}

// reassignmentIn returns the request in the data of model.ReassignPartitionsPath, or nil.
func (h *Hold) reassignmentIn(data []byte) *request {
	listed, _ := model.DecodeReassignPartitions(model.ReassignPartitionsPath, data) // the controller reports an invalid one
	var targets []model.ReassignmentTarget
	for _, x := range listed {
		targets = append(targets, model.ReassignmentTarget{TopicPartition: x.TopicPartition, Target: x.Replicas})
	}
	return h.withMoves(request{origin: h.originOfZnode(model.ReassignPartitionsPath), byZnode: true}, targets)
}

func originOfID(id uint64) origin {
	if id&OperatorRequestBit != 0 {
		return fromOperator
	}
	return fromClient
}

func (h *Hold) originOfZnode(path string) origin {
	if h.ownZnodes[path] {
		return fromOperator
	}
	return fromClient
}

// BeginsRequest reports whether a step begins an election, a deletion or a reassignment that somebody has asked for.
func (h *Hold) BeginsRequest(step model.Step) bool {
	begin, ok := step.(*model.Begin)
	return ok && h.describeEvent(begin.Event) != nil
}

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

// An origin identifies who made a request.
type origin uint8

const (
	fromController origin = iota // nobody: it is a reaction to the cluster, or work that was found in ZooKeeper
	fromOperator
	fromClient
)

// A request is a leader election, topic deletion or partition reassignment for the controller to carry out.
type request struct {
	kind     requestKind
	origin   origin
	eventSeq uint64 // that brings it
	id       uint64 // of the admin request; 0 if there is none
	byZnode  bool
	accepted bool // a client has been told yes

	strategy   model.Strategy         // of an election
	partitions []model.TopicPartition // of an election or a reassignment
	moves      []move                 // of a reassignment, sorted
	topics     []string               // of a deletion
}

// is reports whether r is a non-nil request of the given kind.
func (r *request) is(kind requestKind) bool { return r != nil && r.kind == kind }

// involves reports whether r involves any of the given partitions. r may be nil.
func (r *request) involves(partitions []model.TopicPartition) bool {
	if r == nil {
		return false
	}
	listed := make(map[model.TopicPartition]bool, len(partitions))
	for _, tp := range partitions {
		listed[tp] = true
	}
	return slices.ContainsFunc(r.partitions, func(tp model.TopicPartition) bool { return listed[tp] })
}

// requestID returns the ID of the admin request behind an election or reassignment event, or 0 if
// there is none.
func requestID(event model.Event) uint64 {
	switch event := event.(type) {
	case *model.ReplicaLeaderElection:
		return event.RequestID
	case *model.ApiPartitionReassignment:
		return event.RequestID
	}
	return 0
}

// requestOf returns the election, deletion or reassignment that q requests, or nil if there is
// none. It ignores requests to cancel a reassignment, because the operator can't withdraw those.
func (h *Hold) requestOf(q model.QueuedEvent) *request {
	if h.lastRequest.is(reassignmentRequest) && h.lastRequest.eventSeq == q.Seq { // the controller's memory no longer has what it replaces
		return h.lastRequest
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
		r.eventSeq = q.Seq
	}
	return r
}

// electionOf returns the election requested by event, which comes from either an admin request or
// the preferred replica election znode. It returns nil if the znode lists no partitions, for
// example because it has just been deleted.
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

// deletionRequestOf returns a request to delete the given topics, or nil if there are none. The
// request is attributed to the operator only if the operator created every topic's znode under
// /admin/delete_topics.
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

// reassignmentIn decodes data, the contents of the model.ReassignPartitionsPath znode, into a
// request. It returns nil if data reassigns no known partitions.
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
	if h.operator.znodes[path] {
		return fromOperator
	}
	return fromClient
}

// BeginsRequest reports whether step starts an event that handles a requested election, deletion or
// reassignment.
func (h *Hold) BeginsRequest(step model.Step) bool {
	begin, ok := step.(*model.Begin)
	return ok && h.describeEvent(begin.Event) != nil
}

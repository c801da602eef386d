package hold

import (
	"slices"

	"kstate/engine"
	"kstate/model"
	"kstate/model/znode"
)

// This file works out what a controller event asks for, and who asked for it. A request arrives
// through the admin API, as a znode under /admin, or as kstate's own OperatorElects input.

// OperatorRequestBit is set in the ID of every admin request that the operator makes. The IDs of
// requests from the network never get that high.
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
	fromController origin = iota // the controller is reacting to the cluster, or resuming work found in ZooKeeper
	fromOperator                 // the person who is running kstate
	fromClient                   // any other Kafka or ZooKeeper client
)

// A request is a leader election, topic deletion or partition reassignment for the controller to carry out.
type request struct {
	kind     requestKind
	origin   origin
	eventSeq uint64 // the sequence number of the event that handles it
	id       uint64 // the admin request's ID; 0 if there is none
	byZnode  bool   // it was made by creating a znode
	accepted bool   // a client has been told that it succeeded

	// Which of these fields are set depends on the kind.
	strategy   model.Strategy         // elections
	partitions []model.TopicPartition // elections and reassignments
	moves      []move                 // reassignments; sorted by partition
	topics     []string               // deletions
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
// none. It ignores requests to cancel a reassignment, because the operator can't abandon those.
func (h *Hold) requestOf(q model.QueuedEvent) *request {
	// Once a reassignment has begun, only the saved request still has the previous assignments.
	if h.lastRequest.is(reassignmentRequest) && h.lastRequest.eventSeq == q.Seq {
		return h.lastRequest
	}

	var r *request
	switch event := q.Event.(type) {
	case *model.OperatorElection:
		r = &request{
			kind:       electionRequest,
			origin:     fromOperator,
			strategy:   event.Strategy,
			partitions: event.Partitions,
		}
	case *model.ReplicaLeaderElection:
		if event.Request == nil {
			r = h.electionInZnode()
		} else {
			r = h.electionByAPI(event)
		}
	case *model.TopicDeletion:
		r = h.newDeletions()
	case *model.ApiPartitionReassignment:
		byAPI := request{origin: originOfID(event.RequestID), id: event.RequestID}
		r = h.withMoves(byAPI, event.Request.Partitions)
	case *model.ZkPartitionReassignment:
		r = h.reassignmentIn(h.znode(znode.ReassignPartitionsPath).Data)
	}

	if r != nil {
		r.eventSeq = q.Seq
	}
	return r
}

// electionInZnode returns the election that the preferred replica election znode requests. It returns
// nil if the znode lists no partitions, for example because it has just been deleted.
func (h *Hold) electionInZnode() *request {
	// The error is ignored, because the controller itself reports an invalid znode.
	z := h.znode(znode.PreferredReplicaElectionPath)
	partitions, _ := znode.DecodePreferredReplicaElection(z.Path, z.Data)
	if partitions == nil {
		return nil
	}

	return &request{
		kind:       electionRequest,
		origin:     h.originOfZnode(z.Path),
		byZnode:    true,
		strategy:   model.PreferredStrategy,
		partitions: partitions,
	}
}

// electionByAPI returns the election that event's admin request asks for.
func (h *Hold) electionByAPI(event *model.ReplicaLeaderElection) *request {
	r := &request{
		kind:       electionRequest,
		origin:     originOfID(event.RequestID),
		id:         event.RequestID,
		strategy:   model.PreferredStrategy,
		partitions: event.Request.Partitions,
	}
	if event.Request.Type == model.UncleanElection {
		r.strategy = model.OfflineUncleanStrategy
	}

	// A request without a list of partitions applies to the whole cluster.
	if r.partitions == nil {
		r.partitions = engine.PartitionsOf(h.engine.View(), model.Subject{})
	}
	return r
}

// newDeletions returns a request for the known topics that are listed under /admin/delete_topics but
// that the controller hasn't queued for deletion yet. It returns nil if there are none.
func (h *Hold) newDeletions() *request {
	// Until a failover has queued an earlier controller's deletions, they look like new ones.
	if h.isFailingOver() {
		return nil
	}

	view := h.engine.View()
	isIgnored := func(topic string) bool { return view.IsQueued(topic) || !view.KnowsTopic(topic) }
	topics := slices.DeleteFunc(h.Children(znode.DeleteTopicsPath).Names(), isIgnored)
	return h.deletionRequestOf(topics)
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
		if h.originOfZnode(znode.DeleteTopicPath(topic)) == fromClient {
			r.origin = fromClient
		}
	}
	return r
}

// reassignmentIn decodes data, the contents of the znode.ReassignPartitionsPath znode, into a
// request. It returns nil if data reassigns no known partitions.
func (h *Hold) reassignmentIn(data []byte) *request {
	// The error is ignored, because the controller itself reports an invalid znode.
	entries, _ := znode.DecodeReassignPartitions(znode.ReassignPartitionsPath, data)

	var targets []model.ReassignmentTarget
	for _, e := range entries {
		targets = append(targets, model.ReassignmentTarget{TopicPartition: e.TopicPartition, Target: e.Replicas})
	}
	return h.withMoves(request{origin: h.originOfZnode(znode.ReassignPartitionsPath), byZnode: true}, targets)
}

func originOfID(id uint64) origin {
	if id&OperatorRequestBit != 0 {
		return fromOperator
	}
	return fromClient
}

func (h *Hold) originOfZnode(path string) origin {
	if h.IsOperators(path) {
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

package hold

import (
	"cmp"
	"slices"

	"kstate/model"
)

// This file follows the controller's steps to learn which request it is working on and how far it has
// got. The controller's in-memory state doesn't show that: a decision lives on the stack of its event,
// and a request to a broker is forgotten once it has been sent.

// work records what the controller has done so far in its current event.
type work struct {
	viewAtStart   *model.View // the in-memory state when the event began; nil between events
	openedChannel bool        // the event has connected to a broker
	hasWritten    bool        // the event has written to ZooKeeper
	lastStateRead stateRead   // the partition states that the next write is probably based on
	preconditions preconditions

	// Elections.
	unwrittenChoices []*model.Elect // the leaders that have been chosen but are not in ZooKeeper yet
	electionWritten  bool

	// Reassignments. A partition is in this set once a broker has been told to delete a replica of it.
	replicaDeleted map[model.TopicPartition]bool

	// Topic deletions.
	deletingTopics []string
	replacedStates map[model.TopicPartition]*model.LeaderAndIsr // as they were before the event first wrote them
	erasure        erasure
}

// A stateRead holds the operations and results of a ZooKeeper call that read partition states.
// These states may be newer than the controller's in-memory ones. Before inter-broker protocol 2.7,
// leaders write ISR changes themselves, and it takes seconds for the controller to find out.
type stateRead struct {
	ops         []model.Op
	results     []model.OpResult
	indexByPath map[string]int // built on first use
}

// replacedBy returns the partition state that the given write will replace if it succeeds. It
// returns nil if r doesn't contain that version of the znode.
func (r *stateRead) replacedBy(write *model.Op) *model.LeaderAndIsr {
	if r.indexByPath == nil {
		r.indexByPath = make(map[string]int, len(r.results))
		for i := range r.results {
			r.indexByPath[r.ops[i].Path] = i
		}
	}

	i, found := r.indexByPath[write.Path]
	if !found || r.results[i].Stat.Version != write.Version {
		return nil
	}
	state, present, err := model.DecodePartitionState(write.Path, r.results[i].Data)
	if !present || err != nil {
		return nil
	}
	return &state.LeaderAndIsr
}

// isFailingOver reports whether a failover is in progress, meaning that the controller epoch has
// changed during the current event.
func (h *Hold) isFailingOver() bool {
	return h.work.viewAtStart != nil && h.work.viewAtStart.Epoch != h.engine.Epoch()
}

// trackWork updates h.work for a step that has just been performed. It must be called before the
// engine receives the step's result.
func (h *Hold) trackWork(step model.Step, result model.Result) {
	w := &h.work
	switch step := step.(type) {
	case *model.Begin:
		w.viewAtStart = h.engine.View()
		if _, reassigns := step.Event.Event.(*model.ApiPartitionReassignment); reassigns {
			h.lastRequest = cmp.Or(h.requestOf(step.Event), h.lastRequest)
		}

	case *model.Elect:
		w.unwrittenChoices = append(w.unwrittenChoices, step)
		// With this strategy, an unclean election is allowed only by the topic's config.
		if step.Verdict.Unclean && step.Verdict.Strategy == model.OfflineStrategy {
			h.addWritePrecondition(model.TopicConfigPath(step.Topic))
		}

	case *model.Call:
		if step.Writes() {
			h.trackWrite(step, result)
		} else {
			h.trackRead(step, result)
		}

	case *model.Link:
		if step.Up {
			w.openedChannel = true
		}
		// A failover has read every partition's state by now, but bases no write on that read.
		w.lastStateRead = stateRead{}

	case *model.CloseBatch:
		// Any election that is still unwritten found no candidate.
		w.unwrittenChoices = nil

	case *model.Mark:
		h.trackDeletion(step)

	case *model.Send:
		h.trackBrokerRequest(step.Request)
	}
}

// trackNextStep updates the current event's erasure phase and preconditions for the step that the
// engine has just proposed.
func (h *Hold) trackNextStep() {
	h.trackErasure(h.engine.At())
	if write := h.nextTopicWrite(); write != nil {
		h.addWritePrecondition(write.Path)
	}
}

// trackRead records a ZooKeeper read of partition states or of a request znode.
func (h *Hold) trackRead(call *model.Call, result model.Result) {
	first := &call.Ops[0]
	if first.Kind != model.OpGet || len(result.Ops) != len(call.Ops) {
		return
	}

	switch model.ParsePath(first.Path).Kind {
	case model.PartitionStateZnode:
		h.work.lastStateRead = stateRead{ops: call.Ops, results: result.Ops}

	case model.PreferredReplicaElectionZnode, model.ReassignPartitionsZnode:
		exists := result.Ops[0].Code == model.CodeOK
		if exists && !h.work.hasWritten && isRequestByZnode(h.engine.Current().Event) {
			h.addWritePrecondition(first.Path)
			if first.Path == model.ReassignPartitionsPath {
				h.trackReassignmentZnode(result.Ops[0].Data)
			}
		}
	}
}

// trackReassignmentZnode records the reassignment request that the controller has just read from
// ZooKeeper. It uses the controller's copy of the data because Options.Znodes may not include it yet.
func (h *Hold) trackReassignmentZnode(data []byte) {
	if r := h.reassignmentIn(data); r != nil {
		r.eventSeq = h.engine.EventSeq()
		h.lastRequest = r
	}
}

// isRequestByZnode reports whether event is of a type that can take its request from a znode.
func isRequestByZnode(event model.Event) bool {
	switch event.(type) {
	case *model.ReplicaLeaderElection, *model.ZkPartitionReassignment:
		return true
	}
	return false
}

// trackWrite records a ZooKeeper write.
func (h *Hold) trackWrite(call *model.Call, result model.Result) {
	w := &h.work
	w.hasWritten = true
	if w.unwrittenChoices != nil {
		w.unwrittenChoices = nil
		w.electionWritten = true
	}
	w.preconditions.endAtWrite(call.Ops[0].Path)

	if w.deletingTopics != nil {
		h.trackReplacedStates(call, result)
	}
	w.lastStateRead = stateRead{}

	for i := range result.Ops {
		if call.Ops[i].Kind == model.OpDelete && isRemoved(&result.Ops[i]) {
			h.trackRemoval(call.Ops[i].Path)
		}
	}
}

// isRemoved reports whether r, the result of a ZooKeeper delete, confirms that the znode no longer
// exists. The delete's controller epoch check must also have passed.
func isRemoved(r *model.OpResult) bool {
	return r.Check == model.CodeOK && (r.Code == model.CodeOK || r.Code == model.CodeNoNode)
}

// trackRemoval records that the controller has deleted the znode at path. During a drop, that is how
// the withdrawal of a topic's deletion is confirmed.
func (h *Hold) trackRemoval(path string) {
	h.Disown(path)

	if ref := model.ParsePath(path); ref.Kind == model.DeleteTopicZnode && h.IsDropping() {
		d := h.drops.inProgress
		d.leftoverMarkers = slices.DeleteFunc(d.leftoverMarkers, func(topic string) bool { return topic == ref.Topic })
	}
}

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

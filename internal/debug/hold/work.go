package hold

import (
	"cmp"
	"slices"

	"kstate/model"
)

// This file follows the controller's steps, to know which request it is working on and how far that has come. The
// controller's memory does not show that: a decision is on the stack of its event, and a request to a broker is gone
// once it is sent.

// work records what the controller has done so far in its current event.
type work struct {
	viewAtStart      *model.View                                  // the controller's memory when the event began; nil between events
	lastStateRead    stateRead                                    // its last read of partitions' states
	openedChannel    bool                                         // it has opened a channel to a broker
	hasWritten       bool                                         // it has written to ZooKeeper
	unwrittenChoices []*model.Elect                               // of an election that has not been written yet
	electionWritten  bool                                         // an election has been written
	replicaDeleted   map[model.TopicPartition]bool                // partitions of which a broker has been told to delete a replica
	deletingTopics   []string                                     // the topics whose deletion it works on
	replacedStates   map[model.TopicPartition]*model.LeaderAndIsr // by its first write for a partition of such a topic
	erasure          erasure

	// preconditions are the paths of the znodes that it has acted on, and can still do without: requests, the settings
	// that allow an unclean election, and a topic that it is about to overwrite.
	preconditions map[string]bool
	untilWrite    []string // those of them that its next write settles
}

// A stateRead holds the operations and results of a ZooKeeper call that read partition states.
// These states may be newer than the controller's in-memory ones. Before inter-broker protocol 2.7,
// leaders write ISR changes themselves, and it takes seconds for the controller to find out.
type stateRead struct {
	ops     []model.Op
	results []model.OpResult
	index   map[string]int // by path; nil until it is needed
}

// replacedBy returns the partition state that the given write will replace if it succeeds. It
// returns nil if r doesn't contain that version of the znode.
func (r *stateRead) replacedBy(write *model.Op) *model.LeaderAndIsr {
	if r.index == nil {
		r.index = make(map[string]int, len(r.results))
		for i := range r.results {
			r.index[r.ops[i].Path] = i
		}
	}
	i, found := r.index[write.Path]
	if !found || r.results[i].Stat.Version != write.Version {
		return nil
	}
	l, present, err := model.DecodePartitionState(write.Path, r.results[i].Data)
	if !present || err != nil {
		return nil
	}
	return &l.LeaderAndIsr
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
		if _, moves := step.Event.Event.(*model.ApiPartitionReassignment); moves {
			h.lastRequest = cmp.Or(h.requestOf(step.Event), h.lastRequest)
		}
	case *model.Elect:
		w.unwrittenChoices = append(w.unwrittenChoices, step)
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
		w.openedChannel = w.openedChannel || step.Up
		w.lastStateRead = stateRead{} // a failover has read all states, and writes none of them from that
	case *model.CloseBatch:
		w.unwrittenChoices = nil // none had a candidate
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

// nextTopicWrite returns the next step's ZooKeeper operation if that step overwrites a topic's
// assignment with the controller's in-memory copy. Otherwise it returns nil. Kafka doesn't check
// the znode version for this write, so it would remove any partitions that the controller doesn't
// know about yet.
func (h *Hold) nextTopicWrite() *model.Op {
	call, ok := h.engine.At().(*model.Call)
	if !ok || call.Intent == nil || call.Intent.Is == nil {
		return nil
	}
	return &call.Ops[0]
}

func (h *Hold) addPrecondition(path string) {
	if h.work.preconditions == nil {
		h.work.preconditions = map[string]bool{}
	}
	h.work.preconditions[path] = true
	h.polls.brokenPaths = slices.DeleteFunc(h.polls.brokenPaths, func(old string) bool { return old == path })
	h.polls.expire()
}

func (h *Hold) addWritePrecondition(path string) {
	h.addPrecondition(path)
	h.work.untilWrite = append(h.work.untilWrite, path)
}

func (h *Hold) trackRead(call *model.Call, result model.Result) {
	first := &call.Ops[0]
	if first.Kind != model.OpGet || len(result.Ops) != len(call.Ops) {
		return
	}
	switch model.ParsePath(first.Path).Kind {
	case model.PartitionStateZnode:
		h.work.lastStateRead = stateRead{ops: call.Ops, results: result.Ops}
	case model.PreferredReplicaElectionZnode, model.ReassignPartitionsZnode:
		if result.Ops[0].Code == model.CodeOK && !h.work.hasWritten && isRequestByZnode(h.engine.Current().Event) {
			h.addWritePrecondition(first.Path)
			h.trackRequestZnode(first.Path, result.Ops[0].Data)
		}
	}
}

// trackRequestZnode records the reassignment request that the controller has just read from the znode at
// path. It uses the controller's copy of the data because Options.Znodes may not include it yet.
func (h *Hold) trackRequestZnode(path string, data []byte) {
	if path != model.ReassignPartitionsPath {
		return
	}
	if r := h.reassignmentIn(data); r != nil {
		r.eventSeq = h.engine.EventSeq()
		h.lastRequest = r
	}
}

func isRequestByZnode(event model.Event) bool {
	switch event.(type) {
	case *model.ReplicaLeaderElection, *model.ZkPartitionReassignment:
		return true
	}
	return false
}

func (h *Hold) trackWrite(call *model.Call, result model.Result) {
	w := &h.work
	w.hasWritten = true
	if w.unwrittenChoices != nil {
		w.unwrittenChoices = nil
		w.electionWritten = true
	}
	// What is written stands. Only a deletion can still be taken back, until the controller removes its marker itself.
	for _, path := range w.untilWrite {
		delete(w.preconditions, path)
	}
	delete(w.preconditions, call.Ops[0].Path)
	if w.deletingTopics != nil {
		h.trackReplacedStates(call, result)
	}
	w.untilWrite = nil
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

func (h *Hold) trackRemoval(path string) {
	h.Disown(path)
	if ref := model.ParsePath(path); ref.Kind == model.DeleteTopicZnode && h.IsDropping() {
		h.dropped.leftoverMarkers = slices.DeleteFunc(h.dropped.leftoverMarkers, func(topic string) bool { return topic == ref.Topic })
	}
}

// trackBrokerRequest records which topics and replicas a broker is told to forget, stop or delete in the
// given request.
func (h *Hold) trackBrokerRequest(request model.ControlRequest) {
	switch r := request.(type) {
	case *model.UpdateMetadataRequest:
		h.trackForgottenTopics(r)
	case *model.StopReplicaRequest:
		for _, x := range r.Entries {
			if x.LeaderEpoch == model.EpochDuringDelete && h.deletions[x.Topic] != nil {
				h.trackStoppedReplica(x)
			} else if x.Delete {
				h.work.markReplicaDeleted(x.TopicPartition)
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
		isAccepted := func(p model.PartitionError) bool { return p.Error == model.ErrNone }
		if h.lastRequest != nil && h.lastRequest.id == reply.RequestID && slices.ContainsFunc(r.Partitions, isAccepted) {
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

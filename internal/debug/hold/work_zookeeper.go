package hold

import (
	"slices"

	"kstate/model"
	"kstate/model/znode"
)

// This file records the ZooKeeper calls of the controller's current event in h.work. Reads show what the
// next write is based on, and writes show how far a request has got. A write precondition is a znode
// that must be unchanged for the next write to still be valid.

// trackRead records a ZooKeeper read of partition states or of a request znode.
func (h *Hold) trackRead(call *model.Call, result model.Result) {
	first := &call.Ops[0]
	if first.Kind != model.OpGet || len(result.Ops) != len(call.Ops) {
		return
	}

	switch znode.ParsePath(first.Path).Kind {
	case znode.PartitionStateKind:
		h.work.lastStateRead = stateRead{ops: call.Ops, results: result.Ops}

	case znode.PreferredReplicaElectionKind, znode.ReassignPartitionsKind:
		exists := result.Ops[0].Code == model.CodeOK
		if exists && !h.work.hasWritten && isRequestByZnode(h.engine.Current().Event) {
			h.addWritePrecondition(first.Path)
			if first.Path == znode.ReassignPartitionsPath {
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

	if ref := znode.ParsePath(path); ref.Kind == znode.DeleteTopicKind && h.IsDropping() {
		d := h.drops.inProgress
		d.leftoverMarkers = slices.DeleteFunc(d.leftoverMarkers, func(topic string) bool { return topic == ref.Topic })
	}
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
	state, present, err := znode.DecodePartitionState(write.Path, r.results[i].Data)
	if !present || err != nil {
		return nil
	}
	return &state.LeaderAndIsr
}

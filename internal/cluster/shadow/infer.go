package shadow

import (
	"fmt"

	"kstate/model"
	"kstate/model/znode"
)

// The real controller also acts on requests and responses from brokers and admin clients, which do
// not show in ZooKeeper. Only the resulting writes do. So when the tracker sees a write that the
// engine (its copy of the controller) has not proposed, it works back to the input that caused the
// write. It gives that input to the engine, which should then propose the same write.

// explainWrite handles a write by the real controller that the engine has not proposed. On the
// first call for p, it tries to infer the input that caused the write and passes that input to the
// engine. If no cause is found, or the write is still unmatched on the next call, the write is
// applied as is.
func (tr *tracker) explainWrite(p *pendingChange) {
	if tr.treeIncludes(p) {
		tr.changes.remove(p)
		return
	}

	if !p.causeSought {
		p.causeSought = true
		if cause := tr.inferCause(p); cause != nil {
			tr.sendInput(cause)
			return
		}
	}
	tr.applyUnexplained(p)
}

// treeIncludes reports whether the tracker's tree already has the version of the znode that p
// holds, or a later one.
func (tr *tracker) treeIncludes(p *pendingChange) bool {
	current := tr.tree.Find(p.Znode.Path)
	if current == nil || p.Znode.Missing {
		return false
	}
	return current.Czxid == p.Znode.Stat.Czxid && current.Mzxid >= p.Znode.Stat.Mzxid
}

// inferCause makes up an input that would cause the engine to propose the write p. It returns nil
// if there is none. p must be at the head of the change queue.
func (tr *tracker) inferCause(p *pendingChange) model.Input {
	if response := tr.inferLogDirFailure(p); response != nil {
		return response
	}

	if request := tr.inferRequest(p); request != nil {
		if election, ok := request.(*model.ElectLeaders); ok {
			tr.addQueuedElections(election)
		}
		tr.lastRequestID++
		return &model.Asked{ID: tr.lastRequestID, From: "somebody", Request: request}
	}

	// As a last resort, have the engine repeat an election without knowing why it took place.
	if tr.bringsPartitionOnline(p) {
		return &model.OperatorElects{
			Strategy:   model.OfflineStrategy,
			Partitions: []model.TopicPartition{p.ref.TopicPartition()},
		}
	}
	return nil
}

// addQueuedElections extends an inferred election request with the elections of the same type that
// come next in the change queue. The request must correspond to the change at the head of the
// queue. A real request usually covers many partitions and should be shown as a single election.
func (tr *tracker) addQueuedElections(request *model.ElectLeaders) {
	for _, p := range tr.changes.list[1:] {
		// Only a znode's next change can be compared with the tree.
		if p != tr.changes.oldestOf(p.Znode.Path) {
			return
		}
		next, ok := tr.inferRequest(p).(*model.ElectLeaders)
		if !ok || next.Type != request.Type {
			return
		}

		p.causeSought = true
		request.Partitions = append(request.Partitions, next.Partitions...)
	}
}

// bringsPartitionOnline reports whether p gives a leader to a partition that the engine considers
// new or offline.
func (tr *tracker) bringsPartitionOnline(p *pendingChange) bool {
	if p.ref.Kind != znode.PartitionStateKind || p.Znode.Missing {
		return false
	}
	written, ok := decodeState(p.Znode.Path, p.Znode.Data)
	if !ok || written.Leader < 0 {
		return false
	}

	state := tr.run.engine.View().PartitionState(p.ref.TopicPartition())
	return state == model.NewPartition || state == model.OfflinePartition
}

// applyUnexplained applies a write by the real controller for which no cause could be inferred.
func (tr *tracker) applyUnexplained(p *pendingChange) {
	view := tr.run.engine.View()
	removesRequest := p.ref.Kind == znode.DeleteTopicKind && p.Znode.Missing
	writesState := p.ref.Kind == znode.PartitionStateKind && !p.Znode.Missing

	switch {
	case removesRequest:
		tr.handleRemovedDeletionRequest(view, p)

	case writesState && !view.IsQueued(p.ref.Topic): // a topic that is queued for deletion is exempt
		path := p.Znode.Path
		before := "nothing"
		if current := tr.tree.Find(path); current != nil {
			before = describeState(path, current.Data)
		}
		after := describeState(path, p.Znode.Data)
		tr.reportUnexpectedState(p, fmt.Sprintf("it changed %s to %s, and kstate does not see why", before, after))
	}

	tr.applyPending(p)
}

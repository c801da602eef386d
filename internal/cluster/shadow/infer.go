package shadow

import (
	"fmt"
	"slices"

	"kstate/internal/zk/znodes"
	"kstate/model"
)

// The real controller also acts on requests from brokers and admin clients, which do not show in ZooKeeper. Only
// the resulting writes do. This file works back from such a write to its request, and gives that request to the
// engine (the tracker's copy of the controller), which should then propose the same write.

// explainWrite handles a write by the real controller that the engine has not proposed. On the
// first call for p, it tries to infer the input that caused the write and passes that input to the
// engine. If no cause is found, or the write is still unmatched on the next call, the write is
// applied as is.
func (tr *tracker) explainWrite(p *pendingChange) {
	z := tr.tree.Find(p.Znode.Path)
	if z != nil && !p.Znode.Missing && z.Czxid == p.Znode.Stat.Czxid && z.Mzxid >= p.Znode.Stat.Mzxid {
		tr.changes.remove(p) // older than what the tree has
		return
	}
	if !p.causeSought {
		p.causeSought = true
		if answer := tr.inferLogDirFailure(p); answer != nil { // a broker's answer that names its offline replicas
			tr.sendInput(answer)
			return
		}
		if ask := tr.requestBehind(p); ask != nil {
			if election, ok := ask.(*model.ElectLeaders); ok {
				tr.addQueuedElections(election)
			}
			tr.lastRequestID++
			tr.sendInput(&model.Asked{ID: tr.lastRequestID, From: "somebody", Request: ask})
			return
		}
		if s := tr.electionBehind(p); s != 0 {
			tr.sendInput(&model.OperatorElects{Strategy: s, Partitions: []model.TopicPartition{p.ref.TopicPartition()}})
			return
		}
	}
	tr.applyUnexplained(p)
}

// addQueuedElections extends an inferred election request with the elections of the same type that
// come next in the change queue. The request must correspond to the change at the head of the
// queue. A real request usually covers many partitions and should be shown as a single election.
func (tr *tracker) addQueuedElections(request *model.ElectLeaders) {
	for _, p := range tr.changes.list[1:] {
		if p != tr.changes.oldestOf(p.Znode.Path) { // only the next change of a znode can be compared with the tree
			return
		}
		next, ok := tr.requestBehind(p).(*model.ElectLeaders)
		if !ok || next.Type != request.Type {
			return
		}
		p.causeSought = true
		request.Partitions = append(request.Partitions, next.Partitions...)
	}
}

// requestBehind returns a request that would cause the controller to make change p, or nil if there is none.
func (tr *tracker) requestBehind(p *pendingChange) model.Request {
	z := tr.tree.Find(p.Znode.Path)
	if z == nil || p.Znode.Missing {
		return nil
	}
	switch p.ref.Kind {
	case model.TopicZnode:
		return reassignmentBehind(p, z)
	case model.PartitionStateZnode:
		if was, now, ok := tr.stateChange(p); ok {
			return tr.requestBehindState(p.ref.TopicPartition(), &was, &now, z.Version)
		}
	}
	return nil
}

// requestBehindState returns a request that would explain the change between tp's old and new
// states, or nil if there is none. It considers a leader's AlterPartition, a controlled shutdown, a
// reassignment to the same replicas and an election. The given version is that of the state znode
// before the change.
func (tr *tracker) requestBehindState(tp model.TopicPartition, was, now *model.LeaderIsrAndControllerEpoch, version int32) model.Request {
	v := tr.run.engine.View()
	live := func(id int32) *model.Broker {
		if v.IsLive(id) {
			return v.Broker(id)
		}
		return nil
	}
	isr, replicas := now.ISR, v.Assignment(tp)
	// When the new replicas of a reassignment join the ISR, the controller writes twice in a row. If the version has
	// risen by more than one, kstate has missed the first write, and reconstructs its ISR.
	joined := len(replicas.Adding) > 0 && now.PartitionEpoch > version+1
	if joined {
		isr = append(slices.Clone(was.ISR), model.Without(replicas.Adding, was.ISR)...)
	}
	if b := v.Broker(was.Leader); b != nil && (joined || now.Leader == was.Leader && now.LeaderEpoch == was.LeaderEpoch) {
		return &model.AlterPartition{Version: 1, BrokerID: b.ID, BrokerEpoch: b.Epoch, Partitions: []model.AlterPartitionEntry{{TopicPartition: tp,
			ISR: isr, LeaderEpoch: was.LeaderEpoch, PartitionEpoch: version, Recovery: now.Recovery}}}
	}
	for _, id := range was.ISR { // a broker that shuts down leaves the ISR, and the leader changes only if it led
		if b := live(id); b != nil && !slices.Contains(now.ISR, id) && (now.Leader != was.Leader) == (id == was.Leader) {
			return &model.ControlledShutdown{BrokerID: id, BrokerEpoch: b.Epoch}
		}
	}
	switch {
	case now.Leader == was.Leader && now.LeaderEpoch > was.LeaderEpoch && sameIDs(now.ISR, was.ISR) && !v.IsQueued(tp.Topic):
		return &model.AlterPartitionReassignments{Partitions: []model.ReassignmentTarget{{TopicPartition: tp, Target: replicas.Target()}}}
	case now.Leader == was.Leader || now.Leader < 0:
		return nil
	case live(was.Leader) == nil && !slices.Contains(was.ISR, now.Leader):
		return &model.ElectLeaders{Type: model.UncleanElection, Partitions: []model.TopicPartition{tp}}
	case live(was.Leader) != nil && len(replicas.Replicas) > 0 && replicas.Replicas[0] == now.Leader:
		return &model.ElectLeaders{Type: model.PreferredElection, Partitions: []model.TopicPartition{tp}}
	}
	return nil
}

// electionBehind returns the election strategy that explains the change p, or 0 if there is none.
// It recognizes elections only for partitions that the engine considers new or offline.
func (tr *tracker) electionBehind(p *pendingChange) model.Strategy {
	if p.ref.Kind != model.PartitionStateZnode || p.Znode.Missing {
		return 0
	}
	now, ok, err := model.DecodePartitionState(p.Znode.Path, p.Znode.Data)
	if err != nil || !ok || now.Leader < 0 {
		return 0
	}
	switch tr.run.engine.View().PartitionState(p.ref.TopicPartition()) {
	case model.NewPartition, model.OfflinePartition:
		return model.OfflineStrategy
	}
	return 0
}

// reassignmentBehind returns a reassignment request that would explain the change p to the topic
// znode z, or nil if there is none. The request may start or cancel reassignments.
func reassignmentBehind(p *pendingChange, z *znodes.Node) model.Request {
	was, _, errWas := model.DecodeTopic(p.Znode.Path, z.Data)
	now, _, errNow := model.DecodeTopic(p.Znode.Path, p.Znode.Data)
	if errWas != nil || errNow != nil {
		return nil
	}
	ask := &model.AlterPartitionReassignments{}
	for _, x := range now.Partitions {
		old, known := was.Assignment(x.Partition)
		if !known || old.Equal(x.ReplicaAssignment) {
			continue
		}
		target := model.ReassignmentTarget{TopicPartition: model.TP(p.ref.Topic, x.Partition), Target: x.Target()}
		if !x.IsBeingReassigned() {
			if !slices.Equal(x.Replicas, old.Origin()) {
				continue // the reassignment is complete, which takes no request
			}
			target.Target, target.Cancel = nil, true
		}
		ask.Partitions = append(ask.Partitions, target)
	}
	if len(ask.Partitions) == 0 {
		return nil
	}
	return ask
}

// applyUnexplained applies a write by the real controller for which no cause could be inferred.
func (tr *tracker) applyUnexplained(p *pendingChange) {
	v := tr.run.engine.View()
	switch {
	case p.Znode.Missing && p.ref.Kind == model.DeleteTopicZnode:
		tr.handleRemovedDeletionRequest(v, p.ref.Topic, p.seenAt)
	case p.Znode.Missing, p.ref.Kind != model.PartitionStateZnode, v.IsQueued(p.ref.Topic):
		// Only the state of a partition is judged, and not while its topic is queued for deletion.
	default:
		before := "nothing"
		if z := tr.tree.Find(p.Znode.Path); z != nil {
			before = describeState(p.Znode.Path, z.Data)
		}
		tr.reportUnexpectedState(p, fmt.Sprintf("it changed %s to %s, and kstate does not see why", before, describeState(p.Znode.Path, p.Znode.Data)))
	}
	tr.applyPending(p)
}

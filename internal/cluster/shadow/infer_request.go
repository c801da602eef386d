package shadow

import (
	"slices"

	"kstate/model"
	"kstate/model/znode"
)

// Requests to the controller do not show in ZooKeeper, but each kind leaves a typical write behind:
//
//	write                                             request
//	a topic's assignment starts or reverts a move     AlterPartitionReassignments
//	the leader and the leader epoch stay the same     AlterPartition
//	a live broker leaves the ISR                      ControlledShutdown
//	only the leader epoch rises                       AlterPartitionReassignments, same replicas
//	a dead leader is replaced from outside the ISR    ElectLeaders, unclean
//	a live leader is replaced by the first replica    ElectLeaders, preferred
//
// This file reconstructs the request from the write.

// inferRequest returns a request that would cause the controller to make change p, or nil if there
// is none.
func (tr *tracker) inferRequest(p *pendingChange) model.Request {
	current := tr.tree.Find(p.Znode.Path)
	if current == nil || p.Znode.Missing {
		return nil
	}

	switch p.ref.Kind {
	case znode.TopicKind:
		return inferReassignment(p, current.Data)
	case znode.PartitionStateKind:
		if change, ok := tr.stateChangeOf(p); ok {
			return inferStateRequest(tr.run.engine.View(), p.ref.TopicPartition(), &change)
		}
	}
	return nil
}

// inferReassignment returns a request that would explain the change p to a topic znode whose data
// was before, or nil if there is none. The request may start or cancel reassignments.
func inferReassignment(p *pendingChange, before []byte) model.Request {
	oldTopic, _, oldErr := znode.DecodeTopic(p.Znode.Path, before)
	newTopic, _, newErr := znode.DecodeTopic(p.Znode.Path, p.Znode.Data)
	if oldErr != nil || newErr != nil {
		return nil
	}

	var targets []model.ReassignmentTarget
	for _, assignment := range newTopic.Partitions {
		old, existed := oldTopic.Assignment(assignment.Partition)
		if !existed || old.Equal(assignment.ReplicaAssignment) {
			continue
		}

		tp := model.TP(p.ref.Topic, assignment.Partition)
		switch {
		case assignment.IsBeingReassigned():
			targets = append(targets, model.ReassignmentTarget{TopicPartition: tp, Target: assignment.Target()})
		case slices.Equal(assignment.Replicas, old.Origin()):
			targets = append(targets, model.ReassignmentTarget{TopicPartition: tp, Cancel: true})
		default:
			// A reassignment has completed, which takes no request.
		}
	}

	if len(targets) == 0 {
		return nil
	}
	return &model.AlterPartitionReassignments{Partitions: targets}
}

// inferStateRequest returns a request that would explain a change to tp's state znode, or nil if
// there is none. view is the controller's in-memory state before the change.
func inferStateRequest(view *model.View, tp model.TopicPartition, change *stateChange) model.Request {
	if request := inferAlterPartition(view, tp, change); request != nil {
		return request
	}
	if request := inferControlledShutdown(view, change); request != nil {
		return request
	}
	if change.keepsLeader() {
		return inferSameReplicasReassignment(view, tp, change)
	}
	return inferElection(view, tp, change)
}

// inferAlterPartition returns the leader's request to change the ISR, or nil.
func inferAlterPartition(view *model.View, tp model.TopicPartition, change *stateChange) model.Request {
	leader := view.Broker(change.before.Leader)
	if leader == nil {
		return nil
	}

	var isr []int32
	adding := view.Assignment(tp).Adding
	switch {
	case len(adding) > 0 && change.writes() > 1:
		// When the new replicas of a reassignment join the ISR, the controller writes twice in a
		// row. kstate has missed the first write, so reconstruct its ISR.
		isr = append(slices.Clone(change.before.ISR), model.Without(adding, change.before.ISR)...)
	case change.keepsLeaderAndEpoch():
		isr = change.after.ISR
	default:
		return nil
	}

	return &model.AlterPartition{
		Version:     1,
		BrokerID:    leader.ID,
		BrokerEpoch: leader.Epoch,
		Partitions: []model.AlterPartitionEntry{{
			TopicPartition: tp,
			ISR:            isr,
			LeaderEpoch:    change.before.LeaderEpoch,
			PartitionEpoch: change.before.PartitionEpoch,
			Recovery:       change.after.Recovery,
		}},
	}
}

// inferControlledShutdown returns the shutdown request of a live broker that has left the ISR, or nil.
func inferControlledShutdown(view *model.View, change *stateChange) model.Request {
	leaderChanged := !change.keepsLeader()
	for _, id := range change.before.ISR {
		broker := liveBroker(view, id)
		if broker == nil || slices.Contains(change.after.ISR, id) {
			continue
		}

		// A shutdown changes the leader if, and only if, the broker was the leader.
		wasLeader := id == change.before.Leader
		if wasLeader == leaderChanged {
			return &model.ControlledShutdown{BrokerID: id, BrokerEpoch: broker.Epoch}
		}
	}
	return nil
}

// inferSameReplicasReassignment returns a request to reassign tp to its current replicas, or nil.
// Such a request only raises the leader epoch. The change must keep the leader.
func inferSameReplicasReassignment(view *model.View, tp model.TopicPartition, change *stateChange) model.Request {
	onlyRaisesEpoch := change.raisesLeaderEpoch() && sameIDs(change.after.ISR, change.before.ISR)
	if !onlyRaisesEpoch || view.IsQueued(tp.Topic) {
		return nil
	}

	target := model.ReassignmentTarget{TopicPartition: tp, Target: view.Assignment(tp).Target()}
	return &model.AlterPartitionReassignments{Partitions: []model.ReassignmentTarget{target}}
}

// inferElection returns the request for an unclean or preferred election, or nil. The change must
// not keep the leader.
func inferElection(view *model.View, tp model.TopicPartition, change *stateChange) model.Request {
	newLeader := change.after.Leader
	if newLeader < 0 {
		return nil
	}

	hadLiveLeader := liveBroker(view, change.before.Leader) != nil
	wasInSync := slices.Contains(change.before.ISR, newLeader)
	replicas := view.Assignment(tp).Replicas
	isPreferred := len(replicas) > 0 && replicas[0] == newLeader

	switch {
	case !hadLiveLeader && !wasInSync:
		return &model.ElectLeaders{Type: model.UncleanElection, Partitions: []model.TopicPartition{tp}}
	case hadLiveLeader && isPreferred:
		return &model.ElectLeaders{Type: model.PreferredElection, Partitions: []model.TopicPartition{tp}}
	}
	return nil
}

// liveBroker returns the broker with the given ID if it is live, and nil otherwise.
func liveBroker(view *model.View, id int32) *model.Broker {
	if !view.IsLive(id) {
		return nil
	}
	return view.Broker(id)
}

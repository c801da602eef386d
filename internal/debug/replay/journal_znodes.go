package replay

import (
	"slices"

	"kstate/model"
)

// What a recorded controller has learned from ZooKeeper.

// applyCallResult applies the result of a ZooKeeper call made by the controller's event thread.
func (m *controllerMemory) applyCallResult(call *model.Call, r *model.Result) {
	m.noteCandidacy(call)
	if len(r.Ops) != len(call.Ops) || call.Atomic && r.Failure() != "" {
		return
	}
	for i := range call.Ops {
		op, x := &call.Ops[i], &r.Ops[i]
		switch ref := model.ParsePath(op.Path); {
		case x.Code == model.CodeNoNode && op.Kind == model.OpGet && ref.Kind == model.ControllerZnode:
			m.setController(model.NoBroker)
		case x.Code != model.CodeOK || x.Check != model.CodeOK:
		case op.Kind == model.OpSet && ref.Kind == model.ControllerEpochZnode:
			m.becomeController()
		case op.Kind == model.OpChildren && ref.Kind == model.TopicsZnode:
			m.listTopics(x.Children)
		case op.Kind == model.OpGet:
			m.learn(ref, &model.Znode{Path: op.Path, Data: x.Data, Stat: x.Stat}, false)
		case (op.Kind == model.OpCreate || op.Kind == model.OpSet) && ref.Kind != model.ControllerZnode:
			m.learn(ref, &model.Znode{Path: op.Path, Data: op.Data, Stat: x.Stat}, true)
		}
	}
}

// noteCandidacy records the controller ID and epoch that the given ZooKeeper call tries to claim.
// They are needed because the call may succeed even if its response is lost.
func (m *controllerMemory) noteCandidacy(call *model.Call) {
	for i := range call.Ops {
		switch op := &call.Ops[i]; {
		case op.Path == model.ControllerPath && op.Kind == model.OpCreate:
			id, _, _ := model.DecodeController(op.Path, op.Data)
			m.candidate.Status, m.candidate.Self, m.candidate.ID = model.ControllerActive, true, id
		case op.Path == model.ControllerEpochPath && op.Kind == model.OpSet:
			m.candidate.Epoch, _ = model.DecodeControllerEpoch(op.Path, op.Data)
			m.candidateEpochVersion = op.Version + 1
		}
	}
}

// applyObservedWrites applies the partition state writes of an observed controller.
func (m *controllerMemory) applyObservedWrites(call *model.Call) {
	for _, op := range call.Ops {
		if ref := model.ParsePath(op.Path); ref.Kind == model.PartitionStateZnode {
			if l, present, err := model.DecodePartitionState(op.Path, op.Data); present && err == nil {
				m.ensurePartition(ref.TopicPartition(), l.ISR...)
				m.PutLeadership(ref.TopicPartition(), &l)
			}
		}
	}
}

// listTopics replaces the set of known topics with the given names, which must be sorted.
func (m *controllerMemory) listTopics(names []string) {
	var gone []string
	for t := range m.Entries() {
		if _, there := slices.BinarySearch(names, t.Name); t.Known && !there {
			gone = append(gone, t.Name)
		}
	}
	for _, name := range gone {
		m.RemoveTopic(name)
	}
	for _, name := range names {
		if m.dropsGhosts && !m.KnowsTopic(name) {
			m.DropTopic(name)
		}
		m.AddTopic(name)
	}
}

// learn updates the in-memory state from a znode that the controller read or wrote. Like the
// controller, it learns nothing from a znode that can't be decoded.
func (m *controllerMemory) learn(ref model.ZnodeRef, z *model.Znode, written bool) {
	switch ref.Kind {
	case model.ControllerZnode:
		if id, present, err := model.DecodeController(z.Path, z.Data); present && err == nil {
			m.setController(id)
		}
	case model.ControllerEpochZnode: // after a lost response, the controller checks whether it was elected
		epoch, err := model.DecodeControllerEpoch(z.Path, z.Data)
		if c := m.candidate; err == nil && c.Self && c.Epoch == epoch && c.ID == m.controller.ID {
			m.becomeController()
		}
	case model.BrokerZnode:
		known := m.Broker(ref.Broker)
		if b, err := model.DecodeBroker(z.Path, z.Data); err == nil && known != nil && known.Epoch == z.Stat.Czxid {
			b.ID, b.Epoch = known.ID, known.Epoch
			m.PutBroker(b.Broker)
		}
	case model.TopicZnode:
		if t, present, err := model.DecodeTopic(z.Path, z.Data); present && err == nil {
			m.assign(ref.Topic, &t, written)
		}
	case model.PartitionStateZnode:
		if l, present, err := model.DecodePartitionState(z.Path, z.Data); present && err == nil {
			if l.PartitionEpoch = z.Stat.Version; !m.followedSinceElection {
				m.ensurePartition(ref.TopicPartition(), l.ISR...)
			}
			m.PutLeadership(ref.TopicPartition(), &l)
		}
	}
}

// assign records a topic's replica assignment. The boolean is true if the controller wrote the
// assignment and false if it read it. A read can add partitions but can't change existing ones.
// Reads are ignored while the topic is being deleted.
// Kafka: KafkaController.processPartitionModifications.
func (m *controllerMemory) assign(topic string, t *model.TopicAssignment, written bool) {
	if !written && m.IsQueued(topic) {
		return
	}
	m.AddTopic(topic)
	m.PutTopicID(topic, t.ID)
	for _, p := range t.Partitions {
		tp := model.TP(topic, p.Partition)
		if written || !m.followedSinceElection || len(m.Assignment(tp).Replicas) == 0 {
			m.UpdateAssignment(tp, p.ReplicaAssignment)
			m.SetReassigning(tp, p.IsBeingReassigned())
		}
	}
}

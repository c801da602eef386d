package replay

import (
	"slices"

	"kstate/model"
	"kstate/model/znode"
)

// This file updates a recorded controller's in-memory state from its ZooKeeper calls. Whatever the
// controller successfully read or wrote, it is assumed to have remembered.
//
// The state is complete only while m.completeSinceElection is true, which means that the controller
// is active and no record since its election is missing. Otherwise, the calls also fill in the gaps.

// applyCallResult applies the result of a ZooKeeper call made by the controller's event thread.
func (m *controllerMemory) applyCallResult(call *model.Call, result *model.Result) {
	m.rememberCandidacy(call)

	hasAllResults := len(result.Ops) == len(call.Ops)
	rolledBack := call.Atomic && result.Failure() != ""
	if !hasAllResults || rolledBack {
		return
	}

	for i := range call.Ops {
		m.applyOpResult(&call.Ops[i], &result.Ops[i])
	}
}

// rememberCandidacy records the controller ID and epoch that call tries to claim, if any. They are
// needed because the call may succeed even if its response is lost.
func (m *controllerMemory) rememberCandidacy(call *model.Call) {
	for i := range call.Ops {
		op := &call.Ops[i]
		switch {
		case op.Kind == model.OpCreate && op.Path == znode.ControllerPath:
			m.candidate.ID, _, _ = znode.DecodeController(op.Path, op.Data)
			m.candidate.Status = model.ControllerActive
			m.candidate.Self = true
		case op.Kind == model.OpSet && op.Path == znode.ControllerEpochPath:
			m.candidate.Epoch, _ = znode.DecodeControllerEpoch(op.Path, op.Data)
			m.candidateEpochVersion = op.Version + 1 // the znode's version after the write
		}
	}
}

func (m *controllerMemory) applyOpResult(op *model.Op, result *model.OpResult) {
	ref := znode.ParsePath(op.Path)
	if op.Kind == model.OpGet && ref.Kind == znode.ControllerKind && result.Code == model.CodeNoNode {
		m.learnController(model.NoBroker)
		return
	}

	// Any other failure tells the controller nothing.
	fenced := result.Check != model.CodeOK // the check of /controller_epoch's version failed
	if result.Code != model.CodeOK || fenced {
		return
	}

	isWrite := op.Kind == model.OpCreate || op.Kind == model.OpSet
	switch {
	case op.Kind == model.OpSet && ref.Kind == znode.ControllerEpochKind:
		m.acceptCandidacy()
	case op.Kind == model.OpChildren && ref.Kind == znode.TopicsKind:
		m.setTopics(result.Children)
	case op.Kind == model.OpGet:
		m.learnZnode(ref, &model.Znode{Path: op.Path, Data: result.Data, Stat: result.Stat}, learnedByReading)
	case isWrite && ref.Kind != znode.ControllerKind: // rememberCandidacy has seen to /controller
		m.learnZnode(ref, &model.Znode{Path: op.Path, Data: op.Data, Stat: result.Stat}, learnedByWriting)
	}
}

// setTopics replaces the set of known topics with the given names, which must be sorted.
func (m *controllerMemory) setTopics(names []string) {
	var gone []string
	for topic := range m.Entries() {
		if _, listed := slices.BinarySearch(names, topic.Name); topic.Known && !listed {
			gone = append(gone, topic.Name)
		}
	}
	for _, name := range gone {
		m.RemoveTopic(name)
	}

	for _, name := range names {
		// Some controllers drop the state that is left over from an earlier topic of the same name.
		isNew := !m.KnowsTopic(name)
		if isNew && m.dropsLeftoverState {
			m.DropTopic(name)
		}
		m.AddTopic(name)
	}
}

// A learnedBy says how the controller came to know a znode's data.
type learnedBy int

const (
	learnedByReading learnedBy = iota
	learnedByWriting
)

// learnZnode updates the in-memory state from a znode that the controller read or wrote. Like the
// controller, it learns nothing from a znode that can't be decoded.
func (m *controllerMemory) learnZnode(ref znode.Ref, z *model.Znode, how learnedBy) {
	switch ref.Kind {
	case znode.ControllerKind:
		if id, present, err := znode.DecodeController(z.Path, z.Data); present && err == nil {
			m.learnController(id)
		}
	case znode.ControllerEpochKind:
		m.learnControllerEpoch(z)
	case znode.BrokerKind:
		m.learnBroker(ref.Broker, z)
	case znode.TopicKind:
		if assignment, present, err := znode.DecodeTopic(z.Path, z.Data); present && err == nil {
			m.learnAssignment(ref.Topic, &assignment, how)
		}
	case znode.PartitionStateKind:
		m.learnPartitionState(ref.TopicPartition(), z)
	}
}

// learnControllerEpoch completes an election whose response was lost. The controller then reads
// /controller and /controller_epoch, and has won if they hold the values that it tried to write.
func (m *controllerMemory) learnControllerEpoch(z *model.Znode) {
	epoch, err := znode.DecodeControllerEpoch(z.Path, z.Data)
	isRegistered := m.candidate.Self && m.candidate.ID == m.controller.ID
	if err == nil && isRegistered && epoch == m.candidate.Epoch {
		m.acceptCandidacy()
	}
}

// learnBroker updates a known broker whose registration was modified. New and restarted brokers are
// added only when the controller opens a channel to them.
func (m *controllerMemory) learnBroker(id int32, z *model.Znode) {
	known := m.Broker(id)
	brokerEpoch := z.Stat.Czxid
	if known == nil || known.Epoch != brokerEpoch {
		return
	}
	registration, err := znode.DecodeBroker(z.Path, z.Data)
	if err != nil {
		return
	}

	registration.ID = known.ID
	registration.Epoch = known.Epoch
	m.PutBroker(registration.Broker)
}

func (m *controllerMemory) learnPartitionState(tp model.TopicPartition, z *model.Znode) {
	state, present, err := znode.DecodePartitionState(z.Path, z.Data)
	if !present || err != nil {
		return
	}
	state.PartitionEpoch = z.Stat.Version

	// If records are missing, this may be the first mention of the partition, and its ISR all that is
	// known of its replicas.
	if !m.completeSinceElection {
		m.ensurePartition(tp, state.ISR...)
	}
	m.PutLeadership(tp, &state)
}

// learnAssignment records a topic's replica assignment. A read can add partitions but can't change
// existing ones, unless records are missing. Reads are ignored while the topic is being deleted.
// Kafka: KafkaController.processPartitionModifications.
func (m *controllerMemory) learnAssignment(topic string, assignment *znode.TopicAssignment, how learnedBy) {
	if how == learnedByReading && m.IsQueued(topic) { // for deletion
		return
	}

	m.AddTopic(topic)
	m.PutTopicID(topic, assignment.ID)

	overwrite := how == learnedByWriting || !m.completeSinceElection
	for _, p := range assignment.Partitions {
		tp := model.TP(topic, p.Partition)
		if overwrite || len(m.Assignment(tp).Replicas) == 0 {
			m.UpdateAssignment(tp, p.ReplicaAssignment)
			m.SetReassigning(tp, p.IsBeingReassigned())
		}
	}
}

// applyObservedWrites applies the partition states in call, which was made by a controller that
// kstate only observed. Such a call has no results.
func (m *controllerMemory) applyObservedWrites(call *model.Call) {
	for _, op := range call.Ops {
		ref := znode.ParsePath(op.Path)
		if ref.Kind != znode.PartitionStateKind {
			continue
		}

		if state, present, err := znode.DecodePartitionState(op.Path, op.Data); present && err == nil {
			m.ensurePartition(ref.TopicPartition(), state.ISR...)
			m.PutLeadership(ref.TopicPartition(), &state)
		}
	}
}

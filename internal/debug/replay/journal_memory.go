package replay

import (
	"cmp"

	"kstate/model"
	"kstate/model/znode"
)

// A controllerMemory reconstructs a recorded controller's in-memory state from the controller's
// inputs, its steps and their results. It makes no decisions of its own, so it works with journals
// from any kstate release.
//
// This file applies inputs and steps. The results of ZooKeeper calls are applied in
// journal_znodes.go, and journal_unrecorded.go infers what a journal leaves out.
type controllerMemory struct {
	*partialCluster
	dropsGhosts bool // the controller clears leftover state for a new topic; see engine.Fixes.GhostStates

	event        *model.QueuedEvent // the event being processed; nil between events
	lastEventSeq uint64             // the sequence number of the last event that ended

	// The controller's election.
	candidate             model.ControllerStatus // the ID and epoch that it last tried to claim
	candidateEpochVersion int32                  // the version of /controller_epoch if that succeeds
	followedSinceElection bool                   // it is active, and no record since its election is missing
	needsInitialStates    bool                   // its state machines haven't started yet

	// Inputs that take effect only when their events begin, oldest first.
	queuedResponses []*model.Responded // to LeaderAndIsr requests
	queuedShutdowns []*model.ControlledShutdown
}

// unknownEpoch stands for a controller epoch that the recording doesn't show.
const unknownEpoch = -1

var noController = model.ControllerStatus{Status: model.ControllerAbsent, ID: model.NoBroker, Epoch: unknownEpoch}

func newMemory() *controllerMemory { return &controllerMemory{partialCluster: newPartialCluster()} }

// View implements debugger.Memory.
func (m *controllerMemory) View() *model.View { return m.Freeze() }

// eventSeq returns the sequence number of the current event, or 0 between events.
func (m *controllerMemory) eventSeq() uint64 {
	if m.event == nil {
		return 0
	}
	return m.event.Seq
}

// apply forwards e to p and applies it to the in-memory state. It returns false if e is past the end
// of the requested time range.
func (m *controllerMemory) apply(p *Player, e Entry) bool {
	// A new controller's state machines have started by the time it opens a batch of requests.
	if _, opensBatch := e.Step.(*model.OpenBatch); opensBatch && m.needsInitialStates {
		m.setInitialStates()
		m.needsInitialStates = false
	}

	// The event's number was guessed at its Begin. The guess is too low if events were dropped.
	if m.event != nil && e.EventSeq != 0 && m.event.Seq != e.EventSeq {
		m.event.Seq = e.EventSeq
	}

	if !m.playEntry(p, e) {
		return false
	}

	switch item := cmp.Or[any](e.Step, e.Input).(type) {
	case *model.Started:
		m.controller = noController
	case *model.Asked:
		if request, ok := item.Request.(*model.ControlledShutdown); ok {
			m.queuedShutdowns = append(m.queuedShutdowns, request)
		}
	case *model.Responded:
		m.applyResponse(item)
	case *model.Begin:
		m.event = &item.Event
		m.beginEvent(item.Event.Event)
	case *model.End:
		m.event = nil
		m.lastEventSeq = e.EventSeq
	case *model.ZnodeSeen:
		m.applyObservedZnode(item)
	case *model.Mark:
		m.applyDeletionMark(item)
	case *model.Link:
		m.applyBrokerLink(item)
	case *model.Watch:
		// Only the active controller watches the list of brokers.
		if item.Child && item.Path == znode.BrokerIDsPath {
			m.setActive(item.On)
		}
	}
	return true
}

// setActive resets the in-memory state when the controller is elected (true) or resigns (false).
func (m *controllerMemory) setActive(active bool) {
	m.Reset()
	m.brokersKnown = true
	m.followedSinceElection = active
	m.needsInitialStates = active

	if active {
		m.becomeController()
	} else if m.controller.Self {
		m.setController(model.NoBroker)
	}
}

// becomeController records that the latest attempt to become the controller has succeeded.
func (m *controllerMemory) becomeController() {
	m.controller = m.candidate
	m.Epoch = m.candidate.Epoch
	m.EpochZkVersion = m.candidateEpochVersion
}

// setController records that broker id is registered as the controller, or that there is no
// controller if id is model.NoBroker.
func (m *controllerMemory) setController(id int32) {
	switch {
	case m.controller.Self && id == m.controller.ID:
		// The recorded controller has seen its own registration, and already knows its epoch.
	case id == model.NoBroker:
		m.controller = noController
	default:
		m.controller = model.ControllerStatus{Status: model.ControllerActive, ID: id, Epoch: unknownEpoch}
	}
}

// applyBrokerLink adds or removes a broker when the controller opens or closes its channel to it.
func (m *controllerMemory) applyBrokerLink(link *model.Link) {
	if link.Up {
		m.PutBroker(link.Broker)
		return
	}

	id := link.Broker.ID
	m.RemoveBroker(id)
	m.SetShuttingDown(id, false)
	m.ClearOfflineDirs(id)
}

// applyDeletionMark adds a topic to one of the sets that track deletions, or removes it from one.
func (m *controllerMemory) applyDeletionMark(mark *model.Mark) {
	switch mark.Set {
	case model.ToBeDeleted:
		if mark.On {
			m.QueueTopicDeletion(mark.Topic)
		} else {
			m.RemoveTopic(mark.Topic)
		}
	case model.DeletionStarted:
		m.BeginTopicDeletion(mark.Topic)
	default: // model.IneligibleForDeletion
		if mark.On {
			m.MarkIneligible(mark.Topic, mark.Why)
		} else {
			m.ClearIneligible(mark.Topic)
		}
	}
}

// applyResponse queues a broker's response to LeaderAndIsr until its event begins. From any other
// response, it records the errors for replicas that are being deleted.
func (m *controllerMemory) applyResponse(r *model.Responded) {
	if r.Request.Kind() == model.LeaderAndIsrKind {
		m.queuedResponses = append(m.queuedResponses, r)
		return
	}

	for _, p := range r.Response.Partitions {
		replica := model.Replica{TopicPartition: p.TopicPartition, Broker: r.Broker}
		code := cmp.Or(r.Response.Error, p.Error)
		if code != model.ErrNone && m.ReplicaState(replica) == model.ReplicaDeletionStarted {
			m.SetDeletionError(replica, code)
		}
	}
}

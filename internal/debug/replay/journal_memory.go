package replay

import (
	"cmp"

	"kstate/model"
	"kstate/model/znode"
)

// A controllerMemory reconstructs a recorded controller's in-memory state from the controller's
// inputs (such as broker responses), its steps (such as state transitions) and their results. It makes
// no decisions of its own, so it works with journals from any kstate release.
//
// This file applies inputs and steps. The results of ZooKeeper calls are applied in
// journal_znodes.go, and journal_unrecorded.go and journal_omitted_fields.go infer what a journal
// leaves out.
type controllerMemory struct {
	*partialCluster // the brokers, the topics, and who the controller is

	// dropsLeftoverState is set if the controller, unlike Kafka's, discards the leftover state of a deleted
	// topic when its name is reused. See engine.Fixes.GhostStates.
	dropsLeftoverState bool

	event        *model.QueuedEvent // the event being processed; nil between events
	lastEventSeq uint64             // the sequence number of the last event that ended

	// The recorded controller's latest attempt to be elected.
	candidate             model.ControllerStatus // the ID and epoch that it tried to claim
	candidateEpochVersion int32                  // the version of /controller_epoch if the attempt succeeds

	completeSinceElection bool // the controller is active, and no record since its election is missing
	needsInitialStates    bool // the controller is active, but its state machines haven't started yet

	// Inputs that take effect only when their events begin, oldest first.
	queuedResponses []*model.Responded // to LeaderAndIsr requests
	queuedShutdowns []*model.ControlledShutdown
}

// unknownEpoch stands for a controller epoch that the recording doesn't show.
const unknownEpoch = -1

var noController = model.ControllerStatus{Status: model.ControllerAbsent, ID: model.NoBroker, Epoch: unknownEpoch}

func newControllerMemory() *controllerMemory {
	return &controllerMemory{partialCluster: newPartialCluster()}
}

// View returns an immutable copy of the state. It implements debugger.Memory.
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

	// A journal lacks an event's number when the event begins, so the number was guessed. The guess
	// is too low if events were dropped.
	guessedWrong := m.event != nil && e.EventSeq != 0 && m.event.Seq != e.EventSeq
	if guessedWrong {
		m.event.Seq = e.EventSeq
	}

	inRange := m.playEntry(p, e) // forwards e, and applies it if it is a state transition
	if inRange {
		m.applyNonTransition(&e)
	}
	return inRange
}

// applyNonTransition applies an input, or a step other than a partition's or replica's state transition.
func (m *controllerMemory) applyNonTransition(e *Entry) {
	stepOrInput := cmp.Or[any](e.Step, e.Input)
	switch item := stepOrInput.(type) {
	case *model.Started: // The process has started.
		m.controller = noController
	case *model.Asked: // A broker or client has sent a request.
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
		m.updateDeletionSets(item)
	case *model.Link:
		m.addOrRemoveBroker(item)
	case *model.Watch:
		// Only the active controller watches the list of brokers.
		if item.Child && item.Path == znode.BrokerIDsPath {
			m.setActive(item.On)
		}
	}
}

// setActive resets the in-memory state when the controller is elected (true) or resigns (false).
func (m *controllerMemory) setActive(active bool) {
	m.Reset()
	m.brokersKnown = true
	m.completeSinceElection = active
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
	if m.controller.Self && id == m.controller.ID {
		return // The recorded controller has seen its own registration, and already knows its epoch.
	}

	if id == model.NoBroker {
		m.controller = noController
	} else {
		m.controller = model.ControllerStatus{Status: model.ControllerActive, ID: id, Epoch: unknownEpoch}
	}
}

// addOrRemoveBroker applies the step in which the controller opens or closes its channel to a broker.
func (m *controllerMemory) addOrRemoveBroker(link *model.Link) {
	if link.Up {
		m.PutBroker(link.Broker)
		return
	}

	id := link.Broker.ID
	m.RemoveBroker(id)
	m.SetShuttingDown(id, false)
	m.ClearOfflineDirs(id)
}

// updateDeletionSets adds a topic to one of the controller's sets that track deletions. If mark.On is
// false, it removes the topic from the set.
func (m *controllerMemory) updateDeletionSets(mark *model.Mark) {
	switch mark.Set {
	case model.ToBeDeleted:
		if mark.On {
			m.QueueTopicDeletion(mark.Topic)
		} else {
			m.RemoveTopic(mark.Topic) // The controller forgets the topic altogether.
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

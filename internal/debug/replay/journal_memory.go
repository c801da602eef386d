package replay

import (
	"cmp"

	"kstate/model"
	"kstate/model/history"
)

// A controllerMemory reconstructs a recorded controller's in-memory state from the controller's
// inputs (such as broker responses), its steps (such as state transitions) and their results. It makes
// no decisions of its own, so it works with journals from any kstate release.
//
// This file applies inputs and steps. See also journal_election.go for changes of the controller,
// journal_znodes.go for the results of ZooKeeper calls, and journal_unrecorded.go and
// journal_omitted_fields.go for what a journal leaves out.
type controllerMemory struct {
	// The brokers, the topics and who the controller is. This part applies the state transitions, and
	// has the methods and fields of a model.Cluster, such as PutBroker and Epoch.
	*partialCluster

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

// requestSnapshot makes the history store the state in full with the next record. It does so whenever
// the state's digest is not the expected one.
func (m *controllerMemory) requestSnapshot() { m.expectedDigest = 0 }

// prepareFor brings the state up to date with what r reveals about the time before it.
func (m *controllerMemory) prepareFor(r *history.Record) {
	// A new controller's state machines have started by the time it opens a batch of requests.
	if _, opensBatch := r.Step.(*model.OpenBatch); opensBatch && m.needsInitialStates {
		m.setInitialStates()
		m.needsInitialStates = false
	}

	// An event's first record lacks its sequence number, so restoreOmittedFields had to guess it.
	if m.event != nil && r.EventSeq != 0 && m.event.Seq != r.EventSeq {
		m.event.Seq = r.EventSeq
	}
}

// applyInput applies something that reached the controller.
func (m *controllerMemory) applyInput(input model.Input) {
	switch input := input.(type) {
	case *model.Started: // The process has started.
		m.controller = noController
	case *model.Asked: // A broker or client has sent a request.
		if request, ok := input.Request.(*model.ControlledShutdown); ok {
			m.queuedShutdowns = append(m.queuedShutdowns, request)
		}
	case *model.Responded:
		m.applyResponse(input)
	case *model.ZnodeSeen:
		m.applyObservedZnode(input)
	}
}

// applyStep applies a step of the event with the given sequence number. It ignores state transitions,
// which partialCluster.playEntry applies.
func (m *controllerMemory) applyStep(step model.Step, eventSeq uint64) {
	switch step := step.(type) {
	case *model.Begin:
		m.event = &step.Event
		m.beginEvent(m.event.Event)
	case *model.End:
		m.event = nil
		m.lastEventSeq = eventSeq
	case *model.Mark:
		m.updateDeletionSets(step)
	case *model.Link:
		m.addOrRemoveBroker(step)
	case *model.Watch:
		m.inferElectionOrResignation(step)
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

package replay

import (
	"cmp"
	"slices"
	"strings"

	"kstate/internal/debug/journal"
	"kstate/model"
	"kstate/model/history"
)

// A journal omits some fields of the controller's inputs and steps. This file restores them from the
// controller's state, as reconstructed from the earlier records.

// restoreRequest puts the request back into rec's input, if that is a broker's response. A journal
// stores only the kind of the request there, and the number of the record that sent it.
func (c *journalController) restoreRequest(rec *journal.Record) {
	response, isResponse := rec.Input.(*model.Responded)
	if !isResponse {
		return
	}

	sendRecordNumber := rec.Of
	if request := c.awaitingResponse[sendRecordNumber]; request != nil {
		response.Request = request
		delete(c.awaitingResponse, sendRecordNumber)
	}
}

// decodeStep converts the i'th step of a journal record to a record of the history, and restores the
// step's omitted fields.
func (c *journalController) decodeStep(stored *journal.Record, i int) history.Record {
	decoded := history.Record{
		At:             stored.At,
		EventSeq:       stored.Event,
		AdminRequestID: stored.AdminRequestID,
		Inferred:       stored.Inferred,
		Step:           stored.StepAt(i),
	}
	if isAdminRequest(&decoded) {
		// An admin request has no event of its own, so list it under the current one, if any.
		decoded.EventSeq = c.memory.eventSeq()
	}

	c.memory.restoreOmittedFields(decoded.Step)
	return decoded
}

// restoreOmittedFields fills in the fields of step that a journal doesn't store. Only three state
// transitions have such a field: a partition gets its assignment when it is created, and its leader and
// ISR may change when it goes online or one of its replicas goes offline.
func (m *controllerMemory) restoreOmittedFields(step model.Step) {
	switch step := step.(type) {
	case *model.Begin:
		// Guess the event's number, which is too low if events were dropped. The next step has the
		// real one, and prepareFor then corrects the guess.
		step.Event.Seq = cmp.Or(step.Event.Seq, m.lastEventSeq+1)
	case *model.End:
		if m.event != nil {
			step.Event.EnqueuedAt = m.event.EnqueuedAt
			step.Event.Cause = m.event.Cause
		}
	case *model.MovePartition:
		switch step.To {
		case model.NewPartition:
			if p := m.Partition(step.TopicPartition); p != nil {
				step.Assignment = p.Assignment
			}
		case model.OnlinePartition:
			step.Leadership = m.Leadership(step.TopicPartition)
		}
	case *model.MoveReplica:
		if step.To == model.OfflineReplica {
			step.Leadership = m.Leadership(step.TopicPartition)
		}
	case *model.Mark:
		becomesIneligible := step.On && step.Set == model.IneligibleForDeletion
		if becomesIneligible {
			step.Why = m.inferIneligibleReason(step.Topic, step.Reason)
		}
	}
}

// inferIneligibleReason returns why a topic has become ineligible for deletion. A journal stores only
// the controller's text for the reason, which doesn't always name it.
func (m *controllerMemory) inferIneligibleReason(topic, reasonText string) model.IneligibleReason {
	switch {
	case strings.Contains(reasonText, "reassignment"):
		return model.ReassignmentInProgress
	case reasonText == "offline replicas":
		return model.OfflineReplicas
	case m.isInFailover():
		return m.ineligibleReasonAtFailover(topic)
	default:
		return model.ReplicaDeletionFailed
	}
}

// isInFailover reports whether the current event is one that can elect the controller.
func (m *controllerMemory) isInFailover() bool {
	return m.event != nil && m.event.Event.State() == model.StateControllerChange
}

// ineligibleReasonAtFailover returns why a new controller has marked a topic as ineligible for
// deletion. It marks only the topics that have an offline replica or a reassignment.
func (m *controllerMemory) ineligibleReasonAtFailover(topic string) model.IneligibleReason {
	isDown := func(id int32) bool { return !m.IsLive(id) }
	for _, p := range m.Topic(topic).Partitions() {
		if slices.ContainsFunc(p.Assignment.Replicas, isDown) {
			return model.OfflineReplicas
		}
	}
	return model.ReassignmentInProgress
}

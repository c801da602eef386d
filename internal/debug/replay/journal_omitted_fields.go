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
// stores only the kind of the request there, and in rec.Of the number of the record that sent it.
func (c *journalController) restoreRequest(rec *journal.Record) {
	response, isResponse := rec.Input.(*model.Responded)
	if !isResponse {
		return
	}

	if request := c.awaitingResponse[rec.Of]; request != nil {
		response.Request = request
		delete(c.awaitingResponse, rec.Of)
	}
}

// decodeStep returns the i'th step of rec, with its omitted fields restored.
func (c *journalController) decodeStep(rec *journal.Record, i int) history.Record {
	r := history.Record{
		At:             rec.At,
		EventSeq:       rec.Event,
		AdminRequestID: rec.AdminRequestID,
		Inferred:       rec.Inferred,
		Step:           rec.StepAt(i),
	}
	if isAdminRequest(&r) {
		// An admin request has no event of its own, so list it under the current one, if any.
		r.EventSeq = c.memory.eventSeq()
	}

	c.memory.restoreOmittedFields(r.Step)
	return r
}

func (m *controllerMemory) restoreOmittedFields(step model.Step) {
	switch s := step.(type) {
	case *model.Begin:
		// A journal has the event's number only with the next step, so guess it for now.
		s.Event.Seq = cmp.Or(s.Event.Seq, m.lastEventSeq+1)
	case *model.End:
		if m.event != nil {
			s.Event.EnqueuedAt = m.event.EnqueuedAt
			s.Event.Cause = m.event.Cause
		}
	case *model.MovePartition:
		switch s.To {
		case model.NewPartition:
			if p := m.Partition(s.TopicPartition); p != nil {
				s.Assignment = p.Assignment
			}
		case model.OnlinePartition:
			s.Leadership = m.Leadership(s.TopicPartition)
		}
	case *model.MoveReplica:
		if s.To == model.OfflineReplica {
			s.Leadership = m.Leadership(s.TopicPartition)
		}
	case *model.Mark:
		becomesIneligible := s.On && s.Set == model.IneligibleForDeletion
		if becomesIneligible {
			s.Why = m.whyIneligible(s)
		}
	}
}

// whyIneligible returns the reason why mark makes a topic ineligible for deletion. It has to infer
// the value because journals store the reason only as text.
func (m *controllerMemory) whyIneligible(mark *model.Mark) model.IneligibleReason {
	isFailover := m.event != nil && m.event.Event.State() == model.StateControllerChange
	switch {
	case strings.Contains(mark.Reason, "reassignment"):
		return model.ReassignmentInProgress
	case mark.Reason == "offline replicas":
		return model.OfflineReplicas
	case !isFailover:
		return model.ReplicaDeletionFailed
	}

	// A new controller marks the topics that have an offline replica or a reassignment.
	isDown := func(id int32) bool { return !m.IsLive(id) }
	for _, p := range m.Topic(mark.Topic).Partitions() {
		if slices.ContainsFunc(p.Assignment.Replicas, isDown) {
			return model.OfflineReplicas
		}
	}
	return model.ReassignmentInProgress
}

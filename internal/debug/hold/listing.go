package hold

import (
	"kstate/engine"
	"kstate/model"
)

// ListReassignments responds to the given request on behalf of a paused or slowed controller. It
// returns nil if the request must go to the controller instead, in particular when the response
// might omit a reassignment. Such an omission would make kafka-reassign-partitions --verify remove
// the reassignment's throttles. Kafka: KafkaController.processListPartitionReassignments.
func (h *Hold) ListReassignments(request *model.ListPartitionReassignments) *model.ListPartitionReassignmentsResponse {
	// An event forgets a reassignment before it has finished it, so use the state from before the event.
	view := h.engine.View()
	if h.engine.Current() != nil {
		view = h.ViewAtEventStart()
	}
	if view == nil || !h.opt.IsHeld() || h.IsDropDue() {
		return nil
	}

	// A pending event may bring reassignments that the controller doesn't know of yet. That is true of a
	// reassignment request, and of a failover, which loads them from ZooKeeper.
	for _, q := range h.Events() {
		switch q.Event.(type) {
		case *model.ApiPartitionReassignment, *model.ZkPartitionReassignment:
			return nil
		case *model.SettingsChange:
			continue // It reports the same controller state as a failover, but it isn't one.
		}
		if q.Event.State() == model.StateControllerChange {
			return nil
		}
	}
	return engine.ListReassignments(view, request)
}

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
	memory := h.engine.View()
	if h.engine.Current() != nil { // an event forgets a reassignment before it has finished it
		memory = h.Begun()
	}
	if memory == nil || !h.opt.IsHeld() || h.IsDropDue() {
		return nil
	}
	for _, q := range h.Events() {
		switch q.Event.(type) {
		case *model.ApiPartitionReassignment, *model.ZkPartitionReassignment:
			return nil
		case *model.SettingsChange: // has the state of a failover, and is none
			continue
		}
		if q.Event.State() == model.StateControllerChange {
			return nil
		}
	}
	return engine.ListReassignments(memory, request)
}

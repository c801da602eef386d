package hold

import (
	"kstate/engine"
	"kstate/model"
)

// ListReassignments answers in place of a held controller. It returns nil if the request must wait for the controller,
// because the answer might lack a reassignment: kafka-reassign-partitions --verify would then remove its throttles.
// Kafka: KafkaController.processListPartitionReassignments.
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

package hold

import (
	"slices"

	"kstate/model"
)

// This file finds out whom a hold keeps waiting, which decides how long it may last.

// IsForOperator reports whether the operator has made a request during this hold, or one that has led to it.
func (h *Hold) IsForOperator() bool { return h.operatorAsked || h.HasStepped() }

// DelaysClient reports whether the request of a client other than the operator waits for the controller.
func (h *Hold) DelaysClient() bool {
	for id, asked := range h.engine.Unanswered() {
		_, changesISR := asked.(*model.AlterPartition) // see ChangesLiveISR
		if !changesISR && originOfID(id) == fromClient {
			return true
		}
	}
	isClients := func(r *request) bool { return r != nil && r.origin == fromClient }
	if isClients(h.deletionRequestOf(h.unfinished(h.work.deleting))) {
		return true
	}
	return slices.ContainsFunc(h.Events(), func(q model.QueuedEvent) bool { return isClients(h.requestOf(q)) })
}

// ChangesLiveISR reports whether an event changes the ISR of a topic that is not being deleted. A deletion itself
// causes changes: its leaders see their followers stop.
func (h *Hold) ChangesLiveISR(event model.Event) bool {
	memory := h.engine.View()
	isLive := func(tp model.TopicPartition) bool {
		return memory.KnowsTopic(tp.Topic) && !memory.IsQueued(tp.Topic)
	}
	switch event := event.(type) {
	case *model.AlterPartitionReceived:
		return slices.ContainsFunc(event.Request.Partitions, func(x model.AlterPartitionEntry) bool {
			if !x.TopicID.IsZero() {
				x.Topic = h.engine.TopicName(x.TopicID)
			}
			return isLive(x.TopicPartition)
		})
	case *model.IsrChangeNotification:
		notifications := h.tree().Find(model.IsrChangeNotificationPath)
		if notifications == nil { // the znodes are not known
			return true
		}
		return slices.ContainsFunc(notifications.Names(), func(name string) bool {
			z := h.znode(model.IsrChangeNotificationPath + "/" + name)
			partitions, err := model.DecodeIsrChange(z.Path, z.Data)
			return err != nil || slices.ContainsFunc(partitions, isLive)
		})
	}
	return false
}

package hold

import (
	"cmp"
	"maps"
	"slices"

	"kstate/model"
)

// This file finds out whom a hold keeps waiting, which decides how long it may last.

// IsForOperator reports whether the current pause involves one of the operator's own requests. The
// request may have been sent during the pause or may have led to it.
func (h *Hold) IsForOperator() bool { return h.operator.hasAsked || h.HasStepped() }

// DelayedRequest returns a phrase describing what a client other than the operator is waiting for,
// such as "to delete orders". It returns "" if no client is waiting for the controller.
func (h *Hold) DelayedRequest() string { return h.summary().delayedRequest }

func (h *Hold) findDelayedRequest() string {
	if r := h.deletionRequestOf(h.unfinishedDeletions(h.work.deletingTopics)); r.isFromClient() {
		return r.purpose()
	}
	for _, q := range h.Events() {
		if r := h.requestOf(q); r.isFromClient() {
			return r.purpose()
		}
	}
	unanswered := h.engine.Unanswered()
	for _, id := range slices.Sorted(maps.Keys(unanswered)) {
		_, changesISR := unanswered[id].(*model.AlterPartition) // see ChangesLiveISR
		if !changesISR && originOfID(id) == fromClient {
			return h.purposeOf(unanswered[id])
		}
	}
	return ""
}

func (r *request) isFromClient() bool { return r != nil && r.origin == fromClient }

func (r *request) purpose() string {
	switch r.kind {
	case deletionRequest:
		return "to delete " + nameFew(r.topics, "topic")
	case electionRequest:
		return "to elect leaders for " + nameFew(r.partitions, "partition")
	}
	return "to reassign " + nameFew(r.partitions, "partition")
}

func (h *Hold) purposeOf(asked model.Request) string {
	var topics []string
	switch asked := asked.(type) {
	case *model.CreateTopics:
		for _, t := range asked.Topics {
			topics = append(topics, t.Topic)
		}
		return "to create " + nameFew(topics, "topic")
	case *model.CreatePartitions:
		for _, t := range asked.Topics {
			topics = append(topics, t.Topic)
		}
		return "to add partitions to " + nameFew(topics, "topic")
	case *model.DeleteTopics:
		for _, t := range asked.Topics {
			topics = append(topics, cmp.Or(t.Topic, h.engine.TopicName(t.ID)))
		}
		return "to delete " + nameFew(topics, "topic")
	}
	return "for " + asked.RequestName()
}

// ChangesLiveISR reports whether event changes the ISR of a topic that is not being deleted. Topics
// being deleted are excluded because their leaders shrink the ISRs anyway when the deletion stops
// their followers.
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

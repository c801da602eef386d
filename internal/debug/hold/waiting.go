package hold

import (
	"cmp"
	"maps"
	"slices"

	"kstate/model"
	"kstate/model/znode"
)

// This file finds out who is waiting for a paused controller: the operator, another client or a
// partition leader. The caller uses that to decide how long the pause may last.

// IsForOperator reports whether the current pause involves one of the operator's own requests. The
// request may have been sent during the pause or may have led to it.
func (h *Hold) IsForOperator() bool { return h.operator.hasAsked || h.HasStepped() }

// DelayedRequest returns a phrase describing what a client other than the operator is waiting for,
// such as "to delete orders". It returns "" if no client is waiting for the controller.
func (h *Hold) DelayedRequest() string { return h.summary().delayedRequest }

// findDelayedRequest computes the result of DelayedRequest.
func (h *Hold) findDelayedRequest() string {
	// Start with the deletions in progress and the requests that have an event.
	if r := h.deletionRequestOf(h.unfinishedDeletions(h.work.deletingTopics)); r.isFromClient() {
		return r.purpose()
	}
	for _, q := range h.Events() {
		if r := h.requestOf(q); r.isFromClient() {
			return r.purpose()
		}
	}

	// Then try any other request without a response. A leader's ISR change is left to ChangesLiveISR.
	unanswered := h.engine.Unanswered()
	for _, id := range slices.Sorted(maps.Keys(unanswered)) {
		_, changesISR := unanswered[id].(*model.AlterPartition)
		if !changesISR && originOfID(id) == fromClient {
			return h.purposeOf(unanswered[id])
		}
	}
	return ""
}

func (r *request) isFromClient() bool { return r != nil && r.origin == fromClient }

// purpose returns a phrase that completes "a client is waiting".
func (r *request) purpose() string {
	switch r.kind {
	case deletionRequest:
		return "to delete " + nameFew(r.topics, "topic")
	case electionRequest:
		return "to elect leaders for " + nameFew(r.partitions, "partition")
	}
	return "to reassign " + nameFew(r.partitions, "partition")
}

// purposeOf is like request.purpose, but for any Kafka request.
func (h *Hold) purposeOf(r model.Request) string {
	var topics []string
	switch r := r.(type) {
	case *model.CreateTopics:
		for _, t := range r.Topics {
			topics = append(topics, t.Topic)
		}
		return "to create " + nameFew(topics, "topic")

	case *model.CreatePartitions:
		for _, t := range r.Topics {
			topics = append(topics, t.Topic)
		}
		return "to add partitions to " + nameFew(topics, "topic")

	case *model.DeleteTopics:
		for _, t := range r.Topics {
			topics = append(topics, cmp.Or(t.Topic, h.engine.TopicName(t.ID)))
		}
		return "to delete " + nameFew(topics, "topic")
	}
	return "for " + r.RequestName()
}

// ChangesLiveISR reports whether event changes the ISR of a topic that is not being deleted. Topics
// being deleted are excluded because their leaders shrink the ISRs anyway when the deletion stops
// their followers.
func (h *Hold) ChangesLiveISR(event model.Event) bool {
	view := h.engine.View()
	isLive := func(tp model.TopicPartition) bool {
		return view.KnowsTopic(tp.Topic) && !view.IsQueued(tp.Topic)
	}

	switch event := event.(type) {
	case *model.AlterPartitionReceived:
		return slices.ContainsFunc(event.Request.Partitions, func(entry model.AlterPartitionEntry) bool {
			if !entry.TopicID.IsZero() {
				entry.Topic = h.engine.TopicName(entry.TopicID)
			}
			return isLive(entry.TopicPartition)
		})
	case *model.IsrChangeNotification:
		return h.anyNotifiedPartition(isLive)
	}
	return false
}

// anyNotifiedPartition reports whether an ISR change notification in ZooKeeper names a partition that
// satisfies match. To be safe, it also returns true if the notifications are unknown or invalid.
func (h *Hold) anyNotifiedPartition(match func(model.TopicPartition) bool) bool {
	notifications := h.tree().Find(znode.IsrChangeNotificationPath)
	if notifications == nil {
		return true
	}

	for _, name := range notifications.Names() {
		z := h.znode(znode.IsrChangeNotificationPath + "/" + name)
		partitions, err := znode.DecodeIsrChange(z.Path, z.Data)
		if err != nil || slices.ContainsFunc(partitions, match) {
			return true
		}
	}
	return false
}

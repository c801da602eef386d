package rules

import (
	"fmt"

	"kstate/internal/cluster/state"
	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/znode"
)

// This file supplies the facts that "kstate why controller" lists: who the controller is, and what work it has.

// addControllerFacts adds all the facts about the controller, in the order in which they are shown.
func (e *explanationBuilder) addControllerFacts() {
	e.Facts = append(e.Facts, e.controllerEvidence(), e.epochEvidence())

	// Neither a KRaft controller nor kstate's own (Self) needs a broker registration.
	if controller := e.controllerStatus(); controller.ID >= 0 && !e.view.KRaft && !controller.Self {
		e.Facts = append(e.Facts, e.brokerEvidence(controller.ID))
	}

	e.addRunningReassignmentsFact()
	e.addPendingZnodeFacts()
	e.addQueueFacts()
}

// addRunningReassignmentsFact adds a fact such as "2 reassignments running: orders-0, orders-1", if any are.
func (e *explanationBuilder) addRunningReassignmentsFact() {
	var reassigning []model.TopicPartition
	for t := range e.view.Topics() {
		if t.Reassigning == 0 {
			continue
		}
		for n, p := range t.Partitions() {
			if p.Reassigning {
				reassigning = append(reassigning, model.TP(t.Name, n))
			}
		}
	}
	if len(reassigning) == 0 {
		return
	}

	fact := fmt.Sprintf("%s running: %s",
		text.Plural(len(reassigning), "reassignment"), text.FirstOf(reassigning, maxItemsShown, ", "))
	e.Facts = append(e.Facts, e.citeTopicAs(reassigning[0].Topic, fact))
}

// addPendingZnodeFacts adds facts that count the deletion requests and notifications in ZooKeeper.
func (e *explanationBuilder) addPendingZnodeFacts() {
	parents := []struct{ path, singular, plural string }{
		{znode.DeleteTopicsPath, "%d topic to be deleted", "%d topics to be deleted"},
		{znode.IsrChangeNotificationPath, "%d unread notification", "%d unread notifications"},
		{znode.LogDirEventNotificationPath, "%d unread notification", "%d unread notifications"},
		{znode.ConfigChangesPath, "%d config change", "%d config changes"},
	}
	for _, parent := range parents {
		if n := e.countChildren(parent.path); n > 0 {
			fact := text.Pluralf(n, parent.singular, parent.plural, n)
			e.Facts = append(e.Facts, e.citeZnodeAs(parent.path, fact))
		}
	}
}

// addQueueFacts adds facts about the controller's queued events and unanswered requests, or notes that
// they are unknown.
func (e *explanationBuilder) addQueueFacts() {
	if !e.knows(state.ControllerMemory) {
		e.NotKnown = append(e.NotKnown, "the controller's in-memory state and event queue")
		return
	}

	e.Facts = append(e.Facts, memoryEvidence("%s queued or running", text.Plural(e.queuedEvents, "event")))
	for i := range e.channels {
		if ch := &e.channels[i]; ch.Depth > 0 {
			e.Facts = append(e.Facts, unansweredEvidence(ch))
		}
	}
}

package rules

import (
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/znode"
)

// This file finds what blocks one topic's deletion in a frame, which is the state that the dashboard draws at one
// moment. Either kstate is the controller, or it is an observer that infers the controller's state from changes
// to the znodes. In both cases a frame can hide a blocker, so the result also draws on the previous frame.

// A deletionTracker computes the entries of Blockers for one frame.
type deletionTracker struct {
	cluster *knownCluster   // the znodes
	memory  *deletionMemory // the controller's real or inferred state
	epoch   int32           // the controller's epoch
}

// trackAsController returns a topic's entry in Blockers if kstate is the controller.
func (t deletionTracker) trackAsController(topic string, previous topicBlockers) topicBlockers {
	current := t.entryInFrame(topic)
	if len(current.list) == 0 {
		current.list = t.hiddenStalls(topic, previous)
	}

	// Start to list the pending responses once the controller has nothing else to do. From then on, keep
	// listing them even while it handles other events.
	wasWaiting := len(previous.yetToRespond) > 0
	if t.memory.isIdle() || wasWaiting {
		current.yetToRespond = t.memory.brokersYetToRespond(topic)
	}
	return current
}

// trackAsObserver returns a topic's entry in Blockers if a broker is the controller.
func (t deletionTracker) trackAsObserver(topic string, previous topicBlockers) topicBlockers {
	current := t.entryInFrame(topic)
	current.deadBrokers = t.blockingDeadBrokers(current, previous)
	current.list = t.observedBlockers(topic, current, previous)
	return current
}

// entryInFrame returns what the frame shows about a topic's deletion, without regard to earlier frames.
func (t deletionTracker) entryInFrame(topic string) topicBlockers {
	inMemory := t.memory.view
	entry := topicBlockers{
		list:     t.cluster.blockersInMemory(t.memory, topic),
		isQueued: inMemory.IsQueued(topic),
		topic:    inMemory.Topic(topic),
	}
	if inMemory.DoubtedDeletions.Has(topic) { // the observer can't tell which brokers have responded
		markUncertain(entry.list)
	}
	if inMemory.TopicsWithDeletionStarted.Has(topic) {
		entry.startedInEpoch = t.epoch
	}
	return entry
}

// observedBlockers returns the blockers from the most reliable source that shows any.
func (t deletionTracker) observedBlockers(topic string, inFrame, previous topicBlockers) []blocker {
	// If somebody takes a dead broker out of the replica lists in ZooKeeper, the observer sees its blocker
	// disappear. But the controller doesn't watch those lists, so the topic stays ineligible for deletion.
	// Kafka retries only after a broker's return, a reassignment or a failover.
	hasSpecificCause := slices.ContainsFunc(inFrame.list, func(b blocker) bool {
		return b.kind != blockedByControllerError
	})
	if len(inFrame.deadBrokers) > 0 && !hasSpecificCause {
		return []blocker{{kind: blockedByIneligibility, reason: model.OfflineReplicas, onlyInMemory: true}}
	}

	if len(inFrame.list) > 0 {
		return inFrame.list
	}
	if stalls := t.hiddenStalls(topic, previous); len(stalls) > 0 {
		return stalls
	}

	// An observer only assumes that a dead broker had responded, so check the znodes as well.
	return t.cluster.blockersOnceBegun(topic, t.memory.now)
}

// hiddenStalls returns the previous frame's stalls that presumably still hold. A stall is a blocker that
// shows only while the controller does nothing. Other work hides it, but doesn't end it.
func (t deletionTracker) hiddenStalls(topic string, previous topicBlockers) []blocker {
	stallsWouldShow := t.memory.activity == controllerLongIdle
	topicChanged := t.memory.view.Topic(topic) != previous.topic
	if stallsWouldShow || topicChanged {
		return nil
	}

	var stalls []blocker
	for _, b := range previous.list {
		if b.isStall() {
			stalls = append(stalls, b)
		}
	}
	return stalls
}

// blockingDeadBrokers returns the brokers that have blocked the deletion under the current controller, in
// this frame or an earlier one, and that are still down.
func (t deletionTracker) blockingDeadBrokers(inFrame, previous topicBlockers) []int32 {
	hasBegun := inFrame.startedInEpoch != 0
	if !hasBegun || inFrame.topic == nil {
		return nil
	}
	if inFrame.topic.Reassigning > 0 {
		return nil // Kafka retries the deletion after the reassignment
	}

	var dead []int32
	if previous.startedInEpoch == inFrame.startedInEpoch {
		dead = t.cluster.downBrokersAmong(previous.deadBrokers)
	}
	for _, b := range inFrame.list {
		if b.kind == blockedByDownBroker && !b.uncertain && !slices.Contains(dead, b.broker) {
			dead = append(dead, b.broker)
		}
	}
	return dead
}

// blockersOnceBegun returns the blockers of a deletion that has already begun, based on the znodes.
// It omits reassignments, because the controller began the deletion without waiting for them.
func (c *knownCluster) blockersOnceBegun(topic string, now int64) []blocker {
	list := c.blockersInZnodes(topic)
	blockedInZnodes := len(list) > 0
	list = slices.DeleteFunc(list, func(b blocker) bool { return b.kind == blockedByReassignment })

	// If the znodes show only reassignments, state.Backlog considers the deletion blocked and so never
	// reports it as overdue. Report it here.
	onlyReassignments := blockedInZnodes && len(list) == 0
	if onlyReassignments && c.hasOverdueDeletionRequest(topic, now) {
		return []blocker{{kind: blockedByUnseenResponse, onlyInMemory: true}}
	}

	markUncertain(list)
	return list
}

func (c *knownCluster) hasOverdueDeletionRequest(topic string, now int64) bool {
	request, _ := c.readZnode(znode.DeleteTopicPath(topic))
	requestedAt := request.Stat.Ctime // 0 if unknown
	return requestedAt > 0 && now-requestedAt > state.DefaultTimeouts.StuckAfter.Milliseconds()
}

// markUncertain records that kstate, as an observer, can't prove that the blockers still apply.
func markUncertain(list []blocker) {
	for i := range list {
		list[i].uncertain = true
	}
}

package rules

import (
	"maps"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/frame"
	"kstate/model/znode"
)

// This file tracks what blocks each topic deletion from one frame to the next. A frame is the state that the
// dashboard draws at one moment. A single frame can hide a blocker, so each result builds on the previous one.
//
// There are two cases. If kstate is the controller, a frame has the real in-memory state. If a broker is the
// controller, kstate is an observer, and a frame has the state that it has inferred from changes to the znodes.

// Blockers maps each topic name to what the topic's deletion is waiting for. It includes a topic only if
// a frame has information about the deletion that isn't in the znodes.
type Blockers map[string]topicBlockers

// topicBlockers holds what one frame shows about the deletion of one topic.
type topicBlockers struct {
	list     []blocker
	isQueued bool // the controller has queued the deletion, whether or not ZooKeeper still has the request

	// unanswered lists the brokers that have yet to respond to StopReplica, however briefly they have been
	// waited for. That is no fault yet. Only after a timeout does such a broker become a blocker (silentHost).
	unanswered []int32

	// These carry information over to the next frame.
	topic          *model.Topic // the topic that list was computed from; a change makes a new pointer
	startedInEpoch int32        // the epoch of the controller that was seen to begin the deletion, or 0
	awaitedBrokers []int32      // the dead brokers for which that controller was seen to wait
}

// Equal reports whether the two sets of blockers would produce the same findings.
func (all Blockers) Equal(other Blockers) bool {
	return maps.EqualFunc(all, other, func(a, b topicBlockers) bool {
		return a.isQueued == b.isQueued && slices.Equal(a.list, b.list) && slices.Equal(a.unanswered, b.unanswered)
	})
}

// BlockersOf computes the deletion blockers for the frame shown, whose znodes are in s. The caller
// passes in the previous frame's result, or nil if there is none.
func BlockersOf(s *state.Cluster, shown *frame.Frame, previous Blockers) Blockers {
	c := OfCluster(s)
	m := deletionMemoryOf(shown)

	current := Blockers{}
	if shown.Controller.Self {
		for _, topic := range slices.Concat(m.TopicsToBeDeleted.Slice(), unqueuedDeletionRequests(s, shown)) {
			current[topic] = c.trackOwnDeletion(shown, &m, topic, previous[topic])
		}
	} else {
		for _, topic := range m.InferredDeletions.Slice() {
			current[topic] = c.trackObservedDeletion(shown, &m, topic, previous[topic])
		}
	}

	// An observer may lose track of a deletion, but it still knows that the deletion has begun.
	for topic, earlier := range previous {
		if _, isTracked := current[topic]; isTracked {
			continue
		}
		sameController := earlier.startedInEpoch == shown.Controller.Epoch
		if sameController && m.IsQueued(topic) && m.KnowsTopic(topic) {
			current[topic] = topicBlockers{
				list:           c.blockersOnceBegun(topic, shown.Now),
				startedInEpoch: earlier.startedInEpoch,
			}
		}
	}
	return current
}

// unqueuedDeletionRequests returns the topics whose deletion has been requested but not yet queued by the
// controller. It returns nil during a controller failover, when deletions are judged from the
// znodes instead.
func unqueuedDeletionRequests(s *state.Cluster, shown *frame.Frame) []string {
	inFailover := shown.Event != nil && shown.Event.Event.State() == model.StateControllerChange
	if inFailover {
		return nil
	}
	return slices.DeleteFunc(s.View().TopicsToBeDeleted.Slice(), func(topic string) bool {
		return shown.View.IsQueued(topic) || !shown.View.KnowsTopic(topic)
	})
}

// trackOwnDeletion returns a topic's entry in Blockers if kstate is the controller.
func (c *knownCluster) trackOwnDeletion(
	shown *frame.Frame, m *deletionMemory, topic string, previous topicBlockers,
) topicBlockers {
	current := c.visibleBlockers(shown, m, topic)
	if len(current.list) == 0 {
		current.list = m.hiddenStalls(topic, previous)
	}

	// Start to list the pending responses once the controller has nothing else to do. From then on, keep
	// listing them even while it handles other events.
	wasWaiting := len(previous.unanswered) > 0
	if m.isIdle || wasWaiting {
		current.unanswered = m.unansweredHosts(topic)
	}
	return current
}

// trackObservedDeletion returns a topic's entry in Blockers if a broker is the controller.
func (c *knownCluster) trackObservedDeletion(
	shown *frame.Frame, m *deletionMemory, topic string, previous topicBlockers,
) topicBlockers {
	current := c.visibleBlockers(shown, m, topic)
	current.awaitedBrokers = c.awaitedDeadBrokers(current, previous)

	// If somebody takes a dead broker out of the replica lists in ZooKeeper, the observer sees its blocker
	// disappear. But the controller doesn't watch those lists, so the topic stays ineligible for deletion.
	// Kafka retries only after a broker's return, a reassignment or a failover.
	hasSpecificCause := slices.ContainsFunc(current.list, func(b blocker) bool { return b.kind != failedEvent })
	if len(current.awaitedBrokers) > 0 && !hasSpecificCause {
		current.list = []blocker{{kind: leftoverMark, reason: model.OfflineReplicas, onlyInMemory: true}}
	}

	if len(current.list) == 0 {
		current.list = m.hiddenStalls(topic, previous)
	}
	if len(current.list) == 0 {
		// An observer only assumes that a dead broker had responded, so check the znodes as well.
		current.list = c.blockersOnceBegun(topic, shown.Now)
	}
	return current
}

// visibleBlockers returns what the frame shows about a topic's deletion, without regard to earlier frames.
func (c *knownCluster) visibleBlockers(shown *frame.Frame, m *deletionMemory, topic string) topicBlockers {
	visible := topicBlockers{
		list:     c.blockersInMemory(m, topic),
		isQueued: m.IsQueued(topic),
		topic:    m.Topic(topic),
	}
	if m.DoubtedDeletions.Has(topic) { // the observer can't tell which brokers have responded
		visible.list = markUncertain(visible.list)
	}
	if m.TopicsWithDeletionStarted.Has(topic) {
		visible.startedInEpoch = shown.Controller.Epoch
	}
	return visible
}

// hiddenStalls returns the previous frame's stalls that presumably still hold. A stall is a blocker that
// shows only while the controller does nothing. Other work hides it, but doesn't end it.
func (m *deletionMemory) hiddenStalls(topic string, previous topicBlockers) []blocker {
	stallsWouldShow := m.isIdle && m.isQuiet
	topicChanged := m.Topic(topic) != previous.topic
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

// awaitedDeadBrokers returns the brokers that have blocked the deletion under the current controller, in
// this frame or an earlier one, and that are still down.
func (c *knownCluster) awaitedDeadBrokers(current, previous topicBlockers) []int32 {
	hasBegun := current.startedInEpoch != 0
	if !hasBegun || current.topic == nil {
		return nil
	}
	if current.topic.Reassigning > 0 {
		return nil // Kafka retries the deletion after the reassignment
	}

	var awaited []int32
	if previous.startedInEpoch == current.startedInEpoch {
		awaited = c.downBrokersAmong(previous.awaitedBrokers)
	}
	for _, b := range current.list {
		if b.kind == downHost && !b.uncertain && !slices.Contains(awaited, b.broker) {
			awaited = append(awaited, b.broker)
		}
	}
	return awaited
}

// blockersOnceBegun returns the blockers of a deletion that has already begun, based on the znodes.
// It omits reassignments, because the controller began the deletion without waiting for them.
func (c *knownCluster) blockersOnceBegun(topic string, now int64) []blocker {
	list := c.blockersInZnodes(topic)
	blockedInZnodes := len(list) > 0
	list = slices.DeleteFunc(list, func(b blocker) bool { return b.kind == movingPartition })

	// If the znodes show only reassignments, state.Backlog considers the deletion blocked and so never
	// reports it as overdue. Report it here.
	onlyReassignments := blockedInZnodes && len(list) == 0
	if onlyReassignments && c.hasOverdueDeletionRequest(topic, now) {
		return []blocker{{kind: unseenResponse, onlyInMemory: true}}
	}
	return markUncertain(list)
}

func (c *knownCluster) hasOverdueDeletionRequest(topic string, now int64) bool {
	request, _ := c.readZnode(znode.DeleteTopicPath(topic))
	requestedAt := request.Stat.Ctime // 0 if unknown
	return requestedAt > 0 && now-requestedAt > state.DefaultTimeouts.StuckAfter.Milliseconds()
}

// markUncertain marks every blocker in list as uncertain and returns list. It is used when kstate is only
// observing the controller and can't prove that the blockers still apply.
func markUncertain(list []blocker) []blocker {
	for i := range list {
		list[i].uncertain = true
	}
	return list
}

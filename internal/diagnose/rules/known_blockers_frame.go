package rules

import (
	"maps"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/frame"
	"kstate/model/znode"
)

// This file tracks what blocks each topic deletion from one frame.Frame (the state that the dashboard
// draws) to the next. The controller is either kstate's own or a broker. In the second case kstate is an
// observer, which infers the controller's state from changes to the znodes. A single frame can hide a
// blocker, so each result builds on the previous one.

// Blockers maps each topic name to the obstacles that are delaying the topic's deletion. It includes a topic
// only if a frame.Frame provides information about the deletion that isn't in the znodes.
type Blockers map[string]topicBlockers

// topicBlockers holds what one frame shows about the deletion of one topic.
type topicBlockers struct {
	list     []blocker
	isQueued bool // the controller has queued the deletion, whether or not ZooKeeper still has the request

	// unanswered lists the brokers that have yet to respond to StopReplica. It needs no timeout, unlike a
	// silentHost, because it blames nobody.
	unanswered []int32

	// These carry information over to the next frame.
	topic          *model.Topic // the immutable version of the topic that list was computed from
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
func BlockersOf(s *state.Cluster, shown *frame.Frame, last Blockers) Blockers {
	c := OfCluster(s)
	memory := deletionMemoryOf(shown)

	topics := memory.InferredDeletions.Slice()
	if shown.Controller.Self {
		topics = slices.Concat(memory.TopicsToBeDeleted.Slice(), unreadRequests(s, shown))
	}

	byTopic := Blockers{}
	for _, topic := range topics {
		byTopic[topic] = c.blockersInFrame(shown, &memory, topic, last[topic])
	}

	// An observer may lose track of a deletion, but it still knows that the deletion has begun.
	for topic, previous := range last {
		if _, isTracked := byTopic[topic]; isTracked {
			continue
		}
		if previous.startedInEpoch == shown.Controller.Epoch && memory.IsQueued(topic) && memory.KnowsTopic(topic) {
			byTopic[topic] = topicBlockers{
				list: c.blockersOnceBegun(topic, shown.Now), startedInEpoch: previous.startedInEpoch,
			}
		}
	}
	return byTopic
}

// blockersInFrame returns one topic's entry in the result of BlockersOf, given its previous entry.
func (c *knownCluster) blockersInFrame(
	f *frame.Frame, m *deletionMemory, topic string, previous topicBlockers,
) topicBlockers {
	isObserver := !f.Controller.Self

	current := topicBlockers{
		list:     c.blockersInMemory(m, topic),
		isQueued: m.IsQueued(topic),
		topic:    m.Topic(topic),
	}
	if m.DoubtedDeletions.Has(topic) {
		current.list = markUncertain(current.list)
	}
	if m.TopicsWithDeletionStarted.Has(topic) {
		current.startedInEpoch = f.Controller.Epoch
	}
	if isObserver {
		c.keepAwaitedBrokers(&current, previous)
	}

	// A wait begins once the controller has nothing else to do, but later events don't end it.
	if !isObserver && (m.isIdle || len(previous.unanswered) > 0) {
		current.unanswered = m.unansweredHosts(topic)
	}

	if len(current.list) > 0 {
		return current
	}

	// No blocker is visible in this frame, but that doesn't prove that there is none.
	stalledAndUnchanged := previous.topic == current.topic && slices.ContainsFunc(previous.list, blocker.isStall)
	canDetectStalls := m.isIdle && m.isQuiet
	switch {
	case stalledAndUnchanged && !canDetectStalls:
		// The controller's other work hides a stall but doesn't end it.
		current.list = slices.DeleteFunc(slices.Clone(previous.list), func(b blocker) bool { return !b.isStall() })
	case isObserver:
		// An observer only assumes that a dead broker had responded, so check the znodes as well.
		current.list = c.blockersOnceBegun(topic, f.Now)
	}
	return current
}

// keepAwaitedBrokers records in current the dead brokers for which an observed controller is
// waiting. An observer follows the replica lists in ZooKeeper, but that controller doesn't watch
// them. If somebody takes the brokers out of the lists, the deletion therefore stays blocked. Kafka
// retries only after a broker's return, a reassignment or a failover.
func (c *knownCluster) keepAwaitedBrokers(current *topicBlockers, previous topicBlockers) {
	if current.startedInEpoch == 0 || current.topic == nil || current.topic.Reassigning > 0 {
		return
	}

	if previous.startedInEpoch == current.startedInEpoch {
		current.awaitedBrokers = c.downOf(previous.awaitedBrokers)
	}
	for _, b := range current.list {
		if b.kind == downHost && !b.uncertain && !slices.Contains(current.awaitedBrokers, b.broker) {
			current.awaitedBrokers = append(current.awaitedBrokers, b.broker)
		}
	}

	hasOtherCause := slices.ContainsFunc(current.list, func(b blocker) bool { return b.kind != failedEvent })
	if len(current.awaitedBrokers) > 0 && !hasOtherCause {
		current.list = []blocker{{kind: leftoverMark, reason: model.OfflineReplicas, onlyInMemory: true}}
	}
}

// blockersOnceBegun returns the blockers of a deletion that has already begun, based on the znodes.
// It omits reassignments, because the controller began the deletion without waiting for them.
func (c *knownCluster) blockersOnceBegun(topic string, now int64) []blocker {
	inZnodes := c.blockersInZnodes(topic)
	list := slices.DeleteFunc(inZnodes, func(b blocker) bool { return b.kind == movingPartition })
	onlyReassignments := len(inZnodes) > 0 && len(list) == 0

	// state.Backlog considers such a deletion blocked and so never reports it as overdue. Report it here.
	request, _ := c.readZnode(znode.DeleteTopicPath(topic))
	requestedAt := request.Stat.Ctime
	isOld := requestedAt > 0 && now-requestedAt > state.DefaultTimeouts.StuckAfter.Milliseconds()
	if onlyReassignments && isOld {
		return []blocker{{kind: unseenResponse, onlyInMemory: true}}
	}
	return markUncertain(list)
}

// markUncertain marks every blocker in list as uncertain and returns list. It is used when kstate is only
// observing the controller and can't prove that the blockers still apply.
func markUncertain(list []blocker) []blocker {
	for i := range list {
		list[i].uncertain = true
	}
	return list
}

// unreadRequests returns the topics whose deletion has been requested but not yet queued by the
// controller. It returns nil during a controller failover, when deletions are judged from the
// znodes instead.
func unreadRequests(s *state.Cluster, shown *frame.Frame) []string {
	if shown.Event != nil && shown.Event.Event.State() == model.StateControllerChange {
		return nil
	}
	return slices.DeleteFunc(s.View().TopicsToBeDeleted.Slice(), func(topic string) bool {
		return shown.View.IsQueued(topic) || !shown.View.KnowsTopic(topic)
	})
}

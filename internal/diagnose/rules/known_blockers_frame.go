package rules

import (
	"maps"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/frame"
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

	// yetToRespond lists the brokers that have yet to respond to StopReplica. They become blockers only after
	// a timeout.
	yetToRespond []int32

	// The next frame's entry builds on these.
	topic          *model.Topic // the version that list was computed from; each version has its own pointer
	startedInEpoch int32        // the epoch of the controller that was seen to begin the deletion, or 0
	deadBrokers    []int32      // those that have blocked the deletion under that controller, and are still down
}

// Equal reports whether the two sets of blockers would produce the same findings.
func (all Blockers) Equal(other Blockers) bool {
	return maps.EqualFunc(all, other, func(a, b topicBlockers) bool {
		return a.isQueued == b.isQueued && slices.Equal(a.list, b.list) && slices.Equal(a.yetToRespond, b.yetToRespond)
	})
}

// BlockersOf computes the deletion blockers for the frame shown, whose znodes are in s. The caller
// passes in the previous frame's result, or nil if there is none.
func BlockersOf(s *state.Cluster, shown *frame.Frame, previous Blockers) Blockers {
	t := deletionTracker{
		cluster: OfCluster(s).knownCluster,
		memory:  deletionMemoryOf(shown),
		epoch:   shown.Controller.Epoch,
	}
	inMemory := t.memory.view

	current := Blockers{}
	kstateIsController := shown.Controller.Self
	if kstateIsController {
		for _, topic := range slices.Concat(inMemory.TopicsToBeDeleted.Slice(), unqueuedDeletionRequests(s, shown)) {
			current[topic] = t.trackAsController(topic, previous[topic])
		}
	} else {
		for _, topic := range inMemory.InferredDeletions.Slice() {
			current[topic] = t.trackAsObserver(topic, previous[topic])
		}
	}

	// An observer may lose track of a deletion, but it still knows that the deletion has begun.
	for topic, earlier := range previous {
		if _, isTracked := current[topic]; isTracked {
			continue
		}
		sameController := earlier.startedInEpoch == t.epoch
		if sameController && inMemory.IsQueued(topic) && inMemory.KnowsTopic(topic) {
			current[topic] = topicBlockers{list: t.cluster.blockersOnceBegun(topic, shown.Now), startedInEpoch: t.epoch}
		}
	}
	return current
}

// unqueuedDeletionRequests returns the topics whose deletion has been requested but not yet queued by the
// controller. It returns nil during a controller failover, when deletions are judged from the
// znodes instead.
func unqueuedDeletionRequests(s *state.Cluster, shown *frame.Frame) []string {
	running := shown.Event
	inFailover := running != nil && running.Event.State() == model.StateControllerChange
	if inFailover {
		return nil
	}

	inZnodes := s.View()
	inMemory := shown.View
	return slices.DeleteFunc(inZnodes.TopicsToBeDeleted.Slice(), func(topic string) bool {
		return inMemory.IsQueued(topic) || !inMemory.KnowsTopic(topic)
	})
}

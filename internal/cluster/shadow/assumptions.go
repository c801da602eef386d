package shadow

import (
	"maps"

	"kstate/internal/zk/znodes"
	"kstate/model/znode"
)

// deletionAssumptions holds what the tracker has inferred about the real controller's topic
// deletions. It is stored outside the engine (the tracker's copy of the controller) so that it
// survives engine restarts. The zero value assumes that deletion is enabled and that every deletion
// proceeds normally.
type deletionAssumptions struct {
	deletionDisabled bool  // the controller has delete.topic.enable=false
	deletingEpoch    int32 // the last controller epoch in which a deletion was seen to advance, or 0

	// beganEarly holds the topics whose deletion began before the engine learned of it. The engine
	// doesn't know how far they have come, so the real controller's writes may differ from its own.
	beganEarly topicSet

	// overdue holds the topics whose deletion is taking so long that the brokers are no longer
	// assumed to have responded.
	overdue topicSet
}

// A topicSet is a set of topic names. The zero value is empty and ready to use.
type topicSet map[string]bool

func (s *topicSet) add(topic string) {
	if *s == nil {
		*s = topicSet{}
	}
	(*s)[topic] = true
}

func (a *deletionAssumptions) deletionBeganEarly(topic string) bool { return a.beganEarly[topic] }
func (a *deletionAssumptions) markDeletionBeganEarly(topic string)  { a.beganEarly.add(topic) }

func (a *deletionAssumptions) isOverdue(topic string) bool { return a.overdue[topic] }
func (a *deletionAssumptions) markOverdue(topic string)    { a.overdue.add(topic) }

// forget discards the assumptions about a topic whose deletion has ended.
func (a *deletionAssumptions) forget(topic string) {
	delete(a.beganEarly, topic)
	delete(a.overdue, topic)
}

// resetForNewEngine records which topic deletions are already under way when a new engine starts.
func (a *deletionAssumptions) resetForNewEngine(tree *znodes.Tree, changes *changeQueue, mode startMode) {
	// A newly elected controller starts each deletion from scratch, and so does the engine.
	if mode == reportTakeover {
		a.beganEarly = nil
		a.overdue = nil
		return
	}

	// Keep a topic only if a change to its request is still queued, so that the new engine has yet
	// to see it.
	maps.DeleteFunc(a.beganEarly, func(topic string, _ bool) bool {
		return !changes.has(znode.DeleteTopicPath(topic))
	})

	// A controller that was already running has begun every deletion that is requested in the tree.
	if requests := tree.Find(znode.DeleteTopicsPath); requests != nil {
		for topic := range requests.Children() {
			a.markDeletionBeganEarly(topic)
		}
	}
}

package story

import (
	"slices"

	"kstate/model"
)

// This file decides which topic the dashboard follows. The operator can choose one. Otherwise the
// dashboard follows a topic while it is being deleted, and returns to the whole cluster when the
// controller turns to other work.

// A Chooser says who has chosen what to follow.
type Chooser bool

const (
	Automatically Chooser = false // Update may switch to another topic when a deletion starts
	ByOperator    Chooser = true  // a new deletion does not replace the chosen topic
)

// Follow starts following the given topic, or the whole cluster if the name is "".
func (w *Following) Follow(f *model.Frame, topic string, chooser Chooser) {
	w.operatorChose = chooser == ByOperator
	if topic != w.Topic() {
		w.resetTopicStory(topic, 0)
	}
	w.updateTopicStory(f)
}

// updateTopicStory reads the new records in f into the story of the followed topic, if there is one.
func (w *Following) updateTopicStory(f *model.Frame) {
	topic := w.Topic()

	// If the topic has a deletion, leave out whatever happened before that.
	if deletion := w.deletions.byTopic[topic]; deletion != nil && deletion.firstRecord > w.topicStory.From {
		w.resetTopicStory(topic, deletion.firstRecord)
	}

	if topic != "" {
		w.topicStory.update(f.History, &w.elections)
	}
	if !w.topicExisted && f.Past == nil {
		w.topicExisted = f.Cluster().KnowsTopic(topic)
	}
}

// AwaitDeletion starts following a topic whose deletion is about to be requested.
func (w *Following) AwaitDeletion(f *model.Frame, topic string) {
	if !f.Cluster().IsQueued(topic) {
		w.resetTopicStory(topic, f.History.End())
	}
	w.Follow(f, topic, Automatically)
}

// resetTopicStory makes topic the followed topic, with an empty story that starts at firstRecord.
func (w *Following) resetTopicStory(topic string, firstRecord int) {
	if topic != w.Topic() {
		w.topicExisted = false
	}
	w.topicStory = newStory(topic, firstRecord)
}

// switchTopicIfNeeded changes the followed topic as deletions start, stall and end.
func (w *Following) switchTopicIfNeeded(f *model.Frame) {
	deletionStarted := w.deletions.queuedCount != w.deletionsSeen
	w.deletionsSeen = w.deletions.queuedCount

	v := f.Cluster()
	keepsChoice := w.operatorChose && v.KnowsTopic(w.Topic())
	isFree := w.Topic() == "" && !w.operatorChose
	firstQueued, anyQueued := v.TopicsToBeDeleted.After("")

	switch {
	case deletionStarted && f.Past == nil && !keepsChoice:
		w.Follow(f, w.deletions.lastQueuedTopic, Automatically)
	case slices.Contains(w.deletions.justAbandoned, w.Topic()):
		w.followCluster(f)
	case isFree && anyQueued && !w.isDeletionSuperseded(f, firstQueued):
		w.Follow(f, firstQueued, Automatically)
	case w.isDoneWithTopic(f):
		w.followCluster(f)
	}

	// Whichever topic is followed now, a blocked deletion gives way to later work.
	if !w.operatorChose && w.isDeletionSuperseded(f, w.Topic()) {
		w.followCluster(f)
	}
}

// followCluster stops following a topic.
func (w *Following) followCluster(f *model.Frame) { w.Follow(f, "", Automatically) }

// lingerMillis is how long a finished deletion stays on the screen while an observed controller
// does other work.
const lingerMillis = 10_000

// isDoneWithTopic reports whether the followed topic is gone and the controller has moved on.
func (w *Following) isDoneWithTopic(f *model.Frame) bool {
	if w.Topic() == "" || f.Past != nil || f.View == nil || f.View.KnowsTopic(w.Topic()) {
		return false
	}

	// With no deletion to show, leave the topic as soon as kstate's own controller is idle.
	phases := w.topicStory.Phases
	if w.deletions.byTopic[w.Topic()] == nil || len(phases) == 0 {
		return f.Controller.Self && f.At == nil
	}

	// The controller has moved on if it is paused just before it changes something else.
	next := model.Record{Step: f.At}
	if next.IsEffect() && f.Run == model.Paused {
		return true
	}

	otherTopicChanged := w.Cluster.lastMemberRecord > w.topicStory.lastMemberRecord
	lingered := f.Now-phases[len(phases)-1].At > lingerMillis
	return otherTopicChanged && (lingered || !f.Mode.Beside())
}

// isDeletionSuperseded reports whether a topic's deletion is blocked and the controller has turned
// to a later request, which should be shown instead.
func (w *Following) isDeletionSuperseded(f *model.Frame, topic string) bool {
	v := f.Cluster()
	isBlocked := v.TopicsIneligibleForDeletion.Has(topic) || DeletionFindings(f.Attention, topic).Waits != nil
	if f.Past != nil || !v.IsQueued(topic) || !isBlocked {
		return false
	}

	r := w.Request(f)
	switch {
	case r == nil || r.Kind == OtherWork:
		return false
	case r.Kind == BrokerStarts:
		// The broker's return may unblock the deletion.
		return false
	case r.Kind == BrokerFails && r.Brokers == nil:
		// Until the controller has read the registrations, this may turn out to be a broker's start.
		return false
	case r.Kind == ChangesISRs:
		// An ISR change doesn't displace a followed topic, but it keeps a blocked one from returning.
		return w.Topic() == ""
	}

	deletion := w.deletions.byTopic[topic]
	return deletion == nil || r.First > max(deletion.firstRecord, deletion.blockedRecord)
}

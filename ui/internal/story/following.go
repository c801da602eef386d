package story

import (
	"slices"

	"kstate/model"
)

// A Following tracks the controller's progress across the whole cluster. It can also track one
// topic in particular, called the followed topic. It supplies the data for the state diagrams, the
// deletion queue and the Step view.
//
// The operator can choose the followed topic. Otherwise Update follows a topic while it is being
// deleted, and returns to the whole cluster when the controller turns to other work.
type Following struct {
	Cluster    Story // the phases of work in the whole cluster
	topicStory Story // the phases that concern the followed topic; its Topic is empty if there is none

	deletions deletionLog
	elections electionLog
	requests  requestLog

	operatorChose bool // the operator chose what to follow, so a new deletion doesn't replace it
	topicExisted  bool // a frame of the present has contained the followed topic
	deletionsSeen int  // deletions.queuedCount as of the last frame
}

// Topic returns the followed topic, or "" if there is none.
func (w *Following) Topic() string { return w.topicStory.Topic }

// Story returns the followed topic's story, or the cluster's if no topic is followed.
func (w *Following) Story() *Story {
	if w.Topic() == "" {
		return &w.Cluster
	}
	return &w.topicStory
}

// Follow starts following the given topic, or the whole cluster if the name is "". Pass true as the
// last argument if the operator selected the topic. This stops Update from switching to another
// topic when a deletion starts.
func (w *Following) Follow(f *model.Frame, topic string, operatorChose bool) {
	w.operatorChose = operatorChose
	if topic != w.Topic() {
		w.resetTopicStory(topic, 0)
	}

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

// DeletionStartRecord returns the history record number at which the followed topic's deletion begins, or 0
// if no deletion is being followed.
func (w *Following) DeletionStartRecord() int {
	if deletion := w.deletions.byTopic[w.Topic()]; deletion != nil && deletion.firstRecord >= w.topicStory.From {
		return deletion.requestRecord
	}
	return w.topicStory.From
}

// Vanished reports whether the followed topic has disappeared from ZooKeeper. It can be true only
// while kstate is observing another controller, because kstate may never learn the steps of that
// controller's deletions.
func (w *Following) Vanished(f *model.Frame) bool {
	return w.topicExisted && f.Mode.Beside() && f.Past == nil && !f.Cluster().KnowsTopic(w.Topic())
}

// AwaitDeletion starts following a topic whose deletion is about to be requested.
func (w *Following) AwaitDeletion(f *model.Frame, topic string) {
	if !f.Cluster().IsQueued(topic) {
		w.resetTopicStory(topic, f.History.End())
	}
	w.Follow(f, topic, false)
}

// resetTopicStory makes topic the followed topic, with an empty story that starts at firstRecord.
func (w *Following) resetTopicStory(topic string, firstRecord int) {
	if topic != w.Topic() {
		w.topicExisted = false
	}
	w.topicStory = newStory(topic, firstRecord)
}

// Restart discards everything read so far, in preparation for a new history. The followed topic is
// kept in case the new cluster also has it.
func (w *Following) Restart() {
	*w = Following{
		topicStory:    newStory(w.Topic(), 0),
		operatorChose: w.operatorChose && w.Topic() != "",
	}
}

// Update reads the new records in f. When a topic deletion starts, Update begins following that
// topic. It doesn't switch if the operator has chosen another topic or is viewing the past.
func (w *Following) Update(f *model.Frame) {
	// A history only grows, so one that ends earlier than before must be a different history.
	if f.Past == nil && f.History.End() < w.Cluster.nextRecord {
		w.Restart()
	}

	// The order matters: elections refer to requests, and phases refer to elections.
	w.requests.update(f.History)
	w.elections.update(f.History, &w.requests)
	w.Cluster.update(f.History, &w.elections)

	w.deletions.update(f.History)
	if w.deletions.underWay(w.Topic()) != nil && isDeletionCancelled(f, w.Topic()) {
		w.deletions.abandon(w.Topic())
	}

	// Bring the followed topic's story up to date before deciding whether to keep following it.
	w.Follow(f, w.Topic(), w.operatorChose)
	w.switchTopicIfNeeded(f)
}

// switchTopicIfNeeded changes the followed topic as deletions start, stall and end.
func (w *Following) switchTopicIfNeeded(f *model.Frame) {
	deletionStarted := w.deletions.queuedCount != w.deletionsSeen
	w.deletionsSeen = w.deletions.queuedCount

	v := f.Cluster()
	keepsChoice := w.operatorChose && v.KnowsTopic(w.Topic())
	firstQueued, anyQueued := v.TopicsToBeDeleted.After("")
	switch {
	case deletionStarted && f.Past == nil && !keepsChoice:
		w.Follow(f, w.deletions.lastQueuedTopic, false)
	case slices.Contains(w.deletions.justAbandoned, w.Topic()):
		w.Follow(f, "", false)
	case w.Topic() == "" && anyQueued && !w.operatorChose && !w.isDeletionSuperseded(f, firstQueued):
		w.Follow(f, firstQueued, false)
	case w.isDoneWithTopic(f):
		w.Follow(f, "", false)
	}

	if !w.operatorChose && w.isDeletionSuperseded(f, w.Topic()) {
		w.Follow(f, "", false)
	}
}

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

// Election returns the election to display for frame f, or nil if there is none. This is the latest
// election in the current Request. If there is no Request, Election looks in the phases just before
// and after f. It always returns nil while the followed topic is being deleted or has been deleted.
func (w *Following) Election(f *model.Frame) *Election {
	e := w.elections.at(f.Moment())
	if e == nil || e.Incidental || w.FollowsDeletion(f) {
		return nil
	}

	if r := w.Request(f); r != nil {
		if e.firstRecord < r.First {
			return nil
		}
		return e
	}
	if last, next := w.Cluster.Around(f); last.Election == e || next.Election == e {
		return e
	}
	return nil
}

// FollowsDeletion reports whether the followed topic is being deleted or has been deleted.
func (w *Following) FollowsDeletion(f *model.Frame) bool {
	storyStartsAtDeletion := w.topicStory.From > 0
	return w.Topic() != "" && (storyStartsAtDeletion || f.Cluster().IsQueued(w.Topic()))
}

// UnqueuedDeletion returns the followed topic's deletion if the topic is not in the controller's deletion
// queue. This is the case before the topic is queued and after it leaves the queue. The result is a
// one-element slice in that case, and nil otherwise.
func (w *Following) UnqueuedDeletion(f *model.Frame) []Deletion {
	if d, ok := w.Deletion(f, w.Topic()); ok && !f.Cluster().IsQueued(d.Topic) {
		return []Deletion{d}
	}
	return nil
}

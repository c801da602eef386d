package story

import "kstate/model"

// A Following tracks the controller's progress across the whole cluster. It can also track one
// topic in particular, called the followed topic. It supplies the data for the state diagrams, the
// deletion queue and the Step view.
//
// See following_topic.go for how the followed topic is chosen.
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
	w.updateTopicStory(f)
	w.switchTopicIfNeeded(f)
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

package story

import (
	"slices"

	"kstate/model/frame"
	"kstate/model/history"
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
func (ix *Index) Follow(f *frame.Frame, topic string, chooser Chooser) {
	ix.operatorChose = chooser == ByOperator
	if topic != ix.Topic() {
		ix.resetTopicPhaseLog(topic, 0)
	}
	ix.updateTopicPhaseLog(f)
}

// updateTopicPhaseLog reads the new records in f into the phase log of the followed topic, if there is one.
func (ix *Index) updateTopicPhaseLog(f *frame.Frame) {
	topic := ix.Topic()

	// If the topic has a deletion, leave out whatever happened before that.
	if deletion := ix.deletions.byTopic[topic]; deletion != nil && deletion.firstRecord > ix.topicPhaseLog.From {
		ix.resetTopicPhaseLog(topic, deletion.firstRecord)
	}

	if topic != "" {
		ix.topicPhaseLog.update(f.History, &ix.elections)
	}
	if !ix.topicExisted && f.Past == nil {
		ix.topicExisted = f.Cluster().KnowsTopic(topic)
	}
}

// AwaitDeletion starts following a topic whose deletion is about to be requested.
func (ix *Index) AwaitDeletion(f *frame.Frame, topic string) {
	if !f.Cluster().IsQueued(topic) {
		ix.resetTopicPhaseLog(topic, f.History.End())
	}
	ix.Follow(f, topic, Automatically)
}

// resetTopicPhaseLog makes topic the followed topic, with an empty phase log that starts at firstRecord.
func (ix *Index) resetTopicPhaseLog(topic string, firstRecord int) {
	if topic != ix.Topic() {
		ix.topicExisted = false
	}
	ix.topicPhaseLog = newPhaseLog(topic, firstRecord)
}

// switchTopicIfNeeded changes the followed topic as deletions start, stall and end.
func (ix *Index) switchTopicIfNeeded(f *frame.Frame) {
	deletionStarted := ix.deletions.queuedCount != ix.deletionsSeen
	ix.deletionsSeen = ix.deletions.queuedCount

	v := f.Cluster()
	keepsChoice := ix.operatorChose && v.KnowsTopic(ix.Topic())
	isFree := ix.Topic() == "" && !ix.operatorChose
	firstQueued, anyQueued := v.TopicsToBeDeleted.After("")

	switch {
	case deletionStarted && f.Past == nil && !keepsChoice:
		ix.Follow(f, ix.deletions.lastQueuedTopic, Automatically)
	case slices.Contains(ix.deletions.justAbandoned, ix.Topic()):
		ix.followCluster(f)
	case isFree && anyQueued && !ix.isDeletionSuperseded(f, firstQueued):
		ix.Follow(f, firstQueued, Automatically)
	case ix.isDoneWithTopic(f):
		ix.followCluster(f)
	}

	// Whichever topic is followed now, a blocked deletion gives way to later work.
	if !ix.operatorChose && ix.isDeletionSuperseded(f, ix.Topic()) {
		ix.followCluster(f)
	}
}

// followCluster stops following a topic.
func (ix *Index) followCluster(f *frame.Frame) { ix.Follow(f, "", Automatically) }

// lingerMillis is how long a finished deletion stays on the screen while an observed controller
// does other work.
const lingerMillis = 10_000

// isDoneWithTopic reports whether the followed topic is gone and the controller has moved on.
func (ix *Index) isDoneWithTopic(f *frame.Frame) bool {
	if ix.Topic() == "" || f.Past != nil || f.View == nil || f.View.KnowsTopic(ix.Topic()) {
		return false
	}

	// With no deletion to show, leave the topic as soon as kstate's own controller is idle.
	phases := ix.topicPhaseLog.Phases
	if ix.deletions.byTopic[ix.Topic()] == nil || len(phases) == 0 {
		return f.Controller.Self && f.PendingStep == nil
	}

	// The controller has moved on if it is paused just before it changes something else.
	next := history.Record{Step: f.PendingStep}
	if next.IsEffect() && f.Run == frame.Paused {
		return true
	}

	otherTopicChanged := ix.Cluster.lastMemberRecord > ix.topicPhaseLog.lastMemberRecord
	lingered := f.Now-phases[len(phases)-1].At > lingerMillis
	return otherTopicChanged && (lingered || !f.Mode.Observes())
}

// isDeletionSuperseded reports whether a topic's deletion is blocked and the controller has turned
// to a later job, which should be shown instead.
func (ix *Index) isDeletionSuperseded(f *frame.Frame, topic string) bool {
	v := f.Cluster()
	isBlocked := v.TopicsIneligibleForDeletion.Has(topic) || DeletionFindings(f.Attention, topic).Waits != nil
	if f.Past != nil || !v.IsQueued(topic) || !isBlocked {
		return false
	}

	job := ix.Job(f)
	switch {
	case job == nil || job.Kind == OtherWork:
		return false
	case job.Kind == BrokerStarts:
		// The broker's return may unblock the deletion.
		return false
	case job.Kind == BrokerFails && job.Brokers == nil:
		// Until the controller has read the registrations, this may turn out to be a broker's start.
		return false
	case job.Kind == ChangesISRs:
		// An ISR change doesn't displace a followed topic, but it keeps a blocked one from returning.
		return ix.Topic() == ""
	}

	deletion := ix.deletions.byTopic[topic]
	return deletion == nil || job.First > max(deletion.firstRecord, deletion.blockedRecord)
}

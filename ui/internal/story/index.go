package story

import "kstate/model/frame"

// An Index tracks the controller's progress across the whole cluster. It can also track one
// topic in particular, called the followed topic. It supplies the data for the state diagrams, the
// deletion queue and the Step view.
//
// See index_topic.go for how the followed topic is chosen.
type Index struct {
	Cluster       PhaseLog // the phases of work in the whole cluster
	topicPhaseLog PhaseLog // the phases that concern the followed topic; its Topic is empty if there is none

	deletions deletionLog
	elections electionLog
	jobs      jobLog

	operatorChose bool // the operator chose what to follow, so a new deletion doesn't replace it
	topicExisted  bool // a frame of the present has contained the followed topic
	deletionsSeen int  // deletions.queuedCount as of the last frame
}

// Topic returns the followed topic, or "" if there is none.
func (ix *Index) Topic() string { return ix.topicPhaseLog.Topic }

// PhaseLog returns the followed topic's phase log, or the cluster's if no topic is followed.
func (ix *Index) PhaseLog() *PhaseLog {
	if ix.Topic() == "" {
		return &ix.Cluster
	}
	return &ix.topicPhaseLog
}

// DeletionStartRecord returns the history record number at which the followed topic's deletion begins, or 0
// if no deletion is being followed.
func (ix *Index) DeletionStartRecord() int {
	if deletion := ix.deletions.byTopic[ix.Topic()]; deletion != nil && deletion.firstRecord >= ix.topicPhaseLog.From {
		return deletion.requestRecord
	}
	return ix.topicPhaseLog.From
}

// Vanished reports whether the followed topic has disappeared from ZooKeeper. It can be true only
// while kstate is observing another controller, because kstate may never learn the steps of that
// controller's deletions.
func (ix *Index) Vanished(f *frame.Frame) bool {
	return ix.topicExisted && f.Mode.Observes() && f.Past == nil && !f.Cluster().KnowsTopic(ix.Topic())
}

// Restart discards everything read so far, in preparation for a new history. The followed topic is
// kept in case the new cluster also has it.
func (ix *Index) Restart() {
	*ix = Index{
		topicPhaseLog: newPhaseLog(ix.Topic(), 0),
		operatorChose: ix.operatorChose && ix.Topic() != "",
	}
}

// Update reads the new records in f. When a topic deletion starts, Update begins following that
// topic. It doesn't switch if the operator has chosen another topic or is viewing the past.
func (ix *Index) Update(f *frame.Frame) {
	// A history only grows, so one that ends earlier than before must be a different history.
	if f.Past == nil && f.History.End() < ix.Cluster.nextRecord {
		ix.Restart()
	}

	// The order matters: elections refer to jobs, and phases refer to elections.
	ix.jobs.update(f.History)
	ix.elections.update(f.History, &ix.jobs)
	ix.Cluster.update(f.History, &ix.elections)

	ix.deletions.update(f.History)
	if ix.deletions.underWay(ix.Topic()) != nil && isDeletionCancelled(f, ix.Topic()) {
		ix.deletions.abandon(ix.Topic())
	}

	// Bring the followed topic's phase log up to date before deciding whether to keep following it.
	ix.updateTopicPhaseLog(f)
	ix.switchTopicIfNeeded(f)
}

// Election returns the election to display for frame f, or nil if there is none. This is the latest
// election in the current Job. If there is no Job, Election looks in the phases just before
// and after f. It always returns nil while the followed topic is being deleted or has been deleted.
func (ix *Index) Election(f *frame.Frame) *Election {
	e := ix.elections.at(f.NextRecord())
	if e == nil || e.Incidental || ix.FollowsDeletion(f) {
		return nil
	}

	if job := ix.Job(f); job != nil {
		if e.firstRecord < job.First {
			return nil
		}
		return e
	}
	if last, next := ix.Cluster.Around(f); last.Election == e || next.Election == e {
		return e
	}
	return nil
}

// FollowsDeletion reports whether the followed topic is being deleted or has been deleted.
func (ix *Index) FollowsDeletion(f *frame.Frame) bool {
	startsAtDeletion := ix.topicPhaseLog.From > 0
	return ix.Topic() != "" && (startsAtDeletion || f.Cluster().IsQueued(ix.Topic()))
}

// UnqueuedDeletion returns the followed topic's deletion if the topic is not in the controller's deletion
// queue. This is the case before the topic is queued and after it leaves the queue. The result is a
// one-element slice in that case, and nil otherwise.
func (ix *Index) UnqueuedDeletion(f *frame.Frame) []Deletion {
	if d, ok := ix.Deletion(f, ix.Topic()); ok && !f.Cluster().IsQueued(d.Topic) {
		return []Deletion{d}
	}
	return nil
}

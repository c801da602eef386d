package story

import (
	"maps"
	"slices"
	"sort"

	"kstate/model"
	"kstate/model/command"
	"kstate/model/history"
)

// deletionMilestones holds the facts about one topic's deletion that appear in the history but not
// in the controller's in-memory state. Most are stored as record numbers, so that they can be
// compared with any point in the history. A milestone that hasn't been reached is command.Now, which
// is greater than any record number.
type deletionMilestones struct {
	firstRecord     int   // the deletion's earliest record
	requestRecord   int   // the start of the controller event that contains firstRecord
	queuedRecord    int   // the topic entered the deletion queue
	inheritedRecord int   // a new controller first queued the topic during its failover
	deletedRecord   int   // the topic left the deletion queue
	blockedRecord   int   // the topic first became ineligible for deletion; 0 if it hasn't
	queuedAt        int64 // time of queuedRecord, in Unix milliseconds

	// An event counts as one retry, however many replicas it retries.
	retryRecords   []int
	lastRetryEvent uint64 // sequence number of the event that made the last retry
	droppedRetries int    // number of earlier retries, whose records the history has dropped

	// The partitions and replicas that have reached their NonExistent state. A deletion can start
	// over, under a new controller or after a reassignment, and the replicas are then counted anew.
	partitionsRemoved     int
	replicaRemovalRecords []int // one record for each replica, since the deletion last started
	replicasRemovedBefore int   // the highest count of replicas before that
}

// A finishedEntry says when a topic left the deletion queue.
type finishedEntry struct {
	topic  string
	record int
	at     int64 // in Unix milliseconds
}

// A deletionLog scans the history incrementally and maintains the deletionMilestones of each topic.
// It relies mainly on model.Mark steps, each of which adds a topic to one of the sets in Kafka's
// ControllerContext, such as topicsToBeDeleted, or removes it from one.
type deletionLog struct {
	nextRecord   int // the first record that hasn't been read
	oldestRecord int // the oldest record that the history had at the last update

	byTopic         map[string]*deletionMilestones
	finished        []finishedEntry // oldest first
	lastQueuedTopic string
	queuedCount     int      // number of deletions that have been queued so far
	justAbandoned   []string // topics whose deletion was found to be abandoned in the current frame

	// The controller event that began most recently.
	eventSeq         uint64
	eventFirstRecord int
	eventIsFailover  bool
}

// update reads the new records in h, and forgets what refers to records that h has dropped.
func (l *deletionLog) update(h history.View) {
	l.justAbandoned = nil
	for n := max(l.nextRecord, h.First); n < h.End(); n++ {
		l.readRecord(h.Record(n), n)
	}
	l.nextRecord = max(l.nextRecord, h.End())

	if h.First != l.oldestRecord {
		l.oldestRecord = h.First
		l.forgetBefore(h.First)
	}
}

// forgetBefore removes the deletions that ended before record n. Of the other deletions' retries
// before n, it keeps only the count.
func (l *deletionLog) forgetBefore(n int) {
	maps.DeleteFunc(l.byTopic, func(_ string, m *deletionMilestones) bool { return m.deletedRecord < n })
	l.finished = l.finished[l.finishedBefore(n):]
	for _, m := range l.byTopic {
		dropped := countBefore(m.retryRecords, n)
		m.droppedRetries += dropped
		m.retryRecords = m.retryRecords[dropped:]
	}
}

// finishedBefore returns how many of the entries in l.finished come before record n.
func (l *deletionLog) finishedBefore(n int) int {
	return sort.Search(len(l.finished), func(i int) bool { return l.finished[i].record >= n })
}

// abandon forgets a deletion that has been abandoned or cancelled.
func (l *deletionLog) abandon(topic string) {
	delete(l.byTopic, topic)
	l.justAbandoned = append(l.justAbandoned, topic)
}

// readRecord updates the log with r, which is record number n.
func (l *deletionLog) readRecord(r *history.Record, n int) {
	// Dropping the paused controller's next step also abandons the deletions that it withdraws.
	if dropped, ok := r.Input.(*model.StepDropped); ok {
		for _, topic := range dropped.Withdraw.Deletions {
			l.abandon(topic)
		}
	}

	switch step := r.Step.(type) {
	case *model.Begin:
		l.eventSeq = step.Event.Seq
		l.eventFirstRecord = n
		l.eventIsFailover = step.Event.Event.State() == model.StateControllerChange

	case *model.Mark:
		l.readMark(step, r, n)

	case *model.MovePartition:
		// A new controller removes the same partitions again, so go by the highest partition number
		// instead of counting transitions.
		if m := l.underWay(step.Topic); m != nil && step.To == model.NonExistentPartition {
			m.partitionsRemoved = max(m.partitionsRemoved, int(step.Partition)+1)
		}

	case *model.MoveReplica:
		m := l.underWay(step.Topic)
		if m == nil {
			return
		}
		switch {
		case step.To == model.NonExistentReplica:
			m.replicaRemovalRecords = append(m.replicaRemovalRecords, n)
		case step.From == model.ReplicaDeletionIneligible && step.To == model.OfflineReplica:
			// Kafka: TopicDeletionManager.retryDeletionForIneligibleReplicas
			m.addRetry(r, n)
		}
	}
}

// readMark handles a change to one of the deletion sets. The mark is the step in r, record number n.
func (l *deletionLog) readMark(mark *model.Mark, r *history.Record, n int) {
	entersQueue := mark.Set == model.ToBeDeleted && mark.On
	leavesQueue := mark.Set == model.ToBeDeleted && !mark.On

	// A failover queues the unfinished deletions again. At any other time, entering the queue starts
	// a new deletion, because the one that seems to be under way may have been abandoned.
	m := l.underWay(mark.Topic)
	if m == nil || (entersQueue && !l.eventIsFailover) {
		m = l.startDeletion(mark.Topic, r, n)
	}
	if entersQueue && l.eventIsFailover {
		m.inheritedRecord = min(m.inheritedRecord, n)
	}

	switch {
	case entersQueue && m.queuedRecord == command.Now:
		m.queuedRecord = n
		m.queuedAt = r.At
		l.lastQueuedTopic = mark.Topic
		l.queuedCount++
	case leavesQueue:
		m.deletedRecord = n
		l.finished = append(l.finished, finishedEntry{topic: mark.Topic, record: n, at: r.At})
	case mark.Set == model.DeletionStarted:
		m.replicasRemovedBefore = max(m.replicasRemovedBefore, len(m.replicaRemovalRecords))
		m.replicaRemovalRecords = nil
	case mark.Set == model.IneligibleForDeletion && !mark.On:
		m.addRetry(r, n)
	case mark.Set == model.IneligibleForDeletion && m.blockedRecord == 0:
		m.blockedRecord = n
	}
}

// startDeletion starts tracking a deletion whose first record is r, number n. It replaces any
// earlier deletion of the topic.
func (l *deletionLog) startDeletion(topic string, r *history.Record, n int) *deletionMilestones {
	m := &deletionMilestones{
		firstRecord:     n,
		requestRecord:   n,
		queuedRecord:    command.Now,
		inheritedRecord: command.Now,
		deletedRecord:   command.Now,
	}
	if r.EventSeq != 0 && r.EventSeq == l.eventSeq {
		m.requestRecord = l.eventFirstRecord
	}

	if l.byTopic == nil {
		l.byTopic = map[string]*deletionMilestones{}
	}
	l.byTopic[topic] = m
	return m
}

// addRetry counts r, which is record number n, as a retry, unless its event has been counted already.
func (m *deletionMilestones) addRetry(r *history.Record, n int) {
	if m.retryRecords == nil || r.EventSeq != m.lastRetryEvent {
		m.retryRecords = append(m.retryRecords, n)
		m.lastRetryEvent = r.EventSeq
	}
}

// underWay returns the milestones of the topic's unfinished deletion, or nil if there is none.
func (l *deletionLog) underWay(topic string) *deletionMilestones {
	if m := l.byTopic[topic]; m != nil && m.deletedRecord == command.Now {
		return m
	}
	return nil
}

// countBefore returns how many of the given record numbers, which must be sorted, are less than n.
func countBefore(records []int, n int) int {
	i, _ := slices.BinarySearch(records, n)
	return i
}

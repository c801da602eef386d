package story

import (
	"sort"

	"kstate/model"
	"kstate/model/history"
)

// A jobLog groups the history's controller events into Jobs.
//
// An event is added to a job only after the event has done some work: made a decision or had an
// effect. Many events change nothing, and this rule keeps them out of the display. At that point,
// the event either joins the newest job or starts a new one (see jobStartedBy).
//
// A leader change, such as draining a broker, is special. It consists of reassignments that reorder
// replicas, followed by elections, and nothing in those events shows that they belong together. So
// the history has a note (model.Remarked) where it begins and another where it ends. If other work
// interrupts a leader change, its remainder becomes a separate Job.
type jobLog struct {
	nextRecord int    // the first record that hasn't been read
	jobs       []*Job // oldest first

	event            model.QueuedEvent // the event that began most recently
	eventFirstRecord int
	lastAddedEvent   uint64 // sequence number of the last event that was added to a job

	leaderChange *Job // the latest part of the leader change in progress; nil if there is none
	runLength    int  // number of consecutive transitions or decisions up to the last record
}

// maxRunRecords is how many records are examined in a run of transitions or election decisions. The
// rest can be skipped, because a run is sorted by partition and a job lists only the first few.
const maxRunRecords = 1000

// update reads the new records in h, and forgets old jobs whose records h has dropped.
func (l *jobLog) update(h history.View) {
	for n := max(l.nextRecord, h.First); n < h.End(); n++ {
		if l.leaderChange != nil {
			l.leaderChange.checkLastReorder(h)
		}

		rec := h.Record(n)
		l.measureRun(rec)
		switch {
		case l.runLength > maxRunRecords:
			// The record is too far into a run to matter.
		case rec.Step == nil:
			l.readInput(rec, n)
		default:
			l.readStep(rec, n)
		}
	}
	l.nextRecord = max(l.nextRecord, h.End())

	for len(l.jobs) > 1 && l.jobs[1].First <= h.First {
		l.jobs[0] = nil // let it be garbage collected
		l.jobs = l.jobs[1:]
	}
}

// measureRun updates l.runLength for the next record. When a long run ends, its length serves as the
// number of partitions in the job, which has too many to list.
func (l *jobLog) measureRun(rec *history.Record) {
	switch rec.Step.(type) {
	case *model.MovePartition, *model.MoveReplica, *model.RefusePartition, *model.Elect:
		if !rec.BeginsPhase {
			l.runLength++
			return
		}
	}

	// The run has ended, and rec may start the next one.
	if l.runLength > maxListedPartitions && l.newest() != nil {
		l.newest().raiseCount(l.runLength)
	}
	l.runLength = 0
	if rec.IsTransition() {
		l.runLength = 1
	}
}

// at returns the last job that started at or before record n, or nil.
func (l *jobLog) at(n int) *Job {
	started := sort.Search(len(l.jobs), func(i int) bool { return l.jobs[i].First > n })
	if started == 0 {
		return nil
	}
	return l.jobs[started-1]
}

// newest returns the latest job, or nil if there is none.
func (l *jobLog) newest() *Job {
	if len(l.jobs) == 0 {
		return nil
	}
	return l.jobs[len(l.jobs)-1]
}

// inLeaderChange reports whether a leader change is in progress and is also the newest job.
func (l *jobLog) inLeaderChange() bool {
	return l.leaderChange != nil && l.newest() == l.leaderChange
}

// add makes job the newest one.
func (l *jobLog) add(job *Job) {
	if previous := l.newest(); previous != nil {
		previous.milestones.nextJobRecord = job.First
	}
	if job.IsLeaderChange {
		l.leaderChange = job
	}
	l.jobs = append(l.jobs, job)
}

// readInput handles rec, record number n, which isn't a step. Such records matter only to leader changes.
func (l *jobLog) readInput(rec *history.Record, n int) {
	note, isNote := rec.Input.(*model.Remarked)
	switch {
	case isNote && note.Leaders == model.Begins:
		l.beginLeaderChange(note.Text, n, rec.At)
	case isNote && note.Leaders == model.Ends:
		l.endLeaderChange(n)
	case rec.Changed != nil:
		l.readZnodeChanges(rec.Changed.Changes, n)
	}
}

// beginLeaderChange starts a job for the leader change that the note in record n announces.
func (l *jobLog) beginLeaderChange(what string, n int, atMillis int64) {
	// A change can be announced twice: by kstate when it requests the change, and again when it
	// observes the reorders. Keep the first note, which has the better description.
	if l.leaderChange != nil {
		return
	}
	l.add(&Job{
		Kind:           MovesLeaders,
		First:          n,
		At:             atMillis,
		IsLeaderChange: true,
		What:           what,
		milestones:     noMilestones,
	})
}

// endLeaderChange handles the note in record n that ends a leader change.
func (l *jobLog) endLeaderChange(n int) {
	l.leaderChange = nil
	if job := l.newest(); job != nil && job.IsLeaderChange && job.isOpen() {
		job.milestones.closingRecord = n
	}
}

// readZnodeChanges passes the changes in record n to an unfinished leader change. If kstate only
// observes the controller, that is how it learns the new leaders.
func (l *jobLog) readZnodeChanges(changes []history.ZnodeChange, n int) {
	job := l.newest()
	if job == nil || job.Kind != MovesLeaders || !job.isOpen() {
		return
	}
	for _, change := range changes {
		job.readZnodeChange(change, n)
	}
}

// readStep handles rec, record number n, which is a step of the controller.
func (l *jobLog) readStep(rec *history.Record, n int) {
	if begin, ok := rec.Step.(*model.Begin); ok {
		l.event = begin.Event
		l.eventFirstRecord = n

		// In a leader change, the event names the intended leaders, so show them before any work.
		if l.inLeaderChange() {
			l.newest().readEvent(l.event.Event, n)
		}
	}

	// Skip steps outside the event, and ISR reports that the debugger ran through without pausing.
	isInEvent := rec.AdminRequestID == 0 && rec.EventSeq != 0 && rec.EventSeq == l.event.Seq
	if !isInEvent || rec.SteppedOver {
		return
	}

	if l.lastAddedEvent != l.event.Seq {
		if !isWork(rec.Step) {
			return
		}
		l.addEvent(rec)
	}

	job := l.newest()
	job.readStep(rec.Step, n)
	if rec.IsTransition() {
		job.milestones.lastTransitionRecord = n
	}
	if l.event.Event.State() != model.StateIsrChange {
		job.milestones.lastStepAt = rec.At
	}
}

// addEvent adds l.event to the newest job or to a new one, given the record of its first work.
func (l *jobLog) addEvent(firstWork *history.Record) {
	l.lastAddedEvent = l.event.Seq
	if job := l.jobStartedBy(&l.event, firstWork.Step); job != nil {
		job.First = l.eventFirstRecord
		job.At = firstWork.At
		l.add(job)
	}

	// If the event began during a leader change, readStep has already passed it to that job.
	alreadyRead := l.inLeaderChange() && l.leaderChange.First != l.eventFirstRecord
	if !alreadyRead {
		l.newest().readEvent(l.event.Event, l.eventFirstRecord)
	}
}

// isWork reports whether a step shows what its event is about. Reads and log lines don't.
func isWork(step model.Step) bool {
	switch step.(type) {
	case *model.Elect, *model.Link:
		return true
	}
	return InPhase(&history.Record{Step: step})
}

package replay

import (
	"sort"

	"kstate/internal/debug/journal"
	"kstate/model"
)

// maxShownEvents is how many of the queued events are listed for each moment of the history.
const maxShownEvents = 12

// An eventQueue reconstructs the controller's event queue. A journal records an event only when its
// processing begins, but that record says when the event was enqueued. So the queue at a given time
// holds the events that begin later and were enqueued earlier. A second reader runs ahead in the
// journal to find them.
type eventQueue struct {
	open   journalOpener
	reader *journal.Reader // opened on first use
	atEnd  bool            // there is nothing more to read

	upcoming []upcomingEvent // the events that the reader has found, oldest first
}

// An upcomingEvent is an event whose processing begins later in the journal.
type upcomingEvent struct {
	model.QueuedEvent
	beginRecord uint64 // the number of the record at which processing begins
}

// contentsBefore returns the first few events and the total length of the queue just before the record with
// the given number and time, in Unix milliseconds. It excludes events enqueued in that same millisecond,
// because they may have arrived after the record.
func (q *eventQueue) contentsBefore(recordNumber uint64, at int64) (first []model.QueuedEvent, length int) {
	// Forget the events that have already begun.
	for len(q.upcoming) > 0 && q.upcoming[0].beginRecord < recordNumber {
		q.upcoming = q.upcoming[1:]
	}

	for !q.atEnd && !q.hasAllEnqueuedBefore(at) {
		q.readAhead(recordNumber)
	}

	length = sort.Search(len(q.upcoming), func(i int) bool { return q.upcoming[i].EnqueuedAt >= at })

	// An event that begins with this very record must have been in the queue, however new it is.
	if len(q.upcoming) > 0 && q.upcoming[0].beginRecord == recordNumber {
		length = max(length, 1)
	}

	first = make([]model.QueuedEvent, min(length, maxShownEvents))
	for i := range first {
		first[i] = q.upcoming[i].QueuedEvent
	}
	return first, length
}

// hasAllEnqueuedBefore reports whether the reader has gone far enough to know the queue at the given time.
func (q *eventQueue) hasAllEnqueuedBefore(at int64) bool {
	// An event's sequence number is only in the records after its beginning. The first event may be
	// listed whatever its time, so read on to the second, by which point its number is known.
	if len(q.upcoming) < 2 {
		return false
	}
	return q.newest().EnqueuedAt >= at
}

// newest returns the last of the upcoming events, of which there must be at least one.
func (q *eventQueue) newest() *upcomingEvent { return &q.upcoming[len(q.upcoming)-1] }

// readAhead reads one more record, and skips it if its number is below firstWanted. It treats an
// error as the end of the journal, because the main reader will report the same error.
func (q *eventQueue) readAhead(firstWanted uint64) {
	rec, err := q.nextRecord()
	if err != nil {
		q.atEnd = true
		return
	}
	if rec.N < firstWanted {
		return
	}

	// The record that began the newest event lacked its sequence number, but the following ones have it.
	if len(q.upcoming) > 0 && q.newest().Seq == 0 {
		q.newest().Seq = rec.Event
	}
	if event, ok := eventBegunBy(rec); ok {
		q.upcoming = append(q.upcoming, upcomingEvent{QueuedEvent: event, beginRecord: rec.N})
	}
}

// eventBegunBy returns the event whose processing begins with rec, if any.
func eventBegunBy(rec *journal.Record) (event model.QueuedEvent, ok bool) {
	// A record names the type of its step. Checking that first avoids decoding every step.
	if rec.Step != "Begin" {
		return model.QueuedEvent{}, false
	}

	begin, ok := rec.StepAt(0).(*model.Begin) // Only a run of transitions has further steps.
	if !ok {
		return model.QueuedEvent{}, false
	}
	return begin.Event, true
}

func (q *eventQueue) nextRecord() (*journal.Record, error) {
	if q.reader == nil {
		reader, err := q.open()
		if err != nil {
			return nil, err
		}
		q.reader = reader
	}
	return q.reader.Read()
}

func (q *eventQueue) close() {
	if q.reader != nil {
		_ = q.reader.Close() // Nothing was written, so nothing can be lost.
	}
}

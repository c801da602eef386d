package replay

import (
	"slices"
	"sort"

	"kstate/internal/debug/journal"
	"kstate/model"
)

// maxShownEvents is how many of the queued events a history.Moment lists.
const maxShownEvents = 12

// An eventQueue reconstructs the controller's event queue. A journal records an event only when its
// processing begins, but that record says when the event was enqueued. So the queue at a given time
// holds the events that begin later and were enqueued earlier. A second reader runs ahead in the
// journal to find them.
type eventQueue struct {
	open   journalOpener
	reader *journal.Reader // opened on first use
	atEnd  bool            // there is nothing more to read

	// The upcoming events, oldest first, and the number of the record that begins each one.
	events       []model.QueuedEvent
	beginRecords []uint64
}

// before returns the state of the event queue just before the given record, as its first few events
// and its total length. It excludes events enqueued in the current millisecond, because they may
// have arrived after the record.
func (q *eventQueue) before(record uint64, now int64) (first []model.QueuedEvent, length int) {
	// Forget the events that have already begun.
	for len(q.beginRecords) > 0 && q.beginRecords[0] < record {
		q.beginRecords = q.beginRecords[1:]
		q.events = q.events[1:]
	}

	for !q.atEnd && !q.hasReadPast(now) {
		q.readAhead(record)
	}

	length = sort.Search(len(q.events), func(i int) bool { return q.events[i].EnqueuedAt >= now })

	// An event that begins with this very record must have been in the queue, however new it is.
	if len(q.beginRecords) > 0 && q.beginRecords[0] == record {
		length = max(length, 1)
	}
	return slices.Clone(q.events[:min(length, maxShownEvents)]), length
}

// hasReadPast reports whether the reader has reached an event that was enqueued at the given time
// or later. It requires two events, because the newest one doesn't have its sequence number yet.
func (q *eventQueue) hasReadPast(now int64) bool {
	return len(q.events) >= 2 && q.events[len(q.events)-1].EnqueuedAt >= now
}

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

	// An event's sequence number is recorded only with the steps that follow its Begin.
	if last := len(q.events) - 1; last >= 0 && q.events[last].Seq == 0 {
		q.events[last].Seq = rec.Event
	}

	if rec.Step != "Begin" {
		return
	}
	if begin, ok := rec.StepAt(0).(*model.Begin); ok {
		q.events = append(q.events, begin.Event)
		q.beginRecords = append(q.beginRecords, rec.N)
	}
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

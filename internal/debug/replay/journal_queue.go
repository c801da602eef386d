package replay

import (
	"slices"
	"sort"

	"kstate/internal/debug/journal"
	"kstate/model"
)

// queueShown is how many events of the queue a moment has.
const queueShown = 12

// A eventQueue reconstructs the controller's event queue. It reads ahead in the journal, because an
// event is recorded only when its processing begins.
type eventQueue struct {
	open   journalOpener
	in     *journal.Reader // nil until it is needed
	ended  bool
	begins []uint64 // the numbers of the records that were read ahead
	events []model.QueuedEvent
}

// before returns the state of the event queue just before the given record, as its first few events
// and its total length. It excludes events enqueued in the current millisecond, because they may
// have arrived after the record.
func (q *eventQueue) before(record uint64, now int64) ([]model.QueuedEvent, int) {
	for len(q.begins) > 0 && q.begins[0] < record {
		q.begins, q.events = q.begins[1:], q.events[1:]
	}
	for !q.ended && (len(q.events) < 2 || q.events[len(q.events)-1].EnqueuedAt < now) {
		q.read(record)
	}
	n := sort.Search(len(q.events), func(i int) bool { return q.events[i].EnqueuedAt >= now })
	if len(q.begins) > 0 && q.begins[0] == record {
		n = max(n, 1)
	}
	return slices.Clone(q.events[:min(n, queueShown)]), n
}

// read reads ahead by one record. It ignores errors, because the main journal reader will report
// the same ones.
func (q *eventQueue) read(from uint64) {
	var err error
	if q.in == nil {
		if q.in, err = q.open(); err != nil {
			q.ended = true
			return
		}
	}
	rec, err := q.in.Read()
	if q.ended = err != nil; q.ended || rec.N < from {
		return
	}
	if last := len(q.events) - 1; last >= 0 && q.events[last].Seq == 0 { // only the steps after its begin have its number
		q.events[last].Seq = rec.Event
	}
	if rec.Step != "Begin" {
		return
	}
	if begin, ok := rec.StepAt(0).(*model.Begin); ok {
		q.begins, q.events = append(q.begins, rec.N), append(q.events, begin.Event)
	}
}

func (q *eventQueue) close() {
	if q.in != nil {
		_ = q.in.Close() // it was only read
	}
}

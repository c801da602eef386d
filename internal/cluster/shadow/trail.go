package shadow

import (
	"kstate/internal/zk/znodes"
	"kstate/model/history"
)

// A Trail infers a controller's steps from recorded znode changes. It is like a Shadow, but runs
// synchronously on a clock that the caller advances.
type Trail struct{ tr *tracker }

// NewTrail returns a Trail that starts from the znodes in t at the given time, in Unix
// milliseconds. It takes ownership of t. If withStacks is true, records include their call
// stacks, which doubles the work. The caller must close the Trail.
func NewTrail(t znodes.Tree, at int64, withStacks bool) Trail {
	tr := newTracker()
	tr.traceCallStacks = withStacks
	tr.feed([]Update{{SyncStatus: Synced, Tree: &t}}, at)
	tr.advance(at)
	return Trail{tr}
}

// Advance moves the clock forward to the given time and then queues the changes. It returns records
// of what the controller did before those changes.
func (t Trail) Advance(at int64, changes []Update) []history.Record {
	clock := &t.tr.clock

	// Run the tracker at each of its deadlines until then, as a Shadow's timer would. Each round
	// moves the clock by at least a millisecond, so the loop ends.
	for clock.wakesBefore(at) && clock.now < at {
		t.tr.advance(max(clock.wakeAt, clock.now+1))
	}
	records := t.tr.out.take().Records

	// Leave a wakeup behind, so that the next call processes the new changes.
	t.tr.feed(changes, at)
	clock.wakeBy(clock.now)
	return records
}

// Close stops the Trail's engine.
func (t Trail) Close() { t.tr.stopEngine() }

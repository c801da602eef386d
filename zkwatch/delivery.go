package zkwatch

import (
	"slices"
	"sync"
)

// A delivery passes a Mirror's changes to a possibly slow receiver without blocking the sender.
// Changes collect in a list, which run hands over whenever the receiver is ready. If the receiver
// falls behind, it gets only the latest change for each path.
type delivery struct {
	out     chan []Change
	stop    <-chan struct{}
	wake    chan struct{} // signals run that there are pending changes
	recycle bool          // see MirrorOptions.Recycle

	mu      sync.Mutex // guards the fields below
	pending []Change   // oldest first; a superseded change is overwritten with the zero Change
	spare   []Change   // an empty slice whose memory the next pending list reuses

	indexByPath map[string]int // the position of each path's latest change in pending[:indexed]
	indexed     int
	superseded  int // the number of zero Changes in pending
}

const (
	// minSupersededToCompact keeps add from compacting short lists, which isn't worth the time.
	minSupersededToCompact = 1024
	// maxRecycledChanges is the largest capacity of a recycled list. It is enough for the initial
	// read, and the list from a larger burst isn't worth its memory.
	maxRecycledChanges = 4 * maxWaitingChanges
)

func newDelivery(stop <-chan struct{}) *delivery {
	return &delivery{
		out:         make(chan []Change),
		stop:        stop,
		wake:        make(chan struct{}, 1),
		indexByPath: map[string]int{},
	}
}

// post queues a change, which supersedes any pending change to the same path.
func (d *delivery) post(change Change) { d.add(change, false) }

// add is like post. If isNew is true, the caller promises that the znode didn't exist before the change.
func (d *delivery) add(change Change, isNew bool) {
	d.mu.Lock()
	// Grow the list faster than append would, to avoid copying a long one many times.
	if len(d.pending) == cap(d.pending) {
		d.pending = slices.Grow(d.pending, 3*min(len(d.pending), maxWaitingChanges))
	}
	d.pending = append(d.pending, change)

	// As long as the list holds only new znodes, no change can supersede another, so the index
	// isn't needed yet. This spares the initial read the cost of building it.
	onlyNewZnodes := isNew && d.indexed == 0
	if !onlyNewZnodes {
		d.updateIndexLocked()
	}
	if d.superseded > minSupersededToCompact && d.superseded > len(d.pending)/2 {
		d.compactLocked()
	}
	d.mu.Unlock()

	select {
	case d.wake <- struct{}{}:
	default:
	}
}

// updateIndexLocked indexes the changes that aren't in the index yet, and zeroes the earlier changes
// that they supersede. The caller must hold d.mu.
func (d *delivery) updateIndexLocked() {
	for i := d.indexed; i < len(d.pending); i++ {
		change := &d.pending[i]
		if change.SyncStatus != NoSyncStatus {
			continue
		}
		if earlier, ok := d.indexByPath[change.Path]; ok {
			d.pending[earlier] = Change{}
			d.superseded++
		}
		d.indexByPath[change.Path] = i
	}
	d.indexed = len(d.pending)
}

// compactLocked removes the superseded changes from the list. The caller must hold d.mu.
func (d *delivery) compactLocked() {
	kept := d.pending[:0]
	for _, change := range d.pending {
		isSuperseded := change.SyncStatus == NoSyncStatus && change.Path == ""
		if isSuperseded {
			continue
		}
		if change.SyncStatus == NoSyncStatus {
			d.indexByPath[change.Path] = len(kept)
		}
		kept = append(kept, change)
	}
	clear(d.pending[len(kept):])

	d.pending = kept
	d.indexed = len(kept)
	d.superseded = 0
}

// waiting returns the length of the pending list. It excludes a list that run is already offering
// to the receiver.
func (d *delivery) waiting() int {
	d.mu.Lock()
	defer d.mu.Unlock()
	return len(d.pending)
}

// take removes and returns the pending changes, or returns nil if there are none.
func (d *delivery) take() []Change {
	d.mu.Lock()
	defer d.mu.Unlock()

	if d.superseded > 0 {
		d.compactLocked()
	}
	changes := d.pending
	if len(changes) == 0 {
		return nil
	}

	d.pending = d.spare
	d.spare = nil
	d.indexed = 0
	clear(d.indexByPath)
	return changes
}

// run sends lists of changes to d.out until d.stop is closed. It then closes d.out.
func (d *delivery) run() {
	defer close(d.out)

	var recyclable []Change // the list that the receiver holds, if it is to be reused afterward
	for {
		select {
		case <-d.wake:
		case <-d.stop:
			return
		}
		changes := d.take()
		if len(changes) == 0 {
			continue
		}

		select {
		case d.out <- changes:
		case <-d.stop:
			return
		}

		// The receiver has taken a new list, so it has finished with the previous one.
		d.setSpare(recyclable)
		recyclable = nil
		if d.recycle && cap(changes) <= maxRecycledChanges {
			recyclable = changes
		}
	}
}

// setSpare clears a list and keeps its memory for a later one. The list may be nil.
func (d *delivery) setSpare(list []Change) {
	clear(list)
	d.mu.Lock()
	defer d.mu.Unlock()
	d.spare = list[:0]
}

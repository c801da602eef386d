package zkwatch

import (
	"slices"
	"sync"
)

// A delivery passes changes to a possibly slow receiver without blocking the sender. If the
// receiver falls behind, it gets only the latest change for each path.
type delivery struct {
	out     chan []Change
	stop    <-chan struct{}
	recycle bool // see MirrorOptions

	mu          sync.Mutex
	pending     []Change
	spare       []Change       // empty, for the next list
	indexByPath map[string]int // index in list of a path's change
	indexed     int            // how many changes in list are in at
	superseded  int            // how many changes in list were replaced
	wake        chan struct{}
}

func newDelivery(stop <-chan struct{}) *delivery {
	return &delivery{out: make(chan []Change), stop: stop, indexByPath: map[string]int{}, wake: make(chan struct{}, 1)}
}

func (d *delivery) post(ch Change) { d.add(ch, false) }

// add takes a change. isNew says that the znode did not exist before it. As long as only such changes
// wait, none can replace another, and the first copy is spared the index.
func (d *delivery) add(ch Change, isNew bool) {
	d.mu.Lock()
	if len(d.pending) == cap(d.pending) { // append would copy a long list many times
		d.pending = slices.Grow(d.pending, 3*min(len(d.pending), maxWaitingChanges))
	}
	d.pending = append(d.pending, ch)
	for ; d.indexed < len(d.pending) && (!isNew || d.indexed > 0); d.indexed++ {
		if x := &d.pending[d.indexed]; x.Mark == NoMark {
			if i, waits := d.indexByPath[x.Path]; waits {
				d.pending[i] = Change{}
				d.superseded++
			}
			d.indexByPath[x.Path] = d.indexed
		}
	}
	if d.superseded > 1024 && d.superseded > len(d.pending)/2 {
		d.compact()
	}
	d.mu.Unlock()
	select {
	case d.wake <- struct{}{}:
	default:
	}
}

// waiting counts the changes behind those that are on offer.
func (d *delivery) waiting() int {
	d.mu.Lock()
	defer d.mu.Unlock()
	return len(d.pending)
}

// compact removes the replaced changes.
func (d *delivery) compact() {
	kept := d.pending[:0]
	for _, ch := range d.pending {
		if ch.Mark == NoMark && ch.Path == "" {
			continue
		}
		if ch.Mark == NoMark {
			d.indexByPath[ch.Path] = len(kept)
		}
		kept = append(kept, ch)
	}
	clear(d.pending[len(kept):])
	d.pending, d.indexed, d.superseded = kept, len(kept), 0
}

func (d *delivery) take() []Change {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.superseded > 0 {
		d.compact()
	}
	list := d.pending
	if len(list) == 0 {
		return nil
	}
	d.pending, d.spare, d.indexed = d.spare, nil, 0
	clear(d.indexByPath)
	return list
}

func (d *delivery) run() {
	defer close(d.out)
	var last []Change // the receiver has it
	for {
		select {
		case <-d.wake:
		case <-d.stop:
			return
		}
		list := d.take()
		if len(list) == 0 {
			continue
		}
		select {
		case d.out <- list:
		case <-d.stop:
			return
		}
		d.reuse(last)
		if last = nil; d.recycle && cap(list) <= maxRecycledChanges {
			last = list
		}
	}
}

// longestSpare is enough for the first copy. The list of a larger burst is not worth its memory.
const maxRecycledChanges = 4 * maxWaitingChanges

// reuse keeps a list that the receiver is done with.
func (d *delivery) reuse(list []Change) {
	clear(list)
	d.mu.Lock()
	defer d.mu.Unlock()
	d.spare = list[:0]
}

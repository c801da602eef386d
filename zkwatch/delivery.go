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

	mu      sync.Mutex
	list    []Change
	spare   []Change       // empty, for the next list
	at      map[string]int // index in list of a path's change
	indexed int            // how many changes in list are in at
	gone    int            // how many changes in list were replaced
	bell    chan struct{}
}

func newDelivery(stop <-chan struct{}) *delivery {
	return &delivery{out: make(chan []Change), stop: stop, at: map[string]int{}, bell: make(chan struct{}, 1)}
}

func (d *delivery) post(ch Change) { d.add(ch, false) }

// add takes a change. isNew says that the znode did not exist before it. As long as only such changes
// wait, none can replace another, and the first copy is spared the index.
func (d *delivery) add(ch Change, isNew bool) {
	d.mu.Lock()
	if len(d.list) == cap(d.list) { // append would copy a long list many times
		d.list = slices.Grow(d.list, 3*min(len(d.list), maxWaiting))
	}
	d.list = append(d.list, ch)
	for ; d.indexed < len(d.list) && (!isNew || d.indexed > 0); d.indexed++ {
		if x := &d.list[d.indexed]; x.Mark == NoMark {
			if i, waits := d.at[x.Path]; waits {
				d.list[i] = Change{}
				d.gone++
			}
			d.at[x.Path] = d.indexed
		}
	}
	if d.gone > 1024 && d.gone > len(d.list)/2 {
		d.compact()
	}
	d.mu.Unlock()
	select {
	case d.bell <- struct{}{}:
	default:
	}
}

// waiting counts the changes behind those that are on offer.
func (d *delivery) waiting() int {
	d.mu.Lock()
	defer d.mu.Unlock()
	return len(d.list)
}

// compact removes the replaced changes.
func (d *delivery) compact() {
	kept := d.list[:0]
	for _, ch := range d.list {
		if ch.Mark == NoMark && ch.Path == "" {
			continue
		}
		if ch.Mark == NoMark {
			d.at[ch.Path] = len(kept)
		}
		kept = append(kept, ch)
	}
	clear(d.list[len(kept):])
	d.list, d.indexed, d.gone = kept, len(kept), 0
}

func (d *delivery) take() []Change {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.gone > 0 {
		d.compact()
	}
	list := d.list
	if len(list) == 0 {
		return nil
	}
	d.list, d.spare, d.indexed = d.spare, nil, 0
	clear(d.at)
	return list
}

func (d *delivery) run() {
	defer close(d.out)
	var last []Change // the receiver has it
	for {
		select {
		case <-d.bell:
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
		if last = nil; d.recycle && cap(list) <= longestSpare {
			last = list
		}
	}
}

// longestSpare is enough for the first copy. The list of a larger burst is not worth its memory.
const longestSpare = 4 * maxWaiting

// reuse keeps a list that the receiver is done with.
func (d *delivery) reuse(list []Change) {
	clear(list)
	d.mu.Lock()
	defer d.mu.Unlock()
	d.spare = list[:0]
}

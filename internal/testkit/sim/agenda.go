package sim

import "time"

// An agenda is a queue of scheduled actions, ordered by virtual time. Actions scheduled for the
// same time run in the order they were added.
type agenda struct {
	heap    []scheduledAction // a binary min-heap: the children of index i are at 2i+1 and 2i+2
	lastSeq uint64
}

type scheduledAction struct {
	at  time.Duration
	seq uint64 // orders actions that have the same time
	do  func()
}

func (a *agenda) add(at time.Duration, do func()) {
	a.lastSeq++
	a.heap = append(a.heap, scheduledAction{at: at, seq: a.lastSeq, do: do})
	a.siftUp(len(a.heap) - 1)
}

// pop removes and returns the earliest action. It returns false if there is none.
func (a *agenda) pop() (scheduledAction, bool) {
	if len(a.heap) == 0 {
		return scheduledAction{}, false
	}
	earliest := a.heap[0]

	last := len(a.heap) - 1
	a.heap[0] = a.heap[last]
	a.heap[last] = scheduledAction{} // lets the closure be garbage collected
	a.heap = a.heap[:last]
	a.siftDown(0)
	return earliest, true
}

func (a *agenda) siftUp(i int) {
	for i > 0 {
		parent := (i - 1) / 2
		if !a.before(i, parent) {
			return
		}
		a.heap[i], a.heap[parent] = a.heap[parent], a.heap[i]
		i = parent
	}
}

func (a *agenda) siftDown(i int) {
	for {
		earliest := i
		for _, child := range [2]int{2*i + 1, 2*i + 2} {
			if child < len(a.heap) && a.before(child, earliest) {
				earliest = child
			}
		}
		if earliest == i {
			return
		}
		a.heap[i], a.heap[earliest] = a.heap[earliest], a.heap[i]
		i = earliest
	}
}

func (a *agenda) before(i, j int) bool {
	x, y := &a.heap[i], &a.heap[j]
	if x.at != y.at {
		return x.at < y.at
	}
	return x.seq < y.seq
}

package broker

import (
	"container/heap"
	"net"
	"time"
)

// A Clock provides the time and timers for a cluster. It is normally a clock.Clock, but tests can
// substitute one that they advance manually.
type Clock interface {
	Now() time.Time
	// AfterFunc calls ring once, d from now, on any goroutine but never inside
	// AfterFunc itself. The function it returns takes the call back; it is false if
	// it came too late.
	AfterFunc(d time.Duration, ring func()) (stop func() bool)
	Work() (done func())
	Conn(net.Conn) net.Conn
}

// An taskQueue holds the actions that a cluster's brokers have scheduled, ordered by time and then by
// insertion. A single timer serves the whole agenda.
type taskQueue struct {
	tasks []task
	seq   uint64
}

type task struct {
	at  time.Time
	seq uint64
	do  func()
}

func (a *taskQueue) Len() int { return len(a.tasks) }
func (a *taskQueue) Less(i, j int) bool {
	if c := a.tasks[i].at.Compare(a.tasks[j].at); c != 0 {
		return c < 0
	}
	return a.tasks[i].seq < a.tasks[j].seq
}
func (a *taskQueue) Swap(i, j int) { a.tasks[i], a.tasks[j] = a.tasks[j], a.tasks[i] }
func (a *taskQueue) Push(x any)    { a.tasks = append(a.tasks, x.(task)) }
func (a *taskQueue) Pop() any {
	last := a.tasks[len(a.tasks)-1]
	a.tasks[len(a.tasks)-1] = task{}
	a.tasks = a.tasks[:len(a.tasks)-1]
	return last
}

// add enters do at a time.
func (a *taskQueue) add(at time.Time, do func()) {
	a.seq++
	heap.Push(a, task{at: at, seq: a.seq, do: do})
}

// nextTime is the time of the first entry; false when there is none.
func (a *taskQueue) nextTime() (time.Time, bool) {
	if len(a.tasks) == 0 {
		return time.Time{}, false
	}
	return a.tasks[0].at, true
}

// popDue takes out the first entry if its time has come.
func (a *taskQueue) popDue(now time.Time) (func(), bool) {
	if at, ok := a.nextTime(); !ok || at.After(now) {
		return nil, false
	}
	return heap.Pop(a).(task).do, true
}

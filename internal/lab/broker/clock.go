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

	// AfterFunc calls f once after d, on any goroutine but never from within AfterFunc itself. The
	// stop function cancels the call, and returns false if it is too late for that.
	AfterFunc(d time.Duration, f func()) (stop func() bool)

	// Work pauses the clock until done is called, so that a slow machine doesn't cause timeouts. The
	// clock may resume if the work appears to be stuck. It must be safe to call done more than once.
	Work() (done func())

	// Conn wraps a connection so that its deadlines are measured on this clock.
	Conn(net.Conn) net.Conn
}

// A taskTimer is a cluster's only timer, which is set for the earliest of its tasks.
type taskTimer struct {
	at   time.Time
	stop func() bool // nil if the timer is not set
}

// resetTimer sets the cluster's timer for the earliest task, or stops it if there is none. The
// caller must hold the lock.
func (c *Cluster) resetTimer() {
	at, hasTask := c.tasks.nextTime()
	needed := hasTask && !c.closed

	if c.timer.stop != nil {
		if needed && at.Equal(c.timer.at) {
			return
		}
		c.timer.stop()
		c.timer.stop = nil
	}
	if needed {
		c.timer.at = at
		c.timer.stop = c.clock.AfterFunc(at.Sub(c.clock.Now()), c.runDueTasks)
	}
}

// runDueTasks is called when the cluster's timer fires.
func (c *Cluster) runDueTasks() {
	c.update(func() {
		c.timer.stop = nil
		if c.closed {
			return
		}

		now := c.clock.Now()
		for {
			run, ok := c.tasks.popDue(now)
			if !ok {
				return
			}
			run()
		}
	})
}

// A taskQueue is a heap of the tasks that a cluster's brokers have scheduled, ordered by time and
// then by insertion.
type taskQueue struct {
	tasks   []task
	lastSeq uint64
}

type task struct {
	at  time.Time
	seq uint64 // orders tasks that have the same time
	run func()
}

func (q *taskQueue) add(at time.Time, run func()) {
	q.lastSeq++
	heap.Push(q, task{at: at, seq: q.lastSeq, run: run})
}

// nextTime returns the time of the earliest task, and reports whether there is one.
func (q *taskQueue) nextTime() (time.Time, bool) {
	if len(q.tasks) == 0 {
		return time.Time{}, false
	}
	return q.tasks[0].at, true
}

// popDue removes and returns the earliest task if it is due.
func (q *taskQueue) popDue(now time.Time) (run func(), ok bool) {
	if at, ok := q.nextTime(); !ok || at.After(now) {
		return nil, false
	}
	return heap.Pop(q).(task).run, true
}

// The remaining methods implement heap.Interface.

func (q *taskQueue) Len() int      { return len(q.tasks) }
func (q *taskQueue) Swap(i, j int) { q.tasks[i], q.tasks[j] = q.tasks[j], q.tasks[i] }
func (q *taskQueue) Push(x any)    { q.tasks = append(q.tasks, x.(task)) }

func (q *taskQueue) Less(i, j int) bool {
	if c := q.tasks[i].at.Compare(q.tasks[j].at); c != 0 {
		return c < 0
	}
	return q.tasks[i].seq < q.tasks[j].seq
}

func (q *taskQueue) Pop() any {
	last := len(q.tasks) - 1
	t := q.tasks[last]
	q.tasks[last] = task{}
	q.tasks = q.tasks[:last]
	return t
}

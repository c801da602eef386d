package state

import (
	"math"
	"slices"
	"time"
)

// A task that has waited long may only be standing in a long queue. To recognize that, kstate keeps
// track of which tasks the controller has recently served, meaning finished or advanced.

// queueFront estimates how far the controller has advanced through its queue. It finds the oldest
// task that made progress within the last StuckAfter. The result is the time at which that task
// became ready, by kstate's clock, or math.MaxInt64 if no task qualifies.
func (b *Backlog) queueFront(t *Timing) int64 {
	front := int64(math.MaxInt64)

	// t.Served covers the progress that left no timestamp, including tasks that are finished.
	for _, served := range t.Served {
		if t.isYoungerThan(served.At, t.StuckAfter) {
			front = min(front, t.toLocalTime(served.Ready))
		}
	}
	for i := range b.tasks {
		task := &b.tasks[i]
		if t.isYoungerThan(t.toLocalTime(task.advancedAt), t.StuckAfter) {
			front = min(front, t.toLocalTime(task.readyAt))
		}
	}
	return front
}

// queueAdvancesToward reports whether the controller is still working toward a task that became ready
// at readyAt. It is, unless the front of its queue (see queueFront) has moved on to much newer work.
func (t *Timing) queueAdvancesToward(readyAt, queueFront int64) bool {
	// The controller handles requests from about the same time in any order, and likewise all very old ones.
	aboutSameTime := readyAt + t.StuckAfter.Milliseconds()
	veryOld := t.Now - t.overdueAfter().Milliseconds()
	return queueFront <= max(aboutSameTime, veryOld)
}

// servedSince reports whether any task in the earlier backlog has since finished or made progress. It also
// returns the time at which the oldest such task became ready, or 0 if no such time is known.
func (b *Backlog) servedSince(earlier *Backlog) (oldestReady int64, served bool) {
	for i := range earlier.tasks {
		old := &earlier.tasks[i]
		j, stillListed := b.index[old.TaskID]
		unchanged := stillListed && b.tasks[j].readyAt == old.readyAt && b.tasks[j].znodesLeft >= old.znodesLeft
		if old.momentary || unchanged {
			continue
		}

		served = true
		if oldestReady == 0 || (old.readyAt != 0 && old.readyAt < oldestReady) {
			oldestReady = old.readyAt
		}
	}
	return oldestReady, served
}

// recordServed records that the controller has just made progress on a task that became ready at the
// given time. It also discards the entries in t.Served that can no longer affect queueFront.
func (t *Timing) recordServed(ready int64) {
	if ready == 0 {
		return
	}

	kept := slices.DeleteFunc(slices.Clone(t.Served), func(served Served) bool {
		superseded := served.Ready >= ready
		expired := time.Duration(t.Now-served.At)*time.Millisecond >= t.StuckAfter
		return superseded || expired
	})
	t.Served = append(kept, Served{At: t.Now, Ready: ready})
}

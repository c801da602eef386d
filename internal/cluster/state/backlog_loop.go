package state

import "slices"

// Each new controller gets time for its work. If one after another fails within that time, every single
// read of the cluster shows a controller at work, and only a continuously updated cluster shows the loop.
// This file follows the pending work from one controller to the next.

// loopLength is how many controllers in a row must leave the same work undone to make a loop. A single
// failure is routine.
const loopLength = 2

// A ControllerLoop describes controllers that keep failing before they have done their work.
type ControllerLoop struct {
	Length int    // how many in a row have failed
	Last   int32  // the broker that failed last
	Undone TaskID // the work that all of them left
}

// ControllerLoop returns the loop that is under way, if any. It ends when a controller does that
// work, or stays for so long that it can be judged by itself.
func (b *Backlog) ControllerLoop() (loop ControllerLoop, found bool) {
	return b.loop, b.loop.Length >= loopLength
}

// HasInheritedWork reports whether a new controller is being given time for work that its predecessor
// may have left. Without an earlier read, that may be part of a loop.
func (b *Backlog) HasInheritedWork() bool {
	predatesElection := func(task Task) bool {
		return task.Status == InProgress && isControllersTurn(&task) && 0 < task.readyAt && task.readyAt < b.electedAt
	}
	return b.patience == ForTakeover || (b.term.isNew && slices.ContainsFunc(b.tasks, predatesElection))
}

// A term is what kstate last saw of a controller. It is immutable.
type term struct {
	czxid       int64 // of its /controller
	broker      int32
	predecessor int32
	isNew       bool

	pending []pendingWork
}

// pendingWork is work that a controller has yet to do.
type pendingWork struct {
	id     TaskID
	leftBy int // how many of its predecessors in a row have left that work undone
}

// successor returns the term that would follow if this one ended now.
func (t term) successor() term {
	next := term{predecessor: t.broker}
	for _, work := range t.pending {
		if !t.isNew {
			work.leftBy = 0 // a controller that has lasted starts the count again
		}
		work.leftBy++
		next.pending = append(next.pending, work)
	}
	return next
}

// longestLoop returns the work that the most predecessors have left undone, if they are enough for a loop.
func (t term) longestLoop() (loop ControllerLoop) {
	for _, work := range t.pending {
		if work.leftBy >= loopLength && work.leftBy > loop.Length {
			loop = ControllerLoop{Length: work.leftBy, Last: t.predecessor, Undone: work.id}
		}
	}
	return loop
}

// followTerm updates b.term and b.loop. The tasks must have their statuses, and b its patience.
func (b *Backlog) followTerm(t *Timing) {
	b.loop = ControllerLoop{}
	switch {
	case len(b.live) == 0:
		b.term = term{} // the cluster was stopped, which takes one controller after another with it
	case b.patience == ForVacancy:
		b.loop = b.term.successor().longestLoop()
	case b.wasListed():
		b.term = b.currentTerm(t)
		if b.term.isNew {
			b.loop = b.term.longestLoop()
		}
	}
}

// currentTerm returns the term of the active controller, given that b.term is what kstate saw last.
func (b *Backlog) currentTerm(t *Timing) term {
	before := b.term
	if b.controllerCzxid > before.czxid {
		before = before.successor()
	}
	leftBy := map[TaskID]int{}
	for _, work := range before.pending {
		leftBy[work.id] = work.leftBy
	}

	current := term{
		czxid:       b.controllerCzxid,
		broker:      b.controllerID,
		predecessor: before.predecessor,
		isNew:       b.isTakingOver(t) || t.isYoungerThan(t.toLocalTime(b.electedAt), t.StuckAfter+b.takeoverAllowance),
	}
	for _, id := range b.controllersWork() {
		current.pending = append(current.pending, pendingWork{id: id, leftBy: leftBy[id]})
	}
	return current
}

// controllersWork returns the work that a controller would leave undone by failing now.
func (b *Backlog) controllersWork() (ids []TaskID) {
	for _, task := range b.Tasks(InProgress, AgeUnknown, Neglected, Stuck) {
		if isControllersTurn(&task) {
			ids = append(ids, task.TaskID)
		}
	}

	// Before Kafka 2.3, a dead follower may stay in the ISR under a working controller.
	if b.deadFollower && b.patience != NoPatience {
		ids = append(ids, TaskID{Kind: ShrinkISRs})
	}
	return ids
}

// isControllersTurn reports whether task waits for the controller alone. Notifications don't count,
// because new ones keep arriving under the same TaskID.
func isControllersTurn(task *Task) bool {
	isNotification := task.Kind == ReadISRChanges || task.Kind == ReadLogDirEvents
	return !isNotification && !task.AwaitsBrokers && !task.obsolete
}

package progress

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"kstate/internal/util/text"
)

// A Unit is the singular name of the items that a task counts.
type Unit string

const (
	Nothing    Unit = "" // for work that only waits
	Bytes      Unit = "byte"
	Znodes     Unit = "znode"
	Partitions Unit = "partition"
	Topics     Unit = "topic"
	Records    Unit = "record"
	Brokers    Unit = "broker"
	Lines      Unit = "line"
	Steps      Unit = "step"
	Stages     Unit = "stage" // for work whose parts have no common unit
)

// A Status is a snapshot of a task's progress.
type Status struct {
	What  string // such as "reading the cluster"
	Unit  Unit
	Done  int
	Total int // 0 if unknown
}

// String formats the status for display, as in "reading the cluster: 1,000 of 200,000 znodes".
func (s Status) String() string {
	if s.Unit == Nothing {
		return s.What
	}
	return s.What + ": " + s.count()
}

func (s Status) count() string {
	const megabyte = 1_000_000
	switch {
	case s.Unit == Bytes && s.Total == 0:
		return fmt.Sprintf("%d MB", s.Done/megabyte)
	case s.Unit == Bytes:
		return fmt.Sprintf("%d of %d MB", s.Done/megabyte, (s.Total+megabyte-1)/megabyte)
	case s.Total == 0:
		return text.Plural(s.Done, string(s.Unit))
	}
	return fmt.Sprintf("%d of %s", s.Done, text.Plural(s.Total, string(s.Unit)))
}

// A Task tracks the progress of one piece of work. Its methods are safe for concurrent use and
// cheap enough to call often. They do nothing on a nil *Task.
type Task struct {
	board       *Board
	what        string // guarded by board.mu
	unit        Unit
	done, total atomic.Int64
}

// Begin starts a task on ctx's Board, or returns nil if ctx has none. If several tasks are running,
// the most recently started one is shown.
func Begin(ctx context.Context, what string, unit Unit) *Task {
	b, _ := ctx.Value(boardKey{}).(*Board)
	if b == nil {
		return nil
	}
	t := &Task{board: b, what: what, unit: unit}
	b.add(t)
	return t
}

// Set sets the number of completed units and the total. A total of 0 means unknown.
func (t *Task) Set(done, total int) {
	if t != nil {
		t.done.Store(int64(done))
		t.total.Store(int64(total))
	}
}

// Add increases the number of completed units by n.
func (t *Task) Add(n int) {
	if t != nil {
		t.done.Add(int64(n))
	}
}

// Rename changes the task's description.
func (t *Task) Rename(what string) {
	if t != nil {
		t.board.mu.Lock()
		defer t.board.mu.Unlock()
		t.what = what
	}
}

// End removes the task from its Board. It is safe to call more than once.
func (t *Task) End() {
	if t != nil {
		t.board.remove(t)
	}
}

// A Board tracks running tasks so that their progress can be displayed.
type Board struct {
	// Show, if set, is called several times a second while a task is running and for a moment
	// afterwards. It is then called once with busy set to false.
	Show func(s Status, busy bool)

	mu      sync.Mutex
	tasks   []*Task // the running tasks, oldest first
	showing bool    // a call to show is scheduled or running

	// These fields need no lock, because only show uses them and its calls don't overlap.
	last        Status // the last status of a running task
	repeatsLeft int    // how many more times to show last if no task is running
}

type boardKey struct{}

// With returns a context whose tasks are reported to b. If b is nil, they are not reported at all.
func With(ctx context.Context, b *Board) context.Context {
	return context.WithValue(ctx, boardKey{}, b)
}

// Current returns the status of the most recently started task that is still running. If there is
// none, busy is false.
func (b *Board) Current() (s Status, busy bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.current()
}

func (b *Board) current() (s Status, busy bool) {
	if len(b.tasks) == 0 {
		return s, false
	}
	t := b.tasks[len(b.tasks)-1]
	s = Status{What: t.what, Unit: t.unit, Done: int(t.done.Load()), Total: int(t.total.Load())}
	return s, true
}

const (
	showEvery = 200 * time.Millisecond
	// repeatsAfterEnd is how many more times a task is shown after it has ended, so that the display
	// doesn't flicker between two tasks.
	repeatsAfterEnd = 4
)

func (b *Board) add(t *Task) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.tasks = append(b.tasks, t)
	if b.Show != nil && !b.showing {
		b.showing = true
		time.AfterFunc(showEvery, b.show)
	}
}

func (b *Board) remove(t *Task) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.tasks = slices.DeleteFunc(b.tasks, func(other *Task) bool { return other == t })
}

// show calls b.Show and, unless the board has become idle, schedules its own next call. It doesn't
// hold the lock during b.Show, because a paused terminal would then block the work.
func (b *Board) show() {
	s, busy := b.Current()
	if busy {
		b.last = s
		b.repeatsLeft = repeatsAfterEnd
	} else if b.repeatsLeft > 0 {
		s = b.last
		busy = true
		b.repeatsLeft--
	}
	b.Show(s, busy)

	b.mu.Lock()
	defer b.mu.Unlock()
	b.showing = busy || len(b.tasks) > 0 // a task may have begun during b.Show
	if b.showing {
		time.AfterFunc(showEvery, b.show)
	}
}

package ui

import (
	"fmt"

	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/frame"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/words"
)

// This file draws the top of the detailed log: the event that the controller is handling, and those that
// are waiting in its queue.

const (
	// longQueue is the queue length above which the controller counts as falling behind.
	longQueue = 100

	// logQueueIndent is the column at which the text after the labels "event" and "queue" begins.
	logQueueIndent = len("queue   ")
)

// drawLogQueue draws the controller's current event and the start of its queue, and returns the area below them.
func drawLogQueue(a area, f *frame.Frame) area {
	maxEvents := a.H / 5 // leave most of the pane to the records

	eventRow := a.Take(1)
	x := eventRow.Put(0, 0, faint, "event   ")
	if f.Event != nil {
		drawLogQueueEvent(eventRow, x, strong, f.Event, f.Now)
	} else {
		eventRow.Put(x, 0, faint, "none")
	}

	lengthStyle := strong
	if f.QueueLen > longQueue {
		lengthStyle = warn
	}
	queueRow := a.Take(1)
	x = queueRow.Put(0, 0, faint, "queue   ")
	x = queueRow.Put(x, 0, lengthStyle, text.Itoa(f.QueueLen))

	if f.Past != nil {
		// In the past, the queue is kept to one row, so that the records don't jump as the cursor moves through time.
		for i := range f.Queue {
			x = queueRow.Put(x+canvas.Gap, 0, plain, f.Queue[i].Event.String())
		}
	} else {
		shown := min(len(f.Queue), maxEvents)
		for i := range shown {
			drawLogQueueEvent(a.Take(1), logQueueIndent, plain, &f.Queue[i], f.Now)
		}
		if more := f.QueueLen - shown; more > 0 {
			a.Take(1).Put(logQueueIndent, 0, faint, "and "+text.Itoa(more)+" more")
		}
	}

	a.Fill(0, 0, a.W, border, "╌")
	return a.Below(1)
}

// drawLogQueueEvent draws an event from column x on, followed by its origin, as in "#12, queued 3s ago".
func drawLogQueueEvent(row area, x int, st style, e *model.QueuedEvent, now int64) {
	origin := fmt.Sprintf("#%d, queued %s ago", e.Seq, words.Duration(now-e.EnqueuedAt))
	if e.Cause != "" {
		origin += ", by " + e.Cause
	}

	x = row.Put(x, 0, st, e.Event.String())
	row.Put(x+1, 0, faint, origin)
}

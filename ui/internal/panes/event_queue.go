package panes

import (
	"slices"
	"strings"

	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/frame"
	"kstate/ui/internal/canvas"
)

// DrawEventQueue draws the controller's running event and its queued events, using Kafka's event names.
// Each gets one line, which also counts the events of the same name that follow it.
func DrawEventQueue(a area, f *frame.Frame) {
	const title = "Event queue"
	if f.Mode.Observes() { // kstate only observes the controller
		a.Title(title, false, "").Put(canvas.Margin, 0, faint, "only the controller can see it")
		return
	}
	a = a.Title(title, false, text.Itoa(f.QueueLen)+" waiting")

	const indent = "   "
	width := a.W - len(indent)
	if f.Event == nil {
		a.Take(1).Put(0, 0, faint, indent+"no event is running")
	} else {
		running := eventRun{*f.Event}
		a.Take(1).PutLine(0, line{{nextEdge, " ► "}, {strong, running.text(width)}})
	}

	unlisted := f.QueueLen
	for _, run := range runsOf(f.Queue) {
		needsRowForRest := unlisted > len(run)
		if a.H == 0 || (a.H == 1 && needsRowForRest) {
			break
		}
		a.Take(1).Put(0, 0, plain, indent+run.text(width))
		unlisted -= len(run)
	}
	if unlisted > 0 {
		a.Put(0, 0, faint, indent+"and "+text.Itoa(unlisted)+" more")
	}
}

// An eventRun is a series of queued events with the same name.
type eventRun []model.QueuedEvent

func runsOf(queue []model.QueuedEvent) []eventRun {
	var runs []eventRun
	for len(queue) > 0 {
		name := eventName(queue[0])
		length := slices.IndexFunc(queue, func(e model.QueuedEvent) bool { return eventName(e) != name })
		if length < 0 {
			length = len(queue)
		}

		runs = append(runs, queue[:length])
		queue = queue[length:]
	}
	return runs
}

// text describes the run in w columns. A single event keeps its arguments if they fit.
func (r eventRun) text(w int) string {
	if len(r) > 1 {
		count := " x" + text.Itoa(len(r))
		return canvas.CutRight(eventName(r[0]), w-len(count)) + count
	}

	if full := r[0].Event.String(); canvas.Width(full) <= w {
		return full
	}
	return eventName(r[0])
}

// eventName returns the name of an event without its arguments.
func eventName(e model.QueuedEvent) string {
	name, _, _ := strings.Cut(e.Event.String(), "(")
	return name
}

package panes

import (
	"kstate/model"
	"kstate/ui/internal/canvas"
)

// DrawEventQueue draws the controller's running event and its queued events, using Kafka's event names.
func DrawEventQueue(a area, f *model.Frame) {
	const title = "Event queue"
	if f.Mode.Beside() { // kstate only observes the controller
		a.Title(title, false, "").Put(canvas.Margin, 0, faint, "only the controller can see it")
		return
	}
	a = a.Title(title, false, itoa(f.QueueLen)+" waiting")

	lines := []line{{{faint, "   no event is running"}}}
	if f.Event != nil {
		lines = listEntryLines(f.Event.Event.String(), true, a.W)
	}
	for _, queued := range f.Queue[:min(len(f.Queue), a.H)] {
		lines = append(lines, listEntryLines(queued.Event.String(), false, a.W)...)
	}
	a.PutLines(lines)
}

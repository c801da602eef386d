package ui

import (
	"fmt"
	"time"

	"kstate/internal/query"
	"kstate/model"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/dump"
	"kstate/ui/internal/words"
)

// recordList is the detailed view of the log, which shows every record and the event queue. The
// cursor follows the newest record until the operator moves it back.
type recordList struct {
	filteredList[int, recordRow]
	x    int // columns scrolled to the right
	zone *time.Location

	outcomes map[*model.Result]string // what went wrong in the records shown
}

type recordRow = query.Record

var recordRows = &rowKind[int, recordRow]{
	noun:   "line",
	fields: query.Records,
	source: func(f *model.Frame) rowSource[int] { return numbers{f.History.First, f.History.End()} },
	row:    func(f *model.Frame, n int) recordRow { return query.RecordAt(&f.History, n) },
	bad:    recordRow.Bad,
}

func (h *recordList) keys() []binding {
	return []binding{
		{Binding: bind("entry", "enter"), does: "show the entry in full", footer: viewing, disabled: noRecord, run: open(newRecordDetail)},
		followKey(&h.list), scrollLeft, scrollRight,
	}
}

func followKey(l *list[int]) binding {
	return binding{Binding: bind("follow", "end", "G"), does: "go to the end and follow", footer: viewing,
		idle: func(*dashboard) bool { return !l.moved }, run: move(canvas.MoveEnd)}
}

func noRecord(d *dashboard) string {
	if d.view.(searchable).cells(d.frame) == nil {
		return "this list is empty"
	}
	return ""
}

func (h *recordList) chosen(*model.Frame) model.Subject { return model.Subject{} }

func (h *recordList) move(f *model.Frame, m canvas.Movement) {
	switch m {
	case canvas.MoveLeft:
		h.x = max(0, h.x-canvas.SideStep)
		return
	case canvas.MoveRight:
		h.x += canvas.SideStep
		return
	case canvas.MoveHome, canvas.MoveEnd:
		h.x = 0
	}
	h.filteredList.move(f, m)
}

// draw shows the current event and the queue, then the records.
func (h *recordList) draw(a area, f *model.Frame, focused bool) {
	s, of := h.shown(f)
	h.settle(s)
	info := h.info(f.History.End())
	if f.History.First > 0 {
		info += ", the first " + itoa(f.History.First) + " dropped"
	}
	a = a.Pane("Entries", focused, info+h.scrolledBack())
	known := !f.Mode.Beside() || f.Event != nil || f.QueueLen > 0 // the queue of another controller is unknown
	if a.H >= 8 && known && h.scope == nil {
		a = h.drawQueue(a, f)
	}
	if h.x > 0 {
		longest := 0
		for _, n := range h.rows(s, a.H) {
			r := h.kind.row(of, n)
			longest = max(longest, canvas.Width(dump.RecordLine(r.Record).Text)+1+canvas.Width(h.outcome(r.Result)))
		}
		h.x = max(0, min(h.x, longest-(a.W-recordMargin)))
	}
	h.drawRows(a, s, focused, func(y, n int) { h.drawRecord(a, y, h.kind.row(of, n).Record, h.x, ahead(f, n)) })
	h.drawEmpty(a, "nothing has happened yet")
}

// longQueue is the number of events above which the controller is behind.
const longQueue = 100

// drawQueue shows the current event and the first ones in the queue, and returns the
// area below.
func (h *recordList) drawQueue(a area, f *model.Frame) area {
	x := a.Put(0, 0, faint, "event   ")
	if e := f.Event; e != nil {
		x = a.Put(x, 0, strong, e.Event.String())
		a.Put(x+1, 0, faint, eventOrigin(e, f.Now))
	} else {
		a.Put(x, 0, faint, "none")
	}
	x = a.Put(0, 1, faint, "queue   ")
	st := strong
	if f.QueueLen > longQueue {
		st = warn
	}
	a.Put(x, 1, st, itoa(f.QueueLen))
	y := 2
	shown := a.H / 5
	if f.Past != nil { // the records must not jump while the cursor moves through time
		return h.drawPastQueue(a, x, f)
	}
	for i := range f.Queue {
		if i == shown {
			break
		}
		e := &f.Queue[i]
		x := a.Put(8, y, plain, e.Event.String())
		a.Put(x+1, y, faint, eventOrigin(e, f.Now))
		y++
	}
	if more := f.QueueLen - (y - 2); more > 0 {
		a.Put(8, y, faint, "and "+itoa(more)+" more")
		y++
	}
	a.Fill(0, y, a.W, border, "╌")
	return a.Below(y + 1)
}

func (h *recordList) drawPastQueue(a area, x int, f *model.Frame) area {
	x += len(itoa(f.QueueLen))
	for i := range f.Queue {
		x = a.Put(x+2, 1, plain, f.Queue[i].Event.String())
	}
	a.Fill(0, 2, a.W, border, "╌")
	return a.Below(3)
}

func eventOrigin(e *model.QueuedEvent, now int64) string {
	s := fmt.Sprintf("#%d, queued %s ago", e.Seq, words.Duration(now-e.EnqueuedAt))
	if e.Cause != "" {
		s += ", by " + e.Cause
	}
	return s
}

// recordMargin is the width of the time, the position and the mark before a record.
const recordMargin = 23

func (h *recordList) drawRecord(a area, y int, r *model.Record, scrolled int, ahead bool) {
	var clock [16]byte
	x := a.Put(0, y, faint, string(time.UnixMilli(r.At).In(h.zone).AppendFormat(clock[:0], "15:04:05.000")))
	mark := "»"
	if r.Step != nil {
		mark = stepMark(r)
	}
	l := dump.RecordLine(r)
	if r.Inferred {
		mark = "~"
	}
	if ahead {
		l.Style = faint
	}
	x = putNumber(a, x+1, y, 7, faint, r.Position)
	x = a.Put(x+1, y, faint, mark)
	rest := a.Sub(x+1, y, a.W-x-1, 1)
	x = rest.Put(0, 0, l.Style, canvas.CutLeft(l.Text, scrolled))
	if s := h.outcome(r.Result); s != "" {
		rest.Put(x+1, 0, outcomeStyle(r), s)
	}
}

// stepMark puts a bracket around the steps of one event.
func stepMark(r *model.Record) string {
	switch r.Step.(type) {
	case *model.Begin:
		return "┌"
	case *model.End:
		return "└"
	}
	if r.EventSeq > 0 {
		return "│"
	}
	return "·"
}

// putNumber writes a number into w columns, to the right. A long one takes more.
func putNumber(a area, x, y, w int, st style, n uint64) int {
	s := itoa(n)
	return a.Put(max(x, x+w-len(s)), y, st, s)
}

const outcomesKept = 512

// outcome says what went wrong in a call. It is remembered, because a call can have
// very many operations.
func (h *recordList) outcome(r *model.Result) string {
	if r == nil {
		return ""
	}
	s, ok := h.outcomes[r]
	if !ok {
		if h.outcomes == nil || len(h.outcomes) >= outcomesKept {
			h.outcomes = map[*model.Result]string{}
		}
		s = r.Failure()
		h.outcomes[r] = s
	}
	return s
}

// outcomeStyle does not warn if a read found no znode: that is normal.
func outcomeStyle(r *model.Record) style {
	if c, ok := r.Step.(*model.Call); ok && !c.Writes() {
		return faint
	}
	return warn
}

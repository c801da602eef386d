package ui

import (
	"cmp"
	"fmt"
	"math"

	"kstate/internal/query"
	"kstate/model"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/words"
)

// requests is the view that shows the controller's outgoing requests. It lists each broker's queue,
// as well as the batch that the controller is currently building.
type requests struct{ filteredList[int, requestRow] }

// A requestRow is one row of the requests view. It shows a broker's queue, a batch entry or a heading.
type requestRow struct {
	channel *model.Channel
	entry   *model.BatchEntry
	heading span
	bad     bool
}

func (r requestRow) broker() int {
	switch {
	case r.channel != nil:
		return int(r.channel.Broker)
	case r.entry != nil:
		return int(r.entry.Broker)
	}
	return -1
}

func (r requestRow) text() string {
	switch {
	case r.channel != nil:
		return "broker " + itoa(r.channel.Broker) + " " + r.channel.Head
	case r.entry != nil:
		return r.entry.Kind.String() + " " + r.entry.Text
	}
	return r.heading.Text
}

var requestRows = &rowKind[int, requestRow]{
	noun: "broker",
	fields: query.Fields[requestRow]{
		{Name: "text", About: "the request", Text: requestRow.text},
		{Name: "bad", About: "the broker is disconnected or not responding", Flag: func(r requestRow) bool { return r.bad }},
		{Name: "broker", About: "the recipient, or -1 for all brokers", Number: requestRow.broker},
		{Name: "queued", About: "number of queued requests", Number: func(r requestRow) int { return cmp.Or(r.channel, &model.Channel{}).Depth }},
		{Name: "sent", About: "number of requests sent", Number: func(r requestRow) int { return int(cmp.Or(r.channel, &model.Channel{}).Sent) }},
	},
	source: func(f *model.Frame) rowSource[int] {
		return numbers{0, len(f.Channels) + 1 + len(cmp.Or(f.Open, &model.OpenRequests{}).Entries)}
	},
	row:      requestAt,
	columns:  []gridColumn[requestRow]{{"BROKER", "broker", nil}, {"QUEUED", "queued", nil}, {"SENT", "sent", nil}},
	unsorted: func(r requestRow) bool { return r.channel == nil },
	bad:      func(r requestRow) bool { return r.bad },
	heading:  func(r requestRow) bool { return r.heading.Text != "" },
}

func requestAt(f *model.Frame, i int) requestRow {
	switch n := len(f.Channels); {
	case i < n:
		c := &f.Channels[i]
		return requestRow{channel: c, bad: !c.Connected || c.Silent(f.Now) > 0}
	case i > n:
		return requestRow{entry: &f.Open.Entries[i-n-1]}
	case f.Open == nil:
		return requestRow{heading: span{faint, "no open request batch"}}
	case f.Open.Total == model.NotKept:
		return requestRow{heading: span{faint, "the open request batch was not recorded for this moment"}}
	}
	text := fmt.Sprintf("request batch for %s: %d entries", f.Open.Machine, f.Open.Total)
	if n := len(f.Open.Entries); n < f.Open.Total {
		text += ", the first " + itoa(n)
	}
	return requestRow{heading: span{strong, text}}
}

func (r *requests) keys() []binding { return nil }

func (r *requests) chosen(f *model.Frame) model.Subject {
	if row, ok := r.current(f); ok && row.broker() >= 0 {
		return words.BrokerSubject(int32(row.broker()))
	}
	return model.Subject{}
}

var channelTable = canvas.Table{{Title: "BROKER", Width: 6, Right: true}, {Title: "LINK", Width: 4}, {Title: "QUEUED", Width: 6, Right: true},
	{Title: "AGE", Width: 6, Right: true}, {Title: "SENT", Width: 7, Right: true}, {Title: "FIRST IN QUEUE", Width: math.MaxInt16}}

func (r *requests) draw(a area, f *model.Frame, focused bool) {
	s, f := r.shown(f)
	queued := 0
	for i := range f.Channels {
		queued += f.Channels[i].Depth
	}
	a = channelTable.Header(a.Pane("Requests", focused, itoa(queued)+" queued to "+r.info(len(f.Channels))))
	r.drawRows(a, s, focused, func(y, i int) {
		switch row, a := requestAt(f, i), a.Sub(0, y, a.W, 1); {
		case row.channel != nil:
			drawChannel(a, row.channel, f.Now)
		case row.entry != nil:
			drawBatchEntry(a, row.entry)
		default:
			a.PutLine(0, line{row.heading})
		}
	})
}

func drawBatchEntry(a area, e *model.BatchEntry) {
	to := "all brokers"
	if e.Broker >= 0 {
		to = "broker " + itoa(e.Broker)
	}
	x := a.Put(1, 0, faint, to)
	x = a.Put(max(x+1, 14), 0, plain, e.Kind.String())
	a.Put(max(x+1, 29), 0, plain, e.Text)
}

func drawChannel(a area, c *model.Channel, now int64) {
	st, link, age := plain, "up", "-"
	if !c.Connected {
		st, link = bad, "down"
	}
	if c.Depth > 0 && c.HeadSince > 0 {
		age = words.Duration(now - c.HeadSince)
	}
	channelTable.Row(a, 0, st, itoa(c.Broker), link, itoa(c.Depth), age, itoa(c.Sent), c.Head)
}

// cells is the request: the columns are only for sorting.
func (r *requests) cells(f *model.Frame) []string {
	if row, ok := r.current(f); ok {
		return []string{row.text()}
	}
	return nil
}

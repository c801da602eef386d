package ui

import (
	"cmp"
	"strings"

	"kstate/internal/query"
	"kstate/model"
)

// brokerList is the view of brokers.
type brokerList struct{ finder[int32, *brokerRow] }

type brokerRow = model.BrokerStatus

var brokerRows = &rowKind[int32, *brokerRow]{
	noun: "broker",
	fields: query.Fields[*brokerRow]{
		{Name: "text", About: "its id, state and endpoints", Text: func(b *brokerRow) string { return itoa(b.ID) + " " + brokerState(b) + " " + endpoints(b) }},
		{Name: "down", About: "it is not running", Flag: func(b *brokerRow) bool { return brokerStyle(b.State) == bad }},
		{Name: "broker", About: "its id", Number: func(b *brokerRow) int { return int(b.ID) }},
		{Name: "state", About: "live, shutting-down or dead; in the lab, killed and then down", Text: brokerState},
		{Name: "epoch", About: "its broker epoch", Number: func(b *brokerRow) int { return int(b.Epoch) }},
		{Name: "leads", About: "how many partitions it leads", Number: func(b *brokerRow) int { return b.Leads }},
		{Name: "replicas", About: "how many replicas it has", Number: func(b *brokerRow) int { return b.Replicas }},
		{Name: "endpoints", About: "its addresses", Text: endpoints},
	},
	columns: []gridColumn[*brokerRow]{{"BROKER", "broker", nil}, {"STATE", "state", nil},
		{"EPOCH", "epoch", func(b *brokerRow) string { return numberIf(b.Epoch != 0, b.Epoch) }},
		{"LEADS", "leads", nil}, {"REPLICAS", "replicas", nil}, {"ENDPOINTS", "endpoints", nil}},
	source: func(f *model.Frame) rowSource[int32] {
		ids := make([]int32, len(f.Brokers))
		for i := range ids {
			ids[i] = f.Brokers[i].ID
		}
		return few[int32]{ids, cmp.Compare[int32]}
	},
	row: brokerOf,
	bad: func(b *brokerRow) bool { return b.State != model.BrokerLive || b.Behavior != "" },
}

func brokerState(b *brokerRow) string {
	return strings.TrimSuffix(string(b.State)+", "+b.Behavior, ", ")
}

func endpoints(b *brokerRow) string { return strings.Join(b.Endpoints, " ") }

func (l *brokerList) keys() []binding { return nil }

func (l *brokerList) chosen(f *model.Frame) model.Subject {
	if b, ok := l.current(f); ok {
		return model.Subject{Kind: model.BrokerSubject, Broker: b.ID}
	}
	return model.Subject{}
}

func (l *brokerList) draw(a area, f *model.Frame, focused bool) {
	l.drawGrid(a, f, focused, "Brokers", len(f.Brokers), func(b *brokerRow, _ []string) style { return brokerStyle(b.State) })
}

// brokerOf finds a broker by its id. It is nil if there is none.
func brokerOf(f *model.Frame, id int32) *model.BrokerStatus {
	for i := range f.Brokers {
		if f.Brokers[i].ID == id {
			return &f.Brokers[i]
		}
	}
	return nil
}

func brokerStyle(state model.BrokerState) style {
	switch state {
	case model.BrokerLive:
		return plain
	case model.BrokerUnknown:
		return faint
	case model.BrokerShuttingDown, model.BrokerRunning:
		return warn
	}
	return bad
}

package ui

import (
	"cmp"
	"slices"
	"strings"

	"kstate/internal/query"
	"kstate/model"
	"kstate/ui/internal/words"
)

// brokerList is the view of brokers.
type brokerList struct{ finder[int32, *brokerRow] }

var brokerRows = &rowKind[int32, *brokerRow]{
	noun: "broker",
	fields: query.Fields[*brokerRow]{
		{Name: "text", About: "its id, state and endpoints", Text: func(b *brokerRow) string { return itoa(b.ID) + " " + brokerState(b.BrokerStatus) + " " + endpoints(b) }},
		{Name: "down", About: "it is not running", Flag: func(b *brokerRow) bool { return brokerStyle(b.State) == bad }},
		{Name: "broker", About: "its id", Number: func(b *brokerRow) int { return int(b.ID) }},
		{Name: "state", About: "up, drained, shutting down or down; in the lab also killed", Text: (*brokerRow).state},
		{Name: "rack", About: "its rack; - if it has none, or that is not known", Text: func(b *brokerRow) string { return cmp.Or(b.rack, words.NotKnown) }},
		{Name: "epoch", About: "its broker epoch", Number: func(b *brokerRow) int { return int(b.Epoch) }},
		{Name: "leads", About: "how many partitions it leads", Number: func(b *brokerRow) int { return b.Leads }},
		{Name: "replicas", About: "how many replicas it has", Number: func(b *brokerRow) int { return b.Replicas }},
		{Name: "answers", About: "yes, stale, silent, unreachable, ...; - if it was not asked", Text: func(b *brokerRow) string { return cmp.Or(b.said.Answers, words.NotKnown) }},
		{Name: "disks", About: "how full each log directory's disk is, or failed", Text: disks},
		{Name: "endpoints", About: "its addresses; of one that is down, the last ones", Text: endpoints},
	},
	columns: []gridColumn[*brokerRow]{{"BROKER", "broker", nil}, {"STATE", "state", (*brokerRow).stateAndRole},
		{"RACK", "rack", nil}, {"LEADS", "leads", nil}, {"REPLICAS", "replicas", nil}, {"ANSWERS", "answers", nil}, {"DISKS", "disks", nil}, {"ENDPOINTS", "endpoints", nil}},
	optional: []string{"rack", "answers", "disks"},
	spare:    []string{"replicas"},
	source:   brokersAfter(nil),
	rank: func(k *rowKind[int32, *brokerRow], f *model.Frame, by *model.Services) {
		failed := map[int32]bool{}
		for i := range f.Brokers {
			failed[f.Brokers[i].ID] = by != nil && newBrokerRow(f, &f.Brokers[i]).style() == bad
		}
		k.source = brokersAfter(failed)
	},
	row: brokerRowOf,
	bad: (*brokerRow).isBad,
}

// brokersAfter lists the failed brokers, and then the others.
func brokersAfter(failed map[int32]bool) func(*model.Frame) rowSource[int32] {
	order := func(a, b int32) int {
		switch {
		case failed[a] == failed[b]:
			return cmp.Compare(a, b)
		case failed[a]:
			return -1
		}
		return 1
	}
	return func(f *model.Frame) rowSource[int32] {
		ids := make([]int32, len(f.Brokers))
		for i := range ids {
			ids[i] = f.Brokers[i].ID
		}
		slices.SortFunc(ids, order)
		return few[int32]{ids, order}
	}
}

func (l *brokerList) keys() []binding { return nil }

func (l *brokerList) chosen(f *model.Frame) model.Subject {
	if b, ok := l.current(f); ok {
		return words.BrokerSubject(b.ID)
	}
	return model.Subject{}
}

func (l *brokerList) draw(a area, f *model.Frame, focused bool) {
	l.drawGrid(a, f, focused, "Brokers"+askedAgo(f), len(f.Brokers), func(b *brokerRow, cells []string) style {
		if _, address, named := strings.Cut(cells[len(cells)-1], "://"); named && a.W < roomy { // the host matters more than the listener
			cells[len(cells)-1] = address
		}
		return b.style()
	})
}

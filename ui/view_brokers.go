package ui

import (
	"cmp"
	"slices"
	"strings"

	"kstate/internal/query"
	"kstate/model"
	"kstate/ui/internal/facts"
	"kstate/ui/internal/panes"
	"kstate/ui/internal/words"
)

// brokerList is the view that lists the brokers.
type brokerList struct {
	filteredList[int32, *facts.BrokerRow]
}

var brokerRows = &rowKind[int32, *facts.BrokerRow]{
	noun: "broker",
	fields: query.Fields[*facts.BrokerRow]{
		{Name: "text", About: "id, state and endpoints", Text: func(b *facts.BrokerRow) string {
			return itoa(b.ID) + " " + words.BrokerState(b.BrokerStatus) + " " + facts.Endpoints(b)
		}},
		{Name: "down", About: "the broker is not running", Flag: func(b *facts.BrokerRow) bool { return panes.BrokerStateStyle(b.State) == bad }},
		{Name: "broker", About: "broker id", Number: func(b *facts.BrokerRow) int { return int(b.ID) }},
		{Name: "state", About: "up, drained, shutting down, down or (in the lab) killed", Text: (*facts.BrokerRow).StateText},
		{Name: "rack", About: "rack, or - if unset or unknown", Text: func(b *facts.BrokerRow) string { return cmp.Or(b.Rack, words.NotKnown) }},
		{Name: "epoch", About: "broker epoch", Number: func(b *facts.BrokerRow) int { return int(b.Epoch) }},
		{Name: "leads", About: "number of partitions led", Number: func(b *facts.BrokerRow) int { return b.Leads }},
		{Name: "replicas", About: "number of replicas hosted", Number: func(b *facts.BrokerRow) int { return b.Replicas }},
		{Name: "answers", About: "yes, stale, silent, unreachable, ...; - if not queried", Text: func(b *facts.BrokerRow) string { return cmp.Or(b.Said.Answers, words.NotKnown) }},
		{Name: "disks", About: "disk usage for each log directory, or failed", Text: facts.Disks},
		{Name: "endpoints", About: "addresses (last known, if the broker is down)", Text: facts.Endpoints},
	},
	columns: []gridColumn[*facts.BrokerRow]{{"BROKER", "broker", nil}, {"STATE", "state", (*facts.BrokerRow).StateAndRole},
		{"RACK", "rack", nil}, {"LEADS", "leads", nil}, {"REPLICAS", "replicas", nil}, {"ANSWERS", "answers", nil}, {"DISKS", "disks", nil}, {"ENDPOINTS", "endpoints", nil}},
	optional: []string{"rack", "answers", "disks"},
	spare:    []string{"replicas"},
	source:   brokersAfter(nil),
	rank: func(k *rowKind[int32, *facts.BrokerRow], f *model.Frame, by *model.Services) {
		failed := map[int32]bool{}
		for i := range f.Brokers {
			failed[f.Brokers[i].ID] = by != nil && panes.BrokerStyle(facts.NewBrokerRow(f, &f.Brokers[i])) == bad
		}
		k.source = brokersAfter(failed)
	},
	row: facts.BrokerRowOf,
	bad: (*facts.BrokerRow).IsBad,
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
		return sliceSource[int32]{ids, order}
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
	l.drawGrid(a, f, focused, "Brokers"+words.AskedAgo(f), len(f.Brokers), func(b *facts.BrokerRow, cells []string) style {
		if _, address, named := strings.Cut(cells[len(cells)-1], "://"); named && a.W < roomy { // the host matters more than the listener
			cells[len(cells)-1] = address
		}
		return panes.BrokerStyle(b)
	})
}

package ui

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"kstate/internal/query"
	"kstate/model"
)

// brokerList is the view of brokers.
type brokerList struct{ finder[int32, *brokerRow] }

type brokerRow struct {
	*model.BrokerStatus
	said  model.BrokerReport // zero if it was not asked
	rack  string
	gone  model.Departure // zero unless kstate saw it go down
	drain model.Drain     // zero unless it is drained

	controller bool
}

func brokerRowOf(f *model.Frame, id int32) *brokerRow {
	if b := brokerOf(f, id); b != nil {
		return newBrokerRow(f, b)
	}
	return nil
}

func newBrokerRow(f *model.Frame, b *model.BrokerStatus) *brokerRow {
	row := &brokerRow{BrokerStatus: b, said: reportOf(f, b.ID)}
	row.controller = f.Controller.ID == b.ID && f.Controller.Status == model.ControllerActive
	row.gone, _ = departureOf(f, b.ID)
	row.rack = cmp.Or(rackOf(f, b.ID), row.gone.Broker.Rack)
	if f.Attention != nil {
		row.drain = f.Attention.Drained[b.ID]
	}
	return row
}

// departureOf is false unless a broker is down, and kstate saw it go.
func departureOf(f *model.Frame, id int32) (gone model.Departure, seen bool) {
	if f.Attention != nil && f.Cluster().Broker(id) == nil {
		gone, seen = f.Attention.Departed[id]
	}
	return gone, seen
}

// lastSeen can follow the name of a broker. It is empty unless kstate saw it go down.
func lastSeen(f *model.Frame, id int32) string {
	gone, seen := departureOf(f, id)
	if !seen {
		return ""
	}
	return "was at " + endpointText(gone.Broker.Endpoints) + " until " + gone.At.Format(time.TimeOnly)
}

// rackOf is the rack with which a broker is registered; empty if it has none, or is down.
func rackOf(f *model.Frame, id int32) string {
	if b := f.Cluster().Broker(id); b != nil {
		return b.Rack
	}
	return ""
}

// reportOf is what a broker has said; zero if it was not asked.
func reportOf(f *model.Frame, id int32) model.BrokerReport {
	if f.Attention == nil {
		return model.BrokerReport{}
	}
	return f.Attention.Brokers[id]
}

var brokerRows = &rowKind[int32, *brokerRow]{
	noun: "broker",
	fields: query.Fields[*brokerRow]{
		{Name: "text", About: "its id, state and endpoints", Text: func(b *brokerRow) string { return itoa(b.ID) + " " + brokerState(b.BrokerStatus) + " " + endpoints(b) }},
		{Name: "down", About: "it is not running", Flag: func(b *brokerRow) bool { return brokerStyle(b.State) == bad }},
		{Name: "broker", About: "its id", Number: func(b *brokerRow) int { return int(b.ID) }},
		{Name: "state", About: "up, drained, shutting down or down; in the lab also killed", Text: (*brokerRow).state},
		{Name: "rack", About: "its rack; - if it has none, or that is not known", Text: func(b *brokerRow) string { return cmp.Or(b.rack, notKnown) }},
		{Name: "epoch", About: "its broker epoch", Number: func(b *brokerRow) int { return int(b.Epoch) }},
		{Name: "leads", About: "how many partitions it leads", Number: func(b *brokerRow) int { return b.Leads }},
		{Name: "replicas", About: "how many replicas it has", Number: func(b *brokerRow) int { return b.Replicas }},
		{Name: "answers", About: "yes, stale, silent, unreachable, ...; - if it was not asked", Text: func(b *brokerRow) string { return cmp.Or(b.said.Answers, notKnown) }},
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
	bad: func(b *brokerRow) bool {
		return b.State != model.BrokerLive || b.Behavior != "" || b.reportsTrouble() || b.drained()
	},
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

func (b *brokerRow) reportsTrouble() bool {
	return b.said.Unfit != "" || slices.ContainsFunc(b.said.Disks, func(d model.Disk) bool { return d.Failed })
}

func disks(b *brokerRow) string {
	var words []string
	for _, d := range b.said.Disks {
		switch {
		case d.Failed:
			words = append(words, "failed")
		case d.Total > 0:
			words = append(words, fmt.Sprintf("%.0f%%", 100*float64(d.Total-d.Usable)/float64(d.Total)))
		default:
			words = append(words, "up")
		}
	}
	return cmp.Or(strings.Join(words, " "), notKnown)
}

// askedAgo says how old the brokers' answers are; empty if there are none, or they are fresh.
func askedAgo(f *model.Frame) string {
	const fresh = 10_000 // ms
	if f.Asking == nil || f.Asking.At == 0 || f.Now-f.Asking.At < fresh {
		return ""
	}
	return " (asked " + ageText(f.Now-f.Asking.At) + " ago)"
}

func brokerState(b *model.BrokerStatus) string {
	return strings.TrimSuffix(b.State.Text()+", "+b.Behavior, ", ")
}

func (b *brokerRow) drained() bool { return !b.drain.Since.IsZero() }

// state has the time since which it is so, if kstate knows that.
func (b *brokerRow) state() string {
	switch text := brokerState(b.BrokerStatus); {
	case !b.gone.At.IsZero():
		return text + " since " + b.gone.At.Format(time.TimeOnly)
	case b.said.Stopped && b.State == model.BrokerLive && b.Behavior == "":
		return "probably dead"
	case b.drained() && b.State == model.BrokerLive:
		return text + ", drained"
	default:
		return text
	}
}

func (b *brokerRow) stateAndRole() string {
	if b.controller {
		return b.state() + ", controller"
	}
	return b.state()
}

func endpoints(b *brokerRow) string {
	if b.Endpoints == nil && !b.gone.At.IsZero() {
		return endpointText(b.gone.Broker.Endpoints)
	}
	return strings.Join(b.Endpoints, " ")
}

func (l *brokerList) keys() []binding { return nil }

func (l *brokerList) chosen(f *model.Frame) model.Subject {
	if b, ok := l.current(f); ok {
		return brokerSubject(b.ID)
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

func (b *brokerRow) style() style {
	if b.reportsTrouble() {
		return bad
	}
	if b.drained() {
		return warn
	}
	return brokerStyle(b.State)
}

// worstBrokers are n of some brokers, those in trouble first.
func worstBrokers(f *model.Frame, brokers []model.BrokerStatus, n int) []model.BrokerStatus {
	var troubled, others []model.BrokerStatus
	for i := range brokers {
		if b := &brokers[i]; brokerRows.bad(newBrokerRow(f, b)) {
			troubled = append(troubled, *b)
		} else {
			others = append(others, *b)
		}
	}
	return append(troubled, others...)[:n]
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

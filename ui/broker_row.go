package ui

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"kstate/model"
	"kstate/ui/internal/words"
)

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
	return "was at " + words.EndpointText(gone.Broker.Endpoints) + " until " + gone.At.Format(time.TimeOnly)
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

func (b *brokerRow) reportsTrouble() bool {
	return b.said.Unfit != "" || slices.ContainsFunc(b.said.Disks, func(d model.Disk) bool { return d.Failed })
}

func disks(b *brokerRow) string {
	var parts []string
	for _, d := range b.said.Disks {
		switch {
		case d.Failed:
			parts = append(parts, "failed")
		case d.Total > 0:
			parts = append(parts, fmt.Sprintf("%.0f%%", 100*float64(d.Total-d.Usable)/float64(d.Total)))
		default:
			parts = append(parts, "up")
		}
	}
	return cmp.Or(strings.Join(parts, " "), words.NotKnown)
}

// askedAgo says how old the brokers' answers are; empty if there are none, or they are fresh.
func askedAgo(f *model.Frame) string {
	const fresh = 10_000 // ms
	if f.Asking == nil || f.Asking.At == 0 || f.Now-f.Asking.At < fresh {
		return ""
	}
	return " (asked " + words.AgeText(f.Now-f.Asking.At) + " ago)"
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
		return words.EndpointText(b.gone.Broker.Endpoints)
	}
	return strings.Join(b.Endpoints, " ")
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
		if b := &brokers[i]; newBrokerRow(f, b).isBad() {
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

func (b *brokerRow) isBad() bool {
	return b.State != model.BrokerLive || b.Behavior != "" || b.reportsTrouble() || b.drained()
}

// isUp tells that the process of a broker runs.
func isUp(b *model.BrokerStatus) bool {
	return b.State == model.BrokerLive || b.State == model.BrokerShuttingDown || b.State == model.BrokerRunning
}

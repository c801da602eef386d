package facts

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"kstate/model"
	"kstate/ui/internal/words"
)

type BrokerRow struct {
	*model.BrokerStatus
	Said  model.BrokerReport // zero if it was not asked
	Rack  string
	gone  model.Departure // zero unless kstate saw it go down
	drain model.Drain     // zero unless it is drained

	controller bool
}

func BrokerRowOf(f *model.Frame, id int32) *BrokerRow {
	if b := BrokerOf(f, id); b != nil {
		return NewBrokerRow(f, b)
	}
	return nil
}

func NewBrokerRow(f *model.Frame, b *model.BrokerStatus) *BrokerRow {
	row := &BrokerRow{BrokerStatus: b, Said: ReportOf(f, b.ID)}
	row.controller = f.Controller.ID == b.ID && f.Controller.Status == model.ControllerActive
	row.gone, _ = DepartureOf(f, b.ID)
	row.Rack = cmp.Or(rackOf(f, b.ID), row.gone.Broker.Rack)
	if f.Attention != nil {
		row.drain = f.Attention.Drained[b.ID]
	}
	return row
}

// DepartureOf returns what kstate recorded when the broker went down. The boolean result is false
// if the broker is up or kstate didn't see it go down.
func DepartureOf(f *model.Frame, id int32) (gone model.Departure, seen bool) {
	if f.Attention != nil && f.Cluster().Broker(id) == nil {
		gone, seen = f.Attention.Departed[id]
	}
	return gone, seen
}

// rackOf is the rack with which a broker is registered; empty if it has none, or is down.
func rackOf(f *model.Frame, id int32) string {
	if b := f.Cluster().Broker(id); b != nil {
		return b.Rack
	}
	return ""
}

// ReportOf returns the status that a broker reported when queried, or the zero value if it wasn't queried.
func ReportOf(f *model.Frame, id int32) model.BrokerReport {
	if f.Attention == nil {
		return model.BrokerReport{}
	}
	return f.Attention.Brokers[id]
}

func (b *BrokerRow) ReportsTrouble() bool {
	return b.Said.Unfit != "" || slices.ContainsFunc(b.Said.Disks, func(d model.Disk) bool { return d.Failed })
}

func Disks(b *BrokerRow) string {
	var parts []string
	for _, d := range b.Said.Disks {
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

func (b *BrokerRow) Drained() bool { return !b.drain.Since.IsZero() }

// StateText describes the broker's state. If kstate saw the broker go down, the text includes the time.
func (b *BrokerRow) StateText() string {
	switch text := words.BrokerState(b.BrokerStatus); {
	case !b.gone.At.IsZero():
		return text + " since " + b.gone.At.Format(time.TimeOnly)
	case b.Said.Stopped && b.State == model.BrokerLive && b.Behavior == "":
		return "probably dead"
	case b.Drained() && b.State == model.BrokerLive:
		return text + ", drained"
	default:
		return text
	}
}

func (b *BrokerRow) StateAndRole() string {
	if b.controller {
		return b.StateText() + ", controller"
	}
	return b.StateText()
}

func Endpoints(b *BrokerRow) string {
	if b.Endpoints == nil && !b.gone.At.IsZero() {
		return words.EndpointText(b.gone.Broker.Endpoints)
	}
	return strings.Join(b.Endpoints, " ")
}

// WorstBrokers returns n of the given brokers, with the unhealthy ones first. n must not exceed len(brokers).
func WorstBrokers(f *model.Frame, brokers []model.BrokerStatus, n int) []model.BrokerStatus {
	var troubled, others []model.BrokerStatus
	for i := range brokers {
		if b := &brokers[i]; NewBrokerRow(f, b).IsBad() {
			troubled = append(troubled, *b)
		} else {
			others = append(others, *b)
		}
	}
	return append(troubled, others...)[:n]
}

// BrokerOf returns the status of the broker with the given ID, or nil if f has no such broker.
func BrokerOf(f *model.Frame, id int32) *model.BrokerStatus {
	for i := range f.Brokers {
		if f.Brokers[i].ID == id {
			return &f.Brokers[i]
		}
	}
	return nil
}

func (b *BrokerRow) IsBad() bool {
	return b.State != model.BrokerLive || b.Behavior != "" || b.ReportsTrouble() || b.Drained()
}

// IsUp reports whether the broker's process is running.
func IsUp(b *model.BrokerStatus) bool {
	return b.State == model.BrokerLive || b.State == model.BrokerShuttingDown || b.State == model.BrokerRunning
}

package facts

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"kstate/model"
	"kstate/model/finding"
	"kstate/model/frame"
	"kstate/model/history"
	"kstate/ui/internal/words"
)

// A BrokerRow gathers everything that a frame knows about one broker, for a row in a list.
type BrokerRow struct {
	*history.BrokerStatus
	Report finding.BrokerReport // the broker's response to kstate's queries; zero if it wasn't queried
	Rack   string               // for a broker that is down, its last known rack

	departure    finding.Departure // zero unless kstate saw the broker go down
	drain        finding.Drain     // zero unless the broker is drained
	isController bool
}

// BrokerRowOf returns the row for the broker with the given ID, or nil if f has no such broker.
func BrokerRowOf(f *frame.Frame, id int32) *BrokerRow {
	if b := BrokerOf(f, id); b != nil {
		return NewBrokerRow(f, b)
	}
	return nil
}

// NewBrokerRow returns the row for b, which is one of f's brokers.
func NewBrokerRow(f *frame.Frame, b *history.BrokerStatus) *BrokerRow {
	departure, _ := DepartureOf(f, b.ID)
	row := &BrokerRow{
		BrokerStatus: b,
		Report:       ReportOf(f, b.ID),
		Rack:         cmp.Or(registeredRack(f, b.ID), departure.Broker.Rack),
		departure:    departure,
		isController: f.Controller.ID == b.ID && f.Controller.Status == model.ControllerActive,
	}
	if f.Attention != nil {
		row.drain = f.Attention.Drained[b.ID]
	}
	return row
}

// DepartureOf returns what kstate recorded when the broker went down. The boolean result is false
// if the broker is up or kstate didn't see it go down.
func DepartureOf(f *frame.Frame, id int32) (departure finding.Departure, seen bool) {
	if f.Attention != nil && f.Cluster().Broker(id) == nil {
		departure, seen = f.Attention.Departed[id]
	}
	return departure, seen
}

// registeredRack returns the rack in a broker's registration, or "" if it has none or is down.
func registeredRack(f *frame.Frame, id int32) string {
	if b := f.Cluster().Broker(id); b != nil {
		return b.Rack
	}
	return ""
}

// ReportOf returns the status that a broker reported when queried, or the zero value if it wasn't queried.
func ReportOf(f *frame.Frame, id int32) finding.BrokerReport {
	if f.Attention == nil {
		return finding.BrokerReport{}
	}
	return f.Attention.Brokers[id]
}

// ReportsTrouble reports whether querying the broker showed that it is unfit to lead or has a failed disk.
func (b *BrokerRow) ReportsTrouble() bool {
	return b.Report.Unfit != "" || slices.ContainsFunc(b.Report.Disks, func(d finding.Disk) bool { return d.Failed })
}

// DisksText formats how full each of the broker's disks is, as in "75% failed up". A working disk of
// unknown size is shown as "up".
func DisksText(b *BrokerRow) string {
	var parts []string
	for _, disk := range b.Report.Disks {
		switch {
		case disk.Failed:
			parts = append(parts, "failed")
		case disk.Total > 0:
			percentUsed := 100 * float64(disk.Total-disk.Usable) / float64(disk.Total)
			parts = append(parts, fmt.Sprintf("%.0f%%", percentUsed))
		default:
			parts = append(parts, "up")
		}
	}
	return cmp.Or(strings.Join(parts, " "), words.NotKnown)
}

// Drained reports whether kstate has moved leadership away from the broker.
func (b *BrokerRow) Drained() bool { return !b.drain.Since.IsZero() }

// seenGoingDown reports whether the broker is down and kstate saw that happen.
func (b *BrokerRow) seenGoingDown() bool { return !b.departure.At.IsZero() }

// StateText describes the broker's state. If kstate saw the broker go down, the text includes the time.
func (b *BrokerRow) StateText() string {
	text := words.BrokerState(b.BrokerStatus)
	isLive := b.State == history.BrokerLive

	switch {
	case b.departure.Running:
		return "unregistered"
	case b.seenGoingDown():
		return text + " since " + b.departure.At.Format(time.TimeOnly)
	case isLive && b.Report.Stopped && b.Behavior == "":
		// The broker is still registered but no longer accepts connections, and no simulated
		// fault explains that.
		return "probably dead"
	case isLive && b.drain.IsUnfinished():
		return text + ", partly drained"
	case isLive && b.Drained():
		return text + ", drained"
	default:
		return text
	}
}

// StateAndRole is like StateText, but also says if the broker is the controller.
func (b *BrokerRow) StateAndRole() string {
	if b.isController {
		return b.StateText() + ", controller"
	}
	return b.StateText()
}

// EndpointsText formats the broker's endpoints, or its last known ones if it went down.
func EndpointsText(b *BrokerRow) string {
	if b.Endpoints == nil && b.seenGoingDown() {
		return words.EndpointText(b.departure.Broker.Endpoints)
	}
	return strings.Join(b.Endpoints, " ")
}

// WorstBrokers returns n of the given brokers, with the unhealthy ones first. n must not exceed len(brokers).
func WorstBrokers(f *frame.Frame, brokers []history.BrokerStatus, n int) []history.BrokerStatus {
	var unhealthy, healthy []history.BrokerStatus
	for i := range brokers {
		b := &brokers[i]
		if NewBrokerRow(f, b).IsBad() {
			unhealthy = append(unhealthy, *b)
		} else {
			healthy = append(healthy, *b)
		}
	}
	return append(unhealthy, healthy...)[:n]
}

// BrokerOf returns the status of the broker with the given ID, or nil if f has no such broker.
func BrokerOf(f *frame.Frame, id int32) *history.BrokerStatus {
	for i := range f.Brokers {
		if f.Brokers[i].ID == id {
			return &f.Brokers[i]
		}
	}
	return nil
}

// IsBad reports whether the broker needs the operator's attention.
func (b *BrokerRow) IsBad() bool {
	hasSimulatedFault := b.Behavior != ""
	return b.State != history.BrokerLive || hasSimulatedFault || b.ReportsTrouble() || b.Drained()
}

// IsUp reports whether the broker's process is running.
func IsUp(b *history.BrokerStatus) bool {
	return b.State == history.BrokerLive || b.State == history.BrokerShuttingDown || b.State == history.BrokerRunning
}

package ui

import (
	"fmt"
	"slices"

	"kstate/internal/query"
	"kstate/model"
)

// replicaMap is the view with a row for each partition and a column for each broker.
type replicaMap struct {
	finder[model.TopicPartition, query.Partition]
	from  int // the first broker that is shown
	names int // the width that the names have needed so far
}

func (m *replicaMap) keys() []binding { return []binding{scrollLeft, scrollRight} }

func (m *replicaMap) move(f *model.Frame, to movement) {
	switch to {
	case moveLeft:
		m.from -= sideStep
	case moveRight:
		m.from += sideStep
	default:
		m.finder.move(f, to)
	}
}

func (m *replicaMap) chosen(f *model.Frame) model.Subject { return partitionSubject(m.current(f)) }

var mapLegend = line{{good, "●"}, {faint, " leads "}, {plain, "○"}, {faint, " in sync "}, {warn, "◌"}, {faint, " out of sync "}, {bad, "✗"}, {faint, " down "},
	{warn, "▾"}, {faint, " being deleted "}, {faint, "✓ deleted"}}

func replicaSign(v *model.View, p query.Partition, id int32) span {
	switch r, _ := p.Replica(id); {
	case !slices.Contains(p.Assignment.Replicas, id):
		return span{faint, "·"}
	case r.State == model.ReplicaDeletionSuccessful || r.State == model.NonExistentReplica && p.Deleting:
		return span{faint, "✓"}
	case p.IsUnknown() || p.Unreadable != "":
		return span{faint, "?"}
	case r.OfflineDir || !v.IsLiveOrShuttingDown(id) && !v.KRaft:
		return span{bad, "✗"}
	case p.Deleting || r.State == model.ReplicaDeletionStarted:
		return span{warn, "▾"}
	case p.Leader() == id:
		return span{good, "●"}
	case slices.Contains(p.ISR(), id):
		return span{plain, "○"}
	case p.IsObserver(id):
		return span{faint, "◌"}
	}
	return span{warn, "◌"}
}

func (m *replicaMap) draw(a area, f *model.Frame, focused bool) {
	s, f := m.shown(f)
	v, body := clusterOf(f), a.sub(0, 2, a.w, a.h-3)
	for _, tp := range m.rows(s, body.h) {
		m.names = max(m.names, width(tp.String()))
	}
	cell := 3
	for i := range f.Brokers {
		cell = max(cell, len(itoa(f.Brokers[i].ID))+1)
	}
	names := max(min(m.names, max(a.w/4, a.w-cell*len(f.Brokers))), len("PARTITION"))
	fit := max(0, min((a.w-names)/cell, len(f.Brokers)))
	m.from = max(0, min(m.from, len(f.Brokers)-fit))
	brokers, info := f.Brokers[m.from:m.from+fit], m.info(v.PartitionCount())
	if fit < len(f.Brokers) {
		info += fmt.Sprintf(", %d of %d brokers", fit, len(f.Brokers))
	}
	a.title("Replica map", focused, info).put(0, 0, faint, "PARTITION")
	for i := range brokers {
		a.putRight(names+cell*(i+1), 1, brokerStyle(brokers[i].State), itoa(brokers[i].ID))
	}
	m.drawRows(body, s, focused, func(y int, tp model.TopicPartition) {
		p := m.kind.row(f, tp)
		body.put(0, y, partitionStyle(p), shortMiddle(tp.String(), names))
		for i := range brokers {
			sign := replicaSign(v, p, brokers[i].ID)
			body.put(names+cell*(i+1)-1, y, sign.st, sign.text)
		}
		if x := names + cell*fit + 2; a.w-x >= len("Offline") {
			body.put(x, y, faint, p.StateName())
		}
	})
	m.drawEmpty(body, "no partitions")
	a.putLine(a.h-1, mapLegend, 0)
}
